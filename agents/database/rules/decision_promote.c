/* decision_promote: whether a node may be promoted, and whose writes it needs first. See decision.h. */
#include "agents/database/rules/decision.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/rules/decision_explain.h"
#include "agents/database/rules/needed.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/rules/state.h"

/* Whether a copy from the term that ends can hold only writes that `own` has. That is so after
 * hotwarm adopt, whose copies begin only in the next term. */
static bool has_all_copied(const struct record *record,
                           const struct record_node *own)
{
    const struct position *all = needed_by_primary(record);

    return all != NULL && position_has(&own->position, all) &&
           position_has(&record->base, all);
}

/* Whether `own` has every write that a standby which has not reported can have got so far. */
static bool stays_unbroken(const struct record *record,
                           const struct record_node *node,
                           const struct record_node *own)
{
    const struct position *all = needed_by_primary(record);

    return !node->final &&
           (node->term == record->term || node->unbroken == record->term) &&
           all != NULL && position_has(&own->position, all);
}

/* The members of the new term are the nodes whose final positions the new primary can
 * continue. */
static void begin_term(const struct record *record, const char *self,
                       const struct decision_policy *policy,
                       struct decision *decision)
{
    struct record *next = &decision->next;
    const struct record_node *own = record_get(record, self);
    unsigned members = 0;

    *next = *record;
    decision_end_doubts(next, &own->position);
    next->term++;
    snprintf(next->primary, sizeof next->primary, "%s", self);
    next->base = own->position;
    next->complete = record->term == 0 ? own->empty : record->complete;
    next->changing = next->ending = false;
    for (size_t i = 0; i < next->count; i++) {
        struct record_node *node = &next->nodes[i];
        bool is_self = strcmp(node->name, self) == 0;

        node->next = node->truncated = node->unconfirmed = false;
        node->member = !is_self && record_is_final(record, node) &&
                       !node->diverged && node->copies == 0 &&
                       (!node->empty || next->complete) &&
                       position_has(&own->position, &node->position) &&
                       position_has_imports(&node->position, &own->position);
        node->had.count = 0;
        node->unbroken = stays_unbroken(record, node, own) ? next->term : 0;
        if (node->copies > 0 && node->copies == record->term &&
            has_all_copied(record, own))
            node->copies = next->term;
        if (is_self) {
            node->term = next->term;
            node->final = node->empty = node->unverified = node->unsaved =
                false;
            decision_stop_copying(node);
        }
        members += node->member && !node_list_has(policy->nosync, node->name);
    }
    next->acks =
        policy->acks < members || policy->strict ? policy->acks : members;
    decision->verdict = VERDICT_GO;
}

static bool holds(const struct record *record, const struct record_node *node,
                  const struct position *needed)
{
    return record_is_final(record, node) && !node->diverged &&
           position_has(&node->position, needed);
}

/* Whether a running server has all of `needed`, and is not `unverified`. */
static bool is_verified(const struct record *record,
                        const struct position *needed,
                        const struct decision_policy *policy)
{
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (holds(record, node, needed) && !node->unverified && !node->empty &&
            node->copies == 0 && !policy->absent[i])
            return true;
    }
    return false;
}

bool decision_is_backlog_available(const struct record *record,
                                   const struct position *received,
                                   const struct decision_policy *policy)
{
    /*
     * With `despite_loss`, the successor may open without fetching the backlog,
     * so it is not enough that the standby could send it.
     */
    return (policy->sends_backlog && !policy->despite_loss) ||
           is_verified(record, received, policy);
}

/* A node that could be promoted in place of `own`, and has an import that `own` lacks; or NULL. */
static const struct record_node *importer(const struct record *record,
                                          const struct record_node *own,
                                          const struct decision_policy *policy)
{
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (record_is_final(record, node) && !node->diverged &&
            node->copies == 0 && !policy->silent[i] && !policy->absent[i] &&
            !node_list_has(policy->nofailover, node->name) &&
            !position_has_imports(&own->position, &node->position) &&
            position_has_imports(&node->position, &own->position))
            return node;
    }
    return NULL;
}

