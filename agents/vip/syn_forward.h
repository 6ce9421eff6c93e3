/* syn_forward: passes the new connections that an address' holder has not answered to the next holder.
 *
 * WHAT
 *   Clients send their SYNs to the old holder until the next one announces the address:
 *
 *      client --SYN--> old holder: syn_queue.h ... hears the announcement --SYN--> next holder
 *             <------------------------------ SYN-ACK -----------------------------'
 *
 *   Two packet sockets get copies of both, whether or not the node still has the address, and
 *   whatever its packet filter does with them. The kernel never waits for their reader. A SYN goes
 *   on as a frame to the hardware address that has announced, so it passes that node's firewall and
 *   the filter of its lease like any other. If one is lost, TCP repeats it as usual.
 *
 * INVARIANTS (tests/ocf/run-vip-moves)
 *   Nothing is sent before another host has claimed the address to all hosts, and nothing to a client.
 *   Only what has come by the address' interface, or from this node, is sent on.
 *
 * OWNERSHIP
 *   The result of syn_forward_begin is the caller's, until syn_forward_end.
 */
#ifndef HOTWARM_AGENTS_VIP_SYN_FORWARD_H
#define HOTWARM_AGENTS_VIP_SYN_FORWARD_H

#include <poll.h>

#include "agents/vip/held.h"
#include "agents/vip/ip.h"

enum { SYN_FORWARD_FDS = 2 };

struct syn_forward;

/* NULL on failure, with errno. That is 0 for an interface without neighbours. */
struct syn_forward *syn_forward_begin(const struct held *held);

/* NULL is allowed. It takes some tens of milliseconds, as the closing of any packet socket does. */
void syn_forward_end(struct syn_forward *forward);

/* Queues the SYNs that have arrived. NULL is allowed. */
void syn_forward_read(struct syn_forward *forward, uint64_t now_ms);

/* After that: this client has had an answer, or has closed its connection. NULL is allowed. */
void syn_forward_drop(struct syn_forward *forward, const struct peer *peer);

/* Does what is due. `here`: this node holds the address. `fds` and the result are as for custody_work,
 * but 0 says that the address has left so long ago that the caller should end this. */
uint64_t syn_forward_work(struct syn_forward *forward, bool here,
                          struct pollfd fds[SYN_FORWARD_FDS]);

#endif
