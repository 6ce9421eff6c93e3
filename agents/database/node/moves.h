/* moves: removes the constraint of a `hotwarm switchover` or `restart` that cannot finish.
 *
 * WHAT
 *   The command lists its constraint in MOVES_KEY, and renews MOVE_KEY while it runs. It does not
 *   renew a date in the constraint: that would abort Pacemaker's transition, so a demotion whose
 *   notifications take long would never begin. And a date depends on two nodes' clocks.
 *
 * INVARIANTS (tests/cluster/dead-moves)
 *   The constraint of a later command is never removed, because each has its own token.
 *   A constraint stays listed until it is gone.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_MOVES_H
#define HOTWARM_AGENTS_DATABASE_NODE_MOVES_H

#include "agents/database/node/action.h"

/* Removes the constraints that are not renewed. If this node `has_failed` or has been stopped, also
 * those that name it. Does nothing unless the action is connected to the replica group. */
void moves_review(struct action *action, bool has_failed);

#endif
