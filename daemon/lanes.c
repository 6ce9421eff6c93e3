#include "daemon/lanes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/cursor.h"
#include "lib/mem.h"

enum { WORD_KIND = 'L', WORD_VERSION = 1 };

#define STRANGERS                                                              \
    (sizeof(((struct lanes *)0)->strangers) / sizeof(struct lane *))

static bool is_same(struct core_member a, struct core_member b)
{
    return a.node == b.node && a.pid == b.pid;
}

static struct lanes_row *find(const struct lanes *lanes,
                              struct core_member member)
{
    for (size_t i = 0; i < lanes->count; i++) {
        if (is_same(lanes->rows[i].member, member))
            return &lanes->rows[i];
    }
    return NULL;
}

/* ---- attempts ---- */

static void set_timer(struct lanes *lanes)
{
    uint64_t due_ns = lanes->moved ? 0 : lanes->look_ns;

    for (size_t i = 0; i < lanes->count; i++) {
        if (lanes->rows[i].due_ns < due_ns)
            due_ns = lanes->rows[i].due_ns;
    }
    clock_timer_set(&lanes->timer, due_ns);
}

/* Reported from the timer, because a sender is in the middle of a step. */
static void set_moved(struct lanes *lanes)
{
    lanes->moved = true;
    set_timer(lanes);
}

/* Soon, and then less and less often. */
static void try_later(struct lanes *lanes, struct lanes_row *row)
{
    row->due_ns = clock_monotonic_ns() + row->wait_ms * 1000000ull;
    row->wait_ms *= 2;
    if (row->wait_ms > LANES_WAIT_MAX_MS)
        row->wait_ms = LANES_WAIT_MAX_MS;
    set_timer(lanes);
}

/* Only the one with the lower node id connects. */
static void try_now(struct lanes *lanes, struct lanes_row *row)
{
    row->due_ns = UINT64_MAX;
    if (row->lane != NULL || !row->told || row->port == 0 ||
        lanes->self.member.node > row->member.node)
        return;
    if (++row->tries == LANES_TRIES)
        log_warn_seldom(&lanes->missing,
                        "no connection to port %u of node %" PRIu32
                        ": writes are slower; set lane_port, and open that "
                        "port in the firewalls",
                        row->port, row->member.node);
    laneio_connect(&lanes->laneio, row->member.node, row->port, row->tries);
    /* The answer may get lost. */
    row->due_ns = clock_monotonic_ns() + LANES_WAIT_MAX_MS * 1000000ull;
}

/* A lane that was cut is noticed though nothing more is to be sent. */
static void look(struct lanes *lanes, uint64_t now_ns)
{
    lanes->look_ns = UINT64_MAX;
    for (size_t i = 0; i < lanes->count; i++) {
        struct lanes_row *row = &lanes->rows[i];
        if (!row->up)
            continue;
        if (lane_is_fit(row->lane, now_ns) != row->used)
            lanes->moved = true;
        if (lane_awaits(row->lane))
            lanes->look_ns = now_ns + LANE_PATIENCE_MS * 1000000ull / 2;
    }
}

static void on_timer(void *context)
{
    struct lanes *lanes = context;
    uint64_t now_ns = clock_monotonic_ns();
    size_t others;

    if (lanes->look_ns <= now_ns)
        look(lanes, now_ns);
    bool moved = lanes->moved;
    lanes->moved = false;
    for (size_t i = 0; i < lanes->count; i++) {
        if (lanes->rows[i].due_ns <= now_ns)
            try_now(lanes, &lanes->rows[i]);
    }
    set_timer(lanes);
    if (moved)
        lanes->events.rerouted(lanes->events.context,
                               lanes_count(lanes, &others));
}

/* ---- events of the lanes ---- */

static const uint8_t *on_secret(void *context, struct core_member who)
{
    const struct lanes_row *row = find(context, who);

    return row != NULL && row->told ? row->secret : NULL;
}

static void forget_stranger(struct lanes *lanes, const struct lane *lane)
{
    for (size_t i = 0; i < STRANGERS; i++) {
        if (lanes->strangers[i] == lane)
            lanes->strangers[i] = NULL;
    }
}

static void on_ready(void *context, struct lane *lane)
{
    struct lanes *lanes = context;
    struct lanes_row *row = find(lanes, lane_member(lane));

    forget_stranger(lanes, lane);
    if (row == NULL) {
        lane_close(lane);
        return;
    }
    if (row->lane != NULL && row->lane != lane)
        lane_close(row->lane);
    row->lane = lane;
    row->up = true;
    row->tries = 0;
    row->wait_ms = LANES_WAIT_MIN_MS;
    row->due_ns = UINT64_MAX;
    log_info("messages to node %" PRIu32 " use a direct connection",
             row->member.node);
    set_moved(lanes);
}

static void on_message(void *context, struct lane *lane, const uint8_t *bytes,
                       size_t len)
{
    const struct lanes *lanes = context;

    lanes->events.deliver(lanes->events.context, lane_member(lane), bytes, len);
}

