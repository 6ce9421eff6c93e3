/* sites: a model of two sites, around the agents' own rules and flow.
 *
 *   sites [--seeds COUNT] [--first SEED] [--stop] [--trace]
 *
 * Each call of the flow is a place where servers, other agents and the administrator go on, and
 * where the action may be killed. Reports are lost, late and repeated. A run pairs the sites, moves
 * twice, and then has rounds of faults, after each of which all must become well. At the end, the
 * standby site loses its record.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "agents/database/flow/failover_steps.h"
#include "agents/database/rules/override.h"
#include "tests/database/site_servers.h"

enum { DEPTH = 3, LATE = 8, ROUNDS = 3, FAULT_STEPS = 250, WELL_STEPS = 6000 };

static struct {
    uint64_t random, now_ms;
    unsigned depth;
    struct driver driver;
    char late[2][LATE][SITE_REPORT_BYTES]; /* on their way to that site */
} model;
static bool traces;

#define SAY(...) (traces ? (void)printf(__VA_ARGS__) : (void)0)

unsigned model_chance(unsigned below)
{
    model.random = model.random * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(model.random >> 33) % below;
}

static bool is_unlucky(unsigned one_in)
{
    return world.faults && model_chance(one_in) == 0;
}

void model_breaks(const char *law)
{
    SAY("BROKEN: %s\n", law);
    if (world.broken == NULL)
        world.broken = law;
}

static void step(void);

bool model_others(struct site_node *node)
{
    if (model.depth < DEPTH && model_chance(12) == 0) {
        model.depth++;
        for (unsigned i = model_chance(8); i > 0; i--)
            step();
        model.depth--;
    }
    node->killed = node->killed || (node->busy && is_unlucky(150));
    return node->runs && !node->killed;
}

/* --- the replica groups --- */

static int read_record(void *context, struct record *record)
{
    struct site_node *node = context;

    if (!model_others(node))
        return 1;
    *record = node->site->record;
    return 0;
}

static void store(struct site *site, const struct record *record)
{
    static char text[RECORD_TEXT_BYTES];

    record_print(record, text);
    SAY("%c: %s", site->name, text);
    if (record_parse(text, &site->record) != 0)
        model_breaks("a record cannot be read back");
    for (unsigned i = 0; i < site->count; i++) {
        if (site->nodes[i].older && record->site.role != SITE_NONE)
            model_breaks("the new format begins beside an older agent");
    }
    if (record->site.role != SITE_NONE && strncmp(text, "format 1", 8) == 0)
        model_breaks("an older agent may open a standby site");
}

static int write_record(void *context, const struct record *old,
                        const struct record *record)
{
    static char texts[2][RECORD_TEXT_BYTES];
    struct site_node *node = context;

    if (!model_others(node))
        return 1;
    record_print(old, texts[0]);
    record_print(&node->site->record, texts[1]);
    if (strcmp(texts[0], texts[1]) != 0)
        return EAGAIN;
    store(node->site, record);
    return 0;
}

static int read_health(void *context, const struct record *record,
                       struct health health[RECORD_NODES])
{
    const struct site_node *node = context;

    for (size_t i = 0; i < record->count; i++)
        health[i] = node->site->nodes[record->nodes[i].name[1] - '1'].health;
    return 0;
}

static int write_health(void *context, const char *name,
                        const struct health *health)
{
    struct site_node *node = context;

    (void)name;
    node->health = *health;
    return 0;
}

static void load(void *context, bool other, struct site_report *report)
{
    const struct site *site = ((struct site_node *)context)->site;

    site_report_parse(other ? site->heard : site->report, report);
}

static void save(void *context, const struct site_report *own)
{
    site_report_print(own, ((struct site_node *)context)->site->report);
}

/* --- the agents --- */

static bool is_online(void *context, const char *name)
{
    const struct site_node *node = site_servers_find(context, name);

    return node != NULL && !node->offline;
}

static bool falters(void *context, const char *name)
{
    return !is_online(context, name);
}

static enum failover_port try_port(void *context, const char *name)
{
    return site_servers_find(context, name) != NULL ? FAILOVER_PORT_OPEN
                                                    : FAILOVER_PORT_CLOSED;
}

static void note(void *context, enum failover_site_event event)
{
    struct site_node *node = context;

    node->informed = node->informed || event == FAILOVER_SITE_INFORMED;
}

static void ask(void *context, const struct site_report *own,
                struct site_report *other);

static struct failover agent_of(struct site_node *node)
{
    static const struct record_store group = {read_record, write_record,
                                              read_health, write_health};
    static const struct failover_site link = {ask, load, save, note};

