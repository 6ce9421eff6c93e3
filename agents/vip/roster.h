/* roster: the TCP connections of one address, as a node knows them. Pure.
 *
 * WHAT
 *   The address' holder tells the other nodes of a new connection at once, or within ROSTER_YOUNG_MS
 *   if it has just told them of another one. A holder that has no socket for an entry wakes the client,
 *   and then tells all to forget it. So any node may repeat what it knows: a stale entry costs a few packets.
 *
 *   An entry with both ports 0 stands for a host in the address' own network that has connected in the
 *   last ROSTER_NEIGHBOUR_SWEEPS, and so may still have the holder's hardware address.
 *
 *   News are records: u8 1 (open) or 0 (ended), the client's address, u16 its port, u16 ours.
 *
 * INVARIANTS (tests/unit/agents/vip/test_roster.c)
 *   A holder forgets a connection only if its client has closed it, or has been woken. That its
 *   socket is gone is not enough: a packet filter may have dropped the reset.
 *   There are at most ROSTER_MAX entries, however long the news wait.
 *
 * OWNERSHIP
 *   A struct roster must not move between roster_init and roster_free.
 */
#ifndef HOTWARM_AGENTS_VIP_ROSTER_H
#define HOTWARM_AGENTS_VIP_ROSTER_H

#include <sys/queue.h>

#include "agents/vip/ip.h"
#include "lib/buf.h"
#include "lib/cursor.h"
#include "lib/table.h"

enum {
    ROSTER_MAX = 131072,
    ROSTER_YOUNG_MS = 25,
    ROSTER_WAKES = 8, /* of a client of an earlier holder */
    ROSTER_NEIGHBOUR_SWEEPS = 250
};

struct roster {
    size_t host_len;
    struct table entries;
    TAILQ_HEAD(roster_queue, roster_entry) young, news;
    uint64_t quiet_ms; /* until then, a new connection waits to become news */
    bool urgent;       /* the news have a connection that others lack */
    bool inherited;    /* there are new clients to wake; the caller resets it */
};

/* `host_len`: as ip_len. */
void roster_init(struct roster *roster, size_t host_len);
void roster_free(struct roster *roster);

/* --- on the holder --- */

/* The address has come to this node, or can be used again. */
void roster_inherit(struct roster *roster);

/* The client has sent a SYN; a FIN or a reset. */
void roster_opening(struct roster *roster, const struct peer *peer,
                    uint64_t now_ms);
void roster_closing(struct roster *roster, const struct peer *peer,
                    uint64_t now_ms);

/* That client is a host in the address' own network. */
void roster_neighbour(struct roster *roster, const struct peer *peer);

/* Calls `each` with every such host. */
void roster_list_neighbours(const struct roster *roster,
                            void (*each)(const uint8_t *host, void *data),
                            void *data);

/* Makes news of the openings and closings. A client that has sent a FIN may still wait, so `is_open` is asked. Returns
 * when to call again; UINT64_MAX: there is no need. */
uint64_t roster_settle(struct roster *roster, uint64_t now_ms,
                       bool (*is_open)(const struct peer *peer, void *data),
                       void *data);

/* A sweep is roster_found for each socket, and then roster_sweep, only while clients can be
 * reached. It adds a struct peer to `sleepers` for each client to wake now. True: some have to be
 * woken again. */
void roster_found(struct roster *roster, const struct peer *peer);
bool roster_sweep(struct roster *roster, struct buf *sleepers);

/* --- between nodes --- */

/* Moves news to `out`, until that has `limit` bytes. */
void roster_write(struct roster *roster, struct buf *out, size_t limit);
bool roster_has_news(const struct roster *roster);

/* Takes another node's news, as far as they are well-formed. */
void roster_read(struct roster *roster, struct cursor news, bool is_holder);

/* Makes news of everything, for a node that has joined. */
void roster_repeat(struct roster *roster);

#endif
