/* halt: ends a server that cannot be demoted and stopped in the ordinary way.
 *
 * WHAT
 *   A server that hangs is killed, so that another node can take over without waiting for
 *   the time-outs of demote and stop. One that the cluster did not start is shut down.
 *   Until the database's first promotion, one whose data are new to the cluster is never killed,
 *   and keeps running if the cluster could not start it again.
 *
 * INVARIANTS (tests/ocf/database)
 *   A server is killed only if it hangs on a full disk; or has not answered for stall_timeout (pulse.h),
 *   HALT_SILENCE_MS or BUDGET_QUICK (a refusal is an answer); or must stop, cannot be
 *   demoted, and would tell waiting clients "committed" during a shutdown.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_HALT_H
#define HOTWARM_AGENTS_DATABASE_NODE_HALT_H

#include "agents/database/node/action.h"

enum { HALT_SILENCE_MS = 25000 };

/* Called before and after a monitor's queries. Silence counts from the first unanswered
 * one. */
void halt_note_question(const struct ocf *ocf);
void halt_note_answer(const struct ocf *ocf);

/* Whether the server answers promptly, so that halt_hung would do nothing. */
bool halt_is_unlikely(struct action *action);

/* True: it hangs, and was killed. */
bool halt_hung(struct action *action);

/*
 * Before a promoted server is stopped: kills it if its demotion has failed, and
 * a shutdown would tell waiting clients that their commits are done.
 */
void halt_if_writable(const struct action *action,
                      enum failover_result demoted);

/* For a resource that hotwarm-program does not run. True, with a reason, if a server runs
 * on its data all the same. */
bool halt_find_unmanaged(const struct ocf *ocf);

/* Shuts such a server down. An enum ocf_exit: `refused`, with a reason, if it has to stay
 * (database_kind.take_over) or has not ended yet. It has never been part of the database then, so a stop may succeed. */
int halt_unmanaged(struct ocf *ocf, int refused);

#endif