/* Whether replication from `source` can bring `own` all of its writes. */
static bool continues(const struct position *source, const struct position *own)
{
    return position_has_imports(own, source) &&
           (position_has(source, own) || !position_has_imports(source, own));
}

/* Begins the term if `own` has all of `needed`, or names a source for it. False: no node
 * has it. */
static bool plan_promotion(const struct record *record,
                           const struct record_node *own,
                           const struct position *needed,
                           const struct decision_policy *policy,
                           struct decision *decision)
{
    const struct record_node *better = importer(record, own, policy);
    bool verified, fetches;

    if (needed == NULL)
        return false;
    verified = is_verified(record, needed, policy);
    if (better != NULL && !holds(record, better, needed) &&
        holds(record, own, needed)) {
        decision->verdict = VERDICT_WAIT;
        decision_explain_importer(better->name, own->name, policy, decision);
        return true;
    }
    if (better == NULL && holds(record, own, needed) &&
        !(own->unverified && verified)) {
        begin_term(record, own->name, policy, decision);
        return true;
    }
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node == own || !holds(record, node, needed) || policy->silent[i] ||
            (node->unverified && verified) ||
            (holds(record, own, needed) && better != NULL && node != better))
            continue;
        /* A fetch may turn into a copy. On a node that never had data, the result would look
         * foreign unless the record knows of it. */
        fetches = !policy->forgot[i] && !own->diverged && own->copies == 0 &&
                  !own->unverified &&
                  !(own->empty && record_had(own)->count == 0) &&
                  continues(&node->position, &own->position);
        if (!fetches && own->copies == 0 &&
            !position_has_imports(&node->position, &own->position))
            continue;
        snprintf(decision->node, sizeof decision->node, "%s", node->name);
        decision->until = node->position;
        decision->verdict = fetches ? VERDICT_FETCH : VERDICT_REBUILD;
        decision_explain_source(own->name, decision);
        return true;
    }
    return false;
}

/* Whether the node is in the middle of a copy, or was emptied. */
static bool has_no_data(const struct record_node *node)
{
    return node->position.count == 0 &&
           (node->had.count > 0 || node->copies > 0);
}

/* The most advanced node that is available now, even if another one had more; or NULL. */
static const struct record_node *best_available(
    const struct record *record, const struct record_node *own,
    const struct decision_policy *policy)
{
    const struct record_node *best =
        own->diverged || has_no_data(own) ? NULL : own;

    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (record_is_final(record, node) && !node->diverged &&
            !has_no_data(node) && !policy->silent[i] &&
            (best == NULL ||
             position_compare(&node->position, &best->position) ==
                 POSITION_AHEAD))
            best = node;
    }
    return best;
}

/* Whether one node was the primary of all others with data, before there was a cluster. */
static bool has_former_primary(const struct record *record)
{
    for (size_t i = 0; i < record->count; i++) {
        bool of_all = !record->nodes[i].empty;

        for (size_t j = 0; of_all && j < record->count; j++)
            of_all = record->nodes[j].empty ||
                     position_is_source_of(&record->nodes[i].position,
                                           &record->nodes[j].position);
        if (of_all)
            return true;
    }
    return false;
}

/* The first promotion. A node with data wins over empty ones; between different data the
 * administrator chooses. Any node that has not reported may hold the newest data. */
static void promote_first(const struct record *record,
                          const struct record_node *own,
                          const struct decision_policy *without_copies,
                          const struct decision_policy *policy,
                          struct decision *decision)
{
    const struct record_node *best = NULL;

