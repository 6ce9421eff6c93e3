#include "tests/sim/load.h"

#include <stdio.h>

static void next(struct world *world, enum sched_kind kind, uint64_t low_ms,
                 uint64_t high_ms)
{
    sched_add(&world->sched,
              rng_range(&world->rng_load, low_ms * 1000, high_ms * 1000) *
                  SIM_US,
              (struct sched_event){.kind = kind});
}

void load_open(struct world *world)
{
    next(world, SCHED_LOAD, 50, 200);
    next(world, SCHED_PACEMAKER, 100, 500);
}

static bool able(const struct world *world, const struct node *node)
{
    return node->core != NULL && !node->stopping &&
           node->paused_until <= world->sched.now;
}

static unsigned session_of(struct world *world, struct node *node)
{
    if (node->session_life != node->life + 1) {
        node->session_life = node->life + 1;
        for (unsigned i = 0; i < 2; i++)
            node->sessions[i] =
                clients_session(&world->clients, node->index, node->life);
    }
    return node->sessions[rng_pick(&world->rng_load, 2)];
}

static unsigned filler(struct rng *rng)
{
    if (rng_chance(rng, 30))
        return (unsigned)rng_range(rng, 700, 1600); /* more than a batch */
    return rng_chance(rng, 300) ? (unsigned)rng_range(rng, 50, 300) : 0;
}

/* Looks at a key as WATCH does, or takes what was seen when it was looked at
 * last, by whoever. */
static uint64_t watch(struct world *world, const struct node *node,
                      unsigned key)
{
    uint64_t *watched = &world->watched[key];
    char name[16];
    int len = snprintf(name, sizeof name, "k%u", key);

    if (rng_chance(&world->rng_load, 700))
        *watched = core_changed(node->core, name, (size_t)len);
    return *watched;
}

uint64_t load_write(struct world *world, struct node *node)
{
    struct rng *rng = &world->rng_load;
    struct op op = {.node = node->index};
    unsigned draw = rng_pick(rng, 100);

    op.session = session_of(world, node);
    if (draw < 35) {
        op.kind = OP_INCR;
        op.key = CLIENTS_KEYS + op.session;
    } else if (draw < 50) {
        op.kind = OP_PUSH;
        op.key = rng_pick(rng, JOBS_LISTS);
    } else if (draw >= 85) {
        op.kind = OP_SWAP;
        op.key = rng_pick(rng, CLIENTS_KEYS);
        op.watched = watch(world, node, op.key);
    } else {
        op.kind = draw < 60 ? OP_SET_EXPIRING : OP_SET;
        op.key = rng_pick(rng, CLIENTS_KEYS);
        op.filler = filler(rng);
        if (op.kind == OP_SET_EXPIRING)
            op.wait_ms = (unsigned)rng_range(rng, 1, 300);
    }
    return world_request(world, &op);
}

/* Most end by themselves before the world does; the others' clients leave. */
static void load_pop(struct world *world, struct node *node)
{
    struct rng *rng = &world->rng_load;
    struct op op = {.node = node->index, .kind = OP_POP};

    op.session = session_of(world, node);
    op.key = rng_pick(rng, JOBS_LISTS);
    op.wait_ms = rng_chance(rng, 200) ? 0 : (unsigned)rng_range(rng, 1, 1500);
    world_request(world, &op);
}

void load_wait(struct world *world, struct node *node, unsigned disks,
               unsigned wait_ms)
{
    struct op op = {
        .node = node->index, .kind = OP_WAIT, .key = disks, .wait_ms = wait_ms};

    op.session = session_of(world, node);
    op.watched = world->clients.sessions[op.session].answered_seq;
    world_request(world, &op);
}

static bool may_leave(const struct world *world, const struct op *op)
{
    return (op->kind == OP_POP || op->kind == OP_WAIT) &&
           op->state == OP_OPEN && !op->gone &&
           able(world, &world->nodes[op->node]);
}

void load_leave(struct world *world)
{
    size_t end =
        world->probe_at != 0 ? world->laws.probe_from : world->clients.count;

    for (size_t i = world->clients.first_open; i < end; i++) {
        struct op *op = &world->clients.ops[i];
        if (op->wait_ms == 0 && may_leave(world, op) &&
            world->verdict.law == NULL)
            world_leave(world, op);
    }
}

/* Any of the last requests, if it waits. */
static void leave_one(struct world *world)
{
    size_t count = world->clients.count;
    size_t back = rng_pick(&world->rng_load, 20);

    if (back < count && may_leave(world, &world->clients.ops[count - 1 - back]))
        world_leave(world, &world->clients.ops[count - 1 - back]);
}

uint64_t load_read(struct world *world, struct node *node)
{
    struct rng *rng = &world->rng_load;
    struct op op = {.node = node->index};

    op.session = session_of(world, node);
    op.kind = rng_chance(rng, 150) ? OP_GET_LOCAL : OP_GET;
    op.key = rng_chance(rng, 200)
                 ? CLIENTS_KEYS + rng_pick(rng, world->clients.session_count)
                 : rng_pick(rng, CLIENTS_KEYS);
    op.brief = op.key < CLIENTS_KEYS && rng_chance(rng, 400);
    return world_request(world, &op);
}

/* Mostly where writes are taken; sometimes anywhere. */
static struct node *choose_node(struct world *world)
{
    unsigned first = rng_pick(&world->rng_load, world->count);
    bool anywhere = rng_chance(&world->rng_load, 120);

