#include "tools/facts/advice.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/handback/handback_order.h"
#include "tools/facts/database.h"
#include "tools/facts/lines.h"
#include "tools/facts/sites.h"
#include "tools/output/text.h"
#include "tools/rules.h"

#define advice_set(group, ...) ADVICE_SET(group, __VA_ARGS__, NULL)
#define ADVICE_SET(group, rule, ...)                                           \
    rules_apply((group)->tree, "advice", rule, RULES_VALUES(__VA_ARGS__))

/* ---- the cluster ---- */

static void of_cluster(const struct group *group)
{
    const json_t *cluster = group->cluster;
    const json_t *unclean = tree_find(cluster, "nodes", "state", "unclean");

    if (!tree_get_flag(cluster, "live"))
        advice_set(group, ADVICE_CLUSTER_DOWN);
    else if (!tree_get_flag(cluster, "quorate"))
        advice_set(group, ADVICE_NO_QUORUM,
                   cluster_parameter(group->resource, "replica_group"));
    else if (unclean != NULL)
        advice_set(group, ADVICE_UNCLEAN, tree_get_text(unclean, "name"));
    else if (cluster_is_true(cluster_property(cluster, "maintenance-mode"),
                             false))
        advice_set(group, ADVICE_HALTED, "maintenance-mode");
    else if (cluster_is_true(cluster_property(cluster, "stop-all-resources"),
                             false))
        advice_set(group, ADVICE_HALTED, "stop-all-resources");
}

/* ---- what keeps Pacemaker from promoting a resource ---- */

enum obstacle { FAILED, BANNED, STANDBY, MAINTENANCE, OFFLINE, NONE, UNUSED };

/* *word is what the command for that obstacle takes. */
static enum obstacle obstacle_on(const json_t *cluster, const json_t *resource,
                                 const char *node, const char **word)
{
    const json_t *ban = cluster_ban(cluster, resource, node);
    const char *state = cluster_node_state(cluster, node);

    *word = ban != NULL ? tree_get_text(ban, "id") : node;
    if (ban != NULL)
        return tree_is(tree_find(cluster, "locations", "id", *word),
                       "resource-discovery", "never")
                   ? UNUSED
                   : BANNED;
    if (strcmp(state, "online") != 0)
        return strcmp(state, "standby") == 0       ? STANDBY
               : strcmp(state, "maintenance") == 0 ? MAINTENANCE
                                                   : OFFLINE;
    if (strcmp(cluster_role(cluster, resource, node), "Failed") == 0 ||
        tree_get_flag(tree_find(resource, "fail_counts", "node", node),
                      "given_up"))
        return FAILED;
    return NONE;
}

/* Names the first kind of obstacle, on all nodes that have it. */
static void of_nodes(const struct group *group, const json_t *resource)
{
    const char *name = tree_get_text(resource, "name"), *word;
    enum obstacle first = NONE;
    struct buf words = {0};

    TREE_EACH (node, group->cluster, "nodes") {
        enum obstacle own = obstacle_on(group->cluster, resource,
                                        tree_get_text(node, "name"), &word);

        if (own < first)
            words.len = 0;
        if (own > first)
            continue;
        first = own;
        buf_printf(&words, "%s%s", words.len > 0 ? " " : "", word);
    }
    buf_u8(&words, 0);
    word = (const char *)words.data;
    if (first == FAILED)
        advice_set(group, ADVICE_FAILED, name, word);
    else if (first == BANNED)
        advice_set(group, ADVICE_BANNED, name, word);
    else if (first == STANDBY || first == MAINTENANCE)
        advice_set(group, ADVICE_NODE_MODE, name,
                   first == STANDBY ? "standby" : "maintenance", word);
    else if (first == OFFLINE && resource != group->resource)
        advice_set(group, ADVICE_GROUP_OFFLINE, name, word);
    else if (first == OFFLINE)
        advice_set(group, ADVICE_OFFLINE, name, word);
    buf_free(&words);
}

