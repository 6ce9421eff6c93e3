/* failover_monitor: the monitors of the primary and of a standby. See failover.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/compat.h"
#include "agents/database/rules/members.h"

/* --- both roles --- */

static const struct record_node *own_entry(const struct situation *now)
{
    return record_get(&now->record, now->failover->self);
}

static enum failover_result ask_server(struct situation *now)
{
    return failover_driver_result(
        now->failover, failover_monitor_server(now->failover, &now->status));
}

static enum failover_result keep_serving(struct situation *now)
{
    return failover_keep_serving(now->failover, &now->record, &now->status);
}

static enum failover_result close_server(struct failover *failover,
                                         const struct record *record)
{
    if (strcmp(record->primary, failover->self) != 0)
        failover_explain(failover, "%s has become the primary",
                         record->primary);
    else if (record_awaits_lease(record))
        failover_explain(failover, "its lease had ended, and %s is taking over",
                         record_successor(record));
    else
        failover_explain(failover, "Pacemaker has chosen another node");
    return failover_report(failover, false, false);
}

/* --- the rows of a node that Pacemaker has promoted --- */

/* This row precedes the question to the server, because a relay's answer may have to wait for the other site. */
static bool is_relay(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct record *record = &now->record;

    return failover->site != NULL &&
           failover_read_record(failover, &now->record) == 0 &&
           site_is_standby(record) &&
           record_is_primary(record, failover->self) && !record->ending;
}

static enum failover_result lead_site(struct situation *now)
{
    return failover_site_lead(now->failover);
}

static bool has_other_site(struct situation *now)
{
    return now->failover->site != NULL;
}

static enum failover_result load_other_site(struct situation *now)
{
    struct failover *failover = now->failover;
    struct site_report other;

    failover->site->load(failover->online_context, true, &other);
    if (other.role == SITE_STANDBY) {
        failover->out.relayed = other.position;
        failover->out.beyond = other.lacks;
    }
    return FAILOVER_DONE;
}

/* Pacemaker may have promoted this successor while the record was out of reach. */
static enum failover_result read_as_confirmed(struct situation *now)
{
    struct failover *failover = now->failover;
    struct record *record = &now->record, next;
    int rc = 0;

    while ((rc == 0 || rc == EAGAIN) &&
           failover_read_record(failover, record) == 0) {
        if (record->ending ||
            failover_successor(failover, record) != FAILOVER_THIS_NODE)
            return FAILOVER_DONE;
        next = *record;
        next.ahead_term = 0;
        rc = failover_write_record(failover, STATE_ON_UPDATE, record, &next);
    }
    return FAILOVER_UNKNOWN;
}

static bool has_successor(struct situation *now)
{
    return failover_successor(now->failover, &now->record) ==
           FAILOVER_ANOTHER_NODE;
}

/* The node withholds its score from now on, so Pacemaker demotes it. But first a step tries to get the
 * lease back. */
static enum failover_result give_way(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct record *record = &now->record;
    const struct record_node *own = record_get(record, failover->self);
    enum failover_result result = FAILOVER_DONE;

    if (failover_may_cancel(failover, record) && !failover->mode.gives_up) {
        failover->out.state = HEALTH_PRIMARY;
        return FAILOVER_DONE;
    }
    /* The successor's commits may be waiting for this node. */
    if (!record->ending && own != NULL && own->member)
        result = failover_monitor_standby(failover);
    else if (now->status.writable || own == NULL || !own->final)
        result = close_server(failover, record);
    if (result != FAILOVER_DONE)
        return result;
    failover->out.state = HEALTH_WAITING;
    failover_explain(failover, "its lease had ended, and %s has taken over",
                     record_successor(record));
    return FAILOVER_WAITS;
}

static bool is_replaced(struct situation *now)
{
    return strcmp(now->record.primary, now->failover->self) != 0 &&
           now->status.writable;
}