static void on_closed(void *context, struct lane *lane, const char *why)
{
    struct lanes *lanes = context;
    struct lanes_row *row = find(lanes, lane_member(lane));

    forget_stranger(lanes, lane);
    if (row != NULL && row->lane == lane) {
        if (row->up)
            log_info("messages to node %" PRIu32 " go through Corosync: the "
                     "connection ended: %s",
                     row->member.node, why);
        else
            log_debug("no connection with node %" PRIu32 ": %s",
                      row->member.node, why);
        row->lane = NULL;
        row->up = row->used = false;
        set_moved(lanes);
        try_later(lanes, row);
    }
    lane_close(lane);
}

/* ---- events of the helper ---- */

static void say_word(struct lanes *lanes, bool asks)
{
    struct buf word = {0};

    buf_u8(&word, WORD_KIND);
    buf_u8(&word, WORD_VERSION);
    buf_u8(&word, asks);
    buf_u16(&word, lanes->port);
    buf_bytes(&word, lanes->self.secret, SEAL_KEY);
    lanes->events.say(lanes->events.context, word.data, word.len);
    buf_free(&word);
}

static void on_port(void *context, uint16_t port)
{
    struct lanes *lanes = context;

    lanes->port = port;
    say_word(lanes, true);
}

/* The oldest one is closed if all places are taken. */
static void on_in(void *context, int fd)
{
    struct lanes *lanes = context;
    struct lane **strangers = lanes->strangers;

    if (strangers[STRANGERS - 1] != NULL)
        lane_close(strangers[STRANGERS - 1]);
    for (size_t i = STRANGERS - 1; i > 0; i--)
        strangers[i] = strangers[i - 1];
    strangers[0] =
        lane_new(lanes->loop, fd, &lanes->self, NULL, &lanes->lane_events);
}

/* The row that an answer of the helper refers to. */
static struct lanes_row *find_port(const struct lanes *lanes, uint32_t node,
                                   uint16_t port)
{
    for (size_t i = 0; i < lanes->count; i++) {
        const struct lanes_row *row = &lanes->rows[i];
        if (row->member.node == node && row->told && row->port == port &&
            row->lane == NULL)
            return &lanes->rows[i];
    }
    return NULL;
}

static void on_out(void *context, uint32_t node, uint16_t port, int fd)
{
    struct lanes *lanes = context;
    struct lanes_row *row = find_port(lanes, node, port);

    if (row == NULL)
        close(fd);
    else
        row->lane = lane_new(lanes->loop, fd, &lanes->self, &row->member,
                             &lanes->lane_events);
}

static void on_none(void *context, uint32_t node, uint16_t port,
                    const char *why)
{
    struct lanes *lanes = context;
    struct lanes_row *row = find_port(lanes, node, port);

    if (row == NULL)
        return;
    log_debug("cannot connect to port %u of node %" PRIu32 ": %s", port, node,
              why);
    try_later(lanes, row);
}

static void on_deaf(void *context, const char *why)
{
    struct lanes *lanes = context;

    log_warn_seldom(&lanes->deaf,
                    "cannot listen for other replicas at %s: writes are "
                    "slower; choose another lane_port",
                    why);
}

/* ---- membership ---- */

void lanes_on_members(struct lanes *lanes, const struct core_member *list,
                      size_t count)
{
    struct lanes_row *rows = NULL, *old = lanes->rows;
    size_t kept = 0, before = lanes->count;
    bool somebody_new = false;

    if (lanes->loop == NULL)
        return;
    if (count > 0)
        rows = mem_calloc(count, sizeof(*rows));
    for (size_t i = 0; i < count; i++) {
        if (is_same(list[i], lanes->self.member))
            continue;
        const struct lanes_row *known = find(lanes, list[i]);
        const struct lanes_row fresh = {.member = list[i],
                                        .wait_ms = LANES_WAIT_MIN_MS,
                                        .due_ns = UINT64_MAX};
        somebody_new = somebody_new || known == NULL;
        rows[kept++] = known != NULL ? *known : fresh;
    }
    lanes->rows = rows;
    lanes->count = kept;
    for (size_t i = 0; i < before; i++) {
        if (old[i].lane == NULL || find(lanes, old[i].member) != NULL)
            continue;
        lane_close(old[i].lane);
        lanes->moved = lanes->moved || old[i].up;
    }
    free(old);
    set_timer(lanes);
    if (somebody_new && lanes->port != 0)
        say_word(lanes, true);
}

