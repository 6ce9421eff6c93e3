#include "agents/database/rules/decision.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/rules/decision_explain.h"
#include "agents/database/rules/members.h"
#include "agents/database/rules/needed.h"
#include "agents/database/rules/site.h"
#include "agents/database/rules/state.h"

/*
 * Whether the newest write of `position` is neither in the term's base nor of
 * this term. `term` is the one in which the node got that write, or a later
 * one. At a standby site, the relay may still receive that write, so
 * decision_join compares the node with the relay instead.
 */
static bool has_diverged(const struct record *record, uint64_t term,
                         const struct position *position)
{
    if (site_has_trial_writes(record, term, position))
        return true;
    return !site_is_standby(record) && term < record->term &&
           !position_has(&record->base, position);
}

/* Whether a standby has got a former primary's writes after it joined this term, as from an archive. A primary
 * that crashes within its promotion may itself continue the old author. */
static bool has_passed_fork(const struct record *record,
                            const struct record_node *node,
                            const struct provenance_data *data)
{
    const struct record_node *primary = record_get(record, record->primary);
    const struct position *position = &data->position;

    return data->author_per_term && !site_is_standby(record) &&
           primary != NULL && node != primary &&
           position_find(&record->base, position->parts[0].author) != NULL &&
           !position_has(&record->base, position) &&
           !position_has(record_had(primary), position);
}

/*
 * Whether a finished copy has writes that the current primary lacks. That can
 * happen if the primary was replaced after the copy began. But the copy may
 * also have begun again since: if it has a write of this term, it comes from
 * this term's primary.
 */
static bool has_copy_diverged(const struct record *record,
                              const struct record_node *node,
                              const struct position *copy)
{
    const struct position *noted = record_noted(record);

    return has_diverged(record, node->copies, copy) &&
           !position_has(noted, copy) &&
           (position_has(&record->base, noted) || !position_has(copy, noted));
}

void decision_stop_copying(struct record_node *node)
{
    node->copies = 0;
    node->donor[0] = node->ticket[0] = '\0';
}

/* The record keeps the node's old position, to recognize those data if they are put
 * back. */
static void set_foreign(struct record_node *node, bool contests,
                        const struct position *position)
{
    if (!node->foreign && contests && !position_has(position, record_had(node)))
        node->had = *record_had(node);
    else if (!node->foreign)
        node->had.count = 0;
    node->foreign = node->diverged = true;
    node->contests = contests;
    decision_stop_copying(node);
}

static void compare_with_last(const struct record *record,
                              struct record_node *node,
                              const struct provenance_data *data)
{
    bool conclusive = needed_is_conclusive(record, node);
    /*
     * The node has lost writes since its last report, as when its directory was
     * emptied.
     */
    bool less = node->term == record->term &&
                provenance_has_lost(record, node, &data->position);

    if (node->foreign) {
        node->diverged = data->empty;
        node->unconfirmed = node->member;
        node->foreign = node->contests = false;
    }
    if (!conclusive || data->copied) {
        node->unconfirmed = node->term == record->term &&
                            (node->unconfirmed || (node->member && less));
        node->diverged =
            data->copied
                ? has_copy_diverged(record, node, &data->position)
                : node->diverged || has_passed_fork(record, node, data) ||
                      has_diverged(record, node->term, &data->position);
        node->truncated = data->truncated || data->unverified;
        less = less && data->empty && strcmp(node->name, record->primary) == 0;
    }
    if (less && node->had.count == 0)
        node->had = node->position;
    else if (!less)
        node->had.count = 0;
}

void decision_report(struct record *record, const char *self,
                     const struct provenance_data *data)
{
    struct record_node *node = record_node(record, self);
    enum provenance provenance;

    if (node == NULL)
        return;
    if (data->unlogged && record_is_primary(record, self) &&
        !site_is_standby(record))
        record->unlogged = true;
    provenance = provenance_of(record, node, data);
    if (provenance >= PROVENANCE_FOREIGN)
        set_foreign(node, provenance == PROVENANCE_CONTESTING, &data->position);
    else
        compare_with_last(record, node, data);
    node->diverged = node->diverged || provenance == PROVENANCE_STRAY;
    if (!node->diverged || provenance != PROVENANCE_HISTORY || data->empty ||
        data->copied || node->copies > 0)
        node->unbroken = 0;
    node->unverified = data->unverified;
    node->unsaved = data->unsaved;
    node->empty = data->empty;
    node->final = true;
    node->delay_s = 0;
    node->term = record->term;
    node->position = data->position;
    if (data->copied)
        decision_stop_copying(node);
}

bool decision_report_backlog(struct record *record, const char *self,
                             const struct position *received)
{
    struct record_node *node = record_find(record, self);

    if (!record->ending || state_of(record, node) != STATE_STANDBY ||
        node->unconfirmed || !position_has(received, &node->position))
        return false;
    node->received = *received;
    return true;
}

