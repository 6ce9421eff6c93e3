/* sites: scenarios for the model of two sites (site_model.h).
 *
 *   sites [--seeds COUNT] [--first SEED] [--stop] [--trace]
 *
 * A run pairs the sites, moves back and forth, and then has rounds of faults, after each of which all must
 * become well. At the end, the standby site loses its record.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/override.h"
#include "tests/database/site_model.h"
#include "tests/database/trace.h"

enum { ROUNDS = 3, FAULT_STEPS = 250, WELL_STEPS = 6000 };

static bool is_well(const struct site *site, enum site_role role)
{
    struct site_report own;

    for (unsigned i = 0; i < site->count; i++) {
        const struct site_node *node = &site->nodes[i];

        if (!node->runs || !site_servers_has_told(node) ||
            !(node->promoted ? node->open == (role != SITE_STANDBY)
                             : health_replicates(&node->health, &site->record)))
            return false;
    }
    return site->record.site.role == role && !site->record.ending &&
           (role == SITE_NONE || (site_report_parse(site->report, &own) &&
                                  own.sound && own.role == role));
}

/* What the status tells the administrator to type. */
static void repair(struct site *site)
{
    struct record record = site->record;

    if (site_is_forced(&record) && model_promoted(site) != NULL &&
        override_adopt(&record, model_promoted(site)->name, false) ==
            OVERRIDE_DONE)
        model_store(site, &record);
    if (site_is_forced(&record))
        model_force(site);
    model_order(site, SITE_ORDER_CANCEL, NULL);
}

/* Returns the active site. */
static struct site *become_well(void)
{
    unsigned before = world.last_id;

    world.faults = world.cut = world.sites[0].off = world.sites[1].off = false;
    for (int i = 1; i < WELL_STEPS && world.broken == NULL; i++) {
        struct site *site = &world.sites[i % 2];

        model_step();
        model_order(site, SITE_ORDER_FOLLOW, NULL);
        if (i % 499 == 0)
            repair(site);
        if (world.told_id > before && is_well(site, SITE_ACTIVE) &&
            is_well(site_servers_other(site), SITE_STANDBY))
            return site;
    }
    model_breaks("the sites do not become well");
    return world.sites;
}

/* One node of the first site is upgraded late, and one of the second has another database. */
static void pair(void)
{
    struct site_node *older = &world.sites[0].nodes[0],
                     *used = &world.sites[1].nodes[0];
    struct record record;

    older->older = true;
    used->precious = model_chance(4) == 0;
    used->len = used->precious;
    for (int i = 0; i < 150 || (used->precious && (i < 300 || !used->runs));
         i++) {
        older->older = i < 100;
        model_step();
    }
    record = used->site->record;
    if (used->precious && override_reinit(&record, used->name) == OVERRIDE_DONE)
        model_store(used->site, &record);
    used->precious = false;
}

static void run_steps(void)
{
    for (int i = 0; i < FAULT_STEPS; i++)
        model_step();
}

/* One relay sees more terms of the active site than a position has authors. */
static void outlast_authors(struct site *active)
{
    for (int i = 0; i <= POSITION_AUTHORS && world.broken == NULL; i++) {
        model_run(model_promoted(active), DEMOTE);
        become_well();
    }
}

static int never_answer(void *context, const char *name,
                        const struct position *own,
                        const struct position *theirs)
{
    (void)context, (void)name, (void)own, (void)theirs;
    return 1;
}

/* After a cut, the relay's position has nothing in common with the primary's. Nothing else runs meanwhile. */
static void doubt_histories(struct site *site, const struct site_node *primary)
{
    struct site_node *relay = model_promoted(site), far = *primary;
    struct driver_status status;

    model.depth = DEPTH;
    /* A standby that has all of the primary's writes. */
    far.site = site;
    model.driver.monitor(&far, &status);
    const struct failover failover = model_agent_of(&far);
    if (failover_site_to_relay(&failover, &site->record, &status.position) !=
        POSITION_AHEAD)
        model_breaks("a standby that is far ahead takes its relay's copy");
    world.cut = false;
    model.driver.is_behind = never_answer;
    model_run(model_promoted(primary->site), MONITOR);
    model_run(relay, MONITOR);
    if (relay->source[0] != '\0')
        model_breaks("a relay follows what may be another history");
    model.driver = site_servers_driver;
    model.depth = 0;
}

static void await_write(const char *law)
{
    const unsigned before = world.last_id;

    for (int i = 0; i < WELL_STEPS && world.told_id <= before; i++)
        model_step();
    if (world.told_id <= before)
        model_breaks(law);
}

/* Each of them has a write. */
static void pass_terms(struct site *active, unsigned terms)
{
    for (unsigned i = 0; i < terms && world.broken == NULL; i++) {
        model_run(model_promoted(active), DEMOTE);
        await_write("the active site does not serve on its own");
    }
}

