#include "tests/database/rules.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/rules/override.h"
#include "tests/database/cluster.h"

/* Longer than any time after which the agents decide something. */
enum { LONG = 2 * FITNESS_SETTLE_MS / STEP_MS };

static struct machine *primary, *standby;

static const char *ends_well(const char *otherwise)
{
    return cluster_becomes_well() ? NULL : otherwise;
}

/* With sync_strict, writes may need every standby. */
static bool can_spare_a_node(void)
{
    return !cluster.policy.strict || cluster.policy.acks < servers_count - 1;
}

static bool is_stopped(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (cluster.nodes[i].disabled && servers[i].runs)
            return false;
    }
    return true;
}

static void disable_all(bool disabled)
{
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].disabled = disabled;
    cluster_await(is_stopped);
}

static struct health health_of(const struct machine *node)
{
    struct health health;

    health_parse(node->health, &health);
    return health;
}

const char *rules_begin_with_data(void)
{
    servers_give_data(&servers[0], 20);
    servers_give_data(&servers[1], 10);
    cluster.nodes[0].disabled = true;
    cluster_steps(LONG / 2);
    cluster.nodes[0].disabled = false;
    return ends_well("data from before the cluster are not served");
}

const char *rules_begin_with_witness(void)
{
    struct machine *witness = &cluster.nodes[servers_count - 1];
    bool served;

    if (!can_spare_a_node())
        return NULL;
    witness->disabled = witness->witness = true;
    served = cluster_serves();
    witness->disabled = witness->witness = false;
    return served ? NULL : "a new database waits for a witness";
}

static bool has_refused(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (cluster.nodes[i].ended == JOB_PROMOTE &&
            cluster.nodes[i].failover.out.contested)
            return true;
    }
    return false;
}

const char *rules_abandon_primary(void)
{
    primary = cluster_promoted();
    if (!cluster_abandon())
        return NULL;
    if (!cluster_await(has_refused))
        return "no promotion names a primary that was left running";
    cluster_steps(LONG / 8);
    if (model_chance(2) == 0)
        primary->abandoned = false;
    else
        cluster_halt(primary);
    return NULL;
}

/* Only the writes of a term's primary are history. */
static const char *write_on_standby(void)
{
    servers_write_by_hand(standby->server);
    /* With a move at once, or later. */
    cluster_steps((int)model_chance(600));
    primary->unwanted = true;
    cluster_steps(LONG / 4);
    primary->unwanted = false;
    return ends_well("a standby that was written to does not come back");
}

/* One primary, whatever people do by hand. */
static const char *promote_by_hand(void)
{
    cluster_steps(LONG / 8);
    servers_open_by_hand(standby->server);
    cluster_steps(LONG / 4);
    if (standby->server->open)
        return "a server that people promoted stays open";
    return ends_well("a standby that people promoted does not come back");
}

/* A position is read from the data. */
static const char *restart_with_less(void)
{
    if (!servers_kind->in_place)
        return NULL;
    cluster_steps(LONG / 4);
    cluster_halt(primary);
    primary->server->hollow = true;
    /* Pacemaker would like to promote it again. */
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].unwanted = &cluster.nodes[i] != primary;
    cluster_steps(LONG * (int)model_chance(2));
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].unwanted = false;
    return ends_well("nobody goes on when the primary comes back with less");
}

static bool has_rejoined(void)
{
    return standby->server->source >= 0;
}

/* The same: a power cut takes writes that only this standby has acknowledged. It rejoins, and
 * the primary is lost before it has sent them again. */
static const char *rejoin_with_less(void)
{
    struct database_server *server = primary->server;

    if (!servers_kind->relays)
        return NULL;
    cluster_steps(LONG / 8);
    for (int i = 0; i < 20; i++) {
        servers_write(server);
        servers_receive(standby->server);
        servers_acknowledge(standby->server, false);
        servers_tell(server);
    }
    server->refuses = true;
    cluster_cut_power(standby);
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].up = servers[i].deaf = true;
    cluster_await(has_rejoined);
    cluster_cut_power(primary);
    server->refuses = false;
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].deaf = false;
    cluster_steps(LONG / 4);
    cluster_end_faults();
    return ends_well("nobody goes on when the primary is back");
}

