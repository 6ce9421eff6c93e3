/* A model of databases on several nodes, with the real failover.c and what it decides with.
 *
 *   model [--seeds N] [--first S] [--trace] [--hash] [--stop]
 *
 * --hash: see trace.h. --stop: at the first seed that breaks.
 *
 * A run has faults at random, then one of the situations of rules.c, then the loss of the
 * primary for good. Every third run has failover=fast, with takeovers and false alarms instead.
 * It fails when a law of servers.c is broken, or when not all is well some
 * time after each of these. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/rules/override.h"
#include "tests/database/cluster.h"
#include "tests/database/delays.h"
#include "tests/database/half_faults.h"
#include "tests/database/residents.h"
#include "tests/database/rules.h"
#include "tests/database/trace.h"

enum { STEPS = 3000 };

/* The one question that faults alone may raise. The answer that loses nothing is the node
 * with the most writes. */
static bool becomes_well_with_people(void)
{
    const struct database_server *best = NULL;

    if (cluster_becomes_well())
        return true;
    if (strstr(cluster.question, "restarted and may have lost") == NULL)
        return false;
    for (unsigned i = 0; i < servers_count; i++) {
        const struct record_node *node =
            record_get(&cluster.record, servers[i].name);

        if (cluster_has(&cluster.nodes[i]) && node != NULL && !node->diverged &&
            (best == NULL || servers[i].len > best->len))
            best = &servers[i];
    }
    return best != NULL &&
           override_adopt(&cluster.record, best->name, false) ==
               OVERRIDE_DONE &&
           cluster_becomes_well();
}

/* For good, when one of the others is behind, and the rest have purged their logs. Before
 * that, the cluster may have lost one that still gets all writes. False: the primary had
 * gone on alone, so that nobody else can; or a second server may have lost writes. */
static bool lose_primary(void)
{
    size_t primary = (size_t)(cluster_promoted() - cluster.nodes);
    struct machine *slow = &cluster.nodes[(primary + 1) % servers_count];
    struct machine *lost = &cluster.nodes[(primary + 2) % servers_count];

    if (model_chance(2) == 0) {
        cluster_cut_off(lost, true);
        lost->server->wired = true;
        cluster_steps(800);
    }
    slow->server->busy = true;
    cluster_steps(200);
    slow->server->busy = false;
    for (unsigned i = 0; i < servers_count; i++)
        servers_purge(&servers[i]);
    cluster_cut_off(lost, false);
    model_say("--- for good");
    /* Constraints may leave Pacemaker no other choice. */
    if (model_chance(2) == 0) {
        for (unsigned i = 0; i < servers_count; i++)
            cluster.nodes[i].unwanted = &cluster.nodes[i] != slow;
    }
    if (cluster_promoted() != NULL)
        cluster_cut_power(cluster_promoted());
    return cluster.record.acks > 0 && !lost->server->unverified;
}

/* Two are lost at once, and may have had what nobody else has: people decide. */
static bool goes_on_despite_loss(void)
{
    struct machine *primary;

    cluster_end_faults();
    if (!becomes_well_with_people())
        return false;
    primary = cluster_promoted();
    cluster_cut_power(&cluster.nodes[(primary - cluster.nodes + 1) % NODES]);
    cluster_cut_power(primary);
    cluster_steps(STEPS);
    model_say("--- despite loss");
    cluster.policy.despite_loss = true;
    servers_forgive();
    return cluster_becomes_well();
}

/* And each standby has been seen to replicate, and would need no copy from another one. */
static bool is_leased(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        struct health health;

        for (unsigned k = 0; k < servers_count; k++) {
            if (servers[i].len < servers[k].oldest)
                return false;
        }
        health_parse(cluster.nodes[i].health, &health);
        if (health.fitness != HEALTH_READY || cluster.nodes[i].job == JOB_START)
            return false;
    }
    return record_is_leased(&cluster.record) && cluster_promoted() != NULL;
}

static bool is_ahead(void)
{
    return !cluster.record.ending && *record_successor(&cluster.record) != '\0';
}

static bool is_confirmed(void)
{
    return !is_ahead();
}

static bool is_chosen(void)
{
    return cluster.chosen != NULL;
}

static bool has_promoted(void)
{
    return cluster_promoted() != NULL && cluster_promoted()->job != JOB_PROMOTE;
}

