/* failover_fast: going ahead of Pacemaker, and being confirmed by it. See failover.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover_parts.h"

static bool is_ready(const struct failover *failover,
                     const struct fitness_view *view, const char *name)
{
    const struct record *record = &view->record;
    const struct record_node *node = record_get(record, name);

    return failover_is_candidate(failover, record, node) &&
           fitness_may_succeed(view, (size_t)(node - record->nodes));
}

static void name_successor(struct record *record, const char *node)
{
    record->ending = true;
    record->ahead_term = record->term + 1;
    snprintf(record->ahead, sizeof record->ahead, "%s", node);
}

static void note_routine(const struct failover_lease *lease, bool is)
{
    if (lease->note_routine != NULL)
        lease->note_routine(is);
}

/* --- a planned move --- */

static bool may_hand_over(const struct failover *failover,
                          const struct fitness_view *view, const char *node)
{
    return strcmp(view->record.primary, failover->self) == 0 &&
           site_may_open(&view->record) && !view->record.ending &&
           is_ready(failover, view, node);
}

bool failover_drain(struct failover *failover, const char *node, bool *demoted)
{
    const struct driver *driver = failover->driver;
    struct fitness_view view;

    *demoted = false;
    if (failover_read_view(failover, &view) != 0 ||
        !may_hand_over(failover, &view, node))
        return false;
    if (driver->drain != NULL && driver->drain(failover->driver_context, node))
        return true;
    *demoted = failover_isolate_and_report(failover, false) == FAILOVER_DONE;
    return *demoted;
}

/* The target's health is not asked again. This primary has closed since failover_drain, so the target may now
 * report that its source is gone, and would seem unfit. */
void failover_hand_over(struct failover *failover, const char *node)
{
    struct record old, record;

    do {
        if (failover_read_record(failover, &old) != 0 || old.ending ||
            strcmp(old.primary, failover->self) != 0)
            return;
        record = old;
        record.leased = 0;
        name_successor(&record, node);
    } while (failover_write_record(failover, STATE_ON_UPDATE, &old, &record) ==
             EAGAIN);
}

bool failover_opens_unaided(struct failover *failover, const char *node)
{
    struct fitness_view view;

    return failover_read_view(failover, &view) == 0 &&
           fitness_opens_unaided(&view, node);
}

/* --- Pacemaker's promotion --- */

/* Removes the successor from the record, unless that is `kept`. Returns as a store does;
 * *record is the current one. */
static int end_succession(struct failover *failover, const char *kept,
                          struct record *record)
{
    struct record old;
    int rc;

    do {
        if (failover_read_record(failover, &old) != 0)
            return 1;
        *record = old;
        if (*record_successor(&old) == '\0' ||
            strcmp(record_successor(&old), kept) == 0)
            return 0;
        record->ahead_term = 0;
        record->ending = old.ending ||
                         strcmp(old.primary, failover->self) != 0 ||
                         *kept != '\0';
        rc = failover_write_record(failover, STATE_ON_UPDATE, &old, record);
    } while (rc == EAGAIN);
    return rc;
}

/* Whether a successor has begun a term in place of `node`, or has claimed its lease. */
static bool is_overtaken(const struct record *record, const char *node)
{
    const char *successor = record_successor(record);

    return *successor != '\0' && strcmp(successor, node) != 0 &&
           (!record->ending ||
            (record_awaits_lease(record) && record_is_primary(record, node)));
}

bool failover_is_choice_outdated(struct failover *failover, const char *node)
{
    const struct record_node *chosen;
    struct record record;

    if (failover_read_record(failover, &record) != 0)
        return false;
    chosen = record_get(&record, node);
    return chosen != NULL &&
           (!chosen->member || chosen->diverged || chosen->copies > 0) &&
           is_overtaken(&record, node);
}

static bool may_be_rival(struct failover *failover, const char *node)
{
    struct driver_status status;

    return strcmp(node, failover->self) != 0 &&
           (failover_monitor_server(failover, &status) != 0 || status.writable);
}