static enum failover_result close_replaced(struct situation *now)
{
    return close_server(now->failover, &now->record) == FAILOVER_DONE
               ? FAILOVER_REPLACED
               : FAILOVER_FAILED;
}

static bool needs_term(struct situation *now)
{
    const struct record *record = &now->record;
    const char *self = now->failover->self;

    return record->term == 0 || strcmp(record->primary, self) != 0 ||
           record_is_final(record, record_get(record, self)) ||
           (!now->status.writable && record->ending);
}

static enum failover_result promote(struct situation *now)
{
    return failover_promote(now->failover);
}

static bool is_read_only(struct situation *now)
{
    return !now->status.writable;
}

static enum failover_result open_server(struct situation *now)
{
    return failover_promote_server(now->failover, &now->record);
}

static const struct failover_row PRIMARY_ROWS[] = {
#define ROWS_OF_PRIMARY
#include "agents/database/flow/rows.def"
#undef ROWS_OF_PRIMARY
};

enum failover_result failover_monitor_primary(struct failover *failover)
{
    return failover_walk(PRIMARY_ROWS,
                         &(struct situation){.failover = failover});
}

/* --- standbys --- */

static bool follows(const struct record *record, const char *self,
                    const struct driver_status *status)
{
    const struct record_node *own = record_get(record, self);

    if (failover_relay_copies(record))
        return false;
    return own != NULL && (own->member || own->delay_s > 0) && !own->final &&
           own->copies == 0 && own->term == record->term &&
           strcmp(status->source, record->primary) == 0;
}

/* While a primary is being replaced, its standbys can still be read. */
static enum failover_reads assess_reads(struct failover *failover,
                                        const struct record *record,
                                        const struct driver_status *status)
{
    if (status->refused || failover_delay_s(failover, record) > 0)
        return FAILOVER_READS_OLD;
    if (!follows(record, failover->self, status))
        return FAILOVER_READS_AS_BEFORE;
    if (status->trouble[0] == '\0')
        return FAILOVER_READS_GOOD;
    return failover->is_online(failover->online_context, record->primary)
               ? FAILOVER_READS_OLD
               : FAILOVER_READS_AS_BEFORE;
}

/* An import on the primary bypasses its log, so this standby would replicate without an error and still lack the
 * data. Sets `refused` if it needs a copy for that reason. Returns as a store does. */
static int check_imports(struct failover *failover, const struct record *record,
                         struct driver_status *status)
{
    const struct position *noted = record_noted(record);
    struct fitness_view view;

    if (!follows(record, failover->self, status) || status->refused ||
        (position_has_imports(&status->position, noted) &&
         !position_is_importing(noted)))
        return 0;
    if (failover_read_view(failover, &view) != 0)
        return 1;
    status->refused =
        fitness_may_copy_import(&view, status->trouble, sizeof status->trouble);
    return 0;
}

static bool is_donor(const struct record *record, const char *self)
{
    for (size_t i = 0; i < record->count; i++) {
        if (strcmp(record->nodes[i].donor, self) == 0)
            return true;
    }
    return false;
}

/* `resumes`: as `follow_successor` of driver.h requires. */
static enum failover_result start_following(struct failover *failover,
                                            const struct record *record,
                                            bool resumes)
{
    const struct driver *driver = failover->driver;
    const unsigned delay_s = record_get(record, failover->self)->delay_s;
    const char *node = record->primary;

    failover->out.state = HEALTH_STALLED;
    if (failover->out.why[0] == '\0')
        failover_explain(failover, "connecting to %s", node);
    const int rc =
        delay_s > 0
            ? driver->follow_delayed(failover->driver_context, node, delay_s)
        : resumes && driver->follow_successor != NULL
            ? driver->follow_successor(failover->driver_context, node)
            : driver->follow(failover->driver_context, node);

    failover->out.followed = rc != ENOTCONN;
    return rc == ENOTCONN ? FAILOVER_WAITS
                          : failover_driver_result(failover, rc);
}