bool decision_is_surprised(const struct record *record, const char *self,
                           const struct provenance_data *data)
{
    const struct record_node *node = record_get(record, self);
    enum provenance provenance;

    if (node == NULL)
        return true;
    provenance = provenance_of(record, node, data);
    return node->foreign != (provenance >= PROVENANCE_FOREIGN) ||
           (provenance == PROVENANCE_STRAY && !node->diverged);
}

/*
 * Whether a node that was ahead of the relay's last note waits for a new one,
 * because the relay has now reached the node's position, or has taken another
 * branch.
 */
static bool is_note_awaited(const struct record *record,
                            const struct position *position)
{
    for (size_t i = 0; site_is_standby(record) && i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->final &&
            position_compare(&node->position, record_noted(record)) ==
                POSITION_AHEAD &&
            position_compare(&node->position, position) != POSITION_AHEAD)
            return true;
    }
    return false;
}

bool decision_note(struct record *record, const struct position *position)
{
    const struct position *noted = record_noted(record);
    bool old_copy = false;

    for (size_t i = 0; i < record->count; i++)
        old_copy = old_copy || (record->nodes[i].copies > 0 &&
                                record->nodes[i].copies < record->term);
    if (position_has_imports(noted, position) &&
        !is_note_awaited(record, position) &&
        !(old_copy && position_has(&record->base, noted) &&
          !position_has(&record->base, position)))
        return false;
    record->noted = *position;
    record->noted_term = record->term;
    return true;
}

bool decision_has_doubts(const struct record *record)
{
    for (size_t i = 0; i < record->count; i++) {
        if (record_is_in_doubt(record, &record->nodes[i]))
            return true;
    }
    return false;
}

void decision_end_doubts(struct record *record, const struct position *position)
{
    for (size_t i = 0; i < record->count; i++) {
        struct record_node *node = &record->nodes[i];

        if (record_is_in_doubt(record, node)) {
            node->diverged = !position_has(position, &node->position);
            node->unbroken = 0;
        }
    }
}

void decision_rebase(struct record *record, const struct position *position)
{
    record->unlogged = record->complete = false;
    record->base = *position;
    record->noted_term = 0;
    members_weaken(record, 0);
    for (size_t i = 0; i < record->count; i++) {
        struct record_node *node = &record->nodes[i];

        node->member = node->unconfirmed = false;
        if (strcmp(node->name, record->primary) == 0) {
            node->position = *position;
        } else if (!node->foreign) {
            decision_stop_copying(node);
            node->diverged = true;
            node->copies = record->term;
        }
    }
}

/* --- following --- */

void decision_join(const struct record *record, const char *self,
                   const struct position *position,
                   enum position_relation to_relay, struct decision *decision)
{
    struct record_node *node;

    *decision = (struct decision){
        .verdict = VERDICT_WAIT, .term = record->term, .next = *record};
    if (record->term == 0 || record->ending ||
        strcmp(record->primary, self) == 0 ||
        record_is_final(record, record_get(record, record->primary)))
        return;
    snprintf(decision->node, sizeof decision->node, "%s", record->primary);
    node = record_node(&decision->next, self);
    if (node == NULL) {
        decision_explain_full(decision);
        return;
    }
    if (node->foreign)
        return;
    const bool diverged =
        node->diverged || has_diverged(record, node->term, position);

    if (diverged && node->unbroken == record->term && node->copies == 0 &&
        !site_is_standby(record)) {
        snprintf(
            decision->why, sizeof decision->why,
            "waiting until %s confirms that it has all of this node's writes",
            record->primary);
        return;
    }
    if (node->copies > 0 || diverged || to_relay == POSITION_DIVERGED ||
        !position_has_imports(position, &record->base) ||
        (node->empty && !record->complete)) {
        decision->verdict = VERDICT_REBUILD;
        decision_explain_rebuild(
            node, position_has_imports(position, &record->base), decision);
        return;
    }
    if (to_relay == POSITION_AHEAD) {
        snprintf(decision->why, sizeof decision->why,
                 "waiting until %s has all of this node's writes",
                 record->primary);
        return;
    }
    decision->verdict = VERDICT_GO;
    node->member = true;
    node->unconfirmed =
        node->term == record->term &&
        (node->unconfirmed || node->truncated || node->had.count > 0);
    node->final = node->empty = node->truncated = node->unverified =
        node->unsaved = false;
    node->had.count = 0;
    decision_stop_copying(node);
    node->term = record->term;
    node->unbroken = 0;
    node->position = *position;
    /*
     * A change of the members that is in progress may be about to exclude this
     * node, which acknowledges writes from now on.
     */
    members_cancel(&decision->next);
}
