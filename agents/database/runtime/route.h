/* route: at which of its addresses another node's server is reached.
 *
 * WHAT
 *   A node has an address on each link of Corosync, and perhaps one in replication_addresses
 *   (database->links). An action uses the first one at which the server's port is open, else
 *   the first at which the node answers at all. It finds that out once, and only for a node
 *   with several addresses. So replication leaves a link that has failed, and returns to it.
 *
 *   This module also defines database_address and database_node.
 *
 * INVARIANTS (tests/unit/agents/database/runtime/test_route.c)
 *   Replication is moved only to an address at which the port is open.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_ROUTE_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_ROUTE_H

#include "agents/database/driver.h"

/* The caller sets the first two fields, and zeroes the rest. */
struct routes {
    unsigned (*port)(void *context); /* as in struct database_kind */
    void *context;
    enum { ROUTE_UNTRIED = 0, ROUTE_CLOSED, ROUTE_OPEN } chosen[NODES_MAX];
};

/* For a driver's `monitor`, of a standby that replicates from `address`. If another address of
 * that node is better, sets `stopped`, so that `follow` is called. A later address is better only
 * if `status` has trouble. Otherwise database_address returns `address` from now on. */
void route_check_source(const struct database *database, const char *address,
                        struct driver_status *status);

#endif
