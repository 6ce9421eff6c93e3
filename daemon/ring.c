#include "daemon/ring.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/shell/cpgio.h"
#include "daemon/shell/joiner.h"
#include "daemon/shell/loopback.h"
#include "daemon/shell/quorumio.h"
#include "daemon/shell/unheard.h"
#include "lib/log.h"
#include "lib/mem.h"

enum {
    RING_PATIENCE_MS = 1000, /* standalone, or no token to be read */
    RING_PACE_MS = 1,
    RING_REJOIN_MS =
        125, /* between the start of an attempt, its end, and the next */
    RING_ASIDE = 64, /* messages under way */
    RING_SPARE_MS = 500,
    RING_SPARE =
        20 /* so many messages under way, and CPG takes no more for those
                       who have no lane: they ask for what they lack */
};

struct ring_held {
    struct ring_held *next;
    uint32_t node; /* it went to that one; 0: to all */
    size_t len;
    uint8_t bytes[];
};

/* ---- what comes ---- */

static void ring_deliver(struct ring *ring, struct core_member sender,
                         const uint8_t *bytes, size_t len, bool by_lane)
{
    struct core_event event = {.kind = CORE_DELIVER};

    event.u.deliver.sender = sender;
    event.u.deliver.data = bytes;
    event.u.deliver.len = len;
    event.u.deliver.by_lane = by_lane;
    ring->event(ring->context, &event);
}

static void on_lane(void *context, struct core_member sender,
                    const uint8_t *bytes, size_t len)
{
    struct ring *ring = context;

    if (!ring->lease(ring->lease_context, sender, bytes, len))
        ring_deliver(ring, sender, bytes, len, true);
}

static void on_cpg(void *context, struct core_member sender,
                   const uint8_t *bytes, size_t len)
{
    struct ring *ring = context;

    ring->heard = true;
    if (!lanes_on_word(&ring->lanes, sender, bytes, len) &&
        !ring->aside(ring->aside_context, sender, bytes, len) &&
        !ring->lease(ring->lease_context, sender, bytes, len))
        ring_deliver(ring, sender, bytes, len, false);
}

static void on_members(void *context, const struct core_member *list,
                       size_t count)
{
    struct ring *ring = context;
    struct core_event event = {.kind = CORE_MEMBERS};

    lanes_on_members(&ring->lanes, list, count);

    event.u.members.list = list;
    event.u.members.count = count;
    ring->event(ring->context, &event);
}

static void on_quorum(void *context, bool quorate)
{
    const struct ring *ring = context;
    struct core_event event = {.kind = CORE_QUORUM, .u.quorate = quorate};

    if (!ring->standalone)
        log_info("this node %s", quorate ? "has quorum" : "has no quorum");
    ring->event(ring->context, &event);
}

/* Called within Corosync's library, or within a step. So a timer does the work. */
static void on_lost(void *context, const char *why)
{
    struct ring *ring = context;

    if (ring->rejoin.due_ns == UINT64_MAX)
        log_warn("the connection to Corosync is lost (%s): waiting for it to "
                 "return",
                 why);
    clock_timer_set(&ring->rejoin, 0);
}

/* ---- lanes ---- */

static void on_rerouted(void *context, size_t lanes)
{
    const struct ring *ring = context;
    struct core_event event = {.kind = CORE_REROUTED};

    event.u.lanes = lanes;
    ring->event(ring->context, &event);
}

static void on_say(void *context, const void *bytes, size_t len)
{
    const struct ring *ring = context;

    if (ring->cpgio != NULL)
        cpgio_send(ring->cpgio, bytes, len);
}

/* ---- one's own messages ---- */

static struct core_member ring_self(const struct ring *ring)
{
    return (struct core_member){.node = ring->node, .pid = (uint32_t)getpid()};
}

static void on_loopback(void *context, const uint8_t *bytes, size_t len)
{
    ring_deliver(context, ring_self(context), bytes, len, false);
}

void ring_begin(struct ring *ring)
{
    struct core_member self = ring_self(ring);

    if (!ring->standalone)
        return;
    on_members(ring, &self, 1);
    on_quorum(ring, true);
}

static void ring_pace(struct ring *ring)
{
    clock_timer_set(&ring->pace,
                    clock_monotonic_ns() + RING_PACE_MS * 1000000ull);
}