/* Nothing is overwritten on a guess: a restore while the database is down. */
static const char *restore(void)
{
    struct database_server *server =
        (model_chance(2) == 0 ? primary : standby)->server;
    bool keep = model_chance(2) == 0;

    cluster_serves();
    cluster_steps(LONG / 8);
    /* The primary goes first, as with Pacemaker. */
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].unwanted = true;
    cluster_steps(LONG / 8);
    disable_all(true);
    /* An older copy in the place of data that were given up tells nothing. */
    if (server->len < 2 ||
        record_get(&cluster.record, server->name)->copies > 0)
        server = primary->server;
    servers_restore(server, model_chance(2) == 0);
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].unwanted = false;
    disable_all(false);
    cluster_steps(LONG);
    if (strstr(cluster.question, "hotwarm adopt") == NULL)
        return "a restore is passed over";
    server->precious = false;
    if (keep)
        servers_take_as_history(server);
    if ((keep
             ? override_adopt(&cluster.record, server->name, false)
             : override_reinit(&cluster.record, server->name)) != OVERRIDE_DONE)
        return "the decision about a restore is refused";
    return ends_well("the decision about a restore has no effect");
}

/* The same: a standby comes back with another database, and a failover follows. */
static const char *other_database(void)
{
    standby->disabled = true;
    cluster_await(is_stopped);
    servers_give_other_data(standby->server);
    standby->disabled = false;
    cluster_steps(LONG);
    if (health_of(standby).state != HEALTH_FOREIGN || !primary->degraded)
        return "foreign data are not reported";
    cluster_halt(primary);
    if (can_spare_a_node() && servers_count > 2 && !cluster_serves() &&
        strstr(cluster.question, "restarted and may have lost") == NULL)
        return "foreign data on a standby hold up a failover";
    standby->server->precious = false;
    if (override_reinit(&cluster.record, standby->server->name) !=
        OVERRIDE_DONE)
        return "reinit is refused";
    return ends_well("reinit has no effect");
}

/* The volume is mounted on no node. */
static const char *empty_directories(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        cluster_halt(&cluster.nodes[i]);
        servers_empty(&servers[i]);
    }
    cluster_steps(LONG / 2);
    servers_forgive();
    if (override_adopt(&cluster.record, standby->server->name, false) !=
        OVERRIDE_DONE)
        return "an empty database cannot be adopted";
    return ends_well("an adopted empty database does not open");
}

/* The agent works on the data that the administrator means: not on an empty directory. */
static const char *empty_directory(void)
{
    cluster_steps(LONG / 8);
    if (model_chance(2) == 0)
        return empty_directories();
    cluster_halt(primary);
    servers_empty(primary->server);
    return ends_well("nobody goes on when the primary comes back empty");
}

/* Only a node that can serve soon is promoted. */
static const char *slow_copy(void)
{
    bool served;

    if (servers_count < 3 || cluster.policy.strict)
        return NULL;
    standby->disabled = true;
    cluster_await(is_stopped);
    servers_empty(standby->server);
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].oldest = servers[i].len;
    standby->server->crawls = true;
    standby->disabled = false;
    cluster_steps(LONG);
    if (standby->offers)
        return "a node without data offers a score";
    /* A score is never quite current. */
    standby->offers = model_chance(2) == 0;
    primary->disabled = true;
    cluster_await(is_stopped);
    served = cluster_serves();
    cluster_steps(LONG / 4);
    standby->server->taken = 0;
    primary->disabled = standby->server->crawls = false;
    if (!served)
        return "the database waits for a copy that it does not need";
    if (!cluster_becomes_well())
        return "a slow copy never ends";
    return standby->server->taken > 1 ? "a copy of the new primary is discarded"
                                      : NULL;
}

static bool is_standby_idle(void)
{
    return standby->job == JOB_NONE;
}

