/* failover_site: what the promoted node does about a second site (site.h). See failover_parts.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/members.h"

static enum failover_result waits(struct failover *failover, const char *why)
{
    failover->out.state = HEALTH_WAITING;
    failover_explain(failover, "%s", why);
    return FAILOVER_WAITS;
}

static void note(const struct failover *failover,
                 enum failover_site_event event)
{
    if (failover->site != NULL)
        failover->site->note(failover->online_context, event);
}

static bool leads(const struct failover *failover, const struct record *record)
{
    return record_is_primary(record, failover->self) && !record->ending;
}

/* The record is read again, whether this node or another one has changed it. */
static enum failover_result change(struct failover *failover,
                                   enum state_event event,
                                   const struct record *old,
                                   const struct record *next)
{
    return failover_again(failover_write_result(
        failover_write_record(failover, event, old, next)));
}

/* --- reports --- */

/* A node that may not be able to read a record with a site; NULL: there is none. */
static const char *find_older(const struct fitness_view *view)
{
    for (size_t i = 0; i < view->record.count; i++) {
        if (view->health[i].format < RECORD_FORMAT_SITE &&
            (view->online[i] || view->record.nodes[i].member))
            return view->record.nodes[i].name;
    }
    return NULL;
}

/* Returns as a store does. *record is the current one. */
static int hear(struct failover *failover, const struct site_report *other,
                bool fresh, struct record *record)
{
    struct fitness_view view;
    int rc;

    do {
        if (failover_read_view(failover, &view) != 0)
            return 1;
        *record = view.record;
        if ((other->epoch == 0 && record->site.role == SITE_NONE &&
             find_older(&view) != NULL) ||
            !site_hear(record, other, fresh))
            return 0;
        rc = failover_write_record(failover, STATE_ON_UPDATE, &view.record,
                                   record);
    } while (rc == EAGAIN);
    return rc;
}

bool failover_site_hear(struct failover *failover,
                        const struct site_report *other)
{
    struct record record;

    return hear(failover, other, false, &record) == 0;
}

bool failover_site_report(struct failover *failover, struct site_report *own)
{
    const struct record_node *relay;
    struct fitness_view view;

    failover->site->load(failover->online_context, false, own);
    if (failover_read_view(failover, &view) != 0)
        return false;
    site_report_update(own, &view.record);
    relay = record_get(&view.record, own->node);
    if (site_is_standby(&view.record) && relay != NULL &&
        view.health[relay - view.record.nodes].state == HEALTH_UNKNOWN) {
        own->sound = false;
        own->lag.bytes = own->lag.ms = -1;
        snprintf(own->why, sizeof own->why, "%s is stopped, or not monitored",
                 relay->name);
    }
    if (own->role == SITE_TRIAL)
        own->position = view.record.site.fork;
    if (site_is_trial(own->role)) {
        own->role = SITE_STANDBY;
        own->sound = false;
        snprintf(own->why, sizeof own->why,
                 "it is in a trial. To end that: hotwarm site discard %s",
                 failover->policy.resource);
    }
    if (own->role == SITE_NONE && find_older(&view) != NULL)
        snprintf(own->why, sizeof own->why,
                 "%s has not reported that it supports a second site. After an "
                 "upgrade, type there: hotwarm restart %s",
                 find_older(&view), failover->policy.resource);
    else if (own->role == SITE_NONE)
        snprintf(own->why, sizeof own->why,
                 "it has no primary yet, or is not the database that this site "
                 "has followed");
    return true;
}

/* Exchanges reports, and reads *record again. Without an answer, *other has no role, and a `why`. Returns
 * as a store does. */
static int call(struct failover *failover, struct record *record,
                struct site_report *other)
{
    struct site_report own;

    *other = (struct site_report){.why = "site_nodes is not set"};
    if (failover->site != NULL && !failover_site_report(failover, &own))
        return 1;
    if (failover->site != NULL)
        failover->site->ask(failover->online_context, &own, other);
    if (hear(failover, other, true, record) != 0)
        return 1;
    if (other->role != SITE_NONE && other->pair != record->site.pair)
        *other =
            (struct site_report){.why = "it is paired with a different site"};
    return 0;
}

bool failover_site_call(struct failover *failover)
{
    struct site_report other;
    struct record record;

    return call(failover, &record, &other) == 0;
}

/* --- comparing with a source --- */

/* Corrects `seems`, the relation of `own` to `theirs`, which `node` has had or is thought to have. A full
 * position may have forgotten where two histories meet, or where they part, so the servers are asked. Until they
 * answer, this one counts as ahead: it neither begins to follow nor takes a copy. */
static enum position_relation verify(const struct failover *failover,
                                     const char *node,
                                     const struct position *own,
                                     const struct position *theirs,
                                     enum position_relation seems)
{
    int rc;