static void on_pace(void *context)
{
    struct ring *ring = context;
    struct ring_held **at = &ring->held;

    while (*at != NULL) {
        struct ring_held *held = *at;
        if (lanes_are_slow(&ring->lanes, held->node)) {
            at = &held->next;
            continue;
        }
        loopback_send(ring->loopback, held->bytes, held->len);
        *at = held->next;
        free(held);
    }
    if (ring->held != NULL)
        ring_pace(ring);
}

/* It comes back when its receivers keep up, after those before it to the same ones. */
static void ring_return(struct ring *ring, const void *bytes, size_t len,
                        uint32_t node)
{
    struct ring_held **end = &ring->held;
    bool waits = lanes_are_slow(&ring->lanes, node);

    for (; *end != NULL; end = &(*end)->next)
        waits = waits || (*end)->node == node;
    if (!waits) {
        loopback_send(ring->loopback, bytes, len);
        return;
    }
    if (ring->held == NULL)
        ring_pace(ring);
    *end = mem_calloc(1, sizeof(**end) + len);
    (*end)->node = node;
    (*end)->len = len;
    memcpy((*end)->bytes, bytes, len);
}

/* ---- both ---- */

/* Short: an exit reason has 128 bytes. */
static void explain_corosync(int rc, char *error, size_t error_size)
{
    char word[32];

    snprintf(word, sizeof(word), "%.31s", error);
    if (rc == EACCES)
        snprintf(error, error_size,
                 "Corosync refuses this user: add it to "
                 "/etc/corosync/uidgid.d, then run corosync-cfgtool -R");
    else if (rc == ENOTCONN)
        snprintf(error, error_size,
                 "Corosync does not answer (%s): is it running?", word);
}

static void ring_leave(struct ring *ring)
{
    cpgio_close(ring->cpgio);
    quorumio_close(ring->quorumio);
    ring->cpgio = NULL;
    ring->quorumio = NULL;
}

static struct joiner *ring_make_joiner(struct ring *ring)
{
    struct joiner *joiner = mem_calloc(1, sizeof(*joiner));

    joiner->group = ring->group;
    joiner->cpg_events =
        (struct cpgio_events){on_cpg, on_members, on_lost, ring};
    joiner->quorum_events = (struct quorumio_events){on_quorum, on_lost, ring};
    ring->joiner = joiner;
    return joiner;
}

/* Takes over what the joiner has opened. */
static int ring_join(struct ring *ring, uint32_t *node, char *error,
                     size_t error_size)
{
    struct joiner *joiner = ring->joiner;
    int rc = joiner->rc;

    if (rc == 0) {
        *node = joiner->node;
        ring->quorumio = joiner->quorumio;
        ring->cpgio = joiner->cpgio;
        quorumio_attach(ring->quorumio, ring->loop);
        cpgio_attach(ring->cpgio, ring->loop);
    } else {
        snprintf(error, error_size, "%s", joiner->error);
        explain_corosync(rc, error, error_size);
    }
    ring->joiner = NULL;
    free(joiner);
    return rc;
}

static void on_rejoin(void *context)
{
    struct ring *ring = context;
    char error[256] = "the nodeid of this node has changed";
    uint32_t node = 0;
    int rc = ENOTCONN;

    ring->rejoin.due_ns = UINT64_MAX;
    if (ring->cpgio != NULL) {
        ring_leave(ring);
        lanes_on_members(&ring->lanes, NULL, 0);
        ring->event(ring->context,
                    &(struct core_event){.kind = CORE_DISCONNECTED});
    } else if (ring->joiner == NULL) {
        joiner_start(ring_make_joiner(ring));
    } else if (joiner_is_done(ring->joiner)) {
        rc = ring_join(ring, &node, error, sizeof(error));
    }
    if (rc == ENOTCONN) {
        clock_timer_set(&ring->rejoin,
                        clock_monotonic_ns() + RING_REJOIN_MS * 1000000ull);
    } else if (rc != 0 || node != ring->node) {
        ring_leave(ring);
        ring->lost(ring->context, error);
    } else {
        log_info("connected to Corosync again");
        laneio_look(&ring->lanes.laneio);
        ring->event(ring->context,
                    &(struct core_event){.kind = CORE_CONNECTED});
    }
}