enum failover_result failover_prepare(struct failover *failover,
                                      const char *node)
{
    struct record record;

    if (failover_is_choice_outdated(failover, node))
        return FAILOVER_DONE;
    if (*node != '\0' && end_succession(failover, node, &record) == 0) {
        /* A successor that has not opened yet has closed all standbys already. */
        if (*record_successor(&record) != '\0' ||
            (!record.ending && failover_is_contested(failover)))
            return FAILOVER_DONE;
    } else if (*node != '\0' && !may_be_rival(failover, node)) {
        /* The record is out of reach. This node is the chosen one, which may serve already, or it is read-only. To
         * isolate it would only stop its service, because it could not report its position. */
        return FAILOVER_UNKNOWN;
    }
    failover_explain(failover, "Pacemaker is about to promote %s", node);
    return failover_isolate_and_report(failover, true);
}

enum failover_result failover_confirm(struct failover *failover, bool again)
{
    struct driver_status status;
    struct record record;

    if (failover_read_record(failover, &record) != 0)
        return FAILOVER_UNKNOWN;
    /* Another node has taken over since Pacemaker chose this one. So this node gives way, as if it had been
     * promoted just before. The successor's port shows whether it lives, and its health does not: that is written
     * only after the opening, and is void while the successor's replica restarts. */
    if (is_overtaken(&record, failover->self) &&
        (record.ending
             ? again
             : failover->try_port(failover->online_context, record.primary) ==
                   FAILOVER_PORT_OPEN))
        return failover_monitor_primary(failover);
    if (end_succession(failover, "", &record) != 0)
        return FAILOVER_UNKNOWN;
    failover->mode.confirms = true;
    return record_is_primary(&record, failover->self) && !record.ending &&
                   (again || (failover_monitor_server(failover, &status) == 0 &&
                              status.writable))
               ? failover_monitor_primary(failover)
               : failover_promote(failover);
}

bool failover_has_role(const struct failover *failover, bool promoted, bool had)
{
    if (failover->out.successor == FAILOVER_UNREAD)
        return had;
    if (failover->out.successor == FAILOVER_THIS_NODE)
        return had || promoted || failover->out.state == HEALTH_PRIMARY;
    return promoted && failover->out.successor == FAILOVER_NOBODY &&
           (had || failover->out.state == HEALTH_PRIMARY);
}

/* --- who is to serve --- */

static bool can_open(const struct record *record, const char *name,
                     const struct decision_policy *policy)
{
    const struct record_node *node = record_get(record, name);
    struct decision decision;

    if (node == NULL || policy->silent[node - record->nodes])
        return false;
    decision_promote(record, name, policy, &decision);
    return record_is_primary(record, name) || decision.verdict == VERDICT_GO ||
           decision.verdict == VERDICT_FETCH;
}

/* Only a node that can open displaces one that cannot, so no two take turns for ever. */
static bool displaces(const struct failover *failover,
                      const struct record *record)
{
    const struct failover_lease *lease = failover->mode.step;
    struct decision_policy policy = failover->policy;

    policy.despite_loss = false;
    for (size_t i = 0; i < record->count; i++) {
        const char *name = record->nodes[i].name;

        /* A primary that has reported despite its fault can be a source. */
        policy.silent[i] =
            policy.absent[i] || (strcmp(name, failover->self) != 0 &&
                                 strcmp(name, record->primary) != 0 &&
                                 lease->is_stalled(lease->context, name));
    }
    return can_open(record, failover->self, &policy) &&
           !can_open(record, record_successor(record), &policy);
}

static bool has_claim(const struct failover *failover,
                      const struct fitness_view *view)
{
    const struct record *record = &view->record;

    if (!failover_may_cancel(failover, record) &&
        !failover_may_succeed(failover, record, failover->mode.step))
        return false;
    return record->ending ? displaces(failover, record)
                          : is_ready(failover, view, failover->self);
}

static bool is_same_succession(const struct record *a, const struct record *b)
{
    return a->term == b->term &&
           strcmp(record_successor(a), record_successor(b)) == 0;
}

/* Takes the lease. In a term that is ending, the present successor may hold it, so this node waits for it. It
 * stops waiting if another node becomes the successor, or a new term begins. */
static bool await_lease(struct failover *failover, const struct record *old)
{
    const struct failover_lease *lease = failover->mode.step;
    struct record record;

    while (!lease->take(lease->context, true)) {
        if (!old->ending || !lease->pause(lease->context) ||
            failover_read_record(failover, &record) != 0 ||
            !is_same_succession(&record, old))
            return false;
    }
    return true;
}

