/* The lanes of one replica, with the input as CPG and as the network (lanes.h):
 *
 *      a member's real lane --> changed, cut, repeated --> struct lanes
 *                           <------------------------------
 *
 * A message is delivered only from a listed member that has announced its true secret,
 * once, in order, and with no byte changed up to its end. An undisturbed lane delivers
 * all. The loop never runs, so no timer fires. The keys differ from run to run. */
#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/lanes.h"
#include "lib/mem.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/lanes.h"

enum {
    NODE = 2,
    MEMBERS = 3,
    WAYS = 12, /* more than the replica keeps strangers */
    MESSAGES = 16,
    STEPS_MAX = 200
};

/* Two of one node, as after a restart. */
static const struct core_member members[MEMBERS] = {{1, 10}, {3, 30}, {3, 31}};

/* A connection. */
struct way {
    struct world *world;
    size_t member;
    struct lane_self self;
    struct lane_events events;
    struct lane *lane; /* the member's; NULL: it has ended */
    bool open;
    int near, far;      /* sockets to the replica, and to the member */
    struct buf sent;    /* by the member */
    struct buf changed; /* the same, with flipped bits */
    size_t next;        /* of these, to be passed */
    struct buf passed;  /* to the replica */
    size_t lengths[MESSAGES], ends[MESSAGES]; /* ends: in `sent` */
    size_t count, delivered;
};

struct world {
    qb_loop_t *loop;
    struct lanes lanes;
    struct cursor input;
    struct way ways[WAYS];
    struct way *current;
    size_t listed; /* a bit for each member */
    bool announced[MEMBERS];
};

/* ---- the replica ---- */

static bool is_intact(const struct way *way, size_t end)
{
    return way->passed.len >= end &&
           memcmp(way->passed.data, way->sent.data, end) == 0;
}

static void on_deliver(void *context, struct core_member sender,
                       const uint8_t *bytes, size_t len)
{
    const struct world *world = context;
    struct way *way = world->current;
    size_t at = way->delivered++;

    fuzz_check(sender.node == way->self.member.node);
    fuzz_check(sender.pid == way->self.member.pid);
    fuzz_check((world->listed >> way->member & 1) != 0);
    fuzz_check(world->announced[way->member]);
    fuzz_check(at < way->count && len == way->lengths[at]);
    fuzz_check(is_intact(way, way->ends[at]));
    fuzz_check(len == 0 ||
               (bytes[0] == at && memcmp(bytes, bytes + 1, len - 1) == 0));
}

static void on_say(void *context, const void *bytes, size_t len)
{
    struct lanes *lanes = &((struct world *)context)->lanes;

    fuzz_check(lanes_on_word(lanes, lanes->self.member, bytes, len));
}

static void replica_read(struct lanes *lanes)
{
    for (size_t i = 0; i < sizeof lanes->strangers / sizeof(struct lane *);
         i++) {
        while (lanes->strangers[i] != NULL && !lane_drain(lanes->strangers[i]))
            ;
    }
    while (!lanes_drain(lanes))
        ;
}

/* ---- the members ---- */

static const uint8_t *on_secret(void *context, struct core_member who)
{
    (void)who;
    return ((struct way *)context)->world->lanes.self.secret;
}

static void on_ready(void *context, struct lane *lane)
{
    (void)context;
    fuzz_check(lane_member(lane).node == NODE);
}

static void on_message(void *context, struct lane *lane, const uint8_t *bytes,
                       size_t len)
{
    const struct way *way = context;

    (void)lane, (void)bytes, (void)len;
    fuzz_check((way->world->listed >> way->member & 1) != 0);
}

static void on_closed(void *context, struct lane *lane, const char *why)
{
    fuzz_check(why[0] != '\0');
    lane_close(lane);
    ((struct way *)context)->lane = NULL;
}

/* ---- the network ---- */

/* The member gets what the replica has sent; its own bytes are then under way. */
static void way_settle(struct way *way)
{
    uint8_t bytes[16 * 1024];
    ssize_t len;

    if (!way->open)
        return;
    while ((len = recv(way->near, bytes, sizeof bytes, 0)) > 0) {
        if (send(way->far, bytes, (size_t)len, MSG_NOSIGNAL) == len)
            lane_drain(way->lane);
    }
    if (len < 0 && errno == EAGAIN && way->delivered < way->count)
        fuzz_check(!is_intact(way, way->ends[way->delivered]));
    while ((len = recv(way->far, bytes, sizeof bytes, 0)) > 0) {
        buf_bytes(&way->sent, bytes, (size_t)len);
        buf_bytes(&way->changed, bytes, (size_t)len);
    }
}

static void way_pass(struct way *way, const uint8_t *bytes, size_t len)
{
    if (way->open && len > 0 &&
        send(way->near, bytes, len, MSG_NOSIGNAL) == (ssize_t)len)
        buf_bytes(&way->passed, bytes, len);
}

static void way_close(struct way *way)
{
    if (!way->open)
        return;
    if (way->lane != NULL)
        lane_close(way->lane);
    close(way->near);
    close(way->far);
    buf_free(&way->sent);
    buf_free(&way->changed);
    buf_free(&way->passed);
    *way = (struct way){.world = way->world, .member = way->member};
}

