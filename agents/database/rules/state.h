/* state: the states of a node in the record, and the transitions between them.
 *
 * WHAT
 *   The record stores flags (record.h). A state is a name for a legal combination of them.
 *   The usual path of a node:
 *
 *                 report              promote
 *        NEW -------------> REPORTED ---------> PRIMARY
 *                            ^ |  ^---- report ----'
 *               report       | | join
 *      COPYING --------------+ v
 *         ^                 STANDBY --- another node is promoted ---> DETACHED
 *         | copy                                                         |
 *      DIVERGED, EMPTY <------------------ report -----------------------'
 *
 *   state.c has both tables in full; docs/develop/states.md is generated from them.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_state.c, tests/database/model)
 *   Every change that the agents and the tool make to a legal record is in the tables.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_STATE_H
#define HOTWARM_AGENTS_DATABASE_RULES_STATE_H

#include "agents/database/rules/record.h"

enum state {
    STATE_NEW,
    STATE_PRIMARY,
    STATE_STANDBY,
    STATE_REPORTED,
    STATE_EMPTY,
    STATE_DETACHED,
    STATE_DIVERGED,
    STATE_COPYING,
    STATE_FOREIGN,
    STATE_COUNT
};

enum state_event {
    STATE_ON_UPDATE, /* positions, tickets, flags of the term: no node changes its state */
    STATE_ON_REPORT,
    STATE_ON_PROMOTE,
    STATE_ON_JOIN,
    STATE_ON_COPY,
    STATE_ON_MEMBERS,
    STATE_ON_REBASE,
    STATE_ON_ADOPT,
    STATE_ON_REINIT
};

enum { STATE_WHY_BYTES = RECORD_NAME_BYTES + 128 };

/* `node` is an entry of `record`, or NULL. */
enum state state_of(const struct record *record,
                    const struct record_node *node);

/* Whether each node has only the flags, term and copy that its state allows. */
bool state_is_legal(const struct record *record, char why[STATE_WHY_BYTES]);

/* Whether `next` is legal, and `event` on the node `self` allows each node's transition. */
bool state_allows(const struct record *old, const struct record *next,
                  enum state_event event, const char *self,
                  char why[STATE_WHY_BYTES]);

/*
 * Aborts unless state_allows. It is called before `next` is written. If `old`
 * is not legal itself, the check passes: an older agent may have written it,
 * and that is no bug of this one.
 */
void state_assert(const struct record *old, const struct record *next,
                  enum state_event event, const char *self);

#endif