/* The standby site misses as many. Its servers or its agents may be the first to notice the end of the cut. */
static void miss_authors(struct site *active)
{
    struct site *standby = site_servers_other(active);

    world.cut = true;
    standby->copies = 0;
    pass_terms(active, POSITION_AUTHORS + 1);
    if (model_chance(2) == 0)
        doubt_histories(standby, model_promoted(active));
    become_well();
    if (standby->copies > 0)
        model_breaks("a site takes a copy although the log continues its data");
}

/* All servers work, and no agent looks. */
static void replicate(bool writes)
{
    for (unsigned i = 0; i < 3 * 2 * NODES; i++) {
        struct site_node *node = &world.sites[i % 2].nodes[i / 2 % NODES];

        if (writes || !node->open)
            site_servers_work(node);
    }
}

/* A node of either site is off, or the standby site is off or cut, for about as many terms as a position
 * names. The node's next monitor may come only after it has caught up, and after a move. */
static struct site *return_late(struct site *active, unsigned terms)
{
    struct site *standby = site_servers_other(active),
                *site = model_chance(3) == 0 ? active : standby;
    struct site_node *node = &site->nodes[model_chance(site->count)];
    const bool alone = !node->promoted && (site == active || model_chance(2));

    if (site == active && !alone)
        return active;
    world.sound = true;
    if (alone)
        model_end_server(node, true);
    else if (model_chance(2) == 0)
        model_turn_off(site);
    node->busy = node->offline = alone;
    world.cut = !alone;
    pass_terms(active, terms);
    node->busy = node->offline = world.cut = site->off = false;
    model.depth = DEPTH;
    if (!node->runs) {
        node->runs = true;
        model_run(node, START);
    }
    for (unsigned i = alone + model_chance(2); i > 0; i--)
        model_run(node, MONITOR);
    replicate(model_chance(2) == 0);
    if (model_chance(3) == 0)
        model_order(active, SITE_ORDER_MOVE, NULL);
    model.depth = 0;
    node->busy = !node->promoted;
    for (unsigned i = model_chance(2) * FAULT_STEPS; i > 0; i--)
        model_step();
    node->busy = false;
    model_run(node, model_chance(2) == 0 || node->promoted ? MONITOR : NOTIFY);
    active = become_well();
    world.sound = false;
    return active;
}

/* The relay fails while the sites are apart, and a node returns that has been off for long. */
static void return_stale(struct site *site)
{
    struct site_node
        *relay = model_promoted(site),
        *stale = &site->nodes[(size_t)(relay - site->nodes + 1) % NODES];
    struct site_node *current =
        &site->nodes[(size_t)(relay - site->nodes + 2) % NODES];

    stale->busy = true;
    model_end_server(stale, true);
    run_steps();
    world.cut = true;
    model_end_server(relay, true);
    stale->runs = stale->promoted = true;
    model_run(current, NOTIFY);
    stale->busy = false;
    model_run(stale, PROMOTE);
    if (record_is_primary(&site->record, stale->name) &&
        stale->len < current->len)
        model_breaks("a stale node is the relay beside a current one");
}

/* Somebody writes on the relay, and the offer arrives before its next monitor. */
static struct site *move_to_stray(struct site *active)
{
    struct site_node *relay = model_promoted(site_servers_other(active));

    relay->log[relay->len++] = (struct write){STRAY_AUTHOR, ++world.last_id};
    replicate(true);
    relay->busy = true;
    model_order(active, SITE_ORDER_MOVE, NULL);
    for (int i = 0; i < WELL_STEPS && active->record.site.role == SITE_CLOSING;
         i++)
        model_step();
    relay->busy = false;
    world.faults = model_chance(2) == 0;
    if (world.faults)
        run_steps();
    else
        await_write("a move to a site that needs a copy leaves both closed");
    return become_well();
}

/* During a cut, the standby site starts with a backup of its record from before it gave up an offer. */
static void restore_offer(struct site *site)
{
    struct site *active = site_servers_other(site);

    world.cut = true;
    model_turn_off(site);
    site->off = false;
    site->record.site.role = SITE_TAKING;
    site->record.site.move = active->record.site.move - 1;
    run_steps();
    if (site->record.site.role == SITE_UNSURE && model_chance(2) == 0) {
        model_turn_off(active);
        active->off = false;
        run_steps();
        world.cut = false;
        run_steps();
        model_order(active, SITE_ORDER_OPEN, NULL);
    }
    become_well();
}

