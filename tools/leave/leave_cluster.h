/* leave_cluster: `hotwarm leave` in a running cluster.
 *
 * WHAT
 *   It gives the agents an order (agents/database/handback/handback_order.h), waits for their answers, and
 *   deletes the resource. If the resource has an order already, it continues with that one.
 *   It holds the database as every order does (tools/order/order.h). But its steps begin in probes, so that
 *   they continue after a boot without the command, and on nodes with an older hotwarm.
 *
 * INVARIANTS (tests/cluster/lib/packages-leave)
 *   The order is withdrawn only after the primary has declined it.
 *   The resource is deleted only when Pacemaker has found it stopped, or it would stop the services' servers.
 */
#ifndef HOTWARM_TOOLS_LEAVE_CLUSTER_H
#define HOTWARM_TOOLS_LEAVE_CLUSTER_H

#include "tools/leave/leave_plan.h"

/* Returns the exit code. */
int leave_cluster(const struct leave_plan *plan, const json_t *resource);

#endif
