#include "tests/database/residents.h"

#include <string.h>

static struct resident {
    enum failover_order order;
    bool guarded, taken, has_role;
    bool held_at_step, verified; /* without a lapse since */
    struct failover_lease lease;
} residents[NODES];

static const struct node *holder;
static uint64_t overtaken;

static struct resident *resident_of(const struct node *node)
{
    return &residents[node - cluster.nodes];
}

void residents_reset(void)
{
    memset(residents, 0, sizeof residents);
    holder = NULL;
    overtaken = 0;
}

void residents_end(const struct node *node)
{
    *resident_of(node) = (struct resident){.order = FAILOVER_KEEP};
}

/* --- the lease --- */

static unsigned count_voters(void)
{
    unsigned voters = 0;

    for (unsigned i = 0; i < servers_count; i++)
        voters += cluster_has(&cluster.nodes[i]);
    return voters;
}

static bool renews(const struct node *node)
{
    return resident_of(node)->order == FAILOVER_HOLD ||
           resident_of(node)->order == FAILOVER_PROBE;
}

static bool take(const struct node *node)
{
    if (!cluster_has(node) || 2 * count_voters() <= servers_count)
        return false;
    if (holder != NULL && holder != node) {
        if (cluster_has(holder) && renews(holder) && !model_is_unlucky(4))
            return false;
        resident_of(holder)->verified = false;
        resident_of(holder)->held_at_step = false;
    }
    holder = node;
    return true;
}

/* The beginning of a step, which waits for no other action. */
static void verify(const struct node *node)
{
    const struct record *record = &cluster.record;
    struct resident *resident = resident_of(node);

    if (resident->order == FAILOVER_HOLD && record_is_leased(record) &&
        !record->ending && strcmp(record->primary, node->server->name) == 0)
        resident->verified = true;
}

bool residents_tend(struct node *node)
{
    struct resident *resident = resident_of(node);

    if (!node->server->runs)
        return false;
    if (renews(node) && take(node)) {
        verify(node);
        resident->guarded = resident->guarded || resident->verified;
    }
    if (resident->order == FAILOVER_WATCH && node->job == JOB_NONE &&
        !node->unwanted && take(node))
        resident->taken = true;
    return resident->taken || model_chance(2) == 0;
}

/* --- a step --- */

static bool take_again(void *context)
{
    bool held;

    model_others();
    held = take(context);
    model_others();
    return held;
}

static void assume_role(void *context)
{
    resident_of(context)->has_role = true;
    model_others();
}

static bool pause_for_others(void *context)
{
    (void)context;
    model_others();
    return model_chance(8) > 0;
}

static bool linger(void *context, const char *primary)
{
    struct resident *resident = resident_of(context);

    (void)primary;
    resident->order = FAILOVER_IDLE;
    resident->guarded = resident->verified = false;
    return pause_for_others(context);
}

enum failover_result residents_step(struct node *node)
{
    struct resident *resident = resident_of(node);

    resident->lease = (struct failover_lease){
        .managed = !model_is_unlucky(50),
        .wanted = true,
        .backed = holder == node && 2 * (count_voters() - 1) > servers_count,
        .guarded = resident->guarded,
        .taken = resident->taken,
        .has_role = resident->has_role,
        .take = take_again,
        .assume_role = assume_role,
        .pause = pause_for_others,
        .linger = linger,
        .context = node};
    resident->taken = false;
    resident->held_at_step = holder == node;
    return failover_step(&node->failover, node->promoted, &resident->lease);
}

void residents_note_role(const struct node *node)
{
    struct resident *resident = resident_of(node);

    resident->has_role =
        failover_has_role(&node->failover, node->promoted, resident->has_role);
}

void residents_obey(struct node *node)
{
    struct resident *resident = resident_of(node);
    enum failover_order order;
    struct record record;

    if (node->failover.store->read(node, &record) != 0)
        return;
    order = failover_order(&node->failover, &record, &resident->lease);
    model_others();
    if (order == FAILOVER_KEEP)
        return;
    resident->order = order;
    resident->verified = order == FAILOVER_HOLD && resident->held_at_step;
    if (order != FAILOVER_HOLD && order != FAILOVER_BARRED)
        resident->guarded = false;
}

/* Pacemaker may then choose another node. */
bool residents_hand_over(struct node *node)
{
    const char *next = servers[model_chance(servers_count)].name;
    bool demoted = false;

    if (!cluster.fast || !failover_drain(&node->failover, next, &demoted))
        return false;
    if (node->server->open && !node->server->by_hand)
        servers_broken = "a primary serves after it has named its successor";
    model_say("%s hands over to %s", node->server->name, next);
    resident_of(node)->has_role = false;
    failover_hand_over(&node->failover, next);
    return demoted;
}

/* --- the law --- */

void residents_note_overtaken(uint64_t term)
{
    overtaken = term;
}

void residents_check(void)
{
    for (unsigned i = 0; i < servers_count && overtaken > 0; i++) {
        if (servers[i].runs && servers[i].open && !servers[i].by_hand &&
            servers[i].author == overtaken &&
            (!residents[i].guarded || residents[i].verified))
            servers_broken = "a primary serves beside its successor";
    }
}
