/* address: IP addresses on this node's interfaces, by netlink.
 *
 * WHAT
 *   The kernel keeps with each address who added it (IFA_PROTO, from Linux 5.18
 *   on), for as long as the address is there: by that mark, address_add's are told
 *   from the node's own, whatever became of any file.
 */
#ifndef HOTWARM_AGENTS_ADDRESS_H
#define HOTWARM_AGENTS_ADDRESS_H

#include <net/if.h>
#include <stdint.h>

#include "agents/vip/ip.h"
#include "lib/buf.h"

enum { ADDRESS_FOR_EVER = UINT32_MAX, ADDRESS_LISTED_MAX = 8 };

struct address {
    struct ip ip;
    int iface; /* index */
    unsigned prefix;
    uint32_t flags;          /* IFA_F_... */
    char label[IF_NAMESIZE]; /* IPv4; "" is the interface's name */
    struct ip broadcast;     /* family 0: none */
    uint32_t preferred_s;    /* IPv6; 0: never the source of a connection */
    bool marked;             /* by address_add */
};

struct address_list {
    size_t count;
    struct address found[ADDRESS_LISTED_MAX];
};

/* Where this node has `ip`, which may be with several prefix lengths: on the
 * interface of that index; 0 is any but the loopback one. 0, also when nowhere; or
 * errno. Of each, preferred_s is not told; of more than fit, the rest. */
int address_list(const struct ip *ip, int iface, struct address_list *list);

/* Whether it is known to be on no interface, the loopback one included. */
bool address_is_absent(const struct ip *ip);

/* Whether the interface has an IPv4 address. (IPv6 ones go when it is down.) */
bool address_any(int iface);

/* Whether this marked address is the first of its IPv4 network, ahead of one of the node's own.
 * The node's connections then have it as their source. */
bool address_precedes_own(const struct address *address);

/* 0; EEXIST when it is there, also with another prefix (IPv6); or errno. Clients on this node
 * that are waiting for the address to answer then reach it here. */
int address_add(const struct address *address);

/* 0, also when it was not there; or errno. Others of the same network stay. */
int address_remove(const struct address *address);

/* Gives the IPv6 address a label in the node's policy table (RFC 6724), which makes
 * it the source of no connection to addresses with other labels; or takes it back.
 * 0, also when that was done already; or errno. */
int address_set_policy(const struct ip *ip, uint32_t label);
int address_drop_policy(const struct ip *ip, uint32_t label);

struct network {
    int iface;
    unsigned prefix;
    struct ip source; /* the node's own address there; family 0: none */
};

/* The smallest network that `ip` belongs to by this node's routes, without a gateway
 * between, on the interface of that index (0: any but the loopback one). One with a
 * longer prefix than `prefix`, a route to one host, and another table than the main
 * one count only where there is nothing else; of equal ones the last in the table
 * does, as with IPaddr2. 0; ENETUNREACH when there is none; or errno. */
int address_network(const struct ip *ip, int iface, unsigned prefix,
                    struct network *network);

/* Adds a struct ip for each router to which a route leads by the interface of that index. */
void address_gateways(int family, int iface, struct buf *gateways);

#endif
