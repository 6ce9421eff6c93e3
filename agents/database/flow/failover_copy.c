/* failover_copy: asking for a whole copy, and sending one. See failover_parts.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/phrases.h"

/* Names a donor for the copy in the record, or another one if the first is gone. */
static enum failover_result ask_for_copy(struct failover *failover,
                                         const char *source, const char *ticket)
{
    const char *donor;
    struct fitness_view view;
    struct record record;
    struct record_node *own;
    int rc;

    do {
        if (failover_read_view(failover, &view) != 0)
            return FAILOVER_UNKNOWN;
        donor = fitness_choose_donor(&view, source, ticket);
        if (donor == NULL)
            return FAILOVER_DONE;
        record = view.record;
        own = record_find(&record, view.self);
        /* The copy has been given up meanwhile. */
        if (own->ticket[0] == '\0')
            return FAILOVER_DONE;
        snprintf(own->donor, sizeof own->donor, "%s", donor);
        snprintf(own->ticket, sizeof own->ticket, "%s", ticket);
        rc = failover_write_record(failover, STATE_ON_UPDATE, &view.record,
                                   &record);
    } while (rc == EAGAIN);
    return failover_write_result(rc);
}

bool failover_copy_can_send(const struct record *record, const char *name)
{
    const struct record_node *node = record_get(record, name);

    if (strcmp(name, SITE_NODE) == 0)
        return site_is_standby(record);
    return node != NULL && !node->diverged &&
           (!record_is_final(record, node) ||
            (!node->empty && node->had.count == 0));
}

static bool is_for_promotion(const struct decision *decision)
{
    return decision->until.count > 0;
}

/* A node that is only too far behind its source has nothing to undo. One that is to be promoted may yet give
 * way, and then be able to follow. */
static bool may_rewind(const struct failover *failover,
                       const struct record *record,
                       const struct record_node *own,
                       const struct decision *decision)
{
    struct site_report other = {.position = *record_noted(record)};

    if (own->empty)
        return false;
    if (!site_is_standby(record))
        return own->diverged || is_for_promotion(decision);
    if (strcmp(decision->node, SITE_NODE) == 0)
        failover->site->load(failover->online_context, true, &other);
    return !position_has(&other.position, &own->position);
}

/* Whether that node's server answers. One without health may run although no monitor does, so its port is
 * tried. */
static bool answers(const struct failover *failover,
                    const struct record *record, const char *name)
{
    const struct record_node *node = record_get(record, name);

    if (node == NULL)
        return false;
    return failover->policy.absent[node - record->nodes]
               ? failover->try_port(failover->online_context, name) ==
                     FAILOVER_PORT_OPEN
               : failover->policy.answers[node - record->nodes];
}

static void allow_rewind(const struct failover *failover, bool allowed)
{
    if (failover->driver->allow_rewind != NULL)
        failover->driver->allow_rewind(failover->driver_context, allowed);
}

/* Whether another running node takes a copy, after failover_read_view. Then it says so, after `trouble`. */
static bool awaits_turn(struct failover *failover, const struct record *record,
                        const char *trouble)
{
    const struct record_node *own = record_get(record, failover->self);

    /* A diverged node is isolated first, and continues a copy that it has asked for. */
    if (own == NULL || (own->diverged && (!record_is_final(record, own) ||
                                          own->ticket[0] != '\0')))
        return false;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->copies == 0 || node->foreign || failover->policy.absent[i] ||
            node == own)
            continue;
        /* Copies that were ordered together begin in the record's order. */
        if (own->copies > 0 && node > own && node->ticket[0] == '\0')
            continue;
        failover->out.state = HEALTH_STALLED;
        if (own->diverged) {
            failover_explain(
                failover,
                "with copy_in_place, it gets its copy after %.60s, "
                "or when the database is stopped there",
                node->name);
            return true;
        }
        failover_explain(
            failover,
            "%.200s. It gets a copy after %.60s, or at once with: hotwarm "
            "reinit %.60s %.60s",
            trouble, node->name, failover->policy.resource, failover->self);
        return true;
    }
    return false;
}

/* With `trouble`, it waits for its turn. */
static enum failover_result read_for_copy(struct failover *failover,
                                          const char *trouble,
                                          struct record *record)
{
    struct fitness_view view;

    if (trouble == NULL)
        return failover_read_record(failover, record) == 0 ? FAILOVER_DONE
                                                           : FAILOVER_UNKNOWN;
    if (failover_read_view(failover, &view) != 0)
        return FAILOVER_UNKNOWN;
    *record = view.record;
    return awaits_turn(failover, record, trouble) ? FAILOVER_WAITS
                                                  : FAILOVER_DONE;
}

