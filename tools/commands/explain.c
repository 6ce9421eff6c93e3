/* hotwarm explain: who serves, and by which rule. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "tools/facts/advice.h"
#include "tools/facts/database.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/failovers.h"
#include "tools/facts/retained.h"
#include "tools/facts/sites.h"
#include "tools/facts/unfinished.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

/* ---- members without a fault ---- */

/* Counts the other members that could serve, and finds their best rank. */
static size_t count_rivals(const struct group *group, const json_t *member,
                           size_t *rank)
{
    size_t count = 0;

    *rank = SIZE_MAX;
    TREE_EACH (other, group->tree, "members") {
        size_t own =
            cluster_rank(group->resource, tree_get_text(other, "node"));
        if (other == member ||
            (tree_has(other, "rule") && !rules_match(other, EXPLAIN_READY)) ||
            tree_get_flag(other, "serves"))
            continue;
        count++;
        *rank = own < *rank ? own : *rank;
    }
    return count;
}

static void explain_serving(const struct group *group, json_t *member)
{
    const json_t *resource = group->resource;
    const json_t *anchor = cluster_anchor(group->cluster, resource);
    const json_t *drawn = cluster_preference(group->cluster, resource);
    const char *node = tree_get_text(member, "node"),
               *failback = cluster_parameter(resource, "failback");
    size_t best, rivals = count_rivals(group, member, &best),
                 rank = cluster_rank(resource, node);

    if (resource == NULL)
        diagnose_set(member, EXPLAIN_BY_HAND);
    else if (!cluster_is_managed(group->cluster, resource))
        diagnose_set(member, EXPLAIN_UNMANAGED);
    else if (anchor != NULL)
        diagnose_set(member, EXPLAIN_FOLLOWS, tree_get_text(anchor, "name"));
    else if (rivals == 0 && !cluster_is_single(resource))
        diagnose_set(member, EXPLAIN_ALL_SERVE);
    else if (tree_is(drawn, "node", node))
        diagnose_set(member, EXPLAIN_CONSTRAINT, tree_get_text(drawn, "id"),
                     tree_get_text(drawn, "score"));
    else if (rivals == 0)
        diagnose_set(member, EXPLAIN_ONLY_ONE);
    else if (rank < best)
        diagnose_set(member, EXPLAIN_PREFERRED);
    else if (rank > best)
        diagnose_set(member, EXPLAIN_NO_FAILBACK,
                     failback[0] == '\0' ? "never" : failback);
    else
        diagnose_set(member, EXPLAIN_STAYS);
}

static void explain_standing(const struct group *group, json_t *member)
{
    const json_t *resource = group->resource;
    const char *name = tree_get_text(resource, "name"),
               *target = cluster_meta(resource, "target-role");

    if (tree_count(group->tree, "members", "serves") > 0 ||
        group->primary != NULL || resource == NULL) {
        diagnose_set(member, EXPLAIN_READY);
    } else if (!cluster_is_managed(group->cluster, resource)) {
        diagnose_set(member, EXPLAIN_READY_UNMANAGED);
    } else if (tree_find(group->cluster, "nodes", "state", "unclean") != NULL) {
        diagnose_set(member, EXPLAIN_AWAITS_FENCING);
    } else if (group->replicated && cluster_promoted_max(resource) == 0) {
        diagnose_set(member, EXPLAIN_NOT_PROMOTABLE);
    } else if (strcasecmp(target, "Unpromoted") == 0 ||
               strcasecmp(target, "Slave") == 0) {
        diagnose_set(member, EXPLAIN_TARGET_ROLE, target, name);
    } else {
        diagnose_set(member, EXPLAIN_NOT_CHOSEN);
    }
}

/* ---- the result ---- */

static void summarize(const struct group *group, json_t *result)
{
    size_t sound = tree_count(result, "members", "sound");
    const char *does = group->replicated || cluster_is_database(group->resource)
                           ? sites_service(result)
                           : "serves";
    char votes[128] = "";

    if (database_is_unconfirmed(group))
        does = "is promoted";
    if (tree_has(result, "voters"))
        snprintf(votes, sizeof votes,
                 " Voters ready: %zu of %" PRIu64 "; a write needs %" PRIu64
                 ".",
                 sound, tree_get_number(result, "voters"),
                 tree_get_number(result, "majority"));
    if (tree_get_flag(result, "serving")) {
        group_nodes(group, "serves", result, "serves_on");
        tree_text(result, "summary", "%s %s on %s.%s", group->name, does,
                  tree_get_text(result, "serves_on"), votes);
    } else if (tree_is(result, "source", "files")) {
        tree_text(result, "summary", "This node cannot tell where %s %s.",
                  group->name, does);
    } else {
        tree_text(result, "summary",
                  "%s %s nowhere, as far as this node can see.%s", group->name,
                  does, votes);
    }
}