/* For a member whose source is the primary. */
static enum failover_result keep_following(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct record *record = &now->record;
    const struct driver_status *status = &now->status;
    struct record next = *record;
    int rc = 0;

    failover_explain(failover, "%s", status->trouble);
    failover->out.reason = health_make_reason(status->trouble_code, "");
    if (status->stopped && !failover->out.followed)
        return start_following(failover, record, false);
    failover->out.state = status->trouble[0] != '\0' || status->stopped
                              ? HEALTH_STALLED
                              : HEALTH_STREAMING;
    if (members_confirm(&next, failover->self, &status->position) ||
        failover_note_first_write(&next, failover->self, status) ||
        members_note(&next, failover->self, &status->position) ||
        compat_note_imports(record_find(&next, failover->self),
                            &status->position))
        rc = failover_write_record(failover, STATE_ON_UPDATE, record, &next);
    else if (is_donor(record, failover->self) &&
             failover_copy_send(failover, record) != FAILOVER_DONE)
        return FAILOVER_UNKNOWN;
    if (rc != 0)
        return failover_again(failover_write_result(rc));
    return status->trouble[0] != '\0' ? FAILOVER_WAITS : FAILOVER_DONE;
}

/* A node that has added the other site's writes to dropped ones only seems to be ahead of its relay. */
static bool waits_in_vain(const struct failover *failover,
                          const struct record *record,
                          const struct position *position)
{
    struct site_report other;

    if (failover->site == NULL || record->site.role != SITE_STANDBY ||
        position_compare(position, record_noted(record)) != POSITION_AHEAD)
        return false;
    failover->site->load(failover->online_context, true, &other);
    return other.role == SITE_ACTIVE && other.sound &&
           other.epoch == record->site.epoch && other.lacks.count > 0 &&
           position_has(position, &other.lacks) &&
           !position_has(record_noted(record), &other.lacks);
}

static bool takes_turns(const struct record_node *own,
                        const struct driver_status *status)
{
    if (own == NULL)
        return false;
    if (own->diverged)
        return status->copies_in_place && !status->empty;
    return own->copies == 0 && status->refused &&
           (status->takes_turns || status->copies_in_place);
}

/* Empty or unverified data do not count: the node had them when it joined, so the record knows of that loss. */
static bool has_dropped_writes(const struct driver_status *status)
{
    return (status->stopped || status->source[0] == '\0') &&
           status->truncated && !status->empty && !status->unverified;
}

/* Whether this node has started while the primary is still down, as after an outage. A standby that was up to date
 * a moment ago does not count: it has to join, so that it can take the lease. */
static bool returns_before_primary(struct failover *failover)
{
    struct fitness_view view;
    const struct record *record = &view.record;

    if (failover->mode.lingered || failover_read_view(failover, &view) != 0)
        return false;
    const struct record_node *primary = record_get(record, record->primary);
    const struct record_node *own = record_get(record, failover->self);

    return primary != NULL && view.health[primary - record->nodes].withdrawn &&
           own != NULL && !health_is_current(&view.health[own - record->nodes]);
}

/* --- the rows of a node that does not follow the primary --- */

static enum failover_result compare_data(struct situation *now)
{
    const struct failover *failover = now->failover;
    const struct record *record = &now->record;
    const struct position *position = &now->status.position;
    struct decision *decision = now->decision;

    decision_join(record, failover->self, position,
                  failover_site_to_relay(failover, record, position), decision);
    if (decision->verdict == VERDICT_WAIT && decision->why[0] != '\0' &&
        waits_in_vain(failover, record, position)) {
        decision->verdict = VERDICT_REBUILD;
        snprintf(decision->why, sizeof decision->why,
                 "%s holds writes that " SITE_NODE " lacks", failover->self);
    }
    return FAILOVER_DONE;
}

static bool can_follow(struct situation *now)
{
    return now->decision->verdict == VERDICT_GO;
}