/* A stalled primary releases its lease, but takes it back if no standby has claimed it soon. A standby that comes
 * too late may claim all the same, because that primary still cannot serve. */
static bool gets_lease_to_claim(struct failover *failover,
                                const struct record *record)
{
    const struct failover_lease *lease = failover->mode.step;

    return await_lease(failover, record) ||
           (!record->ending &&
            lease->is_stalled(lease->context, record->primary));
}

/* A standby names itself as the successor; the primary cancels the end of its term. Either bars
 * an earlier successor, which can begin a term only from a record that names it. Returns as a
 * store does, also if this node has no claim. *record is the current one. */
static int write_claim(struct failover *failover, struct record *record)
{
    const struct failover_lease *lease = failover->mode.step;
    struct fitness_view view;
    int rc;

    if (failover_read_view(failover, &view) != 0)
        return 1;
    if (!has_claim(failover, &view) ||
        !lease->can_serve(lease->context, view.record.primary) ||
        !gets_lease_to_claim(failover, &view.record))
        return failover_read_record(failover, record);
    note_routine(lease, false);
    do {
        *record = view.record;
        if (record_is_primary(record, failover->self)) {
            record->ending = false;
            record->ahead_term = 0;
        } else {
            name_successor(record, failover->self);
        }
        rc = failover_write_record(failover, STATE_ON_UPDATE, &view.record,
                                   record);
        if (rc != EAGAIN)
            return rc;
        *record = view.record;
        if (failover_read_view(failover, &view) != 0)
            return 1;
    } while (is_same_succession(&view.record, record) &&
             has_claim(failover, &view));
    *record = view.record;
    return 0;
}

static enum failover_result claim(struct situation *now)
{
    now->claimed = true;
    return write_claim(now->failover, &now->record) == 0 ? FAILOVER_DONE
                                                         : FAILOVER_UNKNOWN;
}

/* The target of a move may restart its server to open it, which closes its port for a while. So only a port that
 * does not answer at all shows that the target is lost. */
static bool is_target_lost(struct failover *failover,
                           const struct record *record)
{
    const struct failover_lease *lease = failover->mode.step;
    const struct record_node *node =
        record_get(record, record_successor(record));

    return node == NULL || failover->policy.absent[node - record->nodes] ||
           lease->is_stalled(lease->context, node->name) ||
           failover->try_port(failover->online_context, node->name) ==
               FAILOVER_PORT_SILENT;
}

/* If the target of a move is lost, Pacemaker would wait for its fencing before it promotes any node. The old
 * primary has every write, so it names itself as the successor. The target can then no longer begin a term. */
static enum failover_result abandon_move(struct situation *now)
{
    struct failover *failover = now->failover;
    struct record *record = &now->record;
    const struct failover_lease *lease = failover->mode.step;
    struct fitness_view view;

    failover->out.in_doubt = true;
    if (failover_read_view(failover, &view) != 0)
        return FAILOVER_UNKNOWN;
    if (failover_has_handed_over(failover, &view.record) &&
        can_open(&view.record, failover->self, &failover->policy) &&
        is_target_lost(failover, &view.record) &&
        lease->can_serve(lease->context, failover->self)) {
        *record = view.record;
        name_successor(record, failover->self);
        const int rc = failover_write_record(failover, STATE_ON_UPDATE,
                                             &view.record, record);

        if (rc != EAGAIN)
            return failover_write_result(rc);
    }
    return failover_row_read(now);
}

/* --- a successor --- */

/* The target of a move cannot open, and withdraws as the successor, so that Pacemaker's promotion takes over. It
 * does not withdraw before it has tried with the old primary's report, because that may help and Pacemaker would
 * wait for it too. `tried` is the record before the last attempt. A later report starts the next step. */
static void decline(struct failover *failover, const struct record *tried)
{
    struct record old, record;

    if (!failover->mode.gives_up &&
        !record_is_final(tried, record_get(tried, tried->primary)))
        return;
    do {
        if (failover_read_record(failover, &old) != 0 || !old.ending ||
            failover_successor(failover, &old) != FAILOVER_THIS_NODE)
            return;
        record = old;
        record.ahead_term = 0;
    } while (failover_write_record(failover, STATE_ON_UPDATE, &old, &record) ==
             EAGAIN);
}