/* A successor keeps its term if it is busy at Pacemaker's promotion, or the replica group is away. */
static bool confirm_successor(void)
{
    struct database_server *server =
        &servers[servers_find(cluster.record.primary)];

    server->refuses = cluster_await(is_chosen) && model_chance(2) == 0;
    if (!server->refuses && servers_count == 3) {
        cluster.group_is_away = true;
        cluster_await(has_promoted);
        cluster.group_is_away = false;
        if (!server->open)
            return false;
    }
    const bool confirmed = cluster_await(is_confirmed);

    while (cluster.nodes[server - servers].job == JOB_PROMOTE &&
           servers_broken == NULL) {
        cluster_steps(1);
        server->refuses = server->refuses && model_chance(99) != 0;
    }
    server->refuses = false;
    return confirmed && !cluster.record.ending;
}

/* Pacemaker has decided to promote the old primary, and acts only now. The successor has no health. */
static bool outlasts_old_choice(struct machine *old)
{
    cluster.nodes[servers_find(cluster.record.primary)].health[0] = '\0';
    cluster_choose_again(old);
    cluster_await(has_promoted);
    return is_ahead() && cluster_serves();
}

/* The primary is cut off, and a standby serves while Pacemaker waits for the fence device. */
static const char *go_ahead(void)
{
    struct machine *old;
    uint64_t term;

    if (!cluster_becomes_well() || !cluster_await(is_leased))
        return "the primary gets no lease";
    old = cluster_promoted();
    term = cluster.record.term;
    cluster.fencing = true;
    cluster_cut_off(old, true);
    old->server->wired = false;
    old->paused = servers_count == 4 ? UINT_MAX : old->paused;
    if (!cluster_await(is_ahead) || !cluster_serves())
        return "no standby goes ahead";
    cluster_steps(STEPS / 4);
    if (servers_count == 4 && !outlasts_old_choice(old))
        return "a successor is closed for a node that cannot serve";
    cluster_cut_power(old);
    cluster.fencing = false;
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].unwanted =
            strcmp(servers[i].name, cluster.record.primary) != 0;
    if (!confirm_successor() || !cluster_becomes_well() ||
        cluster.record.term != term + 1)
        return "Pacemaker does not confirm the node that serves";
    cluster_end_faults();
    return becomes_well_with_people() ? NULL
                                      : "the old primary does not come back";
}

/* It is still loading its data when the start ends. */
static void restart_slowly(struct machine *node)
{
    cluster_cut_power(node);
    node->server->up = node->server->refuses = cluster.fencing = true;
    node->server->side = 0;
    cluster_steps(STEPS / 10);
    node->server->refuses = false;
    cluster_steps(STEPS / 10);
}

/* Leases end at random, and Pacemaker is sometimes slow. */
static void play_false_alarms(void)
{
    cluster.faults = true;
    for (int i = 0; i < 10; i++) {
        cluster.fencing = model_chance(2) == 0;
        cluster.nodes[model_chance(servers_count)].stalled =
            model_chance(4) == 0;
        cluster_steps(STEPS / 10);
        if (is_ahead() && model_chance(2) == 0)
            restart_slowly(
                &cluster.nodes[servers_find(cluster.record.primary)]);
        else if (model_chance(3) == 0)
            cluster_fault();
    }
    cluster_end_faults();
}

static const char *play_half_fault(void)
{
    const char *broken;

    if (!cluster_await(is_leased))
        return "the primary gets no lease";
    broken = half_faults_try(model_chance(1000));
    cluster_end_faults();
    return broken != NULL || becomes_well_with_people()
               ? broken
               : "not all is well after a stall";
}

static bool has_lost_role(void)
{
    return !residents_has_role(
        &cluster.nodes[servers_find(cluster.record.primary)]);
}

static bool has_resigned(void)
{
    return has_lost_role() &&
           !servers[servers_find(cluster.record.primary)].open;
}

/* The role goes even while the server is too busy to report. */
static bool resigns(void)
{
    struct database_server *server =
        &servers[servers_find(cluster.record.primary)];

    server->refuses = model_chance(2) == 0;
    const bool has_lost = cluster_await(has_lost_role);

    server->refuses = false;
    return has_lost && cluster_await(has_resigned);
}

/* While a successor serves, the administrator forbids every promotion. Pacemaker demotes nobody, because it has not
 * promoted that node. Then faults strike, and the ban comes and goes. */