/* The relay needs a copy while its standby has no replica, and so cannot learn of that. */
static void copy_beside_offline(struct site *site)
{
    struct site_node *relay = model_promoted(site),
                     *primary = model_promoted(site_servers_other(site));
    struct site_node *standby = &site->nodes[relay == site->nodes];

    standby->busy = standby->offline = true;
    primary->oldest = WRITES;
    for (int i = 0; i < 4; i++)
        model_run(relay, MONITOR);
    primary->oldest = 0;
    standby->busy = standby->offline = false;
}

/* The site was deposed while its primary had writes that no log brings. Its standbys may have copied them. */
static void replace_unlogged(struct site *site)
{
    struct record *record = &site->record;
    struct site_node *relay = model_promoted(site);
    const bool lost = site->count > 1 && model_chance(2) == 0;

    record->unlogged = true;
    record_find(record, relay->name)->copies = record->term;
    /* As if it had begun that copy as a standby. */
    snprintf(record_find(record, relay->name)->ticket, RECORD_TICKET_BYTES,
             RECORD_TICKET_BEGUN);
    relay->copies_nearby = true;
    site->copies = 0;
    if (lost) {
        model_turn_off(site);
        site->off = false;
        relay->busy = relay->offline = true;
        for (size_t i = 0; i < record->count; i++) {
            record->nodes[i].final = record->nodes[i].diverged = true;
            record->nodes[i].copies = record->term;
        }
    }
    for (int i = 0; i < WELL_STEPS && site->copies < site->count; i++) {
        if (site->copies > 0)
            relay->busy = relay->offline = false;
        model_step();
    }
    if (site->copies < site->count)
        model_breaks("a standby keeps data that no log continues");
    become_well();
    if (record->unlogged)
        model_breaks("a site needs more copies when it next opens");
}

/* The standby site's replica group is created again during a cut, with or without a restart of its
 * servers. The administrator types what the status says about the data. */
static void lose_record(struct site *site)
{
    struct site *other = site_servers_other(site);
    struct record record;

    world.cut = true;
    if (model_chance(2) == 0)
        model_turn_off(site);
    site->off = false;
    site->record = (struct record){.term = 0};
    site->report[0] = site->heard[0] = '\0';
    run_steps();
    record = site->record;
    if (site_is_standby(&record) &&
        override_adopt(&record, site->nodes[0].name, true) == OVERRIDE_DONE)
        model_store(site, &record);
    run_steps();
    world.cut = false;
    run_steps();
    if (site_may_open(&site->record) ||
        other->record.site.role != SITE_ACTIVE || !model_promoted(other)->open)
        model_breaks("a site without a record displaces the active one");
}

static void await_trial(struct site *site)
{
    for (int i = 0; i < WELL_STEPS; i++) {
        const struct site_node *node = model_promoted(site);

        if (node != NULL && node->open &&
            site->record.site.role == SITE_TRIAL &&
            site_servers_has_trial(node))
            return;
        model_step();
    }
    model_breaks("a trial takes no writes");
}

/* Clients count on its writes from now on. The two nodes that have the last ones may fail at once. */
static void keep_trial(struct site *site)
{
    struct site_node *primary = model_promoted(site);
    struct site_node *pair[] = {
        primary,
        &site->nodes[(size_t)(primary - site->nodes + 1) % site->count]};
    const bool fail = model_chance(2) == 0;

    memset(world.tried, 0, sizeof world.tried);
    world.told = 0;
    for (unsigned i = 0; i < 6; i++)
        site_servers_work(pair[i % 2]);
    model_order(site, SITE_ORDER_PROMOTE, NULL);
    for (unsigned i = 0; i < 2 && fail; i++) {
        model_end_server(pair[i], true);
        pair[i]->busy = pair[i]->offline = true;
    }
    run_steps();
    for (unsigned i = 0; i < 2; i++)
        pair[i]->busy = pair[i]->offline = false;
}

/* The active site is lost during the trial, or before it could undo that. */
static void lose_in_trial(struct site *active, struct site *site)
{
    model_turn_off(active);
    active->given_up = true;
    if (model_chance(2) == 0 && world.broken == NULL) {
        keep_trial(site);
        return;
    }
    model_order(site, SITE_ORDER_DISCARD, NULL);
    for (unsigned i = model_chance(2) * FAULT_STEPS; i > 0; i--)
        model_step();
    model_order(site, SITE_ORDER_PROMOTE, NULL);
    world.told = 0;
    run_steps();
    memset(world.tried, 0, sizeof world.tried); /* `repair` adopts them */
}

/* The trial may begin just as the active site makes an offer. Nodes of both sites fail in it. */
static struct site *drill(struct site *active)
{
    struct site *site = site_servers_other(active);
    struct record record = active->record;