void ring_prepare(struct ring *ring, uint16_t lane_port)
{
    lanes_prepare(&ring->lanes, lane_port);
}

int ring_open(struct ring *ring, qb_loop_t *loop, const char *group,
              char *error, size_t error_size)
{
    struct loopback_events loopback = {on_loopback, ring};

    int rc = loopback_open(&ring->loopback, loop, &loopback);
    ring->standalone = group == NULL;
    if (ring->standalone || rc != 0) {
        ring->node = 1;
        return rc;
    }
    ring->pace = (struct clock_timer){.fire = on_pace, .context = ring};
    ring->lanes.events =
        (struct lanes_events){on_lane, on_say, on_rerouted, ring};
    ring->group = group;
    ring->loop = loop;
    ring->rejoin = (struct clock_timer){
        .due_ns = UINT64_MAX, .fire = on_rejoin, .context = ring};
    joiner_run(ring_make_joiner(ring));
    rc = ring_join(ring, &ring->node, error, error_size);
    if (rc == 0)
        lanes_begin(&ring->lanes, loop, ring->node);
    return rc;
}

/* Does CPG take one more for those who have no lane? Some never come back, so that now
 * and then one goes out however many are under way. */
static bool ring_spares(struct ring *ring)
{
    uint64_t now_ns = clock_monotonic_ns();

    if (cpgio_under_way(ring->cpgio) >= RING_SPARE &&
        now_ns < ring->spare_ns + RING_SPARE_MS * 1000000ull)
        return false;
    ring->spare_ns = now_ns;
    return true;
}

void ring_send(struct ring *ring, const void *bytes, size_t len,
               enum effect_way way, uint32_t node)
{
    enum lanes_reached reached = LANES_NOBODY;

    if (ring->standalone) {
        loopback_send(ring->loopback, bytes, len);
        return;
    }
    if (ring->cpgio == NULL)
        return;
    if (way != EFFECT_BY_CPG)
        reached = lanes_send(&ring->lanes, node, bytes, len);
    if (reached == LANES_NOBODY || way == EFFECT_BY_BOTH ||
        (reached == LANES_SOME && ring_spares(ring)))
        cpgio_send(ring->cpgio, bytes, len);
    if (reached != LANES_NOBODY)
        ring_return(ring, bytes, len, node);
}

void ring_send_aside(struct ring *ring, const void *bytes, size_t len)
{
    if (ring->cpgio != NULL && cpgio_under_way(ring->cpgio) < RING_ASIDE)
        cpgio_send(ring->cpgio, bytes, len);
}

bool ring_has_lost_helper(struct ring *ring)
{
    struct laneio *helper = &ring->lanes.laneio;
    const bool heard = ring->heard,
               silent = helper->fd == 0 || helper->unanswered > 0;

    ring->heard = false;
    if (ring->lanes.port == 0 || ring->cpgio == NULL)
        return false;
    /* A settled group sends nothing else that would show whether Corosync works.
     * Lost messages alone cannot exceed that limit. */
    if (silent && cpgio_under_way(ring->cpgio) <= UNHEARD_MAX)
        lanes_announce(&ring->lanes);
    if (heard || !silent)
        laneio_ping(helper);
    return heard && helper->fd == 0;
}

bool ring_node_left(const struct ring *ring, uint32_t node)
{
    return ring->cpgio != NULL && cpgio_node_left(ring->cpgio, node);
}

bool ring_drain(struct ring *ring)
{
    bool own = loopback_drain(ring->loopback);

    if (ring->cpgio == NULL)
        return own;
    bool lanes = lanes_drain(&ring->lanes);
    return cpgio_drain(ring->cpgio) && lanes && own;
}

uint64_t ring_patience_ns(const struct ring *ring)
{
    uint32_t token = ring->standalone ? 0 : quorumio_token_ms();

    return (token > 0 ? token : RING_PATIENCE_MS) * 1000000ull;
}

void ring_close(struct ring *ring)
{
    lanes_close(&ring->lanes);
    ring_leave(ring);
    clock_timer_stop(&ring->pace);
    clock_timer_stop(&ring->rejoin);
    while (ring->held != NULL) {
        struct ring_held *held = ring->held;
        ring->held = held->next;
        free(held);
    }
    loopback_close(ring->loopback);
}