    return (struct failover){
        .self = node->name,
        .policy = {.resource = "db", .acks = 1, .expected = node->site->count},
        .driver = &model.driver,
        .driver_context = node,
        .store = &group,
        .store_context = node,
        .is_online = is_online,
        .try_port = try_port,
        .falters = falters,
        .online_context = node,
        .now_ms = model.now_ms,
        .site = &link,
        .founds = node->site != world.sites,
        .format = node->older ? 0 : RECORD_FORMAT,
        .informed = node->informed};
}

static void end_server(struct site_node *node, bool with_power)
{
    SAY("%c%s ends%s\n", node->site->name, node->name,
        with_power ? " with its power" : "");
    site_servers_isolate(node);
    node->runs = node->promoted = node->offers = false;
    node->informed = node->informed && !with_power;
}

enum job { START, NOTIFY, PROMOTE, DEMOTE, MONITOR };

static void run(struct site_node *node, enum job job)
{
    static const char *const names[] = {"start", "notify", "promote", "demote",
                                        "monitor"};
    struct failover failover = agent_of(node);
    struct fitness_verdict verdict;
    enum failover_result result;

    if (node->busy || !node->runs)
        return;
    node->busy = true;
    failover.unhurried = job == MONITOR && model_chance(2) == 0;
    if (job == MONITOR)
        result = node->promoted ? failover_monitor_primary(&failover)
                                : failover_monitor_standby(&failover);
    else
        result = job == PROMOTE ? failover_confirm(&failover, false)
                                : failover_demote(&failover, job == NOTIFY);
    if (failover_publish(&failover, node->promoted && job != DEMOTE,
                         &verdict) == FAILOVER_DONE)
        node->offers = !verdict.withholds;
    if (failover.writable && model_chance(2) == 0)
        failover_site_call(&failover);
    SAY("%c%s %s%s: %d, %zu writes from '%s' %s %s\n", node->site->name,
        node->name, names[job], node->promoted ? "*" : "", result, node->len,
        node->source, failover.why, failover.relay_trouble);
    if (node->killed ? job != MONITOR : result == FAILOVER_REPLACED)
        end_server(node, false);
    node->promoted = node->promoted && job != DEMOTE;
    node->busy = node->killed = node->holds_copy = false;
}

static void ask(void *context, const struct site_report *own,
                struct site_report *other)
{
    struct site_node *far = site_servers_find(context, SITE_NODE);
    struct site_report answer;
    struct failover failover;

    if (far == NULL || is_unlucky(10))
        return;
    site_report_print(own,
                      model.late[far->site - world.sites][model_chance(LATE)]);
    failover = agent_of(far);
    if (is_unlucky(10) || !failover_site_hear(&failover, own))
        return;
    site_report_print(own, far->site->heard);
    if (far->site->record.site.role == SITE_TAKING && !is_unlucky(2))
        run(far, MONITOR);
    if (failover_site_report(&failover, &answer) && !is_unlucky(10))
        *other = answer;
}

static struct site_node *promoted(struct site *site)
{
    for (unsigned i = 0; i < site->count; i++) {
        if (site->nodes[i].promoted)
            return &site->nodes[i];
    }
    return NULL;
}

static void run_pacemaker(struct site_node *node)
{
    struct site *site = node->site;

    if (node->busy || site->off)
        return;
    if (!node->runs && model.depth == 0 && model_chance(3) == 0) {
        node->runs = true;
        node->health = (struct health){.withdrawn = true};
        run(node, START);
    } else if (node->offers && promoted(site) == NULL) {
        for (unsigned i = 0; i < site->count && promoted(site) == NULL; i++)
            run(&site->nodes[i], NOTIFY);
        if (!node->runs || promoted(site) != NULL)
            return;
        node->promoted = true;
        run(node, PROMOTE);
    } else {
        run(node, node->promoted && (!node->offers || is_unlucky(40))
                      ? DEMOTE
                      : MONITOR);
    }
}

/* --- the administrator, and faults --- */

static bool order(struct site *site, enum site_order what,
                  const struct position *until)
{
    struct record record = site->record;

    if (site->off ||
        site_order(&record, what, until, model.now_ms) != SITE_DONE)
        return false;
    SAY("%c: order %d\n", site->name, what);
    store(site, &record);
    return true;
}

static void turn_off(struct site *site)
{
    site->off = true;
    for (unsigned i = 0; i < site->count; i++)
        end_server(&site->nodes[i], true);
}

/* Clients may count on what the tool has shown. */
static bool force(struct site *site)
{
    struct site_report own;

    if (!site_report_parse(site->report, &own) || own.position.count == 0 ||
        !order(site, SITE_ORDER_PROMOTE, &own.position))
        return false;
    world.told = 0;
    for (unsigned i = 0; i < site->count && site_is_standby(&site->record);
         i++) {
        const struct site_node *node = &site->nodes[i];
        size_t len = own.position.parts[0].last;

        if (node->len >= len &&
            node->log[len - 1].author ==
                strtoul(own.position.parts[0].author, NULL, 10)) {
            world.told = len;
            world.told_id = node->log[len - 1].id;
        }
    }
    return true;
}

