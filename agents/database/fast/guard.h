/* guard: the packet filter with which the kernel silences a primary whose lease has ended.
 *
 * WHAT
 *   Two nftables tables, `inet` and `arp`, named hotwarm_RESOURCE. They drop all packets of
 *   the server's TCP port and of its addresses, in both directions, and the ARP packets that those
 *   addresses send, unless a timer runs that has been granted:
 *
 *      guard_arm     starts a timer    --> the lease is asked for -->    guard_open
 *
 *   A timer starts before the request, so it ends before the lease does, however long the
 *   process pauses between the calls. Two timers take turns. No process has to act when they
 *   end.
 *
 *   Those two need a transaction for each call. After a few renewals of the same length, the
 *   timers of guard_ring.h take over, which need none. Whenever the ring cannot be used, the two
 *   continue, and a new ring is created later.
 *
 *   A third table, hotwarm_RESOURCE/logins, exists only while a server shuts down (guard_refuse).
 *
 * INVARIANTS (tests/unit/agents/database/fast/test_guard.c)
 *   No packet is dropped before the first guard_open, or while leases follow each other.
 *   Tables that somebody has removed are back after the next guard_arm.
 *
 * OWNERSHIP
 *   struct guard is the caller's, begins zeroed, and must not move. The lease's tables outlive
 *   the process.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_GUARD_H
#define HOTWARM_AGENTS_DATABASE_FAST_GUARD_H

#include <stdbool.h>
#include <stdint.h>

#include "agents/database/fast/guard_ring.h"

enum { GUARD_SCOPE_BYTES = 1024, GUARD_WHY_BYTES = 200 };

/* In a scope, before a port that programs on this node can always reach. */
#define GUARD_REMOTE "remote:"

struct guard {
    struct nft_ctx *nft;
    int socket;
    char table[GUARD_WHY_BYTES];
    bool enforced; /* the tables have their rules */
    bool exists;
    unsigned timer;
    uint64_t ms;          /* of the last guard_arm */
    unsigned until_ring;  /* grants by transaction; 0: the ring is in use */
    unsigned until_retry; /* grants after which a failed ring may be replaced */
    struct guard_ring ring;
    char scope[GUARD_SCOPE_BYTES];     /* of the rules */
    char why[GUARD_WHY_BYTES];         /* the last call has failed */
    char why_no_ring[GUARD_WHY_BYTES]; /* a ring has failed, at any time */
};

/* Returns `name`. */
const char *guard_table_name(const char *resource, char name[GUARD_WHY_BYTES]);

/* Loads libnftables. Tables that an earlier process has left count as enforced. */
bool guard_begin(struct guard *guard, const char *resource);

/* Runs and frees commands of nft(8), as one transaction. */
bool guard_run(struct guard *guard, struct buf *commands);

bool guard_arm(struct guard *guard, uint64_t ms);

/* Once after each guard_arm that has succeeded. `scope`: ports and addresses, with spaces
 * between them. */
bool guard_open(struct guard *guard, const char *scope);

/* Ends all timers now. */
bool guard_close(struct guard *guard);

/* Also tables that were loaded with a saved ruleset. */
void guard_remove(struct guard *guard);

/*
 * Resets new connections to `port`, with a table of its own. That lasts until
 * guard_admit, or until this process and the children that it starts meanwhile
 * have ended. It returns false, for example, on a kernel before 5.12.
 */
bool guard_refuse(struct guard *guard, unsigned port);
void guard_admit(struct guard *guard);

/* After guard_begin has succeeded. The tables stay as they are. */
void guard_end(struct guard *guard);

#endif