static bool needs_copy(struct situation *now)
{
    return now->decision->verdict == VERDICT_REBUILD ||
           (now->status.refused && can_follow(now));
}

/* After a complete copy, the server is isolated and has data that can follow. So the monitor begins again. */
static enum failover_result take_copy(struct situation *now)
{
    struct failover *failover = now->failover;
    struct decision *decision = now->decision;

    if (decision->why[0] == '\0')
        snprintf(decision->why, sizeof decision->why,
                 "%s cannot get its writes from the log of %s", failover->self,
                 decision->node);
    failover->out.reads = FAILOVER_READS_OLD;
    return failover_again(
        takes_turns(own_entry(now), &now->status)
            ? failover_copy_in_turn(failover, decision, now->status.trouble)
            : failover_copy_receive(failover, decision));
}

/* Until it replicates, a node with dropped writes reports its loss and joins again and again, which cancels
 * each change of the members. Any other would hold up the next promotion while it tries to connect. */
static bool would_join_in_vain(struct situation *now)
{
    struct failover *failover = now->failover;

    return can_follow(now) &&
           (has_dropped_writes(&now->status) ||
            returns_before_primary(failover)) &&
           failover->try_port(failover->online_context, now->decision->node) !=
               FAILOVER_PORT_OPEN;
}

static enum failover_result await_connection(struct situation *now)
{
    const char *trouble = now->status.trouble;

    now->failover->out.state = HEALTH_STALLED;
    failover_explain(now->failover, "no connection to %s%s%s",
                     now->decision->node, *trouble != '\0' ? "; " : "",
                     trouble);
    return FAILOVER_WAITS;
}

/* The primary hangs. If this node joined it now, its report would be void, and a successor would have to wait for
 * a new one. It stays away only if the other standbys can take over, and can acknowledge commits should the
 * primary recover. */
static bool would_delay_failover(struct situation *now)
{
    const struct failover *failover = now->failover;
    const struct record *record = &now->record;
    void *context = failover->online_context;
    struct health health[RECORD_NODES];
    unsigned others = 0;

    if (!can_follow(now) || !record_is_leased(record) ||
        !record_is_final(record, own_entry(now)) ||
        !failover->stalls(context, record->primary) ||
        failover->store->read_health(failover->store_context, record, health) !=
            0)
        return false;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        others += failover_is_candidate(failover, record, node) &&
                  members_is_awaited(&failover->policy, node->name) &&
                  health_replicates(&health[i], record) &&
                  failover->is_online(context, node->name) &&
                  !failover->stalls(context, node->name);
    }
    return record->acks > 0 && others >= record->acks;
}

static enum failover_result await_failover(struct situation *now)
{
    now->failover->out.in_doubt = true;
    failover_explain(now->failover, "waiting until %s serves or is replaced",
                     now->decision->node);
    return FAILOVER_WAITS;
}

static enum failover_result join_primary(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct driver_status *status = &now->status;
    const struct record *next = &now->decision->next;
    const int rc =
        failover_write_record(failover, STATE_ON_JOIN, &now->record, next);

    if (rc != 0)
        return failover_again(failover_write_result(rc));
    failover_lease_watch(failover, next);
    const enum failover_result result =
        start_following(failover, next,
                        failover->mode.lingered && status->source[0] == '\0' &&
                            status->position.count > 0 &&
                            position_has(&now->record.base, &status->position));

    if (result == FAILOVER_DONE)
        failover->out.reads = FAILOVER_READS_GOOD;
    return result;
}

static bool has_not_reported(struct situation *now)
{
    return !record_is_final(&now->record, own_entry(now));
}

static enum failover_result report(struct situation *now)
{
    return failover_isolate_and_report(now->failover, false);
}

static enum failover_result stay_isolated(struct situation *now)
{
    struct failover *failover = now->failover;

