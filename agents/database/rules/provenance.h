/* provenance: whose data a server holds, as far as the record proves it.
 *
 * WHAT
 *   Compares what a server reports now with what it reported last, and with what the
 *   record knows of the database's history. Data may be replaced without asking only if
 *   they are HISTORY (older) or STRAY (diverged).
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_decision.c, tests/database/model)
 *   Data that somebody put in the place of a node's are never HISTORY, unless the record
 *   knows every write in them. The exception is a node that has not been isolated, if its position is
 *   too far from the last one to compare, and:
 *     - it is at a standby site, where a copy keeps the node's own writes; or
 *     - it has joined in this term, and reached the base since. With a second site, the two terms before count too.
 *   Data with an import (position.h) that the term's primary did not make or inherit are foreign.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_PROVENANCE_H
#define HOTWARM_AGENTS_DATABASE_RULES_PROVENANCE_H

#include "agents/database/rules/record.h"

/* What a server reports of its data; driver.h and record.h explain the flags. */
struct provenance_data {
    struct position position;
    bool truncated, empty, stray, foreign, unverified, unsaved, unlogged;
    bool author_per_term;
    bool copied; /* they were just taken from another node */
};

enum provenance {
    PROVENANCE_HISTORY = 0, /* written by primaries; may have diverged */
    PROVENANCE_STRAY,       /* the same, and then writes on the standby */
    PROVENANCE_FOREIGN,     /* not provably this database's */
    /*
     * The data are foreign, and have appeared on the primary, or while the
     * database was down. They may be a restore that the administrator means to
     * keep.
     */
    PROVENANCE_CONTESTING
};

/* `node` is the node's entry in `record` before this report. */
enum provenance provenance_of(const struct record *record,
                              const struct record_node *node,
                              const struct provenance_data *data);

/* Whether data at `position` lack writes that the node has reported. */
bool provenance_has_lost(const struct record *record,
                         const struct record_node *node,
                         const struct position *position);

#endif
