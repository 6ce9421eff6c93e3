/* netlink: one question to the kernel, and its answer.
 *
 * WHAT
 *   Over libmnl. A question has a socket of its own: an action asks four or
 *   five, and nothing is left over from the one before.
 *
 *      struct netlink ask;
 *      struct ifinfomsg *body = netlink_begin(&ask, RTM_GETLINK, 0, sizeof *body);
 *      mnl_attr_put_strz(ask.header, IFLA_IFNAME, "eth0");
 *      code = netlink_ask(&ask, NETLINK_ROUTE, on_link, &link);
 */
#ifndef HOTWARM_AGENTS_NETLINK_H
#define HOTWARM_AGENTS_NETLINK_H

#include <libmnl/libmnl.h>
#include <stddef.h>
#include <stdint.h>

struct netlink {
    struct nlmsghdr *header;
    uint64_t bytes[64]; /* of the question */
};

/* Begins a question of this type; `flags` besides NLM_F_REQUEST, which may have
 * NLM_F_DUMP. Returns its body of `len` bytes, zeroed. */
void *netlink_begin(struct netlink *ask, uint16_t type, uint16_t flags,
                    size_t len);

/* Asks, and calls `each` (may be NULL) for every message of the answer. 0 or
 * errno, also the kernel's; EINTR when what was listed changed meanwhile: the list
 * may lack something, and is to be begun anew. */
int netlink_ask(struct netlink *ask, int bus,
                void (*each)(const struct nlmsghdr *message, void *data),
                void *data);

/* For many questions, or for the notifications of `groups`. 0 and *socket, the caller's; or errno. */
int netlink_open(int bus, unsigned groups, struct mnl_socket **socket);
int netlink_ask_on(struct mnl_socket *socket, const struct netlink *ask,
                   void (*each)(const struct nlmsghdr *message, void *data),
                   void *data);

#endif