    if (now->decision->why[0] != '\0')
        return failover_wait_for(failover, now->decision);
    return is_donor(&now->record, failover->self) &&
                   failover_copy_can_send(&now->record, failover->self)
               ? failover_copy_send(failover, &now->record)
               : FAILOVER_DONE;
}

static const struct failover_row JOINING_ROWS[] = {
#define ROWS_OF_JOINING
#include "agents/database/flow/rows.def"
#undef ROWS_OF_JOINING
};

static enum failover_result join(struct situation *now)
{
    struct decision decision;

    now->decision = &decision;
    const enum failover_result result = failover_walk(JOINING_ROWS, now);

    now->decision = NULL;
    return result;
}

/* --- a delayed standby --- */

/* A delayed standby's backlog may have writes that the new term lacks. It drops them before the record says that
 * it has joined, or it would apply them later. */
static int trim_backlog(struct failover *failover, const struct record *record,
                        struct driver_status *status)
{
    const int rc =
        failover->driver->suspend(failover->driver_context, &record->base);

    return rc != 0 ? rc : failover_monitor_server(failover, status);
}

static enum failover_result join_delayed(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct record *record = &now->record;
    struct driver_status *status = &now->status;
    const struct record_node *own = record_get(record, failover->self);
    const bool resumes = own->delay_s > 0 && own->term == record->term;
    struct decision decision;
    int rc = own->final || resumes ? 0 : trim_backlog(failover, record, status);

    if (rc != 0)
        return failover_driver_result(failover, rc == EINPROGRESS ? EBUSY : rc);
    decision_join(
        record, failover->self, &status->position,
        resumes ? POSITION_BEHIND
                : failover_site_to_relay(failover, record, &status->position),
        &decision);
    if (decision.verdict != VERDICT_GO || status->refused)
        return own->final || status->refused
                   ? join(now)
                   : failover_again(failover_report(failover, false, false));
    if (!members_delay(record, failover->self, now->delay_s, &decision.next)) {
        failover_explain(failover,
                         "its delay begins when %s has recorded that other "
                         "standbys have its writes",
                         record->primary);
        return FAILOVER_WAITS;
    }
    rc = failover_write_record(failover, STATE_ON_JOIN, record, &decision.next);
    return rc != 0 ? failover_again(failover_write_result(rc))
                   : start_following(failover, &decision.next, false);
}

/* For a node that has a delay, or should have one. A node must have reported before its delay begins. A report
 * also ends a delay, because the server then applies its whole backlog. */
static enum failover_result tend_delayed(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct record *record = &now->record;
    const struct driver_status *status = &now->status;
    const struct record_node *own = record_get(record, failover->self);
    const bool emptied =
        status->empty && (own->position.count > 0 || !record->complete);

    if (!own->final && (emptied || !failover_stays_delayed(failover, record)))
        return failover_again(failover_report(failover, false, false));
    if (record->term == 0 || record->ending ||
        !record_is_primary(record, record->primary))
        return join(now);
    /* To restart replication, a driver may drop the backlog and fetch it again. So the node waits until the
     * primary can send it. */
    if (!own->final && status->stopped &&
        failover->try_port(failover->online_context, record->primary) !=
            FAILOVER_PORT_OPEN) {
        failover->out.state = HEALTH_STALLED;
        failover_explain(failover, "no connection to %s", record->primary);
        return FAILOVER_WAITS;
    }
    if (follows(record, failover->self, status) && !status->refused &&
        status->delay_s == own->delay_s && own->delay_s == now->delay_s)
        return keep_following(now);
    return join_delayed(now);
}

/* --- the rows of a node that is not promoted --- */

static bool serves_ahead(struct situation *now)
{
    return now->status.writable && !now->record.ending &&
           failover_successor(now->failover, &now->record) ==
               FAILOVER_THIS_NODE;
}

static enum failover_result judge_reads(struct situation *now)
{
    struct failover *failover = now->failover;