    if (seems == POSITION_AHEAD ||
        (own->count < POSITION_FULL && theirs->count < POSITION_FULL) ||
        !position_has_imports(theirs, own))
        return seems;
    rc = failover->driver->is_behind(failover->driver_context, node, own,
                                     theirs);
    if (rc == 0)
        return POSITION_BEHIND;
    return rc == ENODATA ? POSITION_DIVERGED : POSITION_AHEAD;
}

enum position_relation failover_site_to_relay(const struct failover *failover,
                                              const struct record *record,
                                              const struct position *own)
{
    const struct position *noted = record_noted(record);
    enum position_relation relation;

    if (!site_is_standby(record) || record->ending ||
        record_is_final(record, record_get(record, record->primary)))
        return POSITION_BEHIND;
    relation = verify(failover, record->primary, own, noted,
                      position_compare(own, noted));
    /* What the relay lacks may be the other site's later writes. */
    return relation == POSITION_DIVERGED &&
                   position_length(own) > position_length(noted) &&
                   verify(failover, SITE_NODE, own, noted, relation) != relation
               ? POSITION_AHEAD
               : relation;
}

/* The relay's position was read before the other site answered, so it has no write of a later term. */
static enum position_relation compare(const struct position *own,
                                      const struct site_report *other)
{
    /* A server that accepts any source may have added their writes to its own, and only seem ahead. */
    return other->lacks.count > 0 && position_has(own, &other->lacks)
               ? POSITION_DIVERGED
               : position_compare(own, &other->position);
}

/* --- the relay --- */

static bool is_source(const struct record *record,
                      const struct site_report *other)
{
    return other->epoch == record->site.epoch && other->sound &&
           (other->role == SITE_ACTIVE || other->role == SITE_CLOSING);
}

static void explain_source(const struct site_report *other,
                           char why[SITE_WHY_BYTES])
{
    snprintf(why, SITE_WHY_BYTES, "cannot follow " SITE_NODE ": %.450s",
             other->why[0] != '\0' && other->role != SITE_STANDBY
                 ? other->why
                 : "it has not reported that it takes writes");
}

static enum failover_result copy(struct failover *failover,
                                 const struct record *record)
{
    const struct decision decision = {
        .term = record->term,
        .node = SITE_NODE,
        .why = "this node cannot follow " SITE_NODE " yet"};

    return failover_again(failover_copy_receive(failover, &decision));
}

/* A node that cannot get what another one here has gives way to that. True: *result is set. */
static bool is_outdone(struct failover *failover, enum failover_result *result)
{
    struct fitness_view view;
    const struct record *record = &view.record;
    const struct record_node *own;

    *result = FAILOVER_UNKNOWN;
    if (failover_read_view(failover, &view) != 0 ||
        (own = record_get(record, failover->self)) == NULL)
        return true;
    for (size_t i = 0;
         i < record->count && state_of(record, own) == STATE_REPORTED; i++) {
        const struct record_node *node = &record->nodes[i];

        if (failover->policy.absent[i] || failover->policy.forgot[i] ||
            !site_has_more(record, node, own) ||
            !position_has(&node->position, &own->position))
            continue;
        failover->policy.forgot[i] = true;
        failover->driver->fetch(failover->driver_context, node->name,
                                &node->position);
        *result = failover_again(failover_isolate_and_report(failover, true));
        return true;
    }
    *result = waits(failover, "another node of this site has newer data");
    return fitness_gives_way(&view);
}

/* A site that is to take over has no source for a copy. */
static enum failover_result cannot_take(struct failover *failover,
                                        const struct record *record)
{
    struct record next = *record;

    if (site_is_forced(record) && record_get(record, failover->self)->empty)
        return waits(
            failover,
            "this node has no data. Start a node of this site that has them");
    if (site_is_forced(record)) {
        failover_explain(failover,
                         "%s has changes that did not come from " SITE_NODE
                         ". To open with them: hotwarm adopt %s %s",
                         failover->self, failover->policy.resource,
                         failover->self);
        failover->out.reason =
            health_make_reason(HEALTH_CHOOSE_DATA, failover->self);
        return FAILOVER_WAITS;
    }
    site_decline(&next);
    return change(failover, STATE_ON_UPDATE, record, &next);
}

/* For a node that has reported. */
static enum failover_result begin_relay(struct failover *failover,
                                        const struct record *record)
{
    const struct record_node *own = record_get(record, failover->self);
    enum failover_result result;
    bool spoilt =
        own->diverged || (own->copies > 0 && record->site.role != SITE_TAKING);
    struct site_report other;
    struct record next;

    failover->out.state = HEALTH_WAITING;
    if (own->foreign) {
        decision_explain_foreign(own, &failover->policy, failover->out.why);
        return FAILOVER_WAITS;
    }
    if (is_outdone(failover, &result))
        return result;
    if (spoilt || own->empty) {
        if (call(failover, &next, &other) != 0)
            return FAILOVER_UNKNOWN;
        if (next.site.role != record->site.role)
            return FAILOVER_AGAIN;
        if (next.site.role == SITE_TAKING)
            return cannot_take(failover, record);
        if (!is_source(&next, &other)) {
            explain_source(&other, failover->out.why);
            return FAILOVER_WAITS;
        }
        if (spoilt || !position_has(&own->position, &other.position))
            return copy(failover, record);
    }
    next = *record;
    site_begin_relay(&next, failover->self);
    return change(failover, STATE_ON_PROMOTE, record, &next);
}

