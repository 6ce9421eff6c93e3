#include "tools/facts/database_member.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/rules/health.h"
#include "agents/database/rules/site.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/firewall.h"
#include "tools/facts/remedy.h"
#include "tools/facts/reports.h"
#include "tools/facts/wording.h"

/* One failure is usual when a donor is lost, or a rewind or copy_command gives way to a copy. */
enum { COPIES_TO_ERROR = 2 };

enum { NOTE_BYTES = 3 * HEALTH_WHY_BYTES };

/* Whether the site's role keeps the promoted node from serving. */
static bool is_closed(const struct record *record)
{
    return !site_may_open(record) && !site_is_standby(record) &&
           record->site.role != SITE_CLOSING &&
           record->site.role != SITE_KEEPING;
}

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
    } else if (at->health.reason.code == HEALTH_OTHER_SERIES) {
        diagnose_set(at->member, MEMBER_OTHER_SERIES, at->health.why,
                     at->view->name);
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
const char *database_member_why_read_only(const struct place *at)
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

void database_member_judge_promoted(const struct place *at)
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
        diagnose_set(at->member, MEMBER_READ_ONLY,
                     database_member_why_read_only(at));
    }
}

static const char *nosync_of(const struct place *at)
{
    return cluster_parameter(at->view->group->resource, "nosync");
}

const json_t *database_member_find_defect(const struct place *at, unsigned set)
{
    return defects_find(at->member, set,
                        at->view->group->restarts ? DEFECTS_RESTART_MENDS : 0);
}

/* Whether a defect has cost a standby its fitness, and perhaps its score, or keeps it from serving. */
static bool is_held_back(const struct place *at)
{
    return !tree_get_flag(at->member, "nofailover") &&
           (at->health.impaired
                ? defects_has(at->member, DEFECTS_UNREADY)
                : database_member_find_defect(at, DEFECTS_UNSERVING) != NULL);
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
        !tree_get_flag(at->member, "nosync") && view_needs_acks(at->view))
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

void database_member_judge_standby(const struct place *at)
{
    const struct health *health = &at->health;
    const char *source = at->view->record.primary;
    const json_t *defect = database_member_find_defect(at, DEFECTS_UNREADY);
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