    if (check_imports(failover, &now->record, &now->status) != 0)
        return FAILOVER_UNKNOWN;
    failover->out.reads = assess_reads(failover, &now->record, &now->status);
    return FAILOVER_DONE;
}

/* It also holds if the record lacks this node, so the following rows can rely on own_entry. */
static bool is_unexpected(struct situation *now)
{
    const struct provenance_data data = failover_data_of(&now->status);

    return now->status.writable ||
           decision_is_surprised(&now->record, now->failover->self, &data);
}

static enum failover_result close_unexpected(struct situation *now)
{
    now->failover->out.reads = FAILOVER_READS_OLD;
    return close_server(now->failover, &now->record);
}

/* Sets `delay_s`. */
static bool has_delay(struct situation *now)
{
    now->delay_s = failover_delay_s(now->failover, &now->record);
    return own_entry(now)->delay_s > 0 || now->delay_s > 0;
}

static bool owes_report(struct situation *now)
{
    return now->record.ending && has_not_reported(now);
}

/* The record counts on writes that the server has dropped, or will do so after the change in progress. */
static bool has_lost_writes(struct situation *now)
{
    const struct record_node *own = own_entry(now);

    return has_dropped_writes(&now->status) && own->member && !own->final &&
           (!own->unconfirmed || own->next);
}

/* Whether the change of the members can be completed without this one, whose report would cancel it. */
static bool is_change_independent(struct failover *failover)
{
    struct fitness_view view;
    unsigned others = 0;

    if (failover_read_view(failover, &view) != 0 || !view.record.changing)
        return false;
    for (size_t i = 0; i < view.record.count; i++)
        others +=
            view.record.nodes[i].next &&
            members_is_awaited(&failover->policy, view.record.nodes[i].name) &&
            strcmp(view.record.nodes[i].name, failover->self) != 0 &&
            health_replicates(&view.health[i], &view.record);
    return others >= view.record.next_acks;
}

/* The record does not count on an unconfirmed standby yet, so that needs to report only before it follows again. */
static bool may_postpone_report(struct situation *now)
{
    return has_lost_writes(now) && own_entry(now)->unconfirmed &&
           is_change_independent(now->failover);
}

static enum failover_result postpone_report(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct driver_status *status = &now->status;

    failover->out.state = HEALTH_STALLED;
    failover->out.reads = FAILOVER_READS_OLD;
    failover->out.reason = health_make_reason(status->trouble_code, "");
    failover_explain(failover, "%s",
                     status->trouble[0] != '\0' ? status->trouble
                                                : "replication has stopped");
    return FAILOVER_WAITS;
}

/* Only a driver with `stop_receiving` has a backlog. */
static bool is_left_behind(struct situation *now)
{
    return now->failover->driver->stop_receiving != NULL &&
           record_is_left_behind(&now->record, own_entry(now));
}

static enum failover_result report_and_repeat(struct situation *now)
{
    now->failover->out.reads = FAILOVER_READS_OLD;
    return failover_again(failover_isolate_and_report(now->failover, false));
}

static bool can_keep_following(struct situation *now)
{
    return follows(&now->record, now->failover->self, &now->status) &&
           !now->status.refused;
}

static const struct failover_row STANDBY_ROWS[] = {
#define ROWS_OF_STANDBY
#include "agents/database/flow/rows.def"
#undef ROWS_OF_STANDBY
};

enum failover_result failover_monitor_standby(struct failover *failover)
{
    struct situation now = {.failover = failover};
    enum failover_result result;

    if (failover->site != NULL) /* for the driver's note_site */
        failover_read_record(failover, &now.record);
    do {
        failover->out.state = HEALTH_WAITING;
        failover->out.why[0] = '\0';
        failover->out.reason = health_make_reason(HEALTH_OTHER, "");
        result = failover_walk(STANDBY_ROWS, &now);
    } while (result == FAILOVER_AGAIN);
    return result;
}
