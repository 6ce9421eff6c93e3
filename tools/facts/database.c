#include "tools/facts/database.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/rules/health.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/server/last_error.h"
#include "lib/result.h"
#include "lib/tally.h"
#include "tools/facts/ask.h"
#include "tools/facts/database_primary.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/firewall.h"
#include "tools/facts/lines.h"
#include "tools/facts/lost_slots.h"
#include "tools/facts/remedy.h"
#include "tools/facts/reports.h"
#include "tools/facts/sites.h"
#include "tools/facts/stalls.h"
#include "tools/facts/unfinished.h"
#include "tools/facts/wording.h"

/* One failure is usual when a donor is lost, or a rewind or copy_command gives way to a copy. */
enum { COPIES_TO_ERROR = 2 };

enum { NOTE_BYTES = 3 * HEALTH_WHY_BYTES };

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
 * Whether the primary must wait for standbys to count as redundant. For hotwarm
 * restart it need not if synchronous replication is only pending: the primary
 * was started asynchronous, and only that restart can change it.
 */
static bool needs_acks(const struct view *view)
{
    const char *pending = tree_get_text(
        tree_find(view->group->tree, "members", "node", view->record.primary),
        "pending_settings");

    if (view->group->restarts && (lines_has_word(pending, "rep_mode") ||
                                  lines_has_word(pending, "sync")))
        return false;
    return cluster_needs_members(view->group->resource) &&
           !site_is_standby(&view->record);
}

/* Whether the site's role keeps the promoted node from serving. */
static bool is_closed(const struct record *record)
{
    return !site_may_open(record) && !site_is_standby(record) &&
           record->site.role != SITE_CLOSING &&
           record->site.role != SITE_KEEPING;
}

/* ---- one node ---- */

static const char *why_or(const struct place *at, const char *otherwise)
{
    return at->health.why[0] != '\0' ? at->health.why : otherwise;
}

static void set_no_report(const struct place *at)
{
    const struct group *group = at->view->group;
    bool monitored =
        cluster_is_managed_on(group->cluster, group->resource, at->node);

    /* explain has a rule for a primary that Pacemaker does not manage. */
    if (tree_get_flag(at->member, "serves") &&
        !cluster_is_managed(group->cluster, group->resource))
        return;
    if (monitored)
        diagnose_set(at->member,
                     group->indirect ? MEMBER_NO_GROUP : MEMBER_NO_REPORT,
                     cluster_parameter(group->resource, "replica_group"));
    else
        diagnose_set(at->member, MEMBER_NO_MONITOR);
}

static void set_foreign(const struct place *at)
{
    bool contests = at->recorded != NULL && at->recorded->contests;

    diagnose_set(at->member, MEMBER_FOREIGN,
                 contests ? ", and no node takes writes until you decide" : "",
                 at->view->name, at->node, contests ? "adopt" : "reinit");
}

static const char *remedy(const struct place *at, const char *cause)
{
    return remedy_for(tree_get_text(at->view->group->resource, "agent"), cause);
}

/* What helps against `cause`; the error that made the copy necessary, and what avoids that. */
static const char *copy_note(const struct place *at, const char *cause,
                             char note[NOTE_BYTES])
{
    const char *help = remedy(at, cause);
    char reason[HEALTH_WHY_BYTES];

    if (!reports_copy_reason(at->details, reason, sizeof reason))
        return help;
    snprintf(note, NOTE_BYTES, "%s Replication had stopped: %s.%s", help,
             reason,
             strcmp(remedy(at, reason), help) != 0 ? remedy(at, reason) : "");
    return note;
}