/* Returns as a driver does. */
static int forget_copy(const struct failover *failover)
{
    if (failover->note_copy != NULL)
        failover->note_copy(failover->online_context, NULL);
    return failover->driver->forget_copy != NULL
               ? failover->driver->forget_copy(failover->driver_context)
               : 0;
}

/* Any node of this site may have copied the unlogged writes, so only the other site's data replace them. */
static bool rebases(const struct record *record,
                    const struct decision *decision)
{
    return record->unlogged && strcmp(decision->node, SITE_NODE) == 0;
}

/* Whether the driver's copy is the one that is wanted. An adoption and a new base give up the data of
 * earlier donors, and remove the tickets. */
static bool resumes(const struct record *record, const struct record_node *own,
                    const struct decision *decision)
{
    return own->ticket[0] != '\0' && (own->copies > 0 || record->term == 0) &&
           (strcmp(own->ticket, RECORD_TICKET_REBASE) == 0) ==
               rebases(record, decision);
}

/* The record does not say who has asked for a copy. If this node has, it knows why until it reboots. */
static const char *name_cause(const struct record_node *own,
                              const struct decision *decision)
{
    if (own->empty)
        return "this node has no data yet";
    if (own->copies > 0 && own->diverged)
        return "its data have diverged, or were given up by hotwarm reinit, "
               "hotwarm adopt or a reset of the primary's log";
    if (own->copies > 0)
        return "hotwarm reinit has ordered it, or a reboot has interrupted the "
               "last one";
    if (is_for_promotion(decision))
        return "this node is to be promoted, and no log brings it the writes "
               "that it lacks";
    if (strcmp(decision->node, SITE_NODE) == 0)
        return "the log of " SITE_NODE " does not continue this node's data";
    return decision->why;
}

static void note_cause(const struct failover *failover,
                       const struct record_node *own,
                       const struct decision *decision)
{
    const char *refusal = failover->out.refusal;
    char why[DECISION_WHY_BYTES + DRIVER_TROUBLE_BYTES + 2];

    snprintf(why, sizeof why, "%s%s%s", name_cause(own, decision),
             *refusal != '\0' ? ": " : "", refusal);
    if (failover->note_copy != NULL)
        failover->note_copy(failover->online_context, why);
}

/* Makes the driver, and `own` in `record`, ready for a new copy. FAILOVER_AGAIN: the decision is out of date. */
static enum failover_result prepare_copy(struct failover *failover,
                                         const struct decision *decision,
                                         const struct record *record,
                                         struct record_node *own)
{
    const char *source = decision->node;
    int rc;

    if (decision->term != record->term)
        return FAILOVER_AGAIN;
    if (own->copies == 0 && !failover_copy_can_send(record, source)) {
        failover_explain(
            failover,
            "%s has lost data, and cannot send a copy. To keep what "
            "it has:" PHRASES_ADOPT "%s %s",
            source, failover->policy.resource, source);
        failover->out.reason = health_make_reason(HEALTH_CHOOSE_DATA, source);
        return FAILOVER_WAITS;
    }
    rc = forget_copy(failover);
    if (rc != 0)
        return failover_driver_result(failover, rc);
    note_cause(failover, own, decision);
    if (own->copies == 0) {
        if (may_rewind(failover, record, own, decision))
            allow_rewind(failover, true);
        own->copies = record->term;
    }
    own->donor[0] = '\0';
    snprintf(own->ticket, sizeof own->ticket, "%s",
             rebases(record, decision) ? RECORD_TICKET_REBASE
                                       : RECORD_TICKET_BEGUN);
    return FAILOVER_DONE;
}

/* Whether the copy has to wait, because this node's server could not open it. Then it says so. */
static bool crosses_series(struct failover *failover, const char *source)
{
    char own[SERVER_VERSION_BYTES];
    struct fitness_view view;

    if (failover->driver->installed_version == NULL ||
        failover_read_view(failover, &view) != 0)
        return false;
    const char *theirs = fitness_version_of(&view, source);

    failover->driver->installed_version(failover->driver_context, own);
    if (server_version_compare(own, theirs) == 0)
        return false;
    failover->out.state = HEALTH_STALLED;
    failover->out.reason = health_make_reason(HEALTH_OTHER_SERIES, source);
    failover_explain(
        failover,
        "it needs a full copy, but has %s installed, and %.60s runs %s", own,
        source, theirs);
    return true;
}

/* Records that the data are being replaced, and their position: a member may have
 * acknowledged writes that the copy lacks. Returns as prepare_copy. */
