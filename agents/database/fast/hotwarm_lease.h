/* hotwarm_lease: the process that holds or watches the lease of one database on one node.
 *
 * WHAT
 *   It carries out the last instruction of a step (step.h), and starts the next step when the record
 *   changes, the lease is won or lost, the server ends, an action signals it, or Pacemaker's
 *   configuration changes what it may do. It never waits for a step, and ends a standby's
 *   routine step when a failover begins.
 *
 *   resident_core.h decides all of that. This module turns what happens into the core's events,
 *   and performs its effects.
 *
 * INVARIANTS (tests/cluster/fast)
 *   If it is killed or stopped, the lease ends and the filter closes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_HOTWARM_LEASE_H
#define HOTWARM_AGENTS_DATABASE_FAST_HOTWARM_LEASE_H

#include "lib/ocf.h"

/* The internal action. Returns at once; the process goes on in a session of its own. */
int hotwarm_lease_run(struct ocf *ocf);

#endif