/* `why` may repeat the cause of the last failure. */
static void set_copying(const struct place *at, const char *why)
{
    char cause[HEALTH_WHY_BYTES], now[HEALTH_WHY_BYTES], note[NOTE_BYTES];
    uint64_t failed = reports_failed_copies(at->details, cause, sizeof cause);
    size_t len = wording_before_last_failure(why);

    if (failed == 0) {
        diagnose_set(at->member, MEMBER_COPYING, why, copy_note(at, why, note));
        return;
    }
    while (len > 0 && strchr(" :;", why[len - 1]) != NULL)
        len--;
    snprintf(now, sizeof now, "%.*s", (int)len, why);
    if ((len = strlen(cause)) > 0 && cause[len - 1] == '.')
        cause[len - 1] = '\0';
    tree_number(at->member, "failed_copies", failed);
    if (failed < COPIES_TO_ERROR)
        diagnose_set(at->member, MEMBER_COPYING_AGAIN, now, cause,
                     copy_note(at, cause, note));
    else
        diagnose_set(at->member, MEMBER_COPY_FAILS, RULES_NUMBER(failed), cause,
                     copy_note(at, cause, note), now);
}

/* Redis copies by itself, so its standby reports only that it does not replicate. */
static bool resynchronizes(const struct place *at)
{
    char cause[HEALTH_WHY_BYTES];

    return at->health.state == HEALTH_STALLED &&
           at->health.reason.code != HEALTH_UNREACHABLE &&
           (at->health.reason.code == HEALTH_RESYNCHRONIZES ||
            reports_failed_copies(at->details, cause, sizeof cause) > 0);
}

/* Rules that apply in any role. Returns whether one matched. */
static bool judge_data(const struct place *at)
{
    enum health_state state = at->health.state;
    bool ordered = at->recorded != NULL && at->recorded->copies > 0;

    if ((state == HEALTH_FOREIGN && !ordered) ||
        (at->recorded != NULL && at->recorded->foreign)) {
        set_foreign(at);
    } else if (state == HEALTH_COPYING || ordered) {
        set_copying(at, state == HEALTH_COPYING || state == HEALTH_BUSY
                            ? why_or(at, "its data are being resynchronized")
                            : "its data are about to be resynchronized");
    } else if (resynchronizes(at)) {
        set_copying(at, why_or(at, "replication is stopped"));
    } else if (state == HEALTH_BUSY) {
        diagnose_set(at->member, MEMBER_BUSY,
                     why_or(at, "no reason was reported"));
    }
    return tree_has(at->member, "rule");
}

/*
 * While hotwarm upgrade pauses the primary, Pacemaker sees no change, and the
 * primary's last report still says that it serves.
 */
static bool is_upgrading(const struct view *view)
{
    return view->record.ending &&
           tree_is(view->group->tree, "order", "upgrade");
}

/* If the agent makes no health reports, only Pacemaker has the reason. */
static const char *why_read_only(const struct place *at)
{
    const json_t *listed =
        tree_find(at->view->group->resource, "degraded", "node", at->node);

    if (at->health.state == HEALTH_UNKNOWN && listed != NULL)
        return cluster_failure_reason(listed);
    if (is_closed(&at->view->record))
        return "this site is closed";
    if (is_upgrading(at->view))
        return "hotwarm upgrade pauses it";
    return at->health.state == HEALTH_PRIMARY
               ? "the record does not name it as the primary"
               : why_or(at, "it does not have all writes yet");
}

static void judge_promoted(const struct place *at)
{
    const struct record *record = &at->view->record;
    enum health_state state = at->health.state;
    /* A report from before the promotion does not describe the primary. */
    bool reported = state != HEALTH_UNKNOWN && at->health.promoted &&
                    at->health.term == record->term;
    bool writable =
        at->view->group->indirect ||
        (strcmp(record->primary, at->node) == 0 && !is_closed(record) &&
         !record_is_final(record, at->recorded) && !is_upgrading(at->view) &&
         (!reported || state == HEALTH_PRIMARY ||
          (state == HEALTH_BUSY && !record->ending)));

    tree_flag(at->member, "serves", writable);
    if (is_upgrading(at->view))
        tree_string(at->member, "health", health_state_name(HEALTH_BUSY));
    if (writable && !reported) {
        tree_string(at->member, "health", health_state_name(HEALTH_UNKNOWN));
        set_no_report(at);
    } else if (judge_data(at)) {
        return;
    } else if (writable) {
        tree_flag(at->member, "sound", true);
    } else {
        diagnose_set(at->member, MEMBER_READ_ONLY, why_read_only(at));
    }
}

static const char *nosync_of(const struct place *at)
{
    return cluster_parameter(at->view->group->resource, "nosync");
}