    model_order(site, SITE_ORDER_TRIAL, NULL);
    if (model_chance(3) == 0) {
        site_offer(&record, &record.base);
        model_store(active, &record);
        model_run(model_promoted(active), MONITOR);
    }
    await_write("a trial closes the active site");
    for (unsigned i = model_chance(4); i > 0; i--) {
        world.cut = model_chance(2) == 0;
        if (model_chance(3) == 0)
            model_turn_off(site);
        site->off = false;
        model_end_server(&site->nodes[model_chance(site->count)], true);
        await_trial(site);
        pass_terms(active, model_chance(2));
    }
    await_trial(site);
    if (model_chance(3) == 0) {
        lose_in_trial(active, site);
        return become_well();
    }
    model_order(site, SITE_ORDER_DISCARD, NULL);
    for (unsigned i = model_chance(40); i > 0; i--)
        model_step();
    model_end_server(&site->nodes[model_chance(site->count)], true);
    if (become_well() != active)
        model_breaks("a trial closes the active site");
    return active;
}

static void run_seed(uint64_t seed)
{
    const int moves = seed % 8 == 2 ? POSITION_AUTHORS + 2 : 2;
    struct site *active;

    memset(&world, 0, sizeof world);
    memset(&model, 0, sizeof model);
    model.random = seed * 0x9E3779B97F4A7C15U;
    model.driver = site_servers_driver;
    world.sets = seed % 16 == 3;
    for (unsigned s = 0; s < 2; s++) {
        struct site *site = &world.sites[s];

        site->name = (char)('A' + s);
        site->count = 1 + model_chance(NODES);
        for (unsigned i = 0; i < NODES; i++) {
            site->nodes[i].site = site;
            snprintf(site->nodes[i].name, sizeof site->nodes[i].name, "n%u",
                     i + 1);
        }
    }
    pair();
    active = become_well();
    world.calm = true;
    world.sites[0].copies = world.sites[1].copies = 0;
    for (int i = 0; i < moves && world.broken == NULL; i++) {
        model_order(active, SITE_ORDER_MOVE, NULL);
        active = site_servers_other(active);
        if (become_well() != active ||
            world.sites[0].copies + world.sites[1].copies > 0)
            model_breaks("a move fails, or needs a copy");
    }
    world.calm = false;
    if (seed % 8 == 0)
        outlast_authors(active);
    if (seed % 8 == 1 && world.broken == NULL)
        miss_authors(active);
    if ((seed % 8 == 2 || seed % 8 == 3) && world.broken == NULL)
        active = return_late(active, 10 + (unsigned)(seed / 16 % 11));
    for (int i = 0; i < 2 && seed % 8 >= 6 && world.broken == NULL; i++)
        active = drill(active);
    if (seed % 8 == 5 && world.broken == NULL)
        restore_offer(site_servers_other(active));
    if (seed % 8 == 5 && world.broken == NULL)
        replace_unlogged(site_servers_other(become_well()));
    if (seed % 8 == 4 && world.broken == NULL)
        active = move_to_stray(active);
    if (world.broken == NULL && site_servers_other(active)->count == NODES)
        return_stale(site_servers_other(active));
    for (int round = 0; round < ROUNDS && world.broken == NULL; round++) {
        world.faults = true;
        run_steps();
        active = become_well();
    }
    if (world.broken == NULL && site_servers_other(active)->count > 1) {
        copy_beside_offline(site_servers_other(active));
        active = become_well();
    }
    if (world.broken == NULL)
        lose_record(site_servers_other(active));
}

int main(int argc, char **argv)
{
    uint64_t first = 1, seeds = 300, failed = 0;
    bool stops = false;

    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--seeds") == 0 && i + 1 < argc)
            seeds = strtoull(argv[++i], NULL, 10);
        else if (strcmp(argv[i], "--first") == 0 && i + 1 < argc)
            first = strtoull(argv[++i], NULL, 10);
        else if (strcmp(argv[i], "--stop") == 0)
            stops = true;
        else if (strcmp(argv[i], "--trace") == 0)
            model_traces = true;
        else if (strcmp(argv[i], "--hash") == 0)
            trace_is_on = true;
        else
            seeds = 0;
    }
    if (seeds == 0) {
        fputs("usage: sites [--seeds COUNT] [--first SEED] [--stop] [--trace] "
              "[--hash]\n",
              stderr);
        return 2;
    }
    for (uint64_t seed = first; seed < first + seeds && !(stops && failed > 0);
         seed++) {
        run_seed(seed);
        trace_end(seed);
        if (world.broken != NULL)
            printf("seed %" PRIu64 ": %s\n"
                   "replay: %s --first %" PRIu64 " --seeds 1 --trace\n",
                   seed, world.broken, argv[0], seed);
        failed += world.broken != NULL;
    }
    printf("sites: %" PRIu64 " seeds, %" PRIu64 " failed\n", seeds, failed);
    return failed > 0;
}