/* A full copy is the last resort. A standby's agent misses a move, and its server gets the next term's
 * writes through the old primary. */
static const char *cascade(void)
{
    struct database_server *server = standby->server;
    bool diverged = false;

    if (servers_count < 3 || !can_spare_a_node() || servers_kind->in_place)
        return NULL;
    cluster_await(is_standby_idle);
    server->refuses = standby->unwanted = primary->unwanted = true;
    cluster_steps(LONG / 2);
    server->refuses = false;
    for (int i = 0; i < LONG / 8; i++) {
        cluster_steps(1);
        const struct record_node *own =
            record_get(&cluster.record, server->name);

        diverged |= own->diverged && !record_is_in_doubt(&cluster.record, own);
    }
    cluster_end_faults();
    return diverged
               ? "a standby that has missed a move counts as diverged"
               : ends_well(
                     "a standby that has missed a move does not come back");
}

/* A server that answers is alive. */
static const char *refuse_questions(void)
{
    struct machine *node = model_chance(2) == 0 ? primary : standby;
    unsigned failed = node->failed;

    node->server->refuses = true;
    cluster_steps(LONG);
    node->server->refuses = false;
    if (node->failed != failed || !primary->promoted)
        return "a server that refuses questions is ended";
    return cluster_becomes_well() ? cascade()
                                  : "a server that answers again is not used";
}

static bool is_alone(void)
{
    return cluster.record.acks == 0 && primary->server->acks == 0;
}

static void give_signs(bool falters, bool walled)
{
    for (unsigned i = 0; i < servers_count; i++) {
        cluster.nodes[i].falters = falters;
        cluster.nodes[i].walled = walled;
    }
}

static bool keeps_acks(unsigned acks)
{
    for (int i = 0; i < LONG / 4 && primary->server->acks == acks; i++)
        cluster_steps(1);
    return primary->server->acks == acks;
}

static bool is_changing(void)
{
    standby->server->torn = standby->server->stopped = true;
    return cluster.record.changing &&
           record_get(&cluster.record, standby->server->name)->next &&
           record_get(&cluster.record, standby->server->name)->unconfirmed;
}

static bool has_stopped_changing(void)
{
    return !is_changing();
}

/* A standby drops what it has received whenever it tries to follow. */
static const char *follow_in_vain(void)
{
    if (!servers_kind->relays || cluster.policy.acks + 2 > servers_count)
        return NULL;
    cluster_steps(LONG / 8);
    if (!cluster_await(is_changing) || !cluster_await(has_stopped_changing) ||
        record_get(&cluster.record, standby->server->name)->unconfirmed)
        return "a standby that cannot follow cancels a change of the members";
    return ends_well("a standby that can follow again does not come back");
}

/* Standbys that the cluster and the server still list are given up on two signs, not on one. */
static const char *lose_listed_standbys(void)
{
    give_signs(false, true);
    if (!keeps_acks(cluster.policy.acks))
        return "a firewall costs synchronous replication";
    give_signs(true, true);
    if (!cluster.policy.strict && !cluster_await(is_alone))
        return "commits wait for lost standbys";
    if (!keeps_acks(cluster.policy.strict ? cluster.policy.acks : 0))
        return "commits wait again for lost standbys, or ignore sync_strict";
    give_signs(false, false);
    return cluster_becomes_well()
               ? follow_in_vain()
               : "a standby that has returned is not waited for";
}

/* Green means redundant. */
static const char *cut_replication(void)
{
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].deaf = true;
    cluster_steps(LONG);
    if (!primary->degraded || health_of(standby).state == HEALTH_STREAMING)
        return "all is green while no standby replicates";
    if (!cluster.policy.strict && !cluster_await(is_alone))
        return "the primary waits for ever for standbys that receive nothing";
    for (int i = 0; i < LONG / 8 && !cluster.policy.strict; i++) {
        cluster_steps(1);
        if (!is_alone())
            return "commits wait again for standbys that receive nothing";
    }
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].deaf = false;
    standby->server->stopped = true;
    if (!cluster_becomes_well())
        return "stopped replication is not restarted";
    cluster_steps(LONG / 2);
    return primary->degraded ? "the primary stays degraded"
                             : lose_listed_standbys();
}