static const json_t *find_defect(const struct place *at, unsigned set)
{
    return defects_find(at->member, set,
                        at->view->group->restarts ? DEFECTS_RESTART_MENDS : 0);
}

/* Whether a defect has cost a standby its fitness, and perhaps its score, or keeps it from serving. */
static bool is_held_back(const struct place *at)
{
    return !tree_get_flag(at->member, "nofailover") &&
           (at->health.impaired ? defects_has(at->member, DEFECTS_UNREADY)
                                : find_defect(at, DEFECTS_UNSERVING) != NULL);
}

/* NULL: a failover to this standby, which replicates, would work now, apart from defects. */
static const char *why_not_ready(const struct place *at)
{
    const struct record_node *node = at->recorded;

    if (node != NULL && node->diverged)
        return "it has writes that the primary lacks";
    if (node != NULL &&
        !position_has_imports(&node->position, record_noted(&at->view->record)))
        return "it lacks data that were imported on the primary, and needs a "
               "copy";
    if (tree_has(at->member, "delay_s") && node != NULL && node->delay_s == 0)
        return "its delay has not begun. That takes a few monitors, this "
               "version of hotwarm on all nodes, and with sync_strict enough "
               "other standbys";
    bool promotable =
        !tree_get_flag(at->member, "nofailover") && !is_held_back(at);
    if (promotable && at->health.fitness != HEALTH_READY)
        return why_or(at, "it has to catch up first");
    if (!health_is_counted(&at->view->record, node, nosync_of(at)) &&
        !tree_get_flag(at->member, "nosync") && needs_acks(at->view))
        return "the primary does not wait for it yet, so it may lack "
               "acknowledged writes";
    if (promotable && !tree_has(at->member, "score"))
        return "it has no promotion score; its next monitor sets one";
    return NULL;
}

static void set_stalled(const struct place *at)
{
    const char *why = why_or(at, "replication is stopped");
    const struct health_reason *reason = &at->health.reason;

    if (reason->code == HEALTH_UNREACHABLE)
        diagnose_set(at->member, MEMBER_CUT_OFF, why, reason->node,
                     FIREWALL_COMMAND(RULES_NUMBER(reason->port)));
    else if (reason->code == HEALTH_LAGS)
        diagnose_set(at->member, MEMBER_BEHIND, why);
    else if (reason->code == HEALTH_CANNOT_APPLY && *remedy(at, why) == '\0')
        diagnose_set(at->member, MEMBER_STALLED, why, at->view->name, at->node);
    else
        diagnose_set(at->member, MEMBER_NOT_REPLICATING, why, remedy(at, why));
}