    if (policy->not_taken_over != NULL) {
        decision_explain_not_taken_over(policy->not_taken_over, decision);
        return;
    }
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->empty)
            continue;
        if (best != NULL &&
            ((!position_is_one_history(&node->position, &best->position) &&
              !has_former_primary(record)) ||
             (node->position.count == 0) || (best->position.count == 0))) {
            decision_explain_different(best->name, node->name, policy,
                                       decision);
            return;
        }
        if (best == NULL || position_has(&node->position, &best->position))
            best = node;
    }
    if (record->count < policy->expected &&
        (best == NULL || !policy->despite_loss)) {
        decision_explain_unheard((best != NULL ? best : own)->name,
                                 best != NULL, policy, decision);
        return;
    }
    if (best != NULL && own->empty) {
        decision->verdict = VERDICT_REBUILD;
        snprintf(decision->node, sizeof decision->node, "%s", best->name);
        decision_explain_first_source(decision);
        return;
    }
    if (best == NULL)
        best = own;
    if (!plan_promotion(record, own, &best->position, without_copies,
                        decision) &&
        !plan_promotion(record, own, &best->position, policy, decision)) {
        const struct record_node *left = best_available(record, own, policy);

        decision_explain_silent(best->name, (left != NULL ? left : own)->name,
                                policy, decision);
    }
}

/* If only restarted servers claim to have `needed`: the most advanced standby that kept
 * running. Else NULL. */
static const struct record_node *running_standby(
    const struct record *record, const struct position *needed,
    const struct decision_policy *policy)
{
    const struct record_node *best = NULL;
    bool claimed = false;

    if (needed == NULL || is_verified(record, needed, policy))
        return NULL;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        claimed = claimed || (node->unverified && holds(record, node, needed));
        if (policy->current[i] && node->member &&
            needed_is_conclusive(record, node) && !node->unverified &&
            (best == NULL || position_has(&node->position, &best->position)))
            best = node;
    }
    return claimed ? best : NULL;
}

/*
 * Returns the position that a promotion needs. A restarted server may lack
 * writes that its position names, so it never wins against a standby that kept
 * running. With asynchronous replication, that standby's position is enough.
 * With synchronous replication it may lack acknowledged writes, so the result
 * is NULL, and the administrator decides.
 */
static const struct position *uncontested(const struct record *record,
                                          const struct position *needed,
                                          const struct decision_policy *policy)
{
    const struct record_node *standby = running_standby(record, needed, policy);

    if (standby == NULL)
        return needed;
    return policy->acks == 0 ? &standby->position : NULL;
}

/* The primary's position is tried first, so that writes that only it has are not
 * discarded. */
static bool plan_without_loss(const struct record *record,
                              const struct record_node *own,
                              const struct decision_policy *policy,
                              struct decision *decision)
{
    bool vanished = needed_has_vanished(record);
    const struct position *const needs[] = {
        needed_by_primary(record), needed_by_members(record),
        vanished ? NULL : needed_by_all(record)};

    if (vanished && needed_is_all_empty(record))
        return false;
    for (size_t i = 0; i < sizeof needs / sizeof needs[0]; i++) {
        if (plan_promotion(record, own, uncontested(record, needs[i], policy),
                           policy, decision))
            return true;
    }
    return false;
}

/* Names a standby whose backlog has writes that `own` lacks, and can fetch. */
static bool plan_backlog(const struct record *record,
                         const struct record_node *own,
                         const struct decision_policy *policy,
                         struct decision *decision)
{
    if (!policy->sends_backlog || !own->member ||
        state_of(record, own) != STATE_REPORTED)
        return false;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (!record_is_applying(node) || policy->silent[i] ||
            policy->absent[i] ||
            position_compare(&own->position, &node->received) !=
                POSITION_BEHIND)
            continue;
        snprintf(decision->node, sizeof decision->node, "%s", node->name);
        decision->until = node->received;
        decision->verdict = VERDICT_FETCH;
        decision_explain_source(own->name, decision);
        return true;
    }
    return false;
}

static void explain_wait(const struct record *record, const char *self,
                         const struct record_node *left,
                         const struct decision_policy *policy,
                         struct decision *decision)
{
    const struct position *all = needed_by_all(record);
    struct decision_obstacles obstacles = {
        .left = left,
        .standby = running_standby(record, all, policy),
        .vanished = needed_has_vanished(record) && all != NULL};

