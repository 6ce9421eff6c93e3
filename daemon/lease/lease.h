/* lease: a name that at most one node holds at a time. It needs no leader, log or disk.
 *
 * WHAT
 *   A node asks the voters to back it for a number of milliseconds. A voter that agrees
 *   promises, in memory, to back no other node until that time has passed on its own clock:
 *
 *      u8 'G' | u8 1 | u8 0 | u64 id | u32 ms | blob name      asks
 *      u8 'G' | u8 1 | u8 1 | u64 id | u64 since               agrees
 *      u8 'G' | u8 1 | u8 2 | u64 id | u32 0 | blob name       releases the promises up to that request
 *
 *   A voter that disagrees says nothing, and is asked again every LEASE_REPEAT_MS. The
 *   asking node votes for itself last. So a node that alone misses the holder leaves no
 *   promise behind, and cannot harm it. For a moment after it has asked, a node backs no
 *   node with a higher number, which breaks most ties.
 *
 *   The holder has to count its time from before it asked, and allow for the clocks' rates.
 *   Its clock may also have stood still. So `since` is the request from which the voter has backed no
 *   other node, and a lease is only extended by voters for which that is no later than its last
 *   grant. Older voters omit it, which counts as 0.
 *
 * INVARIANTS (tests/unit/daemon/lease/test_lease.c)
 *   No node is granted a name while another node's time lasts. That includes restarts: a
 *   voter that has forgotten its promises backs nobody for its first LEASE_MAX_MS.
 *   Each request gets one answer.
 *
 * OWNERSHIP
 *   struct lease is the caller's. It has no I/O and no clock. Its layout is part of daemon/kept.h.
 *
 * NOT HERE
 *   The command, and the transport: lease_service.h.
 */
#ifndef HOTWARM_LEASE_LEASE_H
#define HOTWARM_LEASE_LEASE_H

#include "daemon/core/config.h"
#include "lib/lease_limits.h"

enum {
    LEASE_NAMES = 64,
    LEASE_NAME_BYTES = 128,
    LEASE_REPEAT_MS = 10,
    LEASE_DEBTS = CONFIG_MAX
};

struct lease_answer {
    bool granted;
    /* Granted: the other voters that have agreed lately are a majority without this one, so
     * they could also back a successor. */
    bool backed;
    uint64_t wait_ms; /* not granted: how long this voter cannot agree */
};

struct lease_calls {
    void (*send)(void *context, uint32_t node, const void *bytes, size_t len);
    void (*answer)(void *context, uint64_t request, struct lease_answer answer);
    /* Both need a majority. They are equal unless the voters are changing. */
    void (*voters)(void *context, struct config *newest,
                   struct config *committed);
    bool (*is_present)(void *context, uint32_t node);
    void *context;
};

struct lease_name {
    char name[LEASE_NAME_BYTES];
    uint32_t promised_to;
    uint64_t promised_until_ms, promised_id, promised_since;
    /* This node's last request. */
    bool pending;
    uint64_t id, request, asked_ms, sent_ms;
    uint32_t ms;
    struct lease_voter {
        uint32_t node;
        uint64_t id, at_ms; /* the last request to which it has agreed */
        uint64_t since;
    } voters[2 * CONFIG_MAX];
};

struct lease {
    struct lease_calls calls; /* set by the caller, after lease_begin */
    uint32_t self;
    uint64_t started_ms;

    uint64_t last_id;
    struct lease_name names[LEASE_NAMES];
    /* The voters that have not been heard since they were asked. */
    struct lease_debt {
        uint32_t node;
        uint64_t due_ms;
    } debts[LEASE_DEBTS];
};

/* `lease` is zeroed, or as the last process on this node has left it, whose promises then hold. */
void lease_begin(struct lease *lease, uint32_t self, uint64_t now_ms);

/* `ms`: at most LEASE_MAX_MS. The answer comes within that time. An earlier request for the
 * same name is refused. */
void lease_ask(struct lease *lease, uint64_t request, const char *name,
               uint32_t ms, uint64_t now_ms);

/* This node no longer relies on any grant of the name. A pending request is refused. A voter that
 * misses the message, or is too old to know it, keeps its promise until that ends. */
void lease_release(struct lease *lease, const char *name, uint64_t now_ms);

/* Offers a message of another node. False: it is not about leases. */
bool lease_hear(struct lease *lease, uint32_t sender, const uint8_t *bytes,
                size_t len, uint64_t now_ms);

/* Whether a voter was asked, and has sent no message of any kind for longer than that lease. */
bool lease_is_silent(const struct lease *lease, uint32_t node, uint64_t now_ms);

/* Whether this voter knows of a majority for the name: it holds it, or it and the node that it backs are one. */
bool lease_is_backed(const struct lease *lease, const struct lease_name *row,
                     uint64_t now_ms);

/* Whether this node keeps asking for the name, and has not held it in the last second. */
bool lease_is_denied(const struct lease *lease, const struct lease_name *row,
                     uint64_t now_ms);

/* Call it after the others. Returns when to call it again; UINT64_MAX: not needed. */
uint64_t lease_settle(struct lease *lease, uint64_t now_ms);

#endif