static void judge_standby(const struct place *at)
{
    const struct health *health = &at->health;
    const char *source = at->view->record.primary;
    const json_t *defect = find_defect(at, DEFECTS_UNREADY);
    const json_t *pause =
        tree_find(at->member, "defects", "code",
                  precondition_rows[PRECONDITION_PROMOTION].code);
    const char *why;

    if (!at->view->group->indirect)
        tree_flag(at->member, "synchronous",
                  health_is_synchronous(health, &at->view->record, at->recorded,
                                        nosync_of(at)) &&
                      !cluster_is_asynchronous(at->view->group->resource));
    if (judge_data(at))
        return;
    if (health->state == HEALTH_UNKNOWN) {
        set_no_report(at);
    } else if (pause != NULL) {
        defects_diagnose(at->member, pause);
    } else if (!at->view->promoted && health->state == HEALTH_WAITING &&
               health_is_current(health)) {
        /*
         * This standby is fit, and waits only because no node is promoted. It
         * gets no rule here, because explain reports why Pacemaker promotes
         * none.
         */
        if (defect != NULL && is_held_back(at))
            defects_diagnose(at->member, defect);
    } else if (health->state == HEALTH_STALLED) {
        set_stalled(at);
    } else if (!health_replicates(health, &at->view->record)) {
        diagnose_set(at->member, MEMBER_NOT_REPLICATING,
                     why_or(at, "it follows no primary yet"), "");
    } else if (defect != NULL && is_held_back(at)) {
        defects_diagnose(at->member, defect);
    } else if (defects_has(
                   tree_find(at->view->group->tree, "members", "node", source),
                   DEFECTS_UNSAFE)) {
        diagnose_set(at->member, MEMBER_DEFECT_SOURCE, source);
    } else if ((why = why_not_ready(at)) != NULL) {
        diagnose_set(at->member, MEMBER_CATCHING_UP, why);
    } else {
        tree_flag(at->member, "sound", true);
        if (tree_has(at->member, "delay_s"))
            diagnose_set(at->member, MEMBER_DELAYED,
                         RULES_NUMBER(tree_get_number(at->member, "delay_s")));
        else if (tree_get_flag(at->member, "nofailover"))
            diagnose_set(at->member, MEMBER_NOFAILOVER);
    }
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

/* ---- marks ---- */

static void mark_delayed(json_t *member, unsigned delay_s)
{
    if (delay_s == 0)
        return;
    tree_number(member, "delay_s", delay_s);
    tree_flag(member, "nofailover", true);
}

static void take_marks(const struct group *group, const char *mark)
{
    const char *list = cluster_parameter(group->resource, mark);
    char name[RECORD_NAME_BYTES];

    TREE_EACH (member, group->tree, "members") {
        const char *node = tree_get_text(member, "node");

        if (strcmp(mark, "delayed") == 0)
            mark_delayed(member, node_list_delay_s(list, node));
        else if (node_list_has(list, node))
            tree_flag(member, mark, true);
    }
    while (node_list_next(&list, name, sizeof name)) {
        bool known = false;

        TREE_EACH (member, group->tree, "members")
            known |= node_list_has(name, tree_get_text(member, "node"));
        if (!known)
            cluster_note(group->cluster,
                         "The parameter %s of %s names '%s', which is not a "
                         "node of this cluster.",
                         mark, group->name, name);
    }
}

/* Pacemaker knows nothing of the delay when it places an address for readers. */
static void note_readers(const struct group *group, const char *delayed)
{
    TREE_EACH (colocation, group->cluster, "colocations") {
        const char *name = tree_get_text(colocation, "rsc");

        TREE_EACH (instance, cluster_resource(group->cluster, name),
                   "instances") {
            const char *node = tree_get_text(instance, "node");

            if (cluster_names(colocation, "with-rsc", group->resource) &&
                tree_is(colocation, "with-rsc-role", "Unpromoted") &&
                node_list_has(delayed, node))
                cluster_note(group->cluster,
                             "%s leads readers to a delayed standby. Type: pcs "
                             "constraint location %s avoids %s",
                             name, name, node);
        }
    }
}

static void take_delays(const struct group *group)
{
    const char *list = cluster_parameter(group->resource, "delayed");

    if (*list != '\0' && tree_is(group->resource, "agent", "redis"))
        cluster_note(group->cluster,
                     "The parameter delayed of %s has no effect: Redis cannot "
                     "delay a standby.",
                     group->name);
    else if (!node_list_are_delays(list))
        cluster_note(group->cluster,
                     "The parameter delayed of %s is invalid, so no delay "
                     "changes. Allowed: " NODE_LIST_DELAYS_ALLOWED ".",
                     group->name);
    else
        take_marks(group, "delayed");
    note_readers(group, list);
}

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

/* ---- the result ---- */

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
    const json_t *defect = find_defect(primary, DEFECTS_UNSERVING);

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
    bool enough_acks = !needs_acks(primary->view) || group->acks >= wanted;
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

    take_marks(group, "nofailover");
    take_marks(group, "nosync");
    take_delays(group);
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
            mark_delayed(member, at.recorded->delay_s);
            tree_flag(member, "nosync", true);
        }
        if (!view_runs(&view, member))
            continue;
        tree_string(member, "health", health_state_name(at.health.state));
        (tree_get_flag(member, "serves") ? judge_promoted : judge_standby)(&at);
        if (tree_get_flag(member, "serves"))
            primary = at;
        if (member == database_candidate(group))
            group->wait = at.health.state == HEALTH_UNKNOWN
                              ? wording_reason(why_read_only(&at))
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
