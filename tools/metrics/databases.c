#include "tools/metrics/databases.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/rules/health.h"
#include "agents/database/rules/precondition.h"
#include "lib/tally.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"

struct search {
    const struct group *holder;
    const char *run_dir;
};

/*
 * The last health that a lost node reported stays in the replica group for a
 * while, so the silence of the node's replica is what shows the loss.
 */
static bool is_lost(const struct group *holder, const char *node)
{
    const json_t *replica = tree_find(holder->tree, "members", "node", node);

    return replica != NULL && group_report(holder, replica) == NULL;
}

static bool is_denied(const struct group *holder, const char *node,
                      const char *lease)
{
    const json_t *replica = tree_find(holder->tree, "members", "node", node);

    return replica != NULL &&
           lines_has_word(
               tree_get_text(group_report(holder, replica), "leases_denied"),
               lease);
}

enum backing { BACKS_NOBODY, BACKS_NODE, BACKS_OTHER };

/* To whom the voters that have answered give the lease. An older one does not say, and is not counted. */
static enum backing find_backing(const struct group *holder, const char *node,
                                 const char *lease)
{
    const json_t *replica = tree_find(holder->tree, "members", "node", node);
    enum backing backing = BACKS_NOBODY;
    char word[PATH_MAX];

    if (replica == NULL)
        return backing;
    snprintf(word, sizeof word, "%s=%" PRIu64, lease,
             tree_get_number(replica, "id"));
    TREE_EACH (report, holder->reports, NULL) {
        if (lines_has_word(tree_get_text(report, "lease_holders"), word))
            return BACKS_NODE;
        if (tree_has(report, "lease_holders") &&
            lines_has_word(tree_get_text(report, "leases_backed"), lease))
            backing = BACKS_OTHER;
    }
    return backing;
}

/*
 * After the loss of any node, Corosync delivers no reports for seconds, and a
 * healthy primary would look lost. A lease that it still renews shows that it
 * is not.
 */
static bool renews_lease(const struct group *holder,
                         const struct record *record, const char *node,
                         const char *lease)
{
    return !record->ending && strcmp(record->primary, node) == 0 &&
           find_backing(holder, node, lease) == BACKS_NODE;
}

/*
 * A successor has the lease before the record names it, so the record alone
 * would still show the former primary.
 */
static bool has_lost_lease(const struct group *holder, const char *node,
                           const char *lease)
{
    return is_denied(holder, node, lease) ||
           find_backing(holder, node, lease) == BACKS_OTHER;
}

static void add_states(const struct search *search, const struct group *group,
                       const struct record *record, const redisReply *reply)
{
    struct health health;

    TREE_EACH (member, group->tree, "members") {
        const char *node = tree_get_text(member, "node");
        const bool lost =
            is_lost(search->holder, node) &&
            !renews_lease(search->holder, record, node, group->name);

        health_parse(lost ? "" : reports_text(reply, member_at, REPORTS_HEALTH),
                     &health);
        bool serves = health.state == HEALTH_PRIMARY &&
                      record_is_primary(record, node) &&
                      !(record->ending && *record_successor(record) != '\0');
        tree_string(member, "health", health_state_name(health.state));
        tree_string(member, "role", serves ? "promoted" : "unpromoted");
        bool well = *reports_text(reply, member_at, REPORTS_STALL) == '\0';
        struct health_defects defects = precondition_summarize(
            reports_text(reply, member_at, REPORTS_HEALTH));
        well = well && !health.impaired && !defects.unserving &&
               health.reason.code != HEALTH_UNACKNOWLEDGED &&
               health.reason.code != HEALTH_UNFOLLOWED;
        if (serves && record_is_leased(record))
            well = well && !has_lost_lease(search->holder, node, group->name);
        tree_flag(member, "serves", well && serves);
        tree_flag(member, "sound", well && health_replicates(&health, record));
    }
    tree_flag(group->tree, "serving",
              tree_count(group->tree, "members", "serves") > 0);
    reports_take(group, reply);
}

static bool read_record(const struct search *search, const struct group *group,
                        struct record *record, redisReply **reply)
{
    freeReplyObject(*reply);
    return reports_ask(group, search->run_dir, reply) == 0 &&
           record_parse(reports_record(*reply), record) == 0 &&
           record->count > 0;
}

static void add_database(const struct tally *tally, void *context)
{
    const struct search *search = context;
    json_t *resource =
        json_pack("{sss{ss}}", "agent", tally->agent, "parameters",
                  "replica_group", search->holder->name);
    struct group group = {.resource = resource,
                          .name = tally->resource,
                          .details = json_object(),
                          .tree = json_object()};
    redisReply *reply = NULL;
    struct record record;

    if (cluster_is_database(resource) &&
        read_record(search, &group, &record, &reply)) {
        tree_string(group.tree, "name", group.name);
        for (size_t i = 0; i < record.count; i++)
            tree_string(tree_append(group.tree, "members"), "node",
                        record.nodes[i].name);
        if (read_record(search, &group, &record, &reply)) {
            add_states(search, &group, &record, reply);
            json_array_append(tree_list(search->holder->tree, "databases"),
                              group.tree);
        }
    }
    freeReplyObject(reply);
    group_free(&group);
    json_decref(resource);
}

void databases_add(const struct group *holder, const char *run_dir)
{
    struct search search = {.holder = holder, .run_dir = run_dir};

    /* A standby of a warm group would count each question as a client's error. */
    if (tree_is(holder->tree, "mode", "hot") ||
        tree_get_number(holder->tree, "voters") == 1)
        tally_each(run_dir, add_database, &search);
}
