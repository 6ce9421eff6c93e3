#include "tests/database/half_faults.h"

#include <limits.h>

#include "tests/database/residents.h"

enum { STEPS = 2000 };

static struct machine *primary;
static uint64_t term;

static struct machine *node_named(const char *name)
{
    return &cluster.nodes[servers_find(name)];
}

static struct machine *next_node(void)
{
    return &cluster
                .nodes[(size_t)(primary - cluster.nodes + 1) % servers_count];
}

static bool has_moved(void)
{
    return cluster.record.term > term;
}

static bool has_successor(void)
{
    return cluster.record.ending;
}

static bool primary_admits_clients(void)
{
    return !cluster.record.ending && residents_admit_clients(primary);
}

static void stall_all(bool stalled)
{
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].stalled = stalled;
}

/* Only a node that serves holds the lease, and only one that can serve takes it. */
static const char *all_but_one_stall(void)
{
    struct machine *well = next_node();

    stall_all(true);
    well->stalled = false;
    if (!cluster_await(has_moved))
        return "a primary that cannot serve keeps the lease";
    return node_named(cluster.record.primary) == well
               ? NULL
               : "a standby that cannot serve takes the lease";
}

static bool has_reported(void)
{
    return record_is_final(
        &cluster.record,
        record_get(&cluster.record, next_node()->server->name));
}

/* The other standbys seem well, but do not claim, so the primary stays. */
static const char *standby_restarts(void)
{
    if (cluster.policy.acks + 2 > servers_count)
        return NULL;
    cluster_halt(next_node());
    for (unsigned i = 0; i < servers_count; i++) {
        struct machine *node = &cluster.nodes[i];

        node->hangs = node != primary && node != next_node();
        node->stalled = !node->hangs;
    }
    cluster_await(has_reported);
    cluster_steps(STEPS);
    return has_reported() ? NULL
                          : "a standby begins to follow a primary that stalls";
}

static const char *all_stall(void)
{
    stall_all(true);
    cluster_steps(STEPS);
    if (has_moved() || has_successor())
        return "a stall of all nodes moves the primary";
    return cluster_await(primary_admits_clients)
               ? standby_restarts()
               : "a lease that nobody takes does not return";
}

/* The primary misses its lease, and returns when a standby has claimed it and hangs. */
static bool lose_lease_to_hanging_successor(void)
{
    struct machine *successor;

    primary->paused = UINT_MAX;
    if (!cluster_await(has_successor))
        return false;
    successor = node_named(record_successor(&cluster.record));
    successor->stalled = successor->hangs = true;
    primary->paused = 0;
    return true;
}

/* With failover=fenced, the primary would simply go on. */
static const char *back_to_primary(void)
{
    /* Otherwise the other standbys can do without the one that hangs. */
    if (cluster.policy.acks > 1)
        return NULL;
    return lose_lease_to_hanging_successor() &&
                   cluster_await(primary_admits_clients) && cluster_serves() &&
                   !has_moved()
               ? NULL
               : "a healthy primary stays shut out by a successor that hangs";
}

static const char *on_to_next_standby(void)
{
    primary->stalled = true;
    return lose_lease_to_hanging_successor() && cluster_await(has_moved)
               ? NULL
               : "a successor that hangs does not give way to the next";
}

/* Its term has only just begun. */
static const char *lose_new_primary(struct machine *target)
{
    if (!cluster_await(has_moved) ||
        !record_is_primary(&cluster.record, target->server->name))
        return NULL;
    term = cluster.record.term;
    cluster_cut_power(target);
    return cluster_await(has_moved)
               ? NULL
               : "a move whose target opens and fails waits for the fencing";
}

/* The old primary has handed over, and its successor hangs or is gone. */
static const char *target_fails(void)
{
    struct machine *target;

    if (cluster.policy.acks + 2 > servers_count)
        return NULL;
    cluster.fencing = false;
    primary->unwanted = true;
    cluster_await(has_successor);
    primary->unwanted = false;
    /* The model has made a move without a handover. */
    if (has_moved() || *record_successor(&cluster.record) == '\0' ||
        record_awaits_lease(&cluster.record))
        return NULL;
    cluster.fencing = true;
    target = node_named(record_successor(&cluster.record));
    if (model_chance(2) == 0)
        return lose_new_primary(target);
    if (model_chance(2) == 0)
        cluster_cut_power(target);
    else
        target->stalled = target->hangs = true;
    return cluster_await(has_moved)
               ? NULL
               : "a move whose target fails waits for the fencing";
}