static bool of_settings(const struct group *group, const json_t *resource)
{
    const char *name = tree_get_text(resource, "name"),
               *top = tree_get_text(resource, "top"),
               *role = cluster_meta(resource, "target-role");

    if (cluster_is_disabled(resource) ||
        lines_has_word("Unpromoted unpromoted Slave slave", role))
        advice_set(group, ADVICE_DISABLED, name, role);
    else if (*cluster_parameter(resource, HANDBACK_PARAMETER) != '\0')
        advice_set(group, DOCTOR_LEAVING, name);
    else if (cluster_is_true(cluster_meta(resource, "maintenance"), false))
        advice_set(group, ADVICE_MAINTENANCE, name, top);
    else if (!cluster_is_managed(group->cluster, resource))
        advice_set(group, ADVICE_UNMANAGED, name);
    else if (cluster_promoted_max(resource) == 0 &&
             tree_get_flag(resource, "clone"))
        advice_set(group, ADVICE_CLONE_NOT_PROMOTABLE, name, top);
    else if (cluster_promoted_max(resource) == 0)
        advice_set(group, ADVICE_NOT_PROMOTABLE, name);
    return tree_has(group->tree, "rule");
}

static void of_database(const struct group *group)
{
    of_settings(group, group->resource);
}

/* As Pacemaker sees it. A group that it does not run may have been started by hand. */
static void of_replica_group(const struct group *group)
{
    const char *name = cluster_parameter(group->resource, "replica_group");
    struct group holder = {.cluster = group->cluster,
                           .resource = cluster_group(group->cluster, name),
                           .name = name,
                           .replicated = true};
    size_t up = 0;

    if (holder.resource == NULL) {
        if (group->indirect)
            advice_set(group, ADVICE_NO_GROUP, name, group->name);
        return;
    }
    group_compose(&holder);
    TREE_EACH (node, group->cluster, "nodes")
        up += cluster_node_is_up(group->cluster, tree_get_text(node, "name"));
    if (cluster_is_disabled(holder.resource) &&
        up < tree_get_number(holder.tree, "majority")) {
        advice_set(group, ADVICE_FORCE, name);
    } else if (!tree_get_flag(holder.tree, "serving") &&
               !of_settings(group, holder.resource)) {
        of_nodes(group, holder.resource);
        if (!tree_has(group->tree, "rule"))
            advice_set(group, ADVICE_GROUP_DOWN, name);
    }
    json_decref(holder.tree);
}

/* ---- what the agents wait for ---- */

/*
 * A stalled disk needs fencing and not a move, because a server that waits for
 * its disk cannot be demoted.
 */
static void of_stall(const struct group *group)
{
    const char *node = tree_get_text(group->stalled, "node");

    if (group->stalled == NULL)
        return;
    if (group->relief == NULL)
        advice_set(group, ADVICE_STALL, node,
                   tree_get_text(group->stalled, "command"));
    else if (tree_is(group->stalled, "stall", "disk"))
        advice_set(group, ADVICE_STALL_FENCE, node);
    else
        advice_set(group, ADVICE_STALL_MOVE, node, group->name, group->relief);
}

static void of_defect(const struct group *group)
{
    const char *node = tree_get_text(group->primary, "node");

    if (!rules_match(group->primary, MEMBER_DEFECT_PRIMARY))
        return;
    TREE_EACH (member, group->tree, "members") {
        if (tree_get_flag(member, "sound") && !tree_has(member, "rule")) {
            advice_set(group, ADVICE_DEFECT_MOVE, node, group->name,
                       tree_get_text(member, "node"));
            return;
        }
    }
    advice_set(group, ADVICE_DEFECT, node, group->name);
}

static void of_site(const struct group *group)
{
    enum site_role role = SITE_NONE;

    record_parse_role(tree_get_text(group->tree, "site_role"), &role);
    if (role == SITE_OFFERED)
        advice_set(group, ADVICE_SITE_OFFERED, group->name);
    else if (role == SITE_RECALLING)
        advice_set(group, ADVICE_SITE_RECALLING, group->name);
    else if (role == SITE_UNSURE)
        advice_set(group, ADVICE_SITE_UNSURE, group->name);
    else if (role == SITE_DEPOSED)
        advice_set(group, ADVICE_SITE_DEPOSED, group->name);
}

static void of_lease(const struct group *group)
{
    if (rules_match(group->primary, MEMBER_LEASE_LAPSED))
        advice_set(group, ADVICE_LEASE,
                   cluster_parameter(group->resource, "replica_group"));
}

static void of_data(const struct group *group)
{
    const json_t *strict = tree_find(group->tree, "members", "rule",
                                     rules[MEMBER_WRITES_WAIT].name);

    if (strict != NULL)
        advice_set(group, ADVICE_STRICT, group->name);
    else if (group->contesting != NULL)
        advice_set(group, ADVICE_FOREIGN, group->contesting, group->name);
}

