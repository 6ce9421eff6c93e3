/* lease_service: serves leases (lease.h) on the control socket.
 *
 * WHAT
 *   HOTWARM LEASE NAME MS takes or renews a lease for this node, or releases it if MS is 0.
 *   The reply is one of:
 *
 *      +held backed    granted, and the other voters could back a successor
 *      +held           granted
 *      :N              not granted; asking again is useless for N milliseconds
 *
 *   HOTWARM REPORT lists the names of lease_is_backed as leases_backed, and again as lease_holders
 *   in the form NAME=NODE_ID. Those of lease_is_denied are leases_denied.
 *
 *   The messages take lanes only. Corosync delivers nothing after a node's death, which is
 *   when they count.
 *
 * OWNERSHIP
 *   struct lease_service is the caller's, and must not move; a zeroed one can be closed.
 */
#ifndef HOTWARM_LEASE_LEASE_SERVICE_H
#define HOTWARM_LEASE_LEASE_SERVICE_H

#include "daemon/frontend/frontend.h"
#include "daemon/lease/lease.h"
#include "daemon/ring.h"

struct lease_service {
    struct frontend *frontend;
    struct ring *ring;
    struct lease *lease;
    struct clock_timer timer;
};

/* `frontend` and `ring` must be open. Registers with both. `lease` is as for lease_begin. */
void lease_service_open(struct lease_service *service, struct lease *lease,
                        struct frontend *frontend, struct ring *ring);
void lease_service_close(struct lease_service *service);

#endif
