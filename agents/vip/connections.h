/* connections: this node's TCP sockets of an address: lists them, and ends them. */
#ifndef HOTWARM_AGENTS_CONNECTIONS_H
#define HOTWARM_AGENTS_CONNECTIONS_H

#include <sys/types.h>

#include "agents/vip/ip.h"

/* Ends all whose end on this node is `ip`; both programs see a reset while the
 * address is still here, only the one on this node afterwards. *ended is how many.
 * 0; EOPNOTSUPP when the kernel cannot (CONFIG_INET_DIAG_DESTROY); or errno. */
int connections_end(const struct ip *ip, unsigned *ended);

struct connections_traffic {
    uint64_t quiet_ms; /* since the last data in either direction */
    bool answered;     /* this node has sent those */
    bool sending;      /* the client has not taken them all */
};

typedef bool connections_choice(const struct peer *peer,
                                struct connections_traffic traffic, void *data);

/* As connections_end, those that neither end has closed and that `choose` accepts. It is asked again
 * just before each one is ended. `ip` NULL: at any address. */
int connections_end_chosen(const struct ip *ip, connections_choice *choose,
                           void *data, unsigned *ended);

/* As connections_end, unless the node has the address. It may get it at any moment. */
int connections_end_abandoned(const struct ip *ip, unsigned *ended);

/* Likewise, those of programs on this node that have connected to `ip`. One that is still connecting is
 * left to reach the next holder, unless it has `ip` as its own end too. */
int connections_end_clients(const struct ip *ip, unsigned *ended);

/* Likewise, that user's connection between the two ports of `peer`, if the other end has not
 * answered for some seconds. */
int connections_end_silent(uid_t uid, const struct peer *peer, unsigned *ended);

/* Whether that would end one. */
bool connections_is_silent(uid_t uid, const struct peer *peer);

/* Makes that user's pending attempts to connect to `port` of `host` fail, and with `all` its connections
 * too. `host` NULL: of any host. Returns likewise. */
int connections_abort(uid_t uid, const struct ip *host, uint16_t port,
                      bool all);

/* Of those whose end on this node is `ip`, the ones whose client may be waiting. `diag` is from
 * netlink_open(NETLINK_SOCK_DIAG). 0 or errno. */
struct mnl_socket;
int connections_list(struct mnl_socket *diag, const struct ip *ip,
                     void (*each)(const struct peer *peer, void *data),
                     void *data);

/* Adds a struct peer for each client on this node that waits for `ip` to answer its SYN. */
struct buf;
void connections_list_opening(struct mnl_socket *diag, const struct ip *ip,
                              struct buf *peers);

/* Whether a client is among those of connections_list. This does not walk the kernel's table. */
bool connections_is_open(struct mnl_socket *diag, const struct ip *ip,
                         int iface, const struct peer *peer);

/* Makes this node's connection tracking forget them, if it has any. */
void connections_untrack(const struct ip *ip, const struct peer *peers,
                         size_t count);

#endif