#define EVERY_NODE "n1 n2 n3 n4 n5"

static void deafen_all_but(const struct machine *node, bool deaf)
{
    for (unsigned i = 0; i < servers_count; i++)
        servers[i].deaf = deaf && &cluster.nodes[i] != node;
}

/* A mark changes who is chosen, never what is kept: only this node has the last writes. */
static const char *never_promoted(void)
{
    if (servers_count < 3 || cluster.policy.acks > 1)
        return NULL;
    cluster.policy.nofailover = standby->server->name;
    cluster_steps(LONG / 8);
    if (standby->offers)
        return "a nofailover standby offers a score";
    deafen_all_but(standby, true);
    cluster_serves();
    cluster_cut_power(primary);
    deafen_all_but(standby, false);
    /* A score is never quite current. */
    standby->offers = true;
    if (!cluster_serves())
        return "nobody takes over beside a nofailover standby";
    if (strcmp(cluster.record.primary, standby->server->name) == 0)
        return "a nofailover standby is promoted";
    cluster.policy.nofailover = EVERY_NODE;
    cluster_steps(LONG);
    if (cluster_promoted() == NULL || !cluster_promoted()->degraded)
        return "all is green, or down, while no standby may take over";
    cluster_end_faults();
    return ends_well("a standby stays marked");
}

/* The same: commits do not wait for such standbys, and the record does not claim that. */
static const char *never_synchronous(void)
{
    if (cluster.policy.strict)
        return NULL;
    cluster.policy.nosync = EVERY_NODE;
    cluster_steps(LONG);
    if (cluster.record.acks > 0 || primary->server->acks > 0 ||
        !primary->degraded)
        return "commits wait for a nosync standby, or all is green";
    for (unsigned i = 0; i < servers_count; i++)
        cluster.nodes[i].unwanted = &cluster.nodes[i] != standby;
    while (servers_broken == NULL && !standby->server->open && cluster_serves())
        continue;
    if (!standby->server->open || cluster.record.acks > 0)
        return "a new primary waits for a nosync standby";
    cluster_end_faults();
    return ends_well("a standby stays asynchronous");
}

/* No client waits for a standby that is stopped on purpose. */
static const char *planned_stop(void)
{
    char leaving[sizeof EVERY_NODE] = EVERY_NODE;
    unsigned wanted = cluster.policy.strict ? cluster.policy.acks : 0, acks;

    memset(strstr(leaving, primary->server->name), ' ', 2);
    cluster.policy.leaving = leaving;
    cluster_release(primary);
    acks = primary->server->acks;
    if (cluster.record.acks > acks)
        return "the record relies on a standby that commits do not wait for";
    /* Monitors run until the stop begins. */
    for (int i = 0; i < LONG / 8 && acks == wanted; i++) {
        cluster_steps(1);
        acks = primary->server->acks;
    }
    cluster.policy.leaving = NULL;
    return acks != wanted
               ? "commits wait for a standby that is being stopped"
               : ends_well("an abandoned stop leaves the primary alone");
}

static bool asks_to_accept(void)
{
    return strstr(cluster.question, "Accept the loss") != NULL;
}

static bool has_copy_arrived(void)
{
    return standby->server->copying == COPY_DONE;
}

/* The donor is lost before the agent has put its copy in place. */
static const char *adopt_beside_copy(void)
{
    const size_t first = (size_t)(cluster_promoted() - cluster.nodes);
    const struct database_server *named = &servers[(first + 2) % servers_count];

    primary = &cluster.nodes[first];
    standby = &cluster.nodes[(first + 1) % servers_count];
    cluster.policy.nosync = EVERY_NODE;
    cluster_await(is_alone);
    override_reinit(&cluster.record, standby->server->name);
    if (!cluster_await(has_copy_arrived))
        return "reinit brings no copy";
    cluster_cut_power(primary);
    cluster.policy.nosync = NULL;
    standby->server->refuses = true;
    cluster_steps(LONG / 4);
    standby->server->refuses = false;
    standby->server->given_up = true;
    servers_take_as_history(named);
    if (override_adopt(&cluster.record, named->name, true) != OVERRIDE_DONE)
        return "a copy prevents the adoption of another node";
    cluster_end_faults();
    return ends_well("a node that was copying does not follow the adopted one");
}

