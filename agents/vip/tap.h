/* tap: a raw socket that hears clients of an address connect and close, and wakes them.
 *
 * WHAT
 *   The kernel copies only segments with SYN, FIN or RST to it, and never waits for its reader.
 *
 *   A client accepts a reset only with the right sequence number, which a new holder lacks. But
 *   it answers a segment that does not fit with an ACK, and this node's kernel, which has no such
 *   connection, answers that with the right reset. A connection that works is not disturbed.
 *
 *      segment              connection tracking at the client   Linux answers
 *      ACK with one byte    may drop it                         always (without data: as below)
 *      SYN-ACK              lets it pass                        twice a second
 *
 *   The first also makes this node's connection tracking admit the answer. Both go through this
 *   node's packet filter.
 */
#ifndef HOTWARM_AGENTS_VIP_TAP_H
#define HOTWARM_AGENTS_VIP_TAP_H

#include "agents/vip/ip.h"

struct tap {
    int fd; /* the caller closes it */
    struct ip ip;
    int iface;
};

/* 0; or errno, and fd is -1. The address has to be on the interface of that index. */
int tap_open(struct tap *tap, const struct ip *ip, int iface);

/* Gives any socket room for a burst of packets in both directions. */
void tap_enlarge(int fd);

enum tap_segment { TAP_NONE, TAP_OPENING, TAP_CLOSING, TAP_OTHER };

/* Does not wait. */
enum tap_segment tap_read(const struct tap *tap, struct peer *peer);

/* Does not wait. Four attempts in a row differ in their numbers. */
void tap_wake(const struct tap *tap, const struct peer *peers, size_t count,
              unsigned attempt);

#endif