/* The replica's socket. `to`: as lane_new takes it, for the member's lane. */
static int way_open(struct way *way, const struct core_member *to)
{
    int near[2], far[2];

    way_close(way);
    fuzz_check(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, near) == 0);
    fuzz_check(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, far) == 0);
    way->open = true;
    way->near = near[0];
    way->far = far[0];
    way->self.member = members[way->member];
    memset(way->self.secret, STEP_SECRET, SEAL_KEY);
    way->events =
        (struct lane_events){on_secret, on_ready, on_message, on_closed, way};
    way->lane =
        lane_new(way->world->loop, far[1], &way->self, to, &way->events);
    return near[1];
}

/* ---- steps ---- */

static void step_members(struct way *way, size_t number)
{
    struct world *world = way->world;
    struct core_member list[MEMBERS + 1] = {world->lanes.self.member};
    size_t count = 1;

    for (size_t i = 0; i < MEMBERS; i++) {
        if ((number >> i & 1) != 0)
            list[count++] = members[i];
    }
    world->listed = number;
    lanes_on_members(&world->lanes, list, count);
}

/* From memory of exactly its size, so that a read beyond it is noticed. */
static void step_announce(struct way *way, size_t number)
{
    struct world *world = way->world;
    uint8_t secret[SEAL_KEY];
    size_t len;
    const uint8_t *bytes = fuzz_take(&world->input, number, &len);
    uint8_t *word = mem_calloc(len > 0 ? len : 1, 1);

    if (len > 0)
        memcpy(word, bytes, len);
    memset(secret, STEP_SECRET, sizeof secret);
    if (memmem(word, len, secret, sizeof secret) != NULL)
        world->announced[way->member] = true;
    fuzz_check(lanes_on_word(&world->lanes, members[way->member], word, len) ==
               (word[0] == 'L'));
    free(word);
}

static void step_accept(struct way *way, size_t number)
{
    struct lanes *lanes = &way->world->lanes;

    (void)number;
    lanes->laneio.events.in(lanes, way_open(way, &lanes->self.member));
}

static void step_connect(struct way *way, size_t number)
{
    struct lanes *lanes = &way->world->lanes;

    lanes->laneio.events.out(lanes, members[way->member].node, (uint16_t)number,
                             way_open(way, NULL));
}

static void step_send(struct way *way, size_t number)
{
    uint8_t message[UINT16_MAX];

    if (way->lane == NULL || !lane_is_ready(way->lane) ||
        way->count == MESSAGES)
        return;
    memset(message, (int)way->count, number);
    lane_send(way->lane, message, number);
    way_settle(way);
    way->lengths[way->count] = number;
    way->ends[way->count++] = way->sent.len;
}

static void step_answer(struct way *way, size_t number)
{
    static const uint8_t message[UINT16_MAX];

    lanes_send(&way->world->lanes, 0, message, number);
}

static void step_pass(struct way *way, size_t number)
{
    size_t left = way->changed.len - way->next;
    size_t len = number < left ? number : left;

    if (len > 0)
        way_pass(way, way->changed.data + way->next, len);
    way->next += len;
}

static void step_insert(struct way *way, size_t number)
{
    size_t len;
    const uint8_t *bytes = fuzz_take(&way->world->input, number, &len);

    way_pass(way, bytes, len);
}

static void step_flip(struct way *way, size_t number)
{
    size_t at = way->next + number / 8;

    if (at < way->changed.len)
        way->changed.data[at] ^= (uint8_t)(1u << number % 8);
}

static void step_seek(struct way *way, size_t number)
{
    way->next = number % (way->changed.len + 1);
}

static void step_hang_up(struct way *way, size_t number)
{
    (void)number;
    way_close(way);
}

static void (*const steps[STEPS])(struct way *way, size_t number) = {
    [STEP_MEMBERS] = step_members, [STEP_ANNOUNCE] = step_announce,
    [STEP_ACCEPT] = step_accept,   [STEP_CONNECT] = step_connect,
    [STEP_SEND] = step_send,       [STEP_ANSWER] = step_answer,
    [STEP_PASS] = step_pass,       [STEP_INSERT] = step_insert,
    [STEP_FLIP] = step_flip,       [STEP_SEEK] = step_seek,
    [STEP_HANG_UP] = step_hang_up,
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct world world = {.loop = qb_loop_create(),
                          .input = cursor_make(data, size)};
    struct lanes *lanes = &world.lanes;
    int helper[2];

    fuzz_check(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, helper) == 0);
    fuzz_check(clock_open(world.loop) == 0);
    lanes->laneio.fd = helper[1];
    lanes->events = (struct lanes_events){on_deliver, on_say, NULL, &world};
    lanes_begin(lanes, world.loop, NODE);
    lanes->laneio.events.port(lanes, 5000);
    for (size_t i = 0; i < WAYS; i++)
        world.ways[i] = (struct way){.world = &world, .member = i % MEMBERS};
    for (size_t n = 0; n < STEPS_MAX && cursor_left(&world.input) >= 4; n++) {
        size_t step = fuzz_below(&world.input, STEPS);
        world.current = &world.ways[fuzz_below(&world.input, WAYS)];
        steps[step](world.current, cursor_u16(&world.input));
        replica_read(lanes);
        for (size_t i = 0; i < WAYS; i++)
            way_settle(&world.ways[i]);
    }
    for (size_t i = 0; i < WAYS; i++)
        way_close(&world.ways[i]);
    lanes_close(lanes);
    close(helper[0]);
    qb_loop_destroy(world.loop);
    return 0;
}
