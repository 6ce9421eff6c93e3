#include "tools/facts/database.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/rules/health.h"
#include "agents/database/server/last_error.h"
#include "lib/result.h"
#include "lib/tally.h"
#include "tools/facts/database_marks.h"
#include "tools/facts/database_member.h"
#include "tools/facts/database_primary.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/lines.h"
#include "tools/facts/lost_slots.h"
#include "tools/facts/reports.h"
#include "tools/facts/sites.h"
#include "tools/facts/stalls.h"
#include "tools/facts/unfinished.h"
#include "tools/facts/wording.h"

/* ---- reading ---- */

static void read_group(struct view *view, const char *run_dir)
{
    const char *holder =
        cluster_parameter(view->group->resource, "replica_group");
    const char *why = NULL;
    int rc;

    if (!command_is_group(holder))
        why = "replica_group is not the name of a group";
    else if ((rc = reports_ask(view->group, run_dir, &view->reply)) != 0)
        why = result_text(rc);
    else if (view->reply->type == REDIS_REPLY_ERROR)
        why = view->reply->str;
    else if ((rc = record_parse(reports_record(view->reply), &view->record)) !=
             0)
        why = rc == RESULT_VERSION ? "a newer hotwarm wrote it"
                                   : "it is malformed";
    if (why != NULL)
        snprintf(view->unreadable, sizeof view->unreadable,
                 "group %.64s: %.150s", holder, why);
}

static void take_sites(const struct view *view)
{
    const struct group *group = view->group;
    struct sites sites;

    if (group->indirect)
        return;
    sites_judge(&sites, group->resource, &view->record,
                reports_site(view->reply, false),
                reports_site(view->reply, true));
    sites_describe(&sites, group->resource, group->tree);
}

/*
 * Adds the server's own last error to Pacemaker's failures. Pacemaker has no
 * reason for a server that has ended between two actions, and cuts off the
 * reason of an action.
 */
static void take_last_errors(const struct view *view)
{
    TREE_EACH (member, view->group->tree, "members") {
        const char *error = reports_text(view->reply, member_at, REPORTS_END);
        const size_t len = strlen(error);

        TREE_EACH (failure, view->group->resource, "failures") {
            if (len > 0 &&
                tree_is(failure, "node", tree_get_text(member, "node")) &&
                (tree_is(failure, "task", "asyncmon") ||
                 tree_is(failure, "exitcode", "7") ||
                 strstr(tree_get_text(failure, "exitreason"),
                        LAST_ERROR_PREFIX) != NULL))
                tree_text(failure, "cause", LAST_ERROR_PREFIX "%.*s",
                          (int)len - (error[len - 1] == '.'), error);
        }
    }
}

/* ---- the result ---- */

struct database_standbys database_count_standbys(const struct group *group,
                                                 const json_t *without)
{
    struct database_standbys count = {0};

    TREE_EACH (member, group->tree, "members") {
        if (member == without || tree_has(member, "delay_s") ||
            !tree_get_flag(member, "sound") || tree_get_flag(member, "serves"))
            continue;
        count.counted += !tree_get_flag(member, "nosync") ||
                         !cluster_needs_members(group->resource);
        count.promotable += !tree_get_flag(member, "nofailover");
    }
    return count;
}

const json_t *database_candidate(const struct group *group)
{
    return group->successor != NULL
               ? group->successor
               : tree_find(group->tree, "members", "role", "promoted");
}

const json_t *database_primary_or_candidate(const struct group *group)
{
    return group->primary != NULL ? group->primary : database_candidate(group);
}

size_t database_unreported(const json_t *tree)
{
    size_t count = 0;

    TREE_EACH (member, tree, "members")
        count += tree_is(member, "health", health_state_name(HEALTH_UNKNOWN));
    return count;
}

bool database_is_unconfirmed(const struct group *group)
{
    return tree_get_flag(group->tree, "serving") && group->primary != NULL &&
           !tree_is(group->primary, "health",
                    health_state_name(HEALTH_PRIMARY));
}

static void judge_service(const struct place *primary)
{
    const json_t *defect =
        database_member_find_defect(primary, DEFECTS_UNSERVING);

    if (defect == NULL)
        return;
    defects_diagnose(primary->member, defect);
    tree_flag(primary->view->group->tree, "serving", false);
}

/*
 * With sync_strict, the database does not serve while too few standbys can
 * acknowledge. A standby that cannot be queried counts, because it may still
 * acknowledge writes. But the primary's own report wins: only it knows whether
 * the acknowledgements arrive.
 */
static void judge_strict(const struct place *primary)
{
    const struct group *group = primary->view->group;
    uint64_t wanted = cluster_standbys_wanted(group->resource);
    size_t able = 0;

    TREE_EACH (member, group->tree, "members")
        able += member != primary->member && tree_has(member, "health") &&
                !tree_get_flag(member, "nosync") &&
                lines_has_word("streaming busy unknown",
                               tree_get_text(member, "health"));
    if (primary->health.reason.code == HEALTH_UNACKNOWLEDGED && wanted > 0 &&
        able >= wanted)
        able = wanted - 1;
    if (!cluster_is_strict(group->resource) || able >= wanted ||
        site_is_standby(&primary->view->record))
        return;
    tree_flag(group->tree, "serving", false);
    diagnose_set(primary->member, MEMBER_WRITES_WAIT, RULES_NUMBER(able),
                 RULES_NUMBER(wanted), group->name);
}