    for (unsigned i = 0; i < world->count; i++) {
        struct node *node = &world->nodes[(first + i) % world->count];
        if (able(world, node) && (anywhere || node->status.open))
            return node;
    }
    return NULL;
}

/* Writes and reads that a client sends before it has any answer. */
static void load_pipeline(struct world *world, struct node *node)
{
    struct rng *rng = &world->rng_load;
    uint32_t life = node->life;

    world_hold(node);
    for (unsigned left = 2 + rng_pick(rng, 12);
         left > 0 && node->life == life && world->verdict.law == NULL; left--) {
        if (rng_chance(rng, 500))
            load_write(world, node);
        else
            load_read(world, node);
    }
    if (node->life == life && node->holding && world->verdict.law == NULL)
        world_settle(world, node);
}

void load_tick(struct world *world)
{
    struct node *node = choose_node(world);
    struct rng *rng = &world->rng_load;
    unsigned burst = rng_chance(rng, 250) ? 1 + rng_pick(rng, 5) : 1;
    uint32_t life = node == NULL ? 0 : node->life;

    if (world->healing)
        return;
    next(world, SCHED_LOAD, 10, 110);
    if (node != NULL && world->clients.open < 50 && rng_chance(rng, 100)) {
        load_pipeline(world, node);
        return;
    }
    if (node != NULL && burst > 1)
        world_hold(node);
    while (node != NULL && burst-- > 0 && able(world, node) &&
           node->life == life && world->verdict.law == NULL) {
        if (world->clients.open > 60)
            break;
        if (rng_chance(rng, 700))
            load_write(world, node);
        else if (rng_chance(rng, 600))
            load_read(world, node);
        else if (rng_chance(rng, 700))
            load_pop(world, node);
        else
            load_wait(world, node, rng_pick(rng, world->voters + 1),
                      rng_pick(rng, 4) * 300);
    }
    if (node != NULL && node->life == life && node->holding &&
        world->verdict.law == NULL)
        world_settle(world, node);
    if (world->verdict.law == NULL && rng_chance(rng, 150))
        leave_one(world);
}

static uint64_t ask(struct world *world, struct node *node, enum op_kind kind)
{
    struct op op = {.node = node->index, .kind = kind};

    return world_request(world, &op);
}

static unsigned promoted_count(const struct world *world)
{
    unsigned count = 0;

    for (unsigned i = 0; i < world->count; i++) {
        const struct node *node = &world->nodes[i];
        /* One that was cut off is lost to Pacemaker's majority. Of one that the
         * log has replaced it does not always hear: here never. */
        count += able(world, node) &&
                 (node->status.open || node->status.replaced ||
                  node->status.resuming) &&
                 net_quorate(&world->net, i);
    }
    return count;
}

static struct node *best_node(struct world *world)
{
    struct node *best = NULL;
    unsigned first = rng_pick(&world->rng_load, world->count);

    for (unsigned i = 0; i < world->count; i++) {
        struct node *node = &world->nodes[(first + i) % world->count];
        if (able(world, node) && node->status.score > 0 &&
            node->status.quorate && !node->status.promoted &&
            !node->status.resuming &&
            (best == NULL || node->status.score > best->status.score))
            best = node;
    }
    return best;
}

/* One that Pacemaker takes for promoted and that is offered no more: first one
 * that the log has replaced, which is demoted whoever else there is. */
static struct node *unoffered_node(struct world *world)
{
    struct node *open = NULL;

    for (unsigned i = 0; i < world->count; i++) {
        struct node *node = &world->nodes[i];
        if (!able(world, node) || node->status.score != 0 ||
            !net_quorate(&world->net, i))
            continue;
        if (node->status.replaced)
            return node;
        if (node->status.open)
            open = node;
    }
    return open;
}

/* What Pacemaker should not do, and sometimes does. */
static void mischief(struct world *world)
{
    struct rng *rng = &world->rng_load;
    struct node *node = &world->nodes[rng_pick(rng, world->count)];
    struct node *other = &world->nodes[rng_pick(rng, world->count)];

    if (rng_chance(rng, 400)) {
        if (able(world, node))
            ask(world, node, OP_PROMOTE);
        if (able(world, other) && other != node && world->verdict.law == NULL)
            ask(world, other, OP_PROMOTE);
    } else if (able(world, node) && node->status.promoted) {
        ask(world, node, OP_DEMOTE);
        if (able(world, other) && other != node && world->verdict.law == NULL &&
            rng_chance(rng, 600))
            ask(world, other, OP_PROMOTE);
    } else if (able(world, node) && node->connected) {
        ask(world, node, OP_LEAVE);
        /* What does not stop in time is killed. */
        sched_add(&world->sched, 2 * SIM_S,
                  (struct sched_event){.kind = SCHED_CRASH,
                                       .node = node->index,
                                       .life = node->life,
                                       .a = 100 * SIM_MS});
    }
}

void load_pacemaker(struct world *world)
{
    struct rng *rng = &world->rng_load;
    struct node *best, *other;

    next(world, SCHED_PACEMAKER, 100, 400);
    if (!world->healing && rng_chance(rng, faults_mischief(world))) {
        mischief(world);
        return;
    }
    best = best_node(world);
    other = unoffered_node(world);
    if (other != NULL && (best != NULL || other->status.replaced))
        ask(world, other, OP_DEMOTE);
    if (best != NULL && world->verdict.law == NULL &&
        promoted_count(world) < world->promoted_wanted)
        ask(world, best, OP_PROMOTE);
}