/* The claimant has waited for another node's report in an earlier step already. That node's server may need a
 * restart, which Pacemaker begins only after this step. So the step does not wait again; the report will start the
 * next one. */
static bool is_report_late(const struct failover *failover,
                           const struct record *old,
                           const struct record *record)
{
    return record_awaits_lease(old) &&
           record_is_final(old, record_get(old, failover->self)) &&
           !can_open(record, failover->self, &failover->policy);
}

static enum failover_result go_ahead(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct failover_lease *lease = failover->mode.step;
    const struct record *old = &now->record;
    const bool needs_lease = record_awaits_lease(old);
    enum failover_result result;
    struct record record = *old, tried;

    failover->mode.goes_ahead = true;
    failover->policy.despite_loss = false;
    if (!needs_lease)
        failover_lease_prepare(failover, old);
    result = failover_isolate_and_report(failover, false);
    if (result != FAILOVER_DONE)
        return result;
    do {
        tried = record;
        failover->out.why[0] = '\0';
        result = failover_promote_reported(failover);
    } while (result == FAILOVER_WAITS && !failover->mode.gives_up &&
             lease->pause(lease->context) &&
             failover_read_record(failover, &record) == 0 &&
             failover_successor(failover, &record) == FAILOVER_THIS_NODE &&
             !is_report_late(failover, old, &record));
    if (result == FAILOVER_WAITS && !needs_lease)
        decline(failover, &tried);
    /* The call updates `filtered` and `backed` if the filter has come meanwhile. The step's instruction depends on them. */
    lease->is_prepared(lease->context, false);
    return result;
}

/* The successor's first commits wait for a standby. So this standby waits a moment for the new term, and follows
 * within the same step. A new step would first have to connect to the server and isolate it again. */
static enum failover_result close_and_follow(struct situation *now)
{
    struct failover *failover = now->failover;
    const struct failover_lease *lease = failover->mode.step;
    const struct record *old = &now->record;
    enum failover_result result = failover_isolate_and_report(failover, false);
    struct record record = *old;

    /* A node with the primary's role has to give up its addresses first. */
    if (result != FAILOVER_DONE || lease->has_role)
        return result;
    while (failover_successor(failover, &record) == FAILOVER_ANOTHER_NODE) {
        if (!record.ending) {
            failover->mode.lingered = record.term == old->term + 1;
            note_routine(lease, true);
            return failover_monitor_standby(failover);
        }
        if (!lease->linger(lease->context, old->primary) ||
            failover_read_record(failover, &record) != 0)
            break;
    }
    return FAILOVER_DONE;
}

/* --- the rows of a step --- */

static const struct failover_lease *lease_of(const struct situation *now)
{
    return now->failover->mode.step;
}

static enum failover_result do_nothing(struct situation *now)
{
    (void)now;
    return FAILOVER_DONE;
}

static bool serves_forbidden(struct situation *now)
{
    const struct failover_lease *lease = lease_of(now);

    return lease->forbidden && lease->managed && !now->promoted &&
           !now->before->ending &&
           failover_successor(now->failover, now->before) == FAILOVER_THIS_NODE;
}

/* The role goes first. If the report failed and the node kept the role, `open-ahead` would open the server again. */
static enum failover_result resign(struct situation *now)
{
    const struct failover_lease *lease = lease_of(now);

    lease->resign(lease->context);
    return failover_isolate_and_report(now->failover, false);
}

static enum failover_result settle_lease(struct situation *now)
{
    return failover_lease_settle(now->failover, lease_of(now));
}

static bool is_closed_needlessly(struct situation *now)
{
    return lease_of(now)->closed &&
           failover_read_record(now->failover, &now->record) == 0 &&
           failover_instruction(now->failover, &now->record, lease_of(now)) ==
               FAILOVER_PROBE;
}

static bool has_vacancy(struct situation *now)
{
    return lease_of(now)->vacant && !now->promoted;
}

/* A claim reads the record by itself, and clients would wait for a second read. */
static bool has_no_vacancy(struct situation *now)
{
    return !has_vacancy(now);
}

static bool is_writable_despite_claim(struct situation *now)
{
    return now->promoted && record_awaits_lease(&now->record) &&
           record_is_primary(&now->record, now->failover->self) &&
           failover_monitor_server(now->failover, &now->status) == 0 &&
           now->status.writable;
}

