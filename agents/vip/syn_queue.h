/* syn_queue: the requests for a connection (SYNs) to one address that may still wait for an answer. Pure.
 *
 * WHAT
 *   A client repeats an unanswered SYN only after a second. The queue keeps each client's last one
 *   as an IP packet, so that it can be sent to the address' next holder at once (syn_forward.h).
 *
 *   A SYN that was answered after all does no harm there: the client resets the second handshake,
 *   of which the server learns nothing.
 *
 * INVARIANTS (tests/unit/agents/vip/test_syn_queue.c)
 *   It has at most SYN_QUEUE_MAX packets, and gives out none that is older than SYN_QUEUE_MS.
 *   It takes no packet with data, because a server might execute that twice.
 *   Each pass through a queue uses up one of the packet's hops, so none circles for ever.
 *
 * OWNERSHIP
 *   A struct syn_queue must not move between syn_queue_init and syn_queue_free.
 */
#ifndef HOTWARM_AGENTS_VIP_SYN_QUEUE_H
#define HOTWARM_AGENTS_VIP_SYN_QUEUE_H

#include <sys/queue.h>

#include "agents/vip/ip.h"
#include "lib/table.h"

enum {
    SYN_QUEUE_MAX = 16384,
    SYN_QUEUE_MS =
        8000, /* a client that still waits has sent another by then */
    SYN_QUEUE_BYTES = 120 /* both headers with all options */
};

struct syn_queue {
    struct ip ip;
    struct table entries;
    TAILQ_HEAD(syn_queue_order, syn_queue_entry) oldest_first;
};

void syn_queue_init(struct syn_queue *queue, const struct ip *ip);
void syn_queue_free(struct syn_queue *queue);

/* Ignores anything but a whole SYN to the address. If the queue is full, the oldest makes room. */
void syn_queue_add(struct syn_queue *queue, const uint8_t *packet, size_t len,
                   uint64_t now_ms);

/* That client does not wait. */
void syn_queue_drop(struct syn_queue *queue, const struct peer *peer);

/* Removes the oldest, and returns its length; 0: there is none. Its checksums are complete. */
size_t syn_queue_take(struct syn_queue *queue, uint64_t now_ms,
                      uint8_t packet[SYN_QUEUE_BYTES]);

#endif
