/* failover_site: the promoted node's next step in each role of its site (site.h). See failover_parts.h. */
#include <errno.h>

#include "agents/database/flow/failover_site_parts.h"
#include "agents/database/rules/members.h"

/* --- taking over --- */

/* Unlike failover_isolate_and_report, this does not end the node's term. */
static enum failover_result isolate(struct failover *failover,
                                    struct driver_status *status)
{
    int rc = failover->driver->demote(failover->driver_context);

    failover->out.writable = false;
    if (rc == EINPROGRESS)
        return waits(failover,
                     "the server is still applying what it has received");
    return failover_driver_result(
        failover, rc != 0 ? rc : failover_monitor_server(failover, status));
}

/* A node with writes that the relay needs before it opens, or NULL. After a change of the relay, a node
 * here may have more. */
static const char *find_more(const struct fitness_view *view,
                             const struct position *own, struct position *until)
{
    const struct record *record = &view->record;
    const char *source = NULL;

    *until = record->site.until;
    if (!site_is_forced(record))
        return position_compare(own, until) == POSITION_BEHIND ? SITE_NODE
                                                               : NULL;
    *until = *own;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->final && !node->diverged && node->copies == 0 &&
            !view->policy->absent[i] && node->term > record->site.discarded &&
            position_compare(until, &node->position) == POSITION_BEHIND) {
            source = node->name;
            *until = node->position;
        }
    }
    return source;
}

/* Makes *next the record of the site's first term as the active one. Its commits wait for the standbys that
 * replicate now. False: the site cannot take over yet. */
static bool plan_term(const struct fitness_view *view,
                      const struct position *own, struct record *next)
{
    const struct decision_policy *policy = view->policy;

    *next = view->record;
    if (!site_take(next, own, policy->absent))
        return false;
    for (size_t i = 0; i < next->count; i++)
        next->acks += next->nodes[i].member &&
                      health_replicates(&view->health[i], &view->record) &&
                      members_is_awaited(policy, next->nodes[i].name);
    if (policy->strict || next->acks > policy->acks)
        next->acks = policy->acks;
    return true;
}

static enum failover_result take(struct failover *failover)
{
    struct driver_status status = {.writable = false};
    struct provenance_data data;
    enum failover_result result;
    struct fitness_view view;
    struct position until;
    struct record next;
    const char *source;

    note(failover, FAILOVER_SITE_TAKES);
    result = isolate(failover, &status);
    if (result != FAILOVER_DONE)
        return result;
    if (failover_read_view(failover, &view) != 0)
        return FAILOVER_UNKNOWN;
    if (!site_is_opening(view.record.site.role) ||
        !leads(failover, &view.record))
        return FAILOVER_AGAIN;
    data = failover_data_of(&status);
    if (decision_is_surprised(&view.record, failover->self, &data))
        return failover_again(failover_isolate_and_report(failover, false));
    source = find_more(&view, &status.position, &until);
    if (source != NULL &&
        failover->driver->fetch(failover->driver_context, source, &until) ==
            EINPROGRESS)
        return waits(failover, "fetching the last writes");
    if (source != NULL &&
        (result = isolate(failover, &status)) != FAILOVER_DONE)
        return result;
    if (plan_term(&view, &status.position, &next))
        return change(failover, STATE_ON_PROMOTE, &view.record, &next);
    site_explain(&view.record, failover->policy.resource, failover->out.why);
    return FAILOVER_WAITS;
}

/* --- the primary --- */

/* Offers the other site to take over at `last`, unless the move was cancelled or this primary replaced. Returns as
 * a store does. */
static int offer(struct failover *failover, const struct position *last)
{
    struct site_report other;
    struct record old, record;
    int rc;

    do {
        if (failover_read_record(failover, &old) != 0)
            return 1;
        if (old.site.role != SITE_CLOSING || !leads(failover, &old))
            return 0;
        record = old;
        site_offer(&record, last);
        rc = failover_write_record(failover, STATE_ON_UPDATE, &old, &record);
    } while (rc == EAGAIN);
    return rc != 0 ? rc : failover_site_exchange(failover, &record, &other);
}

/* Why the other site cannot take over from a primary at `own`; NULL: it can. */
static const char *find_hindrance(const struct record *record,
                                  const struct position *own,
                                  const struct site_report *other)
{
    if (other->role != SITE_STANDBY || !other->sound)
        return other->why[0] != '\0' ? other->why : "it does not follow";
    if (!position_has(&other->position, &record->base))
        return "it has not reported that it follows this primary";
    return position_has(own, &other->position)
               ? NULL
               : "it has writes that this primary lacks";
}

