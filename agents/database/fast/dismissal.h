/* dismissal: lets the clients at a primary's addresses finish their work before a planned demotion.
 *
 * WHAT
 *   The gate (gate.h) closes, so that new connections wait for the successor. Then, for each connection:
 *
 *      it is logging in, or in a short transaction       the demotion waits for it
 *      it is between transactions, and has fallen quiet  it is reset, so that its pool opens a new one
 *      it has gone on to another transaction, or has
 *      a long one, or only receives, as a subscriber     it is left to the demotion
 *
 *   A connection is reset by the kernel, and not ended by the server. So its client's next write fails
 *   before anything is sent, and no commit that waits for a standby is disturbed: MariaDB would then
 *   acknowledge the other commits of its group.
 *
 * INVARIANTS (tests/ocf/run-dismissal)
 *   Clients are waited for at most SESSIONS_SHORT_MS (rules/sessions.h) and a moment. Nothing here fails an action.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_DISMISSAL_H
#define HOTWARM_AGENTS_DATABASE_FAST_DISMISSAL_H

#include "agents/database/node/action.h"

/* gate_tend, with the action's scope. */
void dismissal_tend_gate(const struct action *action);

/* Both close the gate, if this node has the role. The caller opens it when the addresses have left, or the
 * server serves again. The first waits for nobody. */
void dismissal_close_gate(const struct action *action);
void dismissal_run(struct action *action);

#endif