static enum failover_result begin_copy(struct failover *failover,
                                       const struct decision *decision,
                                       const char *trouble)
{
    const char *source = decision->node;
    struct record old, record;
    struct record_node *own;
    enum failover_result result;
    int rc;

    result = read_for_copy(failover, trouble, &old);
    if (result != FAILOVER_DONE)
        return result;
    if (!record_is_final(&old, record_get(&old, failover->self))) {
        result = failover_report(failover, false, false);
        if (result != FAILOVER_DONE)
            return result;
    }
    do {
        result = read_for_copy(failover, trouble, &old);
        if (result != FAILOVER_DONE)
            return result;
        record = old;
        own = record_find(&record, failover->self);
        if (own != NULL && own->foreign) {
            decision_explain_foreign(own, &failover->policy, failover->out.why);
            return FAILOVER_WAITS;
        }
        if (own == NULL)
            return FAILOVER_DONE;
        if (crosses_series(failover, source))
            return FAILOVER_WAITS;
        /* A source that is down or busy may yet become the primary. */
        if (failover->driver->allow_rewind != NULL &&
            is_for_promotion(decision) && answers(failover, &record, source))
            allow_rewind(failover, false);
        if (resumes(&record, own, decision)) {
            note_cause(failover, own, decision);
            return FAILOVER_DONE;
        }
        result = prepare_copy(failover, decision, &record, own);
        if (result != FAILOVER_DONE)
            return result;
        rc = failover_write_record(failover, STATE_ON_COPY, &old, &record);
    } while (rc == EAGAIN);
    return failover_write_result(rc);
}

/* A node that may still replicate from this relay; NULL: none does. None begins to while the relay is
 * final. A node without health may only be unmonitored, and an offline one may only lack its replica. */
static const char *find_follower(struct failover *failover,
                                 const struct fitness_view *view)
{
    for (size_t i = 0; i < view->record.count; i++) {
        const struct record_node *node = &view->record.nodes[i];

        if (!node->final && strcmp(node->name, failover->self) != 0 &&
            (!failover->policy.absent[i] ||
             failover->try_port(failover->online_context, node->name) ==
                 FAILOVER_PORT_OPEN))
            return node->name;
    }
    return NULL;
}

enum failover_result failover_copy_receive(struct failover *failover,
                                           const struct decision *decision)
{
    char ticket[RECORD_TICKET_BYTES] = "";
    enum failover_result result = begin_copy(failover, decision, NULL);
    const char *follower = NULL;
    struct fitness_view view;
    int rc;

    if (result != FAILOVER_DONE)
        return result == FAILOVER_AGAIN ? FAILOVER_DONE : result;
    if (failover->driver->hold_copy != NULL &&
        strcmp(decision->node, SITE_NODE) == 0) {
        if (failover_read_view(failover, &view) != 0)
            return FAILOVER_UNKNOWN;
        follower = find_follower(failover, &view);
    }
    if (follower != NULL)
        failover->driver->hold_copy(failover->driver_context);
    rc = failover->driver->rebuild(failover->driver_context, decision->node,
                                   ticket);
    if (rc == 0) {
        result = failover_report(failover, false, true);
        if (result == FAILOVER_DONE)
            forget_copy(failover);
        return result;
    }
    if (rc != EINPROGRESS)
        return failover_driver_result(failover, rc);
    failover->out.state = HEALTH_COPYING;
    if (ticket[0] != '\0')
        result = ask_for_copy(failover, decision->node, ticket);
    if (result != FAILOVER_DONE)
        return result;
    failover_explain(
        failover, "%.300s: its data are being resynchronized%s%s",
        decision->why,
        follower != NULL
            ? ", which waits for a monitor or a stop of the server on "
            : "",
        follower != NULL ? follower : "");
    return FAILOVER_WAITS;
}

enum failover_result failover_copy_in_turn(struct failover *failover,
                                           const struct decision *decision,
                                           const char *trouble)
{
    const enum failover_result result = begin_copy(failover, decision, trouble);

    return result == FAILOVER_DONE ? failover_copy_receive(failover, decision)
                                   : result;
}

enum failover_result failover_copy_send(struct failover *failover,
                                        const struct record *record)
{
    struct record next = *record;
    int rc;

    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (strcmp(node->donor, failover->self) != 0 ||
            failover->driver->send_copy == NULL)
            continue;
        next.nodes[i].donor[0] = '\0';
        rc = failover_write_record(failover, STATE_ON_UPDATE, record, &next);
        if (rc != 0)
            return failover_write_result(rc);
        /* A failure does not harm this server, and the receiver asks again. */
        failover->driver->send_copy(failover->driver_context, node->name,
                                    node->ticket);
        return FAILOVER_DONE;
    }
    return FAILOVER_DONE;
}
