/* move: has Pacemaker move a resource, and leaves no constraint behind.
 *
 * WHAT
 *   A constraint pulls the resource to the node. Pacemaker demotes and stops in the order of
 *   its constraints, so the agents drain as in any planned move. The constraint is removed
 *   when Pacemaker is done, when the time is over, and at SIGINT, SIGTERM and SIGHUP.
 *
 *   Failures from which the resource or its followers have recovered are cleared first (move_check.h).
 *
 *   If this process dies or is suspended, the constraint ends within 30 s. That of a database is
 *   removed by its agents (agents/database/node/moves.h); for older ones, it also has a late expiry date.
 *   A ban, and that of any other resource, has an early date, which this process renews.
 *
 * INVARIANTS (tests/cluster/answers, tests/cluster/dead-moves)
 *   Success means that the resource serves on that node without the constraint; for a
 *   database, that it is writable there.
 */
#ifndef HOTWARM_COMMANDS_MOVE_H
#define HOTWARM_COMMANDS_MOVE_H

#include "tools/command.h"
#include "tools/output/tree.h"

#define MOVE_CONSTRAINT "hotwarm-switchover-" /* and the resource's name */

/* `resource`: of facts/cluster.h. An exit code of command.h; errors are printed. A `careful`
 * move is cancelled, with COMMAND_UNSAFE, if a transaction outlasts the pause of a database's pooler. */
int move_resource(const struct call *call, const json_t *resource,
                  const char *node, uint64_t timeout_s, bool careful);

/* Stops the instance on `node` by such a constraint. Pacemaker starts it again, because the
 * constraint is gone on return. */
int move_stop_once(const struct call *call, const json_t *resource,
                   const char *node, uint64_t timeout_s);

/* After either of them, those signals stay blocked: whether one has arrived. */
bool move_is_interrupted(void);
void move_block_signals(void);

#endif