/* A move that could not be completed now is not begun. */
static enum failover_result move(struct failover *failover)
{
    const struct driver *driver = failover->driver;
    struct driver_status status = {.writable = false};
    enum failover_result result;
    struct site_report other;
    struct record record, next;

    if (driver->flush != NULL)
        driver->flush(failover->driver_context);
    if (failover_site_exchange(failover, &record, &other) != 0)
        return FAILOVER_UNKNOWN;
    if (record.site.role != SITE_CLOSING)
        return FAILOVER_AGAIN;
    result = failover_driver_result(failover,
                                    failover_monitor_server(failover, &status));
    if (result != FAILOVER_DONE)
        return result;
    const char *hindrance = find_hindrance(&record, &status.position, &other);

    if (hindrance != NULL) {
        failover_explain(failover, "%s", hindrance);
        note(failover, FAILOVER_SITE_STAYS);
        next = record;
        site_order(&next, SITE_ORDER_CANCEL, NULL, 0);
        return change(failover, STATE_ON_UPDATE, &record, &next);
    }
    note(failover, FAILOVER_SITE_MOVES);
    if (driver->close_early != NULL &&
        driver->close_early(failover->driver_context, &status.position))
        offer(failover, &status.position);
    result = isolate(failover, &status);
    return result == FAILOVER_DONE ? failover_again(failover_write_result(
                                         offer(failover, &status.position)))
                                   : result;
}

/* Closing may take longer than a monitor is allowed to. */
static bool defers_move(const struct failover *failover)
{
    return failover->out.writable && failover->site != NULL &&
           !failover->mode.unhurried && failover->mode.step == NULL;
}

static enum failover_result stay_closed(struct failover *failover,
                                        enum site_role role)
{
    enum failover_result result = FAILOVER_DONE;
    struct driver_status status;
    struct site_report other;
    struct record record;

    if (failover->out.writable) {
        note(failover, FAILOVER_SITE_CLOSES);
        result = isolate(failover, &status);
    }
    if (result != FAILOVER_DONE)
        return result;
    if (failover_site_exchange(failover, &record, &other) != 0)
        return FAILOVER_UNKNOWN;
    if (record.site.role != role)
        return FAILOVER_AGAIN;
    failover_copy_send(failover, &record);
    site_explain(&record, failover->policy.resource, failover->out.why);
    return FAILOVER_WAITS;
}

bool failover_site_admits(const struct failover *failover,
                          const struct record *record)
{
    return site_may_open(record) &&
           (failover->site == NULL || failover->mode.informed ||
            failover->out.writable || record->site.role == SITE_TRIAL);
}

static enum failover_result advance(struct failover *failover,
                                    const struct record *record)
{
    struct record next = *record;

    if (site_is_standby(record) &&
        record_is_final(record, record_get(record, failover->self)))
        return failover_relay_begin(failover, record);
    if (!leads(failover, record))
        return failover->out.writable
                   ? failover_again(
                         failover_isolate_and_report(failover, false))
                   : waits(failover, "its term is ending");
    switch (record->site.role) {
    case SITE_STANDBY:
        return failover_relay_tend(failover);
    case SITE_TAKING:
    case SITE_TRYING:
    case SITE_KEEPING:
        return take(failover);
    case SITE_CLOSING:
        if (!defers_move(failover))
            return move(failover);
        failover->out.move_is_due = true;
        failover->out.state = HEALTH_PRIMARY;
        return FAILOVER_DONE;
    case SITE_NONE:
    case SITE_ACTIVE:
    case SITE_TRIAL:
        break;
    default:
        return stay_closed(failover, record->site.role);
    }
    /* The record may be from before the pairing, or of a site that was built again without data. */
    if (!failover_site_admits(failover, record) &&
        record->site.role == SITE_NONE) {
        failover->mode.informed = failover_site_call(failover);
        return failover->mode.informed ? FAILOVER_AGAIN : FAILOVER_UNKNOWN;
    }
    if (!failover_site_admits(failover, record)) {
        site_doubt(&next);
        return change(failover, STATE_ON_UPDATE, record, &next);
    }
    failover->out.state = HEALTH_PRIMARY;
    return failover->out.writable ? FAILOVER_DONE
                                  : failover_open_server(failover, record);
}

enum failover_result failover_site_lead(struct failover *failover)
{
    enum { ROUNDS = 12 };
    enum failover_result result;
    struct record record;

    for (int i = 0; i < ROUNDS; i++) {
        failover->out.state = HEALTH_WAITING;
        failover->out.why[0] = '\0';
        if (failover_read_record(failover, &record) != 0)
            return FAILOVER_UNKNOWN;
        result = advance(failover, &record);
        if (result != FAILOVER_AGAIN)
            return result;
    }
    return waits(failover, "the record keeps changing");
}
