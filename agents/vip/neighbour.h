/* neighbour: what is said between neighbours about who has an address.
 *
 * WHAT
 *   ARP for IPv4, neighbour discovery for IPv6 (RFC 826, 4861, 5227), as two
 *   sentences and what they look like in each:
 *
 *                               ARP                   neighbour discovery
 *      "I have IP"              reply                 advertisement to all nodes
 *      "who has IP? asks FROM"  request               solicitation
 *
 *   Whoever hears a question notes FROM and the hardware address behind it; FROM
 *   may be nobody (a probe), and then is noted by nobody. "Who has IP? asks IP" is
 *   the usual gratuitous ARP.
 *
 *   Frames go over a packet socket, so that nothing of the kernel's own table or
 *   routes decides where they go.
 *
 * INVARIANTS (tests/unit/agents/vip/test_neighbour.c)
 *   neighbour_is_claim reads nothing behind `len`, whatever the bytes are.
 *
 * NOT HERE
 *   When to speak: announce.h, duplicate.h.
 */
#ifndef HOTWARM_AGENTS_NEIGHBOUR_H
#define HOTWARM_AGENTS_NEIGHBOUR_H

#include "agents/vip/iface.h"
#include "agents/vip/ip.h"

enum { NEIGHBOUR_FRAME_MAX = 128 };

struct neighbour_frame {
    int family;
    bool is_ip; /* no such sentence, but a packet that is passed on */
    uint8_t to[IFACE_HARDWARE_MAX]; /* hardware address */
    size_t len;
    uint8_t bytes[NEIGHBOUR_FRAME_MAX]; /* behind the hardware's header */
};

/* "I have IP." `router`: this node forwards IPv6; who uses it as a router stops to
 * when an advertisement does not say so. */
void neighbour_claim(struct neighbour_frame *frame, const struct iface *iface,
                     const struct ip *ip, bool router);

/* "Who has IP? asks FROM", which is NULL for nobody. */
void neighbour_question(struct neighbour_frame *frame,
                        const struct iface *iface, const struct ip *ip,
                        const struct ip *from);

/* Whether who sent these bytes says that it has `ip`. */
bool neighbour_is_claim(const struct ip *ip, const uint8_t *bytes, size_t len);

/* A socket for frames of the family on that interface, which also hears them, but
 * of IPv6 only advertisements. 0 and *fd, the caller's; or errno. */
int neighbour_open(const struct iface *iface, int family, int *fd);

/* 0 or errno. */
int neighbour_send(int fd, const struct iface *iface,
                   const struct neighbour_frame *frame);

#endif
