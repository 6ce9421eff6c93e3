/* lanes: the direct connections to other replicas, and which messages use them.
 *
 * WHAT
 *   A hop through Corosync's ring takes as long as its token needs, and after a node's
 *   death nothing is delivered for seconds. Messages that clients wait for (wire.h) take
 *   a lane (shell/lane.h) to each member that has one:
 *
 *      leader --- lane ---> replica, replica     each at its own speed
 *         '------ CPG ----> replica              has no lane, or one that is not fit
 *
 *   The replicas' protocol is safe whatever is lost, late, duplicated or reordered. CPG
 *   still carries membership, elections, transfers, the secrets of the lanes, and all
 *   messages for which a lane is missing. It delivers these to every member.
 *
 *   Whenever a member joins, each member sends its port and its secret through CPG, and
 *   asks for those of the others: u8 'L' | u8 1 | u8 asks | u16 port | 32 bytes. Builds
 *   without lanes ignore this as a message of another version. Of two members, the one
 *   with the lower node id connects. It retries after LANES_WAIT_MIN_MS, doubling the
 *   wait.
 *
 * INVARIANTS
 *   A lane is used only while CPG lists the member at its other end. Otherwise a leader
 *   whose Corosync was cut off would stay leader for the others.
 *   A lane never blocks the sender: what it cannot take is dropped, and the receiver asks
 *   for it again.
 *
 * OWNERSHIP
 *   struct lanes is the caller's, and must not move; a zeroed one can be closed.
 */
#ifndef HOTWARM_DAEMON_LANES_H
#define HOTWARM_DAEMON_LANES_H

#include <qb/qbloop.h>

#include "daemon/core/core.h"
#include "daemon/shell/clock.h"
#include "daemon/shell/lane.h"
#include "daemon/shell/laneio.h"
#include "lib/log.h"

enum {
    LANES_WAIT_MIN_MS = 50,
    LANES_WAIT_MAX_MS = 5000,
    LANES_TRIES = 6, /* then a warning is logged */
    LANES_PACE =
        256 * 1024 /* bytes that a lane may have unsent before it is slow */
};

struct lanes_events {
    void (*deliver)(void *context, struct core_member sender,
                    const uint8_t *bytes, size_t len);
    void (*say)(void *context, const void *bytes, size_t len); /* through CPG */
    /* CORE_REROUTED; called only from the loop. */
    void (*rerouted)(void *context, size_t lanes);
    void *context;
};

struct lanes_row {
    struct core_member member;
    bool told; /* its port and secret are known */
    uint16_t port;
    uint8_t secret[SEAL_KEY];
    struct lane *lane; /* NULL: none */
    bool up;           /* … and it is ready */
    bool used;         /* the last message took it */
    unsigned tries;    /* since it was last connected */
    uint64_t wait_ms;  /* until it is tried again … */
    uint64_t due_ns;   /* … then; UINT64_MAX: connected, or port unknown */
};

struct lanes {
    struct lanes_events events; /* set by the caller, before lanes_begin */
    qb_loop_t *loop;            /* NULL: lanes are off */
    struct laneio laneio;
    struct lane_events lane_events;
    struct lane_self self;
    uint16_t port; /* 0: not known yet */
    struct lanes_row *rows;
    size_t count;
    struct lane *strangers[8]; /* incoming, and not ready yet */
    struct clock_timer timer;
    bool moved;       /* `rerouted` is due */
    uint64_t look_ns; /* whether what was sent gets there; UINT64_MAX: it did */
    struct log_seldom deaf, missing;
};

/* Before confine(): starts the helper. */
void lanes_prepare(struct lanes *lanes, uint16_t port);

void lanes_begin(struct lanes *lanes, qb_loop_t *loop, uint32_t node);

/* CPG's newest list. */
void lanes_on_members(struct lanes *lanes, const struct core_member *list,
                      size_t count);

/* For every message from CPG. True: it is about lanes, and needs nothing more. */
bool lanes_on_word(struct lanes *lanes, struct core_member sender,
                   const uint8_t *bytes, size_t len);

enum lanes_reached {
    LANES_NOBODY, /* there is no lane: CPG alone carries it, and gives it back */
    LANES_SOME,   /* others need CPG */
    LANES_ALL
};

/* Sends to the members on that node; 0: to all. The result refers to these only. */
enum lanes_reached lanes_send(struct lanes *lanes, uint32_t node,
                              const void *bytes, size_t len);

/* Is the lane to that node congested; for 0, are those to a majority? Then the caller
 * should produce no more messages for now. */
bool lanes_are_slow(const struct lanes *lanes, uint32_t node);

/* How many members a message reaches by a lane, of how many others there are. */
size_t lanes_count(const struct lanes *lanes, size_t *others);

/* Says its port again, through `say`. Only when it has one. */
void lanes_announce(struct lanes *lanes);

/* Delivers what is waiting, up to a bound. True when nothing is left. */
bool lanes_drain(struct lanes *lanes);

void lanes_close(struct lanes *lanes);

#endif