static void give_up_other(struct site *site)
{
    struct site *other = site_servers_other(site);

    if (site->given_up || other->given_up || model.depth > 0 || !force(site))
        return;
    other->given_up = true;
    world.cut = world.split = model_chance(3) == 0;
    if (!world.split)
        turn_off(other);
    memset(model.late, 0, sizeof model.late);
}

static void imagine_promotion(const struct record *active)
{
    struct record former = *active, record = *active;
    struct site_report report = {.term = 0};

    former.site.pair--;
    former.site.epoch++;
    site_report_update(&report, &former);
    site_hear(&record, &report, true);
    if (site_may_open(&record))
        model_breaks("a site stays open beside its former standby site");
}

/* A standby site that was replaced by another one still calls. */
static void haunt(struct failover *failover, const struct record *record)
{
    struct record former = {.term = 1, .site = record->site};
    struct site_report report = {.term = 0};

    if (record->site.role == SITE_ACTIVE)
        imagine_promotion(record);
    if (record->site.role != SITE_OFFERED &&
        record->site.role != SITE_RECALLING)
        return;
    former.site.role = SITE_STANDBY;
    former.site.pair--;
    former.site.move--;
    site_report_update(&report, record);
    site_hear(&former, &report, true);
    if (former.site.role == SITE_TAKING)
        model_breaks("two sites take one offer");
    site_report_update(&report, &former);
    failover_site_hear(failover, &report);
}

static void reinit_relay(struct site *site)
{
    struct record record = site->record;

    if (record.site.role == SITE_STANDBY && model.depth == 0 &&
        override_reinit(&record, record.primary) == OVERRIDE_DONE)
        store(site, &record);
}

static void disturb(struct site_node *node)
{
    struct site *site = node->site;
    struct failover failover = agent_of(node);
    unsigned what = model_chance(32);
    struct site_report late;

    if (what < 5)
        end_server(node, what < 3);
    else if (what < 6)
        turn_off(site);
    else if (what < 10)
        site->off = false;
    else if (what < 13)
        world.cut = what == 10;
    else if (what < 14)
        node->oldest = node->len / 2;
    else if (what < 15)
        give_up_other(site);
    else if (what < 21)
        order(site, SITE_ORDER_MOVE, NULL);
    else if (what < 25)
        order(site, SITE_ORDER_CANCEL, NULL);
    else if (what < 27)
        order(site, site->given_up ? SITE_ORDER_FOLLOW : SITE_ORDER_OPEN, NULL);
    else if (what < 28)
        haunt(&failover, &site->record);
    else if (what < 29)
        reinit_relay(site);
    else if (site_report_parse(
                 model.late[site - world.sites][model_chance(LATE)], &late))
        failover_site_hear(&failover, &late);
}

static void step(void)
{
    struct site *site = &world.sites[model_chance(2)];
    struct site_node *node = &site->nodes[model_chance(site->count)];
    const struct site_node *relay = promoted(site);

    model.now_ms += 200;
    if (relay != NULL && strcmp(relay->source, SITE_NODE) == 0 &&
        site->record.site.epoch ==
            site_servers_other(site)->record.site.epoch &&
        site->given_up)
        site->given_up = world.split = false;
    if (is_unlucky(6))
        disturb(node);
    else if (model_chance(2) == 0)
        site_servers_work(node);
    else
        run_pacemaker(node);
}

/* --- a run --- */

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

    if (site_is_forced(&record) && promoted(site) != NULL &&
        override_adopt(&record, promoted(site)->name, false) == OVERRIDE_DONE)
        store(site, &record);
    if (site_is_forced(&record))
        force(site);
    order(site, SITE_ORDER_CANCEL, NULL);
}

/* Returns the active site. */
static struct site *become_well(void)
{
    unsigned before = world.last_id;

    world.faults = world.cut = world.sites[0].off = world.sites[1].off = false;
    for (int i = 1; i < WELL_STEPS && world.broken == NULL; i++) {
        struct site *site = &world.sites[i % 2];

        step();
        order(site, SITE_ORDER_FOLLOW, NULL);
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
        step();
    }
    record = used->site->record;
    if (used->precious && override_reinit(&record, used->name) == OVERRIDE_DONE)
        store(used->site, &record);
    used->precious = false;
}

static void run_steps(void)
{
    for (int i = 0; i < FAULT_STEPS; i++)
        step();
}

