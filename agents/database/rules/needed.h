/* needed: which position has every acknowledged write, and so is needed for a promotion.
 *
 * WHAT
 *   Pure functions of the record, one for each of the three proofs in decision.h. A position that
 *   they return points into the record.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_NEEDED_H
#define HOTWARM_AGENTS_DATABASE_RULES_NEEDED_H

#include "agents/database/rules/record.h"

/*
 * The most advanced member's position. NULL if so many members are inconclusive
 * that they alone could have acknowledged a write.
 */
const struct position *needed_by_members(const struct record *record);

/*
 * The old primary's final position. NULL if it has none, or if there are signs
 * that it has lost writes, as when an older backup was put in its place.
 */
const struct position *needed_by_primary(const struct record *record);

/* Needs the final positions of the primary and all members. Even if a power cut has
 * truncated each of them, no node has more than the most advanced one. */
const struct position *needed_by_all(const struct record *record);

/* --- what these rest on --- */

/*
 * Whether the node's final position includes every write that it acknowledged
 * in this term. That stays true even if it loses data later.
 */
bool needed_is_conclusive(const struct record *record,
                          const struct record_node *node);

/*
 * Whether the node's data may hold writes of the history that no report of it
 * has named.
 */
bool needed_is_missing(const struct record *record,
                       const struct record_node *node);

/*
 * Whether the primary had data and has returned empty. A wrong directory or a
 * missing mount is more likely than a loss.
 */
bool needed_has_vanished(const struct record *record);

bool needed_is_all_empty(const struct record *record);

#endif