static const char *crash_without_lease(void)
{
    primary->disabled = true;
    cluster_crash(primary);
    const bool moved = cluster_await(has_moved);

    primary->disabled = false;
    return moved ? NULL
                 : "a crash of a primary without a lease waits for Pacemaker";
}

/* With one of three nodes down, the successor has no lease. */
static const char *successor_crashes(void)
{
    if (servers_count != 3 || cluster.policy.strict)
        return NULL;
    cluster_cut_power(primary);
    cluster_await(has_moved);
    cluster_steps(STEPS);
    primary = node_named(cluster.record.primary);
    term = cluster.record.term;
    return crash_without_lease();
}

/* As in standby mode, it has reported, and is still a member. */
static const char *standby_has_left(void)
{
    if (servers_count != 3 || cluster.policy.strict || cluster.policy.acks > 1)
        return NULL;
    cluster.fencing = false;
    next_node()->disabled = true;
    cluster_await(has_reported);
    cluster_cut_power(next_node());
    next_node()->disabled = false;
    cluster.fencing = true;
    cluster_steps(STEPS);
    return crash_without_lease();
}

/* The successor waits for a standby, whose restart Pacemaker announces to the primary. */
static const char *stop_is_announced(void)
{
    const unsigned acks = cluster.record.acks;

    if (servers_count != 3 || acks > 1)
        return NULL;
    while (primary->job != JOB_NONE)
        cluster_steps(1);
    primary->paused = UINT_MAX;
    next_node()->disabled = true;
    cluster_halt(next_node());
    cluster_await(has_successor);
    cluster_steps(STEPS);
    primary->paused = 0;
    cluster.policy.leaving = next_node()->server->name;
    cluster_release(primary);
    cluster.policy.leaving = NULL;
    next_node()->disabled = false;
    return cluster.record.acks == acks
               ? NULL
               : "a primary goes on alone while it is being replaced";
}

/* --- defects --- */

static void spoil_all_but(const struct machine *sound, bool unserving)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (&cluster.nodes[i] != sound)
            cluster.nodes[i].defects = (struct health_defects){
                .unready = {true}, .unserving = unserving};
    }
    cluster_steps(STEPS);
}

static const char *one_standby_is_sound(void)
{
    spoil_all_but(next_node(), false);
    primary->stalled = true;
    return cluster_await(has_moved) &&
                   node_named(cluster.record.primary) == next_node()
               ? NULL
               : "the only standby without a defect does not take over";
}

static const char *no_standby_is_sound(void)
{
    spoil_all_but(primary, false);
    primary->stalled = true;
    return cluster_await(has_moved)
               ? NULL
               : "a defect of all standbys blocks the failover";
}

static const char *primary_refuses_clients(void)
{
    cluster.fencing = false;
    primary->resigns_term = term;
    spoil_all_but(NULL, true);
    if (has_moved() || !primary->offers)
        return "a primary gives way to a standby that cannot serve either";
    next_node()->defects = (struct health_defects){.unserving = false};
    return cluster_await(has_moved)
               ? NULL
               : "a primary that refuses its clients stays";
}

const char *half_faults_try(uint64_t number)
{
    static const char *(*const situations[])(void) = {
        all_but_one_stall,       all_stall,
        back_to_primary,         on_to_next_standby,
        one_standby_is_sound,    no_standby_is_sound,
        primary_refuses_clients, target_fails,
        successor_crashes,       standby_has_left,
        stop_is_announced};
    size_t which = number % (sizeof situations / sizeof situations[0]);

    primary = cluster_promoted();
    term = cluster.record.term;
    cluster.fencing = true;
    model_say("--- half fault %zu: primary %s", which, primary->server->name);
    return situations[which]();
}
