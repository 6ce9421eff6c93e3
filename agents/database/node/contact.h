/* contact: the reports that two sites exchange (rules/site.h), over the link (site/link.h).
 *
 * WHAT
 *   A question is the caller's report, and the answer is that of the other site. A promoted node that
 *   takes no writes calls within its monitor. A primary never waits for that: it calls in the
 *   background, and only if the other site has not called lately.
 *
 *   That background process also closes the primary for a move. A shutdown can outlast a monitor's time-out.
 *
 *   The process that answers an offer takes the turn (node/turn.h) and opens the relay, so a move
 *   waits for no monitor. The same goes for closing a primary whose site has been replaced.
 *
 * INVARIANTS (tests/ocf/run-pgsql-sites)
 *   A node is `informed` (failover.h) only until it stops, unless it restarts a crashed server at once.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_CONTACT_H
#define HOTWARM_AGENTS_DATABASE_NODE_CONTACT_H

#include "agents/database/node/action.h"
#include "lib/buf.h"

/* action_begin, for any action that may change the server or publish its health. */
void contact_begin(struct action *action, struct ocf *ocf);

/*
 * The first is called after this build has started the node's processes, and
 * the second before a stop.
 */
void contact_note_start(struct action *action);
void contact_note_stop(const struct ocf *ocf, bool crashed);

/* At the end of a monitor. */
void contact_tend(struct action *action);

/* The internal action that contact_tend starts in the background. */
int contact_run_call(struct ocf *ocf);

/* Leaves `answer` empty after a failure, with a reason. */
void contact_answer(struct ocf *ocf, const char *report, struct buf *answer);

#endif