static bool has_handed_over(struct situation *now)
{
    return !now->promoted && lease_of(now)->managed &&
           failover_has_handed_over(now->failover, &now->record);
}

static bool has_kept_term(struct situation *now)
{
    const struct failover *failover = now->failover;

    return now->claimed && !now->record.ending &&
           (now->promoted
                ? record_is_primary(&now->record, failover->self)
                : failover_may_succeed(failover, &now->record, lease_of(now)));
}

static enum failover_result allow_interruption(struct situation *now)
{
    note_routine(lease_of(now),
                 !now->promoted && !now->record.ending &&
                     !record_is_primary(&now->record, now->failover->self));
    return FAILOVER_DONE;
}

/* A takeover that began before the maintenance is completed, or no server would be writable until its end. */
static bool is_left_alone(struct situation *now)
{
    return !lease_of(now)->managed && *record_successor(&now->record) == '\0';
}

static bool is_promoted(struct situation *now)
{
    return now->promoted;
}

/* If `cancel-claim` has been tried and has failed, `give-way` need not wait for it any longer. */
static enum failover_result monitor_primary(struct situation *now)
{
    now->failover->mode.gives_up = now->claimed;
    return failover_monitor_primary(now->failover);
}

static bool is_closed_in_own_term(struct situation *now)
{
    return !now->record.ending && lease_of(now)->has_role &&
           failover_successor(now->failover, &now->record) ==
               FAILOVER_THIS_NODE &&
           failover_monitor_server(now->failover, &now->status) == 0 &&
           !now->status.writable;
}

static enum failover_result open_ahead(struct situation *now)
{
    now->failover->mode.goes_ahead = true;
    return failover_promote_server(now->failover, &now->record);
}

static bool is_successor(struct situation *now)
{
    return now->record.ending &&
           failover_successor(now->failover, &now->record) ==
               FAILOVER_THIS_NODE;
}

/* `report-for-promotion` would first ask the server about its source, and that may wait for the silent primary. */
static bool is_standby_of_ending_term(struct situation *now)
{
    const struct record *record = &now->record;

    return record->ending &&
           state_of(record, record_get(record, now->failover->self)) ==
               STATE_STANDBY;
}

static enum failover_result monitor_standby(struct situation *now)
{
    failover_lease_watch(now->failover, &now->record);
    return failover_monitor_standby(now->failover);
}

static const struct failover_row STEP_ROWS[] = {
#define ROWS_OF_STEP
#include "agents/database/flow/rows.def"
#undef ROWS_OF_STEP
};

enum failover_result failover_step(struct failover *failover, bool promoted,
                                   const struct failover_lease *lease,
                                   const struct record *before)
{
    struct situation now = {
        .failover = failover, .promoted = promoted, .before = before};

    failover->mode.step = lease;
    return failover_walk(STEP_ROWS, &now);
}

/* --- after a step --- */

bool failover_step_has_news(const struct failover *failover,
                            enum failover_result result)
{
    return failover->out.state != HEALTH_UNKNOWN ||
           (failover->mode.step->managed && result != FAILOVER_DONE);
}

/* A change of the record starts a step anyway. These are the cases in which the node waits for something else. */
static bool is_unfinished(const struct failover *failover,
                          const struct record *before,
                          enum failover_result result)
{
    return result == FAILOVER_UNKNOWN || failover->out.followed ||
           failover->out.in_doubt ||
           (before->ending && result == FAILOVER_BUSY) ||
           (result == FAILOVER_WAITS &&
            record_is_left_behind(before,
                                  record_get(before, failover->self))) ||
           (failover->mode.goes_ahead && result != FAILOVER_DONE);
}

struct failover_sequel failover_step_sequel(const struct failover *failover,
                                            const struct record *before,
                                            enum failover_result result)
{
    const bool applying =
        before->ending && result == FAILOVER_WAITS &&
        state_of(before, record_get(before, failover->self)) == STATE_STANDBY;

    if (!failover_step_has_news(failover, result))
        return (struct failover_sequel){.concluded = result == FAILOVER_DONE};
    return (struct failover_sequel){
        .concluded = failover->out.successor != FAILOVER_UNREAD,
        .again = applying || is_unfinished(failover, before, result),
        .followed = failover->out.followed && result != FAILOVER_BUSY,
        .applying = applying};
}
