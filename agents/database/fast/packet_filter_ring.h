/* packet_filter_ring: timers of the packet filter that are started and granted without a transaction.
 *
 * WHAT
 *   Each nftables transaction writes audit records, makes every running `nft` read the ruleset
 *   again, and waits for the transactions of others. A rule that adds an element to a set does
 *   none of that. So each table gets a packet on the loopback interface, UDP or ARP:
 *
 *      packet  -->  chain `renew` adds an element  -->  set `ring`  <--  chain `ring` admits
 *
 *   The set has slots, which take turns. A slot has two elements, its timer and its grant. Each
 *   expires one lease after it was added, and is never extended. A slot admits while it has both.
 *
 * INVARIANTS (tests/unit/agents/database/fast/test_packet_filter.c)
 *   The kernel may lose a packet, or handle it at any later time. Therefore:
 *   - A timer is sent only to an empty slot, and a call succeeds only when it has seen the element.
 *   - After a failure, the caller sends nothing more to this ring. What arrives late is then a timer
 *     that gets no grant, or the grant of the timer for which it was meant.
 *   - Each ring has a new set, and a random token by which it knows its packets.
 *   The token is no secret. The UDP packet must come from root, and the ARP packet needs CAP_NET_RAW,
 *   with which a process can answer ARP requests anyway.
 *
 * OWNERSHIP
 *   struct packet_filter_ring is the caller's. It begins zeroed, but for `netlink` and `table`.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_PACKET_FILTER_RING_H
#define HOTWARM_AGENTS_DATABASE_FAST_PACKET_FILTER_RING_H

#include <stdbool.h>

#include "agents/database/fast/netfilter.h"
#include "lib/buf.h"

struct packet_filter_ring {
    int netlink;
    const char *table;
    bool has_sockets;
    int sockets[NETFILTER_FAMILIES];
    uint64_t token, ms, armed_ms;
    uint32_t slot;
};

/* Appends the commands that create both chains of a table, and lead the packets to `renew`. The
 * table has the chains `input` and `output`. The caller jumps to `ring`. */
void packet_filter_ring_add_chains(const struct packet_filter_ring *ring,
                                   enum netfilter_family family,
                                   struct buf *commands);

/* Appends the commands that replace any ring by an empty one, whose timers run for `ms`.
 * False, with nothing appended: this process cannot send the packets. */
bool packet_filter_ring_create(struct packet_filter_ring *ring, uint64_t ms,
                               struct buf *commands);

/* Adds the changes after which the ring, also that of another process, admits nothing. */
void packet_filter_ring_revoke(const struct packet_filter_ring *ring,
                               struct netfilter_batch *batch);

/* Moves to the next slot. False if that is not empty. */
bool packet_filter_ring_advance(struct packet_filter_ring *ring);

/* They wait until the next renewal is due, and each for at least a sixteenth of the lease. */
bool packet_filter_ring_arm(struct packet_filter_ring *ring);
bool packet_filter_ring_grant(const struct packet_filter_ring *ring);

void packet_filter_ring_end(struct packet_filter_ring *ring);

#endif
