/* ring: the other replicas, through Corosync; or standalone, where there are none.
 *
 * WHAT
 *   Sends the core's messages, and makes the core's events of what comes: DELIVER
 *   and MEMBERS (shell/cpgio.h), QUORUM (shell/quorumio.h), REROUTED. What may take a
 *   lane takes it (lanes.h), and comes back to its sender at once: but not while its
 *   receiver gets messages late, or a majority if it is for all. So messages grow instead
 *   of their number. Standalone, a message comes back to its sender alone
 *   (shell/loopback.h), who is always quorate.
 *
 *   When Corosync ends, the core gets DISCONNECTED, and the lanes are closed. The ring
 *   then tries to join again until that succeeds, and the core gets CONNECTED.
 *
 * OWNERSHIP
 *   struct ring is the caller's and stands still; a zeroed one can be closed.
 */
#ifndef HOTWARM_DAEMON_RING_H
#define HOTWARM_DAEMON_RING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <qb/qbloop.h>

#include "daemon/core/core.h"
#include "daemon/lanes.h"

struct ring {
    /* Set by the caller. */
    void (*event)(void *context, struct core_event *event);
    void (*lost)(void *context, const char *why); /* it cannot join again */
    void *context;
    /* Whether it takes that message of CPG, in the core's place. */
    bool (*aside)(void *context, struct core_member sender,
                  const uint8_t *bytes, size_t len);
    void *aside_context;
    /* Likewise, and also for a message of a lane. */
    bool (*lease)(void *context, struct core_member sender,
                  const uint8_t *bytes, size_t len);
    void *lease_context;
    /* The ring's. */
    uint32_t node; /* this node's id */
    const char *group;
    struct cpgio *cpgio; /* NULL while Corosync is away */
    qb_loop_t *loop;
    struct clock_timer rejoin;
    struct joiner *joiner;     /* NULL: no attempt is under way */
    struct loopback *loopback; /* one's own messages that do not take CPG */
    struct lanes lanes;
    struct ring_held *held; /* own messages that come back later */
    struct clock_timer pace;
    bool heard; /* a message has come through CPG since ring_has_lost_helper */
    uint64_t spare_ns; /* CPG last carried one for those who have no lane */
    bool standalone;
    struct quorumio *quorumio;
};

/* Before confine(): for a port of lanes, 0 for any. Left out: there are none. */
void ring_prepare(struct ring *ring, uint16_t lane_port);

/* Joins the group, whose name must outlive the ring; NULL: standalone. 0; or errno with a sentence in `error` that
 * says what an administrator can do about it. */
int ring_open(struct ring *ring, qb_loop_t *loop, const char *group,
              char *error, size_t error_size);

/* Standalone: says who is there, as Corosync does by itself. */
void ring_begin(struct ring *ring);

/* `way` and `node` are those of the effect. */
void ring_send(struct ring *ring, const void *bytes, size_t len,
               enum effect_way way, uint32_t node);

/* For `aside` of the others, by CPG. It is dropped if many messages wait there. */
void ring_send_aside(struct ring *ring, const void *bytes, size_t len);

/* As cpgio_node_left. */
bool ring_node_left(const struct ring *ring, uint32_t node);

/* Delivers what is waiting, up to a bound. True when nothing is left: only then
 * does silence mean anything (CORE_TICK). */
bool ring_drain(struct ring *ring);

/* Called once a second: whether hotwarm-lanes has ended or hangs, while Corosync works. Without
 * Corosync, the helper may only be waiting for it, and no new daemon could start. */
bool ring_has_lost_helper(struct ring *ring);

/* How long a leader may be silent: as long as a node may be for Corosync. */
uint64_t ring_patience_ns(const struct ring *ring);

void ring_close(struct ring *ring);

#endif
