/* keeper: the process hotwarm-address, one on each node for all virtual addresses.
 *
 * WHAT
 *   It looks after the addresses that are here (held.h, custody.h), and remembers the connections
 *   of those that are elsewhere (roster.h, exchange.h). When a database's address
 *   leaves, it passes new connections on (syn_forward.h). It has no parameters, so any agent can
 *   start it: Pacemaker calls an address with constraints only once on a node that lacks it.
 *   It ends when the node has neither an address nor Corosync. No action waits for it.
 *
 *   A message is a series of: blob resource, blob address (4 or 16 bytes), blob news.
 */
#ifndef HOTWARM_AGENTS_VIP_KEEPER_H
#define HOTWARM_AGENTS_VIP_KEEPER_H

#include <stdbool.h>

/* With this argument, the agents' binary calls keeper_main. */
#define KEEPER_NAME "hotwarm-address"

/* Starts it, if it is needed and does not run. In the node's own network namespace. */
void keeper_tend(void);

/* Whether this node has had a keeper, and holds no address now. */
bool keeper_is_idle(void);

/* If it is still idle, ends it and starts a new one, to which the other nodes repeat their
 * rosters. With the pid 0, does nothing. */
void keeper_replace(int pid);

int keeper_main(void);

#endif
