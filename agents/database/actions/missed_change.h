/* missed_change: has Pacemaker restart a demoted server whose parameters have changed.
 *
 * WHAT
 *   Pacemaker does not compare the parameters of an instance whose last operation is a demotion,
 *   as after a switchover or an interrupted restart. A promotion then records the new values,
 *   although the server runs with the old ones. So the agent compares them. If they differ, it
 *   turns the demotion's history entry into that of a start with other parameters. That aborts
 *   the transition, and the next one restarts the instance, if it is managed.
 *
 *      RUN_DIR/RESOURCE.started    NAME=VALUE of each given parameter that is not reloadable
 *
 * INVARIANTS (tests/cluster/one-primary)
 *   Only the entry of this node's successful demotion is changed, never that of a promotion.
 *   Nor is that of a node that serves ahead of Pacemaker, or is about to be stopped anyway.
 *   Without the file, or with the same values, Pacemaker is not called.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_MISSED_CHANGE_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_MISSED_CHANGE_H

#include "lib/ocf.h"

/* At each start and stop. Only root can read the file, which may have passwords. */
void missed_change_note(const struct ocf *ocf, bool started);

/* In each monitor and notification: the promotion may come before the next monitor. */
void missed_change_report(const struct ocf *ocf);

#endif
