#include "tools/facts/group.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/facts/advice.h"
#include "tools/facts/ask.h"
#include "tools/facts/database.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/lines.h"
#include "tools/facts/replica.h"
#include "tools/facts/versions.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

/* ---- reading ---- */

static void note_daemon(const struct group *group, int rc)
{
    const char *instead = tree_get_flag(group->cluster, "live")
                              ? "Pacemaker and this node's files"
                              : "this node's files";

    if (rc == ENOENT)
        cluster_note(
            group->cluster,
            "No replica of %s runs on this node. Its state is taken from %s.",
            group->name, instead);
    else if (rc == ENOTSUP)
        cluster_note(group->cluster,
                     "The replica of %s on this node is an older version, and "
                     "cannot query the others.",
                     group->name);
    else if (rc != 0)
        cluster_note(group->cluster,
                     "The replica of %s on this node cannot be queried (%s). "
                     "Its state is taken from %s.",
                     group->name, strerror(rc), instead);
}

static void find_state_dir(const struct call *call, const json_t *resource,
                           const char *name, char state_dir[COMMAND_DIR_BYTES])
{
    const char *dir = call->state_dir_given
                          ? call->state_dir
                          : cluster_parameter(resource, "state_dir");

    if (dir[0] != '\0')
        snprintf(state_dir, COMMAND_DIR_BYTES, "%s", dir);
    else
        snprintf(state_dir, COMMAND_DIR_BYTES, "/var/lib/hotwarm/%s", name);
}

/* An address that follows a database runs everywhere, but leads only to a primary that serves. */
static void take_followed(struct group *address, const char *run_dir)
{
    const char *name = cluster_parameter(address->resource, "follows");
    struct group database = {.cluster = address->cluster,
                             .resource =
                                 cluster_resource(address->cluster, name),
                             .name = name};

    if (!tree_is(address->resource, "agent", "vip") || name[0] == '\0')
        return;
    if (cluster_is_database(database.resource) &&
        tree_is(database.resource, "name", name)) {
        group_compose(&database);
        database_amend(&database, run_dir);
    }
    TREE_EACH (member, address->tree, "members") {
        const json_t *server = tree_find(database.tree, "members", "node",
                                         tree_get_text(member, "node"));

        if (!tree_get_flag(server, "serves"))
            tree_flag(member, "serves", false);
    }
    tree_flag(address->tree, "serving",
              tree_count(address->tree, "members", "serves") > 0);
    group_free(&database);
}

/* Returns the result of querying the daemon. */
static int read_named(struct group *group, json_t *cluster,
                      const struct call *call, const json_t *resource,
                      const char *name, bool restarts)
{
    int rc = 0;

    *group = (struct group){.cluster = cluster,
                            .resource = resource,
                            .name = name,
                            .replicated = resource == NULL ||
                                          tree_is(resource, "agent", "replica"),
                            .restarts = restarts,
                            .reports = json_array()};
    find_state_dir(call, resource, name, group->state_dir);
    if (group->replicated)
        rc = ask_reports(call->run_dir, name, group->reports);
    group->no_daemon = rc == ENOENT;
    group->indirect = rc != 0;
    note_daemon(group, rc);
    group_compose(group);
    if (cluster_is_database(resource))
        database_amend(group, call->run_dir);
    take_followed(group, call->run_dir);
    versions_take(group);
    diagnose_group(group);
    if (cluster_is_database(resource))
        advice_add(group);
    return rc;
}

const char *group_name_of(const json_t *resource)
{
    const char *name = cluster_parameter(resource, "replica_group");

    return tree_is(resource, "agent", "replica") && command_is_group(name)
               ? name
               : tree_get_text(resource, "name");
}

void group_read_resource(struct group *group, json_t *cluster,
                         const struct call *call, const json_t *resource)
{
    read_named(group, cluster, call, resource, group_name_of(resource), false);
}

void group_read_for_restart(struct group *group, json_t *cluster,
                            const struct call *call, const json_t *resource)
{
    read_named(group, cluster, call, resource, group_name_of(resource), true);
}

void group_read_now(struct group *group, const struct call *call,
                    const char *name, bool for_restart)
{
    json_t *cluster = cluster_read();
    const json_t *resource = cluster_resource(cluster, name);

    read_named(group, cluster, call, resource, group_name_of(resource),
               for_restart);
    group->owns_cluster = true;
}

