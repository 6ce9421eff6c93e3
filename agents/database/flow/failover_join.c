/* failover_join: how a node that does not follow the primary joins its term. See failover_parts.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/members.h"

const struct record_node *failover_own_entry(const struct situation *now)
{
    return record_get(&now->record, now->failover->self);
}

bool failover_is_donor(const struct record *record, const char *self)
{
    for (size_t i = 0; i < record->count; i++) {
        if (strcmp(record->nodes[i].donor, self) == 0)
            return true;
    }
    return false;
}

enum failover_result failover_start_following(struct failover *failover,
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

bool failover_has_dropped_writes(const struct driver_status *status)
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
        takes_turns(failover_own_entry(now), &now->status)
            ? failover_copy_in_turn(failover, decision, now->status.trouble)
            : failover_copy_receive(failover, decision));
}

/* Until it replicates, a node with dropped writes reports its loss and joins again and again, which cancels
 * each change of the members. Any other would hold up the next promotion while it tries to connect. */
static bool would_join_in_vain(struct situation *now)
{
    struct failover *failover = now->failover;

    return can_follow(now) &&
           (failover_has_dropped_writes(&now->status) ||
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
        !record_is_final(record, failover_own_entry(now)) ||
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
    const enum failover_result result = failover_start_following(
        failover, next,
        failover->mode.lingered && status->source[0] == '\0' &&
            status->position.count > 0 &&
            position_has(&now->record.base, &status->position));

    if (result == FAILOVER_DONE)
        failover->out.reads = FAILOVER_READS_GOOD;
    return result;
}

bool failover_has_not_reported(struct situation *now)
{
    return !record_is_final(&now->record, failover_own_entry(now));
}

enum failover_result failover_row_report(struct situation *now)
{
    return failover_isolate_and_report(now->failover, false);
}

static enum failover_result stay_isolated(struct situation *now)
{
    struct failover *failover = now->failover;

    if (now->decision->why[0] != '\0')
        return failover_wait_for(failover, now->decision);
    return failover_is_donor(&now->record, failover->self) &&
                   failover_copy_can_send(&now->record, failover->self)
               ? failover_copy_send(failover, &now->record)
               : FAILOVER_DONE;
}

static const struct failover_row JOINING_ROWS[] = {
#define ROWS_OF_JOINING
#include "agents/database/flow/rows.def"
#undef ROWS_OF_JOINING
};

enum failover_result failover_join(struct situation *now)
{
    struct decision decision;

    now->decision = &decision;
    const enum failover_result result = failover_walk(JOINING_ROWS, now);

    now->decision = NULL;
    return result;
}
