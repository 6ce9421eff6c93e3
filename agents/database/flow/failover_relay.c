/* failover_relay: how the relay of a standby site follows the other site (site.h). See failover_parts.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover_site_parts.h"
#include "agents/database/rules/phrases.h"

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
                         ". To open with them:" PHRASES_ADOPT "%s %s",
                         failover->self, failover->policy.resource,
                         failover->self);
        failover->out.reason =
            health_make_reason(HEALTH_CHOOSE_DATA, failover->self);
        return FAILOVER_WAITS;
    }
    site_decline(&next);
    return change(failover, STATE_ON_UPDATE, record, &next);
}

enum failover_result failover_relay_begin(struct failover *failover,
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
        if (failover_site_exchange(failover, &next, &other) != 0)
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

enum failover_result failover_relay_tend(struct failover *failover)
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
    if (failover_site_exchange(failover, &record, &other) != 0)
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
