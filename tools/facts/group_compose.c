/* Builds the tree of group.h from the collected answers, without any I/O. */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/replica/marks.h"
#include "tools/facts/ask.h"
#include "tools/facts/group.h"
#include "tools/facts/lines.h"

const json_t *group_report(const struct group *group, const json_t *member)
{
    return ask_find(group->reports, tree_get_number(member, "id"));
}

void group_nodes(const struct group *group, const char *flag, json_t *to,
                 const char *key)
{
    struct buf names = {0};

    TREE_EACH (member, group->tree, "members") {
        if (tree_get_flag(member, flag))
            buf_printf(&names, "%s%s", names.len > 0 ? " " : "",
                       tree_get_text(member, "node"));
    }
    buf_u8(&names, 0);
    tree_string(to, key, (const char *)names.data);
    buf_free(&names);
}

static bool knows_better(const json_t *one, const json_t *other)
{
    static const char *const keys[] = {"epoch", "last_epoch", "last_seq"};
    bool outcast =
        lines_has_word("quarantined refused", tree_get_text(one, "role"));

    if (outcast !=
        lines_has_word("quarantined refused", tree_get_text(other, "role")))
        return !outcast;
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (tree_get_number(one, keys[i]) != tree_get_number(other, keys[i]))
            return tree_get_number(one, keys[i]) >
                   tree_get_number(other, keys[i]);
        if (tree_is(one, "role", "leader") || tree_is(other, "role", "leader"))
            return tree_is(one, "role", "leader");
    }
    return false;
}

/* The report of the newest leader, or of the longest log. Registers all reporting nodes. */
static const json_t *best_report(const struct group *group)
{
    const json_t *best = NULL;

    TREE_EACH (report, group->reports, NULL) {
        cluster_node_name(group->cluster, tree_get_number(report, "node"));
        if (best == NULL || knows_better(report, best))
            best = report;
    }
    return best;
}

/* Also registers voters whose nodes were removed from the cluster. */
static uint64_t count_voters(const struct group *group, const json_t *best)
{
    uint64_t count = 0, id;
    char *end;

    for (const char *at = tree_get_text(best, "voters");
         (id = strtoull(at, &end, 10)) != 0; at = end, count++)
        cluster_node_name(group->cluster, id);
    return count != 0
               ? count
               : cluster_expected_voters(group->cluster, group->resource);
}

static bool lists(const json_t *report, const char *key, uint64_t id)
{
    char word[24];

    snprintf(word, sizeof word, "%" PRIu64, id);
    return lines_has_word(tree_get_text(report, key), word);
}

static void add_lag(json_t *member, const json_t *report, const json_t *leader)
{
    uint64_t commit = tree_get_number(leader, "commit_seq"),
             has = tree_get_number(report, "durable_seq");
    uint64_t id, entries, bytes, ms;
    int len = 0;

    if (tree_is(report, "role", "follower"))
        tree_number(member, "lag_entries", commit > has ? commit - has : 0);
    for (const char *at = tree_get_text(leader, "lags");
         sscanf(at, "%" SCNu64 "=%" SCNu64 ",%" SCNu64 ",%" SCNu64 "%n", &id,
                &entries, &bytes, &ms, &len) == 4;
         at += len) {
        if (id != tree_get_number(member, "id"))
            continue;
        tree_number(member, "lag_entries", entries);
        tree_number(member, "lag_bytes", bytes);
        tree_number(member, "lag_ms", ms);
        if (ms >= GROUP_STUCK_MS)
            tree_flag(member, "sound", false);
    }
}

static void from_report(json_t *member, const json_t *report)
{
    bool sound =
        lines_has_word("leader follower", tree_get_text(report, "role")) &&
        tree_get_flag(report, "voter") && tree_get_flag(report, "quorate") &&
        !tree_get_flag(report, "disk_full") &&
        !tree_get_flag(report, "receiving") &&
        tree_get_number(report, "flush_wait_ms") < GROUP_STUCK_MS &&
        (tree_get_number(report, "score") > 0 ||
         tree_get_flag(report, "writable"));

    tree_copy(member, report, "role score");
    tree_flag(member, "serves", tree_get_flag(report, "writable"));
    tree_flag(member, "sound", sound);
}

