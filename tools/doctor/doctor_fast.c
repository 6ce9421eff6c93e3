#include "lib/buf.h"
#include "tools/doctor/doctor.h"
#include "tools/facts/fast.h"

static const struct link {
    const char *list, *one, *other;
} links[] = {{"colocations", "rsc", "with-rsc"}, {"orders", "first", "then"}};

/* Writes "pcs constraint delete ID..." for those between the address and the database, and then
 * `after`; "" if there is none. Returns whether the address is tied to anything else. */
static bool list_constraints(const json_t *cluster, const json_t *address,
                             const json_t *database, const char *after,
                             struct buf *line)
{
    const char *name = tree_get_text(address, "name");
    bool tied = tree_find(cluster, "set_members", "id", name) != NULL ||
                !tree_is(address, "top", name);

    for (size_t i = 0; i < sizeof links / sizeof links[0]; i++) {
        const struct link *link = &links[i];

        TREE_EACH (constraint, cluster, link->list) {
            /*
             * Keep the one-way order after the demotion: it holds the address
             * in place until the primary has closed.
             */
            if ((!cluster_names(constraint, link->one, address) &&
                 !cluster_names(constraint, link->other, address)) ||
                (tree_is(constraint, "first-action", "demote") &&
                 tree_is(constraint, "symmetrical", "false")))
                continue;
            if (cluster_names(constraint, link->one, database) ||
                cluster_names(constraint, link->other, database))
                buf_printf(line, "%s %s",
                           line->len == 0 ? "pcs constraint delete" : "",
                           tree_get_text(constraint, "id"));
            else
                tied = true;
        }
    }
    buf_printf(line, "%s", line->len > 0 ? after : "");
    buf_u8(line, 0);
    return tied;
}

/*
 * Advises to turn the address into a clone that follows the database. If other
 * resources are tied to the address, no command is printed: a clone runs on
 * every node, so it would no longer place them.
 */
static void convert(json_t *result, const json_t *cluster,
                    const json_t *address, const json_t *database)
{
    const char *name = tree_get_text(address, "name"),
               *followed = tree_get_text(database, "name");
    struct buf line = {0};
    bool tied = list_constraints(cluster, address, database, " && ", &line);
    const char *deletion = tied ? NULL : (const char *)line.data;

    if (cluster_parameter(address, "follows")[0] != '\0')
        findings_add(result, DOCTOR_FOLLOWER_NO_CLONE, name, name, deletion);
    else if (tied || cluster_parameter(address, "network_namespace")[0] != '\0')
        findings_add(result, DOCTOR_ADDRESS_TIED, name, followed);
    else
        findings_add(result, DOCTOR_ADDRESS_PLACED, name, followed, name,
                     deletion);
    buf_free(&line);
}

static void check_follower(json_t *result, const json_t *cluster,
                           const json_t *resource, const char *followed)
{
    const json_t *database = cluster_resource(cluster, followed);
    const char *name = tree_get_text(resource, "name");
    bool address = tree_is(resource, "agent", "vip"),
         exists = cluster_is_database(database);
    struct buf line = {0};

    if (!exists || !tree_is(database, "name", followed)) {
        findings_add(result,
                     address ? DOCTOR_ADDRESS_FOLLOWS_NOTHING
                             : DOCTOR_BALANCER_FOLLOWS_NOTHING,
                     name, followed, name,
                     exists ? tree_get_text(database, "name") : "DATABASE");
    } else if (address && !tree_get_flag(resource, "clone")) {
        convert(result, cluster, resource, database);
    } else if (address) {
        list_constraints(cluster, resource, database, "", &line);
        if (line.data[0] != '\0')
            findings_add(result, DOCTOR_FOLLOWER_CONSTRAINED, name, followed,
                         (const char *)line.data);
        buf_free(&line);
    }
}

void doctor_fast_addresses(json_t *result, const json_t *cluster,
                           const json_t *database)
{
    TREE_EACH (address, cluster, "resources") {
        if (tree_is(address, "agent", "vip") &&
            cluster_parameter(address, "follows")[0] == '\0' &&
            cluster_anchor(cluster, address) == database)
            convert(result, cluster, address, database);
    }
}

static void check_database(json_t *result, const json_t *cluster,
                           const json_t *database)
{
    const char *name = tree_get_text(database, "name"),
               *local = tree_get_text(cluster, "local");
    const json_t *group =
        cluster_group(cluster, cluster_parameter(database, "replica_group"));

    if (group == NULL)
        return;
    const char *obstacle =
        fast_obstacle(database, group, cluster_expected_voters(cluster, group),
                      cluster_instances(cluster, database));
    if (obstacle != NULL) {
        findings_add(result, DOCTOR_NEVER_FAST, name, obstacle, name);
        return;
    }
    if (cluster_role(cluster, database, local)[0] != '\0' &&
        !fast_has_nftables())
        tree_string(findings_add(result, DOCTOR_NO_NFTABLES, name), "node",
                    local);
    doctor_fast_addresses(result, cluster, database);
    TREE_EACH (balancer, cluster, "resources") {
        if (fast_is_polling(balancer, database))
            findings_add(result, DOCTOR_BALANCER_POLLS,
                         tree_get_text(balancer, "name"), name,
                         tree_get_text(balancer, "name"));
    }
}

void doctor_fast(json_t *result, const json_t *cluster, const json_t *resource)
{
    const char *followed = cluster_parameter(resource, "follows");

    if (followed[0] != '\0')
        check_follower(result, cluster, resource, followed);
    else if (cluster_is_database(resource) && fast_is_set(resource))
        check_database(result, cluster, resource);
}