static void judge_redundancy(const struct place *primary)
{
    const struct group *group = primary->view->group;
    json_t *tree = group->tree;
    uint64_t wanted = cluster_standbys_wanted(group->resource);
    struct database_standbys standbys = database_count_standbys(group, NULL);
    size_t sound = standbys.promotable > 0 ? standbys.counted : 0;
    size_t unknown = database_unreported(tree) -
                     tree_is(primary->member, "health", "unknown");
    bool enough_acks = !view_needs_acks(primary->view) || group->acks >= wanted;
    const char *reported = tree_is(primary->member, "health", "primary")
                               ? primary->health.why
                               : "";

    if (group->indirect) {
        tree_text(tree, "warning",
                  "It is not known whether it is writable and redundant.");
        return;
    }
    /* A standby site is a spare itself, so one node is enough. */
    if (site_is_standby(&primary->view->record))
        wanted = cluster_instances(group->cluster, group->resource) > 1;
    tree_number(tree, "sound_standbys", sound);
    tree_number(tree, "wanted_standbys", wanted);
    if (sound < wanted && sound + unknown >= wanted && enough_acks) {
        tree_text(tree, "warning",
                  "It is not known whether it is redundant: standbys do not "
                  "report.");
        return;
    }
    tree_flag(tree, "redundant", sound >= wanted && enough_acks);
    if (!tree_get_flag(tree, "redundant"))
        tree_text(tree, "warning",
                  "It is not redundant (standbys that can take over: %zu, "
                  "needed: %" PRIu64 ").%s%s%s%s",
                  sound, wanted,
                  !enough_acks && group->acks == 0
                      ? " The primary acknowledges writes alone."
                  : !enough_acks ? " Writes wait for fewer standbys than that."
                                 : "",
                  reported[0] != '\0' ? " It reports: " : "", reported,
                  reported[0] != '\0' ? "." : "");
}

/* Unverified data may lack writes, so they rank below all verified data. */
static bool has_more(const struct record_node *node,
                     const struct record_node *best)
{
    if (best == NULL || node->unverified != best->unverified)
        return best == NULL || best->unverified;
    return position_compare(&node->position, &best->position) == POSITION_AHEAD;
}

static void find_choices(const struct view *view)
{
    const struct record_node *best = NULL;

    TREE_EACH (member, view->group->tree, "members") {
        const char *name = tree_get_text(member, "node");
        const struct record_node *node = record_get(&view->record, name);

        if (node == NULL)
            continue;
        if (node->contests)
            view->group->contesting = name;
        if (view_runs(view, member) && record_is_final(&view->record, node) &&
            !node->empty && !node->diverged && node->copies == 0 &&
            has_more(node, best)) {
            best = node;
            view->group->fullest = name;
        }
    }
}

/* For an older agent, which reports no details. */
static void take_lags(const struct group *group, const char *run_dir)
{
    struct tally tally;

    if (tally_read(run_dir, group->name, &tally) != 0)
        return;
    for (size_t i = 0; i < tally.lags.count; i++) {
        const struct tally_lag *lag = &tally.lags.list[i];

        reports_set_lag(tree_find(group->tree, "members", "node", lag->node),
                        lag->bytes, lag->transactions, lag->ms);
    }
}

void database_amend(struct group *group, const char *run_dir)
{
    struct view view = {.group = group,
                        .name = group->name,
                        .promoted = tree_get_flag(group->tree, "serving")};
    struct place primary = {0};

    database_marks_take(group, "nofailover");
    database_marks_take(group, "nosync");
    database_marks_take_delays(group);
    read_group(&view, run_dir);
    group->indirect = view.unreadable[0] != '\0';
    group->acks = view.record.acks;
    tree_flag(group->tree, "record_read", !group->indirect);
    if (!group->indirect)
        tree_number(group->tree, "term", view.record.term);
    else
        cluster_note(group->cluster,
                     "The record of the database %s cannot be read on this "
                     "node (%s). So it is not known which standbys have all "
                     "writes.",
                     group->name, view.unreadable);
    take_sites(&view);
    unfinished_take(group, run_dir);
    database_take_primary(&view);
    take_last_errors(&view);
    reports_take_defects(group, view.reply);
    TREE_EACH (member, group->tree, "members") {
        struct place at = view_place(&view, member, member_at);

        tree_flag(member, "sound", false);
        if (at.recorded != NULL && at.recorded->delay_s > 0) {
            database_marks_set_delay(member, at.recorded->delay_s);
            tree_flag(member, "nosync", true);
        }
        if (!view_runs(&view, member))
            continue;
        tree_string(member, "health", health_state_name(at.health.state));
        if (at.health.version[0] != '\0')
            tree_string(member, "server_version", at.health.version);
        (tree_get_flag(member, "serves") ? database_member_judge_promoted
                                         : database_member_judge_standby)(&at);
        if (tree_get_flag(member, "serves"))
            primary = at;
        if (member == database_candidate(group))
            group->wait =
                at.health.state == HEALTH_UNKNOWN
                    ? wording_reason(database_member_why_read_only(&at))
                    : at.health.reason;
    }
    tree_flag(group->tree, "serving", primary.member != NULL);
    group->primary = primary.member;
    stalls_take(group, view.reply);
    if (primary.member != NULL && group->stalled == NULL)
        judge_service(&primary);
    if (primary.member != NULL && tree_get_flag(group->tree, "serving"))
        judge_strict(&primary);
    if (primary.member != NULL && tree_get_flag(group->tree, "serving"))
        database_judge_lease(&primary, run_dir);
    if (primary.member != NULL && tree_get_flag(group->tree, "serving"))
        judge_redundancy(&primary);
    database_judge_fast(&view,
                        database_count_standbys(group, NULL).promotable > 0);
    find_choices(&view);
    take_lags(group, run_dir);
    group->details = json_object();
    reports_take(group, view.reply);
    lost_slots_take(group, run_dir);
    freeReplyObject(view.reply);
}