static const char *forbid_successor(void)
{
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].defects = (struct health_defects){.unserving = false};
    if (!cluster_becomes_well() || !cluster_await(is_leased))
        return "the primary gets no lease";
    cluster.fencing = true;
    cluster_cut_power(cluster_promoted());
    if (!cluster_await(is_ahead))
        return "no standby goes ahead";
    cluster.faults = model_chance(2) == 0;
    cluster.forbids = true;
    if (!cluster.faults && !resigns())
        return "a successor serves although no node may be promoted";
    for (int i = 0; i < 5 && cluster.faults; i++) {
        cluster_steps(STEPS / 10);
        cluster.forbids = model_chance(2) == 0;
        cluster_fault();
    }
    cluster_end_faults();
    return becomes_well_with_people()
               ? NULL
               : "not all is well after promotions were forbidden";
}

static const char *play_fast(void)
{
    const char *broken = servers_count > 2 ? go_ahead() : NULL;

    if (broken == NULL && servers_count > 2)
        broken = play_half_fault();

    for (int i = 0; i < 3 && broken == NULL; i++) {
        play_false_alarms();
        if (!becomes_well_with_people())
            broken = "not all is well after false alarms";
        cluster_steps(STEPS / 4);
    }
    return broken == NULL && servers_count > 2 ? forbid_successor() : broken;
}

static const char *play(uint64_t seed)
{
    const char *broken = model_chance(4) == 0 ? rules_begin_with_data()
                         : seed % 16 == 0     ? rules_begin_with_witness()
                                              : NULL;

    if (broken != NULL)
        return broken;
    cluster.fast = seed % 3 == 0;
    cluster.faults = true;
    for (int i = 0; i < STEPS && servers_broken == NULL; i++) {
        cluster_steps(1);
        if (model_chance(100) == 0)
            cluster_fault();
    }
    cluster_end_faults();
    if (!becomes_well_with_people())
        return "not all is well after the last fault";
    if (cluster.forgets && cluster_forget() && !becomes_well_with_people())
        return "not all is well after Pacemaker has forgotten the primary";
    if (cluster.fast)
        return play_fast();
    if (cluster.forgets && (broken = rules_abandon_primary()) != NULL)
        return broken;
    if (cluster.forgets && !becomes_well_with_people())
        return "not all is well after the primary was left running";
    broken = rules_try(seed);
    if (broken != NULL || servers_count == 2)
        return broken;
    if (lose_primary() && !cluster_becomes_well())
        return "nobody goes on when the primary is lost";
    if (servers_count == NODES && !goes_on_despite_loss())
        return "nobody goes on with what is left";
    return NULL;
}

static const char *play_delayed(void)
{
    const char *broken;

    cluster_end_faults();
    if (!becomes_well_with_people())
        return "not all is well before a delay";
    broken = delays_try();
    return broken != NULL || becomes_well_with_people()
               ? broken
               : "not all is well after a delay";
}

static bool run(uint64_t seed)
{
    const char *broken;

    cluster_reset(seed);
    broken = play(seed);
    if (broken == NULL && seed % 5 == 2 && servers_count < NODES &&
        !servers_kind->in_place)
        broken = play_delayed();
    if (servers_broken != NULL)
        broken = servers_broken;
    if (broken != NULL)
        printf("seed %llu, %u nodes like %s: %s\n", (unsigned long long)seed,
               servers_count, servers_kind->name, broken);
    trace_end(seed);
    return broken == NULL;
}

int main(int argc, char **argv)
{
    unsigned long long first = 1, count = 1000;
    unsigned long long bad = 0, most = 10, writes = 0;

    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--trace") == 0)
            cluster.trace = true;
        else if (strcmp(argv[i], "--hash") == 0)
            trace_is_on = true;
        else if (strcmp(argv[i], "--stop") == 0)
            most = 1;
        else if (strcmp(argv[i], "--seeds") == 0 && i + 1 < argc)
            count = strtoull(argv[++i], NULL, 10);
        else if (strcmp(argv[i], "--first") == 0 && i + 1 < argc)
            first = strtoull(argv[++i], NULL, 10);
        else
            return 2;
    }
    for (unsigned long long i = first; i < first + count && bad < most; i++) {
        if (!run(i) && bad++ == 0)
            printf("replay: %s --first %llu --seeds 1 --trace\n", argv[0], i);
        writes += servers_told;
    }
    printf("model: %llu seeds, %llu writes acknowledged, %llu broken\n", count,
           writes, bad);
    return bad == 0 && writes > 0 ? 0 : 1;
}