bool lanes_on_word(struct lanes *lanes, struct core_member sender,
                   const uint8_t *bytes, size_t len)
{
    struct cursor cursor = cursor_make(bytes, len);
    struct lanes_row *row = find(lanes, sender);

    if (row != NULL && row->up)
        lane_note_running(row->lane, clock_monotonic_ns());
    if (cursor_u8(&cursor) != WORD_KIND)
        return false;
    if (cursor_u8(&cursor) != WORD_VERSION || lanes->loop == NULL)
        return true;
    bool asks = cursor_u8(&cursor) != 0;
    uint16_t port = cursor_u16(&cursor);
    const uint8_t *secret = cursor_bytes(&cursor, SEAL_KEY);
    if (row == NULL || secret == NULL)
        return true;
    row->port = port;
    memcpy(row->secret, secret, SEAL_KEY);
    row->told = true;
    if (row->lane == NULL) {
        row->wait_ms = LANES_WAIT_MIN_MS;
        try_later(lanes, row);
    }
    if (asks && lanes->port != 0)
        say_word(lanes, false);
    return true;
}

/* ---- messages ---- */

enum lanes_reached lanes_send(struct lanes *lanes, uint32_t node,
                              const void *bytes, size_t len)
{
    uint64_t now_ns = clock_monotonic_ns();
    size_t fits = 0, addressed = 0, reached = 0;
    bool changed = false;

    for (size_t i = 0; i < lanes->count; i++) {
        struct lanes_row *row = &lanes->rows[i];
        bool fit = row->lane != NULL && lane_is_fit(row->lane, now_ns);
        changed = changed || fit != row->used;
        row->used = fit;
        fits += fit;
        if (node != 0 && node != row->member.node)
            continue;
        addressed++;
        reached += fit;
        if (fit)
            lane_send(row->lane, bytes, len);
    }
    if (changed)
        set_moved(lanes);
    if (reached > 0 && lanes->look_ns == UINT64_MAX) {
        lanes->look_ns = now_ns + LANE_PATIENCE_MS * 1000000ull;
        set_timer(lanes);
    }
    if (addressed == 0) /* it is for this node, or for one that has left */
        return fits > 0 ? LANES_ALL : LANES_NOBODY;
    if (reached == 0)
        return LANES_NOBODY;
    return reached < addressed ? LANES_SOME : LANES_ALL;
}

bool lanes_are_slow(const struct lanes *lanes, uint32_t node)
{
    size_t needed = (lanes->count + 1) / 2, used = 0, quick = 0;

    for (size_t i = 0; i < lanes->count; i++) {
        const struct lanes_row *row = &lanes->rows[i];
        if (node != 0 && node != row->member.node)
            continue;
        used += row->used;
        quick += row->used && lane_unsent(row->lane) <= LANES_PACE;
    }
    return quick < (needed < used ? needed : used);
}

size_t lanes_count(const struct lanes *lanes, size_t *others)
{
    size_t ready = 0;

    for (size_t i = 0; i < lanes->count; i++)
        ready += lanes->rows[i].up;
    *others = lanes->count;
    return ready;
}

void lanes_announce(struct lanes *lanes)
{
    say_word(lanes, false);
}

bool lanes_drain(struct lanes *lanes)
{
    bool empty = true;

    /* A message may change the rows: CPG's list comes by another way. */
    for (size_t i = 0; i < lanes->count; i++) {
        if (lanes->rows[i].lane != NULL && !lane_drain(lanes->rows[i].lane))
            empty = false;
    }
    return empty;
}

/* ---- start and end ---- */

void lanes_prepare(struct lanes *lanes, uint16_t port)
{
    int rc = laneio_start(&lanes->laneio, port);

    if (rc != 0)
        log_warn("messages to other replicas go through Corosync: "
                 "hotwarm-lanes cannot start: %s",
                 strerror(rc));
}

void lanes_begin(struct lanes *lanes, qb_loop_t *loop, uint32_t node)
{
    if (lanes->laneio.fd == 0)
        return;
    if (!seal_random(lanes->self.secret)) {
        log_warn("messages to other replicas go through Corosync: cannot get "
                 "random numbers");
        return;
    }
    lanes->loop = loop;
    lanes->look_ns = UINT64_MAX;
    lanes->self.member =
        (struct core_member){.node = node, .pid = (uint32_t)getpid()};
    lanes->lane_events = (struct lane_events){.secret = on_secret,
                                              .ready = on_ready,
                                              .message = on_message,
                                              .closed = on_closed,
                                              .context = lanes};
    lanes->laneio.events = (struct laneio_events){.port = on_port,
                                                  .in = on_in,
                                                  .out = on_out,
                                                  .none = on_none,
                                                  .deaf = on_deaf,
                                                  .context = lanes};
    lanes->timer = (struct clock_timer){.fire = on_timer, .context = lanes};
    laneio_begin(&lanes->laneio, loop);
}

void lanes_close(struct lanes *lanes)
{
    if (lanes->loop == NULL)
        return;
    clock_timer_stop(&lanes->timer);
    for (size_t i = 0; i < lanes->count; i++) {
        if (lanes->rows[i].lane != NULL)
            lane_close(lanes->rows[i].lane);
    }
    for (size_t i = 0; i < STRANGERS; i++) {
        if (lanes->strangers[i] != NULL)
            lane_close(lanes->strangers[i]);
    }
    free(lanes->rows);
    laneio_close(&lanes->laneio);
    lanes->loop = NULL;
}
