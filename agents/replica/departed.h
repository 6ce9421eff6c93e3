/* departed: removes the voters of former nodes for `hotwarm nodes`, which only the leader can do.
 *
 * INVARIANTS (tests/cluster/nodes)
 *   A voter is removed only if MARKS_DEPARTED names it, and corosync.conf does not.
 */
#ifndef HOTWARM_AGENTS_REPLICA_DEPARTED_H
#define HOTWARM_AGENTS_REPLICA_DEPARTED_H

#include "agents/common/instance.h"
#include "lib/ocf.h"

/* In each monitor. A failure is only logged. */
void departed_remove(const struct ocf *ocf, const struct instance *instance);

#endif