static bool needs_copy(const struct driver_status *status,
                       const struct position *theirs,
                       enum position_relation relation)
{
    if (!position_has_imports(&status->position, theirs))
        return !position_is_importing(theirs);
    return status->refused || relation == POSITION_DIVERGED;
}

/* A relay that cannot follow still serves reads, and its standbys. Only its report says what is wrong. */
static enum failover_result follow(struct failover *failover,
                                   const struct record *record,
                                   const struct driver_status *status,
                                   const struct site_report *other,
                                   enum position_relation relation)
{
    const struct driver *driver = failover->driver;
    bool follows = strcmp(status->source, SITE_NODE) == 0;
    char *why = failover->out.relay_trouble;
    struct record next = *record;
    int rc = 0;

    snprintf(why, SITE_WHY_BYTES, "%s", status->trouble);
    failover->out.lag = (struct site_lag){-1, -1, -1};
    if (driver->measure != NULL)
        driver->measure(failover->driver_context, &other->position,
                        &failover->out.lag);
    if (!is_source(record, other)) {
        explain_source(other, why);
    } else if (!position_has_imports(&status->position, &other->position)) {
        snprintf(why, SITE_WHY_BYTES,
                 "data are being imported at " SITE_NODE
                 ", and bypass its log");
    } else if (!follows && relation == POSITION_AHEAD) {
        snprintf(why, SITE_WHY_BYTES,
                 SITE_NODE " has not confirmed that it has all writes of %s",
                 failover->self);
    } else if (!follows || status->stopped) {
        if (why[0] == '\0')
            snprintf(why, SITE_WHY_BYTES, "connecting to " SITE_NODE);
        rc = driver->follow(failover->driver_context, SITE_NODE);
    }
    if (rc != 0)
        return failover_driver_result(failover, rc);
    failover->out.state = HEALTH_PRIMARY;
    failover->out.why[0] = '\0';
    return decision_note(&next, &status->position)
               ? failover_write_result(failover_write_record(
                     failover, STATE_ON_UPDATE, record, &next))
               : failover_copy_send(failover, record);
}

/* The record knows the nodes' data by their positions at the beginning of the term. Each term of the other
 * site adds an author, and a position that had forgotten those would count as foreign. */
static bool needs_new_term(const struct record *record,
                           const struct position *position)
{
    size_t authors = 0;

    for (size_t i = 0; i < position->count; i++)
        authors +=
            position_find(&record->base, position->parts[i].author) == NULL;
    return authors > POSITION_AUTHORS / 3;
}

static enum failover_result relay(struct failover *failover)
{
    enum position_relation relation = POSITION_AHEAD;
    struct provenance_data data;
    struct driver_status status;
    struct site_report other;
    struct record record;
    int rc;

    note(failover, FAILOVER_SITE_ROUTINE);
    rc = failover_monitor_server(failover, &status);
    if (rc != 0)
        return failover_driver_result(failover, rc);
    if (call(failover, &record, &other) != 0)
        return FAILOVER_UNKNOWN;
    data = failover_data_of(&status);
    if (status.writable ||
        decision_is_surprised(&record, failover->self, &data))
        return failover_again(failover_isolate_and_report(failover, false));
    if (record.site.role != SITE_STANDBY || !leads(failover, &record))
        return FAILOVER_AGAIN;
    if (is_source(&record, &other)) {
        const enum position_relation seems = compare(&status.position, &other);
        const bool follows = strcmp(status.source, SITE_NODE) == 0;

        /* If it has forgotten a fork since it began to follow, needs_new_term isolates it. */
        relation = seems == POSITION_DIVERGED || !follows
                       ? verify(failover, SITE_NODE, &status.position,
                                &other.position, seems)
                       : seems;
        if (record_get(&record, failover->self)->copies > 0 ||
            needs_copy(&status, &other.position, relation))
            return copy(failover, &record);
        /* Without an answer, it must not go on applying what may be another history. */
        if (follows && seems == POSITION_DIVERGED && relation == POSITION_AHEAD)
            return failover_again(failover_isolate_and_report(failover, false));
    }
    return needs_new_term(&record, &status.position)
               ? failover_again(failover_isolate_and_report(failover, false))
               : follow(failover, &record, &status, &other, relation);
}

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
    return rc != 0 ? rc : call(failover, &record, &other);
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
    if (call(failover, &record, &other) != 0)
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
    if (call(failover, &record, &other) != 0)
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
        return begin_relay(failover, record);
    if (!leads(failover, record))
        return failover->out.writable
                   ? failover_again(
                         failover_isolate_and_report(failover, false))
                   : waits(failover, "its term is ending");
    switch (record->site.role) {
    case SITE_STANDBY:
        return relay(failover);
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
