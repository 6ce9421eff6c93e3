#include "tests/database/delays.h"

#include <stdio.h>

#include "tests/database/cluster.h"

enum { WHILE = 1000 };

static struct machine *late;

static void set_delay(bool on)
{
    static char list[16];

    snprintf(list, sizeof list, "%s=1h", late->server->name);
    cluster.policy.delayed = cluster.policy.nofailover = on ? list : NULL;
    cluster.policy.nosync =
        cluster.policy.strict ? NULL : cluster.policy.delayed;
}

static bool follows_late(void)
{
    const struct record_node *node =
        record_get(&cluster.record, late->server->name);

    return node->delay_s > 0 && node->term == cluster.record.term &&
           late->server->source >= 0;
}

static void deafen_others(bool deaf)
{
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].deaf = deaf && &servers[i] != late->server;
}

/* It alone has acknowledged the last writes when it is told to delay. */
static void delay_only_copy(struct machine *primary)
{
    deafen_others(true);
    cluster_serves();
    cluster_serves();
    primary->hangs = true;
    set_delay(true);
    cluster_steps(WHILE);
    cluster_cut_power(primary);
    deafen_others(false);
    cluster_steps(WHILE * 4);
}

/* Its backlog has writes that the failover drops, and it may be lost together with the primary. */
static const char *fail_over(struct machine *primary)
{
    struct database_server *server = late->server;

    for (unsigned i = 0; i < servers_count; i++)
        servers[i].oldest = 0;
    set_delay(true);
    if (!cluster_await(follows_late))
        return "a delay never begins";
    server->lags = true;
    server->hurried = false;
    cluster_steps(WHILE);
    if (late->offers)
        return "a delayed standby offers a score";
    if (servers_count == 2 || cluster.record.acks == 0 ||
        cluster.record.changing)
        return NULL;
    deafen_others(primary->hangs = true);
    cluster_steps(WHILE / 4);
    cluster_cut_power(primary);
    deafen_others(false);
    late->disabled = model_chance(2) == 0;
    if (late->disabled)
        cluster_halt(late);
    if (!cluster_serves())
        return "a failover waits for a delayed standby";
    late->disabled = false;
    cluster_await(follows_late);
    cluster_steps(WHILE);
    return cluster_await(follows_late) && !server->hurried
               ? NULL
               : "a failover ends a delay";
}

const char *delays_try(void)
{
    struct machine *primary = cluster_promoted();
    const char *broken = NULL;

    late = &cluster.nodes[primary == cluster.nodes];
    if (cluster.policy.strict && servers_count == 2) {
        set_delay(true);
        cluster_steps(WHILE);
        broken = cluster_serves() ? NULL
                                  : "a delay stops the commits of sync_strict";
    }
    if (cluster.policy.strict || model_chance(3) == 0)
        delay_only_copy(primary);
    else
        broken = fail_over(primary);
    late->server->lags = late->disabled = false;
    cluster_end_faults();
    cluster.faults = true;
    for (int i = 0; i < 20; i++) {
        set_delay(model_chance(5) != 0);
        cluster_steps(WHILE / 4);
        cluster_fault();
    }
    set_delay(false);
    cluster_end_faults();
    return broken;
}