/* The advised command loses only what no running node has, and only once. */
static const char *accept_loss(void)
{
    const struct database_server *named;
    char name[8];

    if (cluster.policy.strict || servers_count <= 2)
        return NULL;
    for (int round = 0; round < 2; round++) {
        primary = cluster_promoted();
        cluster.policy.nosync = EVERY_NODE;
        cluster_await(is_alone);
        servers[model_chance(servers_count)].deaf = true;
        cluster_serves();
        cluster_cut_power(primary);
        cluster.policy.nosync = NULL;
        cluster.question[0] = '\0';
        deafen_all_but(NULL, false);
        cluster_steps(LONG / 4);
        if (!cluster_await(asks_to_accept) ||
            sscanf(strstr(cluster.question, "Accept"),
                   "Accept the loss: hotwarm adopt db %7s", name) != 1)
            return "a closed database names no command";
        named = &servers[servers_find(name)];
        for (unsigned i = 0; i < servers_count; i++) {
            if (servers[i].up && servers[i].len > named->len)
                return "the advised command loses more than it must";
        }
        servers_take_as_history(named);
        if (override_adopt(&cluster.record, name, true) != OVERRIDE_DONE ||
            !cluster_serves())
            return "the advised command does not open the database";
        cluster_end_faults();
        if (!cluster_becomes_well())
            return "the lost primary does not come back";
    }
    return servers_kind->in_place ? NULL : adopt_beside_copy();
}

static bool has_backlog(void)
{
    return standby->server->got > standby->server->len;
}

static bool is_overtaken(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (&servers[i] != standby->server &&
            servers[i].len < standby->server->got)
            return false;
    }
    return true;
}

/* A backlog delays no failover if the others have it. If not, none of it is lost. */
static const char *lose_primary_beside_backlog(void)
{
    const bool has_more = model_chance(2) == 0;
    bool waits;

    if (servers_count == 2 || servers_kind->in_place)
        return NULL;
    standby->server->lags = true;
    cluster_await(has_backlog);
    if (has_more) {
        deafen_all_but(standby, true);
        cluster_steps(LONG / 16);
        deafen_all_but(NULL, false);
    } else {
        standby->server->deaf = true;
        cluster_await(is_overtaken);
    }
    waits = cluster.policy.strict || cluster.record.acks == 0 ||
            (has_more && !servers_table.sends_backlog);
    for (unsigned i = 0; i < servers_count; i++)
        waits = waits || servers[i].len < standby->server->oldest;
    cluster_cut_power(primary);
    standby->server->deaf = false;
    if (waits)
        cluster_steps(LONG / 4);
    else if (!cluster_serves())
        return "a failover waits for a backlog that it does not need";
    standby->server->lags = false;
    cluster_end_faults();
    return ends_well("a standby with a backlog does not come back");
}

const char *rules_try(uint64_t number)
{
    static const char *(*const situations[])(void) = {
        write_on_standby, promote_by_hand,   restart_with_less,
        restore,          other_database,    empty_directory,
        slow_copy,        refuse_questions,  cut_replication,
        never_promoted,   never_synchronous, planned_stop,
        accept_loss,      rejoin_with_less,  lose_primary_beside_backlog};
    size_t which = number / 3 % (sizeof situations / sizeof situations[0]);

    primary = cluster_promoted();
    standby = &cluster.nodes[((size_t)(primary - cluster.nodes) + 1 +
                              model_chance(servers_count - 1)) %
                             servers_count];
    model_say("--- situation %zu: primary %s, standby %s", which,
              primary->server->name, standby->server->name);
    return situations[which]();
}
