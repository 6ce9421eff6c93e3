/* pooler: pauses connection poolers for a planned move, and resumes them (docs/tasks/poolers.md).
 *
 * WHAT
 *   The user's commands run in internal actions (callback.h), one process for each pooler.
 *   The replica group keeps which poolers may be paused, so any later primary resumes them:
 *
 *      hotwarm:pauses:RESOURCE:POOLER    counts the pauses, each before it begins
 *      hotwarm:resumed:RESOURCE:POOLER   that count, as it was before a resume that succeeded
 *      hotwarm:pausing:RESOURCE:POOLER   a pause has not succeeded, and may yet arrive. No
 *                                        resume counts until this key has expired
 *
 * INVARIANTS (tests/ocf/run-pooler, tests/cluster/pooler)
 *   No command fails an action, and no action waits for a resume.
 *   No pooler is paused unless the group has counted that.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_POOLER_H
#define HOTWARM_AGENTS_DATABASE_NODE_POOLER_H

#include "agents/database/node/action.h"

/* The value of a MOVE_KEY whose move must end no transaction, and the token of the MOVE_KEY that names the
 * pooler for which it was cancelled. */
#define POOLER_CAREFUL "careful"
#define POOLER_CANCELLED "%s.cancelled"

/*
 * Called in the notification before a demotion, because the demotion itself
 * cannot be refused. In a move that must end no transaction, the primary pauses
 * the poolers now. If one takes too long, the primary cancels the move by
 * removing its constraint, and resumes them.
 */
void pooler_prepare(struct ocf *ocf);

/* Before a planned move. Does nothing unless this server is still the record's primary. Waits
 * for about pooler_timeout at most. */
void pooler_pause(struct action *action);

/* On a primary that serves: resumes all poolers if it has opened just now, else those that
 * may be paused. */
void pooler_resume(struct action *action);

/* The internal actions. */
int pooler_run_pause(struct ocf *ocf);
int pooler_run_resume(struct ocf *ocf);

/*
 * Whether a pause command is set without a resume command. No pooler is paused
 * then.
 */
bool pooler_lacks_resume(const struct ocf *ocf);

/*
 * For ocf_agent.clash. Only validate-all refuses a pause command without a
 * resume command.
 */
const char *pooler_clash(const struct ocf *ocf, size_t *param);

#endif