static void add_last_failover(const struct group *group,
                              const struct call *call, json_t *result)
{
    json_t *history = failovers_read(group, call);

    /* A new leader alone does not change where a warm group takes writes. */
    TREE_EACH (failover, history, "failovers") {
        if (tree_is(result, "mode", "hot") ||
            tree_find(failover, "phases", "name", "promoted") != NULL)
            json_object_set(result, "failover", failover);
    }
    json_decref(history);
}

static void keep_only(json_t *result, const json_t *node)
{
    json_t *one = json_array();

    json_array_append(
        one, tree_find(result, "members", "node", tree_get_text(node, "name")));
    json_object_set_new(result, "members", one);
}

static void print(const json_t *result)
{
    static const char *const of_group[] = {
        "NODE:node",       "ROLE:role",   "VOTER:voter", "WRITES:serves",
        "LAG:lag_entries", "SCORE:score", "RULE:rule",   NULL};
    static const char *const of_other[] = {"NODE:node",     "ROLE:role",
                                           "SERVES:serves", "SCORE:score",
                                           "RULE:rule",     NULL};
    static const char *const of_database[] = {
        "NODE:node",   "ROLE:role", "SERVES:serves",
        "SCORE:score", "RULE:rule", "HEALTH:health",
        NULL};
    const json_t *last = json_object_get(result, "failover");
    char lead[300];

    text_plain("%s", tree_get_text(result, "summary"));
    text_warnings(result);
    unfinished_print(result);
    if (last != NULL)
        text_plain("Last failover: %s, to %s, when %s %s.",
                   tree_get_text(last, "time"), tree_get_text(last, "to"),
                   tree_get_text(last, "from"), failovers_cause(last));
    if (!tree_is(result, "source", "files")) {
        putchar('\n');
        text_columns(result, "members",
                     tree_is(result, "agent", "replica") ? of_group
                     : tree_has(result, "record_read")   ? of_database
                                                         : of_other);
        putchar('\n');
        TREE_EACH (member, result, "members") {
            snprintf(lead, sizeof lead, "%s: ", tree_get_text(member, "node"));
            text_paragraph(tree_get_flag(member, "sound") ? TEXT_GOOD
                                                          : TEXT_BAD,
                           lead, "%s", tree_get_text(member, "reason"));
            if (!tree_is(member, "command", tree_get_text(result, "command")))
                text_command(member, strlen(lead));
            defects_print(member, lead);
        }
    }
    retained_print(result);
    group_print_disk(result);
    text_notes(result);
    advice_print(result);
}

static int explain(const struct group *group, const struct call *call)
{
    const json_t *node = NULL;

    if (call->words[0] != NULL &&
        (node = cluster_find_node(group->cluster, call->words[0])) == NULL)
        return COMMAND_NO_SUCH;
    TREE_EACH (member, group->tree, "members") {
        if (!tree_has(member, "rule"))
            (tree_get_flag(member, "serves") ? explain_serving
                                             : explain_standing)(group, member);
    }
    summarize(group, group->tree);
    add_last_failover(group, call, group->tree);
    group_add_disk(group, call, group->tree);
    if (node != NULL)
        keep_only(group->tree, node);
    tree_copy(group->tree, group->cluster, "notes");
    report_result("explain", json_incref(group->tree), print);
    return COMMAND_GOOD;
}

static int explain_run(const struct call *call)
{
    return group_run(call, explain);
}

const struct command command_explain = {
    .name = "explain",
    .words = "GROUP|RESOURCE [NODE]",
    .summary = "Shows where the group takes writes, and for each node why it "
               "does or does not.",
    .details = "RESOURCE is a database, or any other hotwarm resource. LAG is "
               "how many "
               "committed entries a replica's disk lacks. SCORE is its "
               "promotion score in Pacemaker. Each fault is followed by the "
               "command that fixes it.\n\n"
               "Exit status 105: there is no such group or node.",
    .run = explain_run,
};
