/* address: whether a planned stop removes a database's address before it demotes the primary.
 *
 * WHAT
 *   Clients would then wait for the whole demotion, and miss the server's last replies.
 *   Constraints with resource sets are not examined.
 */
#ifndef HOTWARM_FACTS_ADDRESS_H
#define HOTWARM_FACTS_ADDRESS_H

#include "tools/facts/cluster.h"

/* The database whose demotion the stop of this resource should wait for, and does not. NULL also
 * if it is no primary's address, or is part of a resource group. */
const json_t *address_stops_before(const json_t *cluster,
                                   const json_t *address);

/* The symmetrical order that stops the address first, so that a second order would form a loop;
 * or NULL. */
const json_t *address_opposite_order(const json_t *cluster,
                                     const json_t *address,
                                     const json_t *database);

#endif