/* The node that the agent names; else the one with the most data. */
static const char *node_to_adopt(const struct group *group)
{
    const json_t *named =
        tree_find(group->tree, "members", "node", group->wait.node);

    return named != NULL            ? tree_get_text(named, "node")
           : group->fullest != NULL ? group->fullest
                                    : "NODE";
}

/* In a new database, a node that has failed may be the only one with data. */
static bool awaits_failed_node(const struct group *group)
{
    const char *word;

    if (!tree_has(group->tree, "term") ||
        tree_get_number(group->tree, "term") > 0)
        return false;
    TREE_EACH (member, group->tree, "members") {
        if (obstacle_on(group->cluster, group->resource,
                        tree_get_text(member, "node"), &word) == FAILED)
            return true;
    }
    return false;
}

/* Only the agent knows what its promotion waits for. */
static void of_promotion(const struct group *group)
{
    const json_t *member = database_candidate(group);

    if (rules_match(member, MEMBER_FOREIGN))
        advice_set(group, ADVICE_FOREIGN, tree_get_text(member, "node"),
                   group->name);
    else if (group->wait.code == HEALTH_POSSIBLE_LOSS)
        advice_set(group, ADVICE_POSSIBLE_LOSS, group->name,
                   node_to_adopt(group));
    else if (awaits_failed_node(group))
        of_nodes(group, group->resource);
    else if (group->wait.code == HEALTH_CHOOSE_DATA)
        advice_set(group, ADVICE_CHOOSE, node_to_adopt(group), group->name);
    else if (member != NULL)
        advice_set(group, ADVICE_PROMOTING, tree_get_text(member, "node"),
                   group->name);
}

static void of_rest(const struct group *group)
{
    const char *word;
    bool candidate = false, marked = false, unmarked = false, delayed = true;

    TREE_EACH (member, group->tree, "members") {
        if (obstacle_on(group->cluster, group->resource,
                        tree_get_text(member, "node"), &word) != NONE)
            continue;
        candidate |= tree_has(member, "score");
        *(tree_get_flag(member, "nofailover") ? &marked : &unmarked) = true;
        delayed &= tree_has(member, "delay_s");
    }
    if (marked && !unmarked)
        advice_set(group, delayed ? ADVICE_DELAYED : ADVICE_NOFAILOVER,
                   group->name);
    else if (!candidate)
        of_nodes(group, group->resource);
    /* An upgrade in progress waits for the restart that precedes the promotion. */
    if (!tree_has(group->tree, "rule") &&
        (!tree_is(group->tree, "order", "upgrade") ||
         tree_has(group->tree, "order_command")))
        advice_set(group, ADVICE_NOT_PROMOTED, group->name);
}

void advice_add(const struct group *group)
{
    static void (*const checks[])(const struct group *group) = {
        of_cluster, of_database, of_replica_group, of_stall,     of_defect,
        of_site,    of_lease,    of_data,          of_promotion, of_rest};

    if (tree_get_flag(group->tree, "serving"))
        return;
    for (size_t i = 0;
         i < sizeof checks / sizeof checks[0] && !tree_has(group->tree, "rule");
         i++)
        checks[i](group);
    TREE_EACH (member, group->tree, "members") {
        if (tree_is(member, "role", "promoted") && !tree_has(member, "command"))
            tree_copy(member, group->tree, "command");
    }
}

void advice_extend(json_t *finding, const json_t *tree)
{
    if (!tree_has(tree, "advice"))
        return;
    tree_text(finding, "text", "%s %s", tree_get_text(finding, "text"),
              tree_get_text(tree, "advice"));
    tree_copy(finding, tree, "command");
}

void advice_print(const json_t *tree)
{
    if (!tree_has(tree, "advice"))
        return;
    putchar('\n');
    text_plain(rules_match(tree, ADVICE_CLUSTER_DOWN) ? "If %s takes no writes:"
               : tree_get_flag(tree, "site_standby")
                   ? "To make %s answer reads:"
                   : "To make %s take writes:",
               tree_get_text(tree, "name"));
    text_paragraph(TEXT_PLAIN, "  ", "%s", tree_get_text(tree, "advice"));
    text_command(tree, 2);
}