static void from_pacemaker(const struct group *group, json_t *member,
                           const json_t *node)
{
    const char *name = tree_get_text(node, "name"),
               *role = cluster_role(group->cluster, group->resource, name);
    bool runs = role[0] != '\0' && strcmp(role, "Failed") != 0;
    char key[300];

    if (role[0] != '\0')
        tree_text(member, "role", "%c%s", tolower((unsigned char)role[0]),
                  role + 1);
    else
        tree_text(member, "role",
                  tree_is(node, "state", "unknown") ||
                          tree_is(node, "state", "unclean")
                      ? "unknown"
                      : "stopped");
    snprintf(key, sizeof key, "master-%s",
             tree_get_text(group->resource, "name"));
    const char *score = tree_get_text(json_object_get(node, "attributes"), key);
    /* A database's standby with a newer server has the score 0. */
    const bool offers =
        atoll(score) > 0 ||
        (strcmp(score, "0") == 0 && cluster_is_database(group->resource));

    if (runs && offers)
        tree_number(member, "score", (uint64_t)atoll(score));
    tree_flag(member, "serves",
              cluster_serves(group->cluster, group->resource, name));
    if (tree_get_flag(group->resource, "clone") || group->replicated)
        tree_flag(member, "sound",
                  runs &&
                      (offers || cluster_promoted_max(group->resource) == 0));
    else
        tree_flag(member, "sound", runs || tree_is(node, "state", "online"));
}

static const char *why_of(const struct group *group, const json_t *node)
{
    char key[300];

    snprintf(key, sizeof key, "hotwarm-%s-why", group->name);
    return tree_get_text(json_object_get(node, "attributes"), key);
}

static void add_pending(const struct group *group, json_t *member,
                        const json_t *node)
{
    const char *why = why_of(group, node);

    if (strncmp(why, MARKS_PENDING, strlen(MARKS_PENDING)) != 0)
        return;
    tree_flag(member, "pending_restart", true);
    tree_string(member, "pending_settings", why + strlen(MARKS_PENDING));
}

static void add_member(const struct group *group, const json_t *node,
                       const json_t *best)
{
    json_t *member = tree_append(group->tree, "members");
    uint64_t id = tree_get_number(node, "id");
    const json_t *report = ask_find(group->reports, id);

    tree_string(member, "node", tree_get_text(node, "name"));
    tree_number(member, "id", id);
    if (report != NULL)
        from_report(member, report);
    else
        from_pacemaker(group, member, node);
    add_pending(group, member, node);
    if (best == NULL)
        return;
    tree_flag(member, "voter", lists(best, "voters", id));
    if (tree_is(best, "role", "leader"))
        add_lag(member, report, best);
    /*
     * An older daemon without surveys has asked no other replica, so a missing
     * report does not mean that one is silent.
     */
    if (report != NULL || !tree_has(best, "heard_ms"))
        return;
    tree_flag(member, "sound", false);
    if (lists(best, "online", id))
        tree_text(member, "role", "silent");
    else
        tree_flag(member, "serves", false);
}

static void add_votes(const struct group *group, const json_t *best)
{
    const char *mode = best != NULL
                           ? tree_get_text(best, "mode")
                           : cluster_parameter(group->resource, "mode");
    uint64_t voters = count_voters(group, best);

    if (best == NULL && group->resource == NULL)
        return;
    tree_text(group->tree, "mode", strcmp(mode, "hot") == 0 ? "hot" : "warm");
    tree_number(group->tree, "voters", voters);
    tree_number(group->tree, "majority", voters / 2 + 1);
    tree_copy(group->tree, best, "epoch commit_seq");
    if (tree_is(best, "role", "leader"))
        tree_string(
            group->tree, "leader",
            cluster_node_name(group->cluster, tree_get_number(best, "node")));
}

/*
 * Without reports of the replicas, the voters are unknown. But a promoted
 * replica that takes no writes reports why to Pacemaker, so one without a
 * reason has a majority.
 */
static bool has_majority(const struct group *group, const json_t *best)
{
    size_t votes = tree_count(group->tree, "members", "sound");

    TREE_EACH (member, group->tree, "members")
        votes +=
            tree_is(member, "role", "silent") && tree_get_flag(member, "voter");
    if (votes >= tree_get_number(group->tree, "majority"))
        return true;
    TREE_EACH (member, group->tree, "members") {
        if (best == NULL && tree_get_flag(member, "serves") &&
            group_why(group, member)[0] == '\0')
            return true;
    }
    return false;
}

const char *group_why(const struct group *group, const json_t *member)
{
    const json_t *node = tree_find(group->cluster, "nodes", "name",
                                   tree_get_text(member, "node"));
    const json_t *report = group_report(group, member);

    if (report != NULL)
        return tree_get_text(report, "why");
    return tree_has(member, "pending_restart") ? "" : why_of(group, node);
}

void group_compose(struct group *group)
{
    const json_t *best = best_report(group);
    json_t *tree = group->tree = json_object();

    tree_string(tree, "name", group->name);
    tree_string(tree, "agent",
                group->replicated ? "replica"
                                  : tree_get_text(group->resource, "agent"));
    tree_text(tree, "source",
              best != NULL                            ? "replicas"
              : tree_get_flag(group->cluster, "live") ? "pacemaker"
                                                      : "files");
    if (group->replicated)
        add_votes(group, best);
    tree_list(tree, "members");
    TREE_EACH (node, group->cluster, "nodes")
        add_member(group, node, best);
    tree_flag(tree, "serving",
              tree_count(tree, "members", "serves") > 0 &&
                  has_majority(group, best));
}