/* One relay sees more terms of the active site than a position has authors. */
static void outlast_authors(struct site *active)
{
    for (int i = 0; i <= POSITION_AUTHORS && world.broken == NULL; i++) {
        run(promoted(active), DEMOTE);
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
    struct site_node *relay = promoted(site), far = *primary;
    struct driver_status status;

    model.depth = DEPTH;
    /* A standby that has all of the primary's writes. */
    far.site = site;
    model.driver.monitor(&far, &status);
    const struct failover failover = agent_of(&far);
    if (failover_site_to_relay(&failover, &site->record, &status.position) !=
        POSITION_AHEAD)
        model_breaks("a standby that is far ahead takes its relay's copy");
    world.cut = false;
    model.driver.is_behind = never_answer;
    run(promoted(primary->site), MONITOR);
    run(relay, MONITOR);
    if (relay->source[0] != '\0')
        model_breaks("a relay follows what may be another history");
    model.driver = site_servers_driver;
    model.depth = 0;
}

/* The standby site misses as many. Its servers or its agents may be the first to notice the end of the cut. */
static void miss_authors(struct site *active)
{
    struct site *standby = site_servers_other(active);

    world.cut = true;
    standby->copies = 0;
    for (int i = 0; i <= POSITION_AUTHORS && world.broken == NULL; i++) {
        run(promoted(active), DEMOTE);
        const unsigned before = world.last_id;

        for (int j = 0; j < WELL_STEPS && world.told_id <= before; j++)
            step();
        if (world.told_id <= before)
            model_breaks("the active site does not serve during a cut");
    }
    if (model_chance(2) == 0)
        doubt_histories(standby, promoted(active));
    become_well();
    if (standby->copies > 0)
        model_breaks("a site takes a copy although the log continues its data");
}

/* The relay fails while the sites are apart, and a node returns that has been off for long. */
static void return_stale(struct site *site)
{
    struct site_node
        *relay = promoted(site),
        *stale = &site->nodes[(size_t)(relay - site->nodes + 1) % NODES];
    struct site_node *current =
        &site->nodes[(size_t)(relay - site->nodes + 2) % NODES];

    stale->busy = true;
    end_server(stale, true);
    run_steps();
    world.cut = true;
    end_server(relay, true);
    stale->runs = stale->promoted = true;
    run(current, NOTIFY);
    stale->busy = false;
    run(stale, PROMOTE);
    if (record_is_primary(&site->record, stale->name) &&
        stale->len < current->len)
        model_breaks("a stale node is the relay beside a current one");
}

/* The relay needs a copy while its standby has no replica, and so cannot learn of that. */
static void copy_beside_offline(struct site *site)
{
    struct site_node *relay = promoted(site),
                     *primary = promoted(site_servers_other(site));
    struct site_node *standby = &site->nodes[relay == site->nodes];

    standby->busy = standby->offline = true;
    primary->oldest = WRITES;
    for (int i = 0; i < 4; i++)
        run(relay, MONITOR);
    primary->oldest = 0;
    standby->busy = standby->offline = false;
}

/* The standby site's replica group is created again during a cut, with or without a restart of its
 * servers. The administrator types what the status says about the data. */
static void lose_record(struct site *site)
{
    struct site *other = site_servers_other(site);
    struct record record;

    world.cut = true;
    if (model_chance(2) == 0)
        turn_off(site);
    site->off = false;
    site->record = (struct record){.term = 0};
    site->report[0] = site->heard[0] = '\0';
    run_steps();
    record = site->record;
    if (site_is_standby(&record) &&
        override_adopt(&record, site->nodes[0].name, true) == OVERRIDE_DONE)
        store(site, &record);
    run_steps();
    world.cut = false;
    run_steps();
    if (site_may_open(&site->record) ||
        other->record.site.role != SITE_ACTIVE || !promoted(other)->open)
        model_breaks("a site without a record displaces the active one");
}

static void run_seed(uint64_t seed)
{
    struct site *active;

    memset(&world, 0, sizeof world);
    memset(&model, 0, sizeof model);
    model.random = seed * 0x9E3779B97F4A7C15U;
    model.driver = site_servers_driver;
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
    for (int i = 0; i < 2; i++) {
        order(active, SITE_ORDER_MOVE, NULL);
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
            traces = true;
        else
            seeds = 0;
    }
    if (seeds == 0) {
        fputs(
            "usage: sites [--seeds COUNT] [--first SEED] [--stop] [--trace]\n",
            stderr);
        return 2;
    }
    for (uint64_t seed = first; seed < first + seeds && !(stops && failed > 0);
         seed++) {
        run_seed(seed);
        if (world.broken != NULL)
            printf("seed %" PRIu64 ": %s\n", seed, world.broken);
        failed += world.broken != NULL;
    }
    printf("sites: %" PRIu64 " seeds, %" PRIu64 " failed\n", seeds, failed);
    return failed > 0;
}