    for (size_t i = 0; i < record->count; i++)
        obstacles.missing[i] = needed_is_missing(record, &record->nodes[i]);
    decision_explain_wait(record, self, &obstacles, policy, decision);
}

/* True, with a reason, if foreign data need a decision first. */
static bool needs_administrator(const struct record *record,
                                const struct record_node *own,
                                const struct decision_policy *policy,
                                struct decision *decision)
{
    const struct record_node *foreign = own->foreign ? own : NULL;

    for (size_t i = 0; i < record->count; i++) {
        if (record->nodes[i].contests)
            foreign = &record->nodes[i];
    }
    if (foreign != NULL)
        decision_explain_foreign(foreign, policy, decision->why);
    return foreign != NULL;
}

/*
 * Whether a running standby has yet to apply writes that `best` lacks. Those
 * writes are not lost, so even `despite_loss` waits for them.
 */
static bool has_backlog_beyond(const struct record *record,
                               const struct record_node *best,
                               const struct decision_policy *running)
{
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (record_is_applying(node) && !running->silent[i] &&
            !position_has(&best->position, &node->received))
            return true;
    }
    return false;
}

/*
 * Whether `own` still has the data that `hotwarm adopt` chose.
 * needed_by_primary may refuse such a node: until it has opened, an adopted
 * standby still reports its unapplied relay log.
 */
static bool is_as_adopted(const struct record *record,
                          const struct record_node *own)
{
    for (size_t i = 0; i < record->count; i++) {
        if (record->nodes[i].member)
            return false;
    }
    return !own->diverged && !own->empty && !own->unverified &&
           own->had.count == 0 &&
           position_compare(&own->position, &record->base) == POSITION_SAME;
}

void decision_promote(const struct record *record, const char *self,
                      const struct decision_policy *policy,
                      struct decision *decision)
{
    const struct record_node *own = record_get(record, self);
    struct decision_policy without_copies = *policy, running = *policy;
    const struct record_node *left;

    for (size_t i = 0; i < RECORD_NODES; i++) {
        without_copies.silent[i] = policy->silent[i] || policy->forgot[i];
        running.silent[i] = policy->silent[i] || policy->absent[i];
    }
    *decision =
        (struct decision){.verdict = VERDICT_WAIT, .term = record->term};
    if (node_list_has(policy->nofailover, self)) {
        decision_explain_nofailover(self, policy, decision->why);
        return;
    }
    if (!record_is_final(record, own)) {
        decision_explain_unreported(self, decision);
        return;
    }
    if (record->term == 0) {
        promote_first(record, own, &without_copies, policy, decision);
        return;
    }
    if (needs_administrator(record, own, policy, decision))
        return;
    if (record->unlogged) {
        if (strcmp(record->primary, self) == 0 && own->copies == 0 &&
            (needed_by_primary(record) != NULL || is_as_adopted(record, own)))
            begin_term(record, self, policy, decision);
        else
            decision_explain_unlogged(record->primary, policy, decision);
        return;
    }
    /*
     * Prefer a plan without a whole copy, which takes long. Then prefer a
     * source that runs, because a copy from a stopped server never ends.
     */
    if (plan_without_loss(record, own, &without_copies, decision) &&
        decision->verdict != VERDICT_REBUILD)
        return;
    if (plan_without_loss(record, own, &running, decision) ||
        plan_without_loss(record, own, policy, decision) ||
        plan_backlog(record, own, &without_copies, decision))
        return;
    left = best_available(record, own, policy);
    if (left != NULL &&
        running_standby(record, &left->position, policy) != NULL)
        left = running_standby(record, &left->position, policy);
    if (left == NULL || !policy->despite_loss ||
        has_backlog_beyond(record, left, &running) ||
        !plan_promotion(record, own, &left->position, policy, decision))
        explain_wait(record, self, left, policy, decision);
}