int group_read(struct group *group, json_t *cluster, const struct call *call,
               const char *name)
{
    const json_t *resource = cluster_group(cluster, name);

    if (resource == NULL)
        resource = cluster_resource(cluster, name);
    int rc =
        read_named(group, cluster, call, resource,
                   resource != NULL ? group_name_of(resource) : name, false);
    if (rc == ENOENT && resource == NULL)
        rc = access(group->state_dir, R_OK) == 0 ? 0 : errno;
    if (rc == EACCES)
        return report_failure(COMMAND_NOT_ALLOWED,
                              "only root may read the state of group '%s'",
                              name);
    if (rc == ENOENT && resource == NULL)
        return report_failure(
            COMMAND_NO_SUCH,
            "there is no group or resource '%s'; hotwarm status -1 lists them",
            name);
    return COMMAND_GOOD;
}

void group_free(struct group *group)
{
    json_decref(group->reports);
    json_decref(group->details);
    json_decref(group->tree);
    if (group->owns_cluster)
        json_decref(group->cluster);
}

int group_run(const struct call *call,
              int (*run)(const struct group *group, const struct call *call))
{
    json_t *cluster = cluster_read();
    struct group group;
    int code = group_read(&group, cluster, call, call->group);

    if (code == COMMAND_GOOD)
        code = run(&group, call);
    group_free(&group);
    json_decref(cluster);
    return code;
}

json_t *group_list_running(const char *run_dir)
{
    json_t *names = json_array();
    char pattern[PATH_MAX];
    glob_t sockets = {0};

    snprintf(pattern, sizeof pattern, "%s/*.ctl", run_dir);
    glob(pattern, 0, NULL, &sockets);
    for (size_t i = 0; i < sockets.gl_pathc; i++) {
        char *name = strrchr(sockets.gl_pathv[i], '/') + 1;
        *strrchr(name, '.') = '\0';
        if (command_is_group(name))
            tree_string(names, NULL, name);
    }
    globfree(&sockets);
    return names;
}

void group_each(json_t *cluster, const struct call *call,
                void (*visit)(const struct group *group, void *context),
                void *context)
{
    struct group group;

    TREE_EACH (resource, cluster, "resources") {
        group_read_resource(&group, cluster, call, resource);
        visit(&group, context);
        group_free(&group);
    }
    json_t *running = group_list_running(call->run_dir);
    TREE_EACH (item, running, NULL) {
        const char *name = json_string_value(item);
        if (cluster_group(cluster, name) != NULL)
            continue;
        read_named(&group, cluster, call, NULL, name, false);
        visit(&group, context);
        group_free(&group);
    }
    json_decref(running);
}

/* ---- the files ---- */

static bool may_start(const struct group *group)
{
    const char *local = tree_get_text(group->cluster, "local");

    return group->resource != NULL && !cluster_is_disabled(group->resource) &&
           tree_get_flag(group->cluster, "runs") &&
           !lines_has_word("standby maintenance",
                           cluster_node_state(group->cluster, local)) &&
           !tree_get_flag(
               tree_find(group->resource, "fail_counts", "node", local),
               "given_up");
}

bool group_locate(const struct call *call, char state_dir[COMMAND_DIR_BYTES])
{
    json_t *cluster = cluster_read();
    struct group group = {.cluster = cluster,
                          .resource = cluster_group(cluster, call->group)};
    bool starts = may_start(&group);

    find_state_dir(call, group.resource, call->group, state_dir);
    json_decref(cluster);
    return starts;
}

void group_add_disk(const struct group *group, const struct call *call,
                    json_t *to)
{
    struct call own = *call;
    struct replica replica;
    struct ctl_status status;

    own.group = group->name;
    own.state_dir = group->state_dir;
    if (!group->no_daemon || may_start(group) ||
        access(own.state_dir, F_OK) != 0 || replica_take(&replica, &own) != 0)
        return;
    if (replica_do(&replica, "status", &status) == 0) {
        json_t *all = json_object();
        lines_to_tree(&status, all);
        tree_copy(tree_object(to, "disk"), all,
                  "last_epoch last_seq last_hash commit_seq voters lost");
        json_decref(all);
        ctl_status_free(&status);
    }
    close(replica.lock);
}

void group_print_disk(const json_t *to)
{
    const json_t *disk = json_object_get(to, "disk");

    if (disk == NULL)
        return;
    putchar('\n');
    if (tree_get_flag(disk, "lost"))
        text_paragraph(TEXT_BAD, "Disk: ",
                       "The data on this node are damaged or were reset. The "
                       "replica needs those of the others.");
    else
        text_paragraph(
            TEXT_PLAIN, "Disk: ",
            "The log on this node ends with entry %" PRIu64 " of epoch %" PRIu64
            ", with the hash %s. Its voters are on the nodes %s.",
            tree_get_number(disk, "last_seq"),
            tree_get_number(disk, "last_epoch"),
            tree_get_text(disk, "last_hash"), tree_get_text(disk, "voters"));
}
