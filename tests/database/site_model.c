#include "tests/database/site_model.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/override.h"
#include "tests/database/trace.h"

struct model model;
bool model_traces;

#define SAY(...) (model_traces ? (void)printf(__VA_ARGS__) : (void)0)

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

bool model_others_at(struct site_node *node, const char *caller)
{
    trace_add("%c%s %s %d %s", node->site->name, node->name, caller, node->open,
              node->source);
    if (model.depth < DEPTH && model_chance(12) == 0) {
        model.depth++;
        for (unsigned i = model_chance(8); i > 0; i--)
            model_step();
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

void model_store(struct site *site, const struct record *record)
{
    static char text[RECORD_TEXT_BYTES];

    record_print(record, text);
    trace_add("%s", text);
    SAY("%c: %s", site->name, text);
    if (record_parse(text, &site->record) != 0)
        model_breaks("a record cannot be read back");
    for (unsigned i = 0; i < site->count; i++) {
        if (site->nodes[i].older && record->site.role != SITE_NONE)
            model_breaks("the new format begins beside an older agent");
    }
    for (size_t i = 0; i < record->count; i++) {
        if (world.sound && record->nodes[i].foreign)
            model_breaks("a healthy node is foreign");
    }
    if (record->site.role != SITE_NONE && strncmp(text, "format 1", 8) == 0)
        model_breaks("an older agent may open a standby site");
}

static unsigned count_members(const struct record *record)
{
    unsigned count = 0;

    for (size_t i = 0; i < record->count; i++)
        count += record->nodes[i].member;
    return count;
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
    if (site_is_opening(old->site.role) && site_may_open(record) &&
        (record->changing || record->acks > count_members(record)))
        model_breaks("a site opens with acknowledgements that nobody gives");
    model_store(node->site, record);
    return 0;
}

static int read_health(void *context, const struct record *record,
                       struct health health[RECORD_NODES])
{
    const struct site_node *node = context;

    trace_add("read_health");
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

    trace_add("load %d", other);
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

struct failover model_agent_of(struct site_node *node)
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
        .mode.informed = node->informed};
}

void model_end_server(struct site_node *node, bool with_power)
{
    SAY("%c%s ends%s\n", node->site->name, node->name,
        with_power ? " with its power" : "");
    site_servers_isolate(node);
    node->runs = node->promoted = node->offers = false;
    node->informed = node->informed && !with_power;
}

void model_run(struct site_node *node, enum job job)
{
    static const char *const names[] = {"start", "notify", "promote", "demote",
                                        "monitor"};
    struct failover failover = model_agent_of(node);
    struct fitness_verdict verdict;
    enum failover_result result;

    if (node->busy || !node->runs)
        return;
    node->busy = true;
    failover.mode.unhurried = job == MONITOR && model_chance(2) == 0;
    if (job == MONITOR)
        result = node->promoted ? failover_monitor_primary(&failover)
                                : failover_monitor_standby(&failover);
    else
        result = job == PROMOTE
                     ? failover_confirm(&failover, false)
                     : failover_isolate_and_report(&failover, job == NOTIFY);
    trace_result(&failover, result);
    if (failover_publish(&failover, node->promoted && job != DEMOTE,
                         &verdict) == FAILOVER_DONE)
        node->offers = !verdict.withholds;
    if (failover.out.writable && model_chance(2) == 0)
        failover_site_call(&failover);
    SAY("%c%s %s%s: %d, %zu writes from '%s' %s %s\n", node->site->name,
        node->name, names[job], node->promoted ? "*" : "", result, node->len,
        node->source, failover.out.why, failover.out.relay_trouble);
    if (node->killed ? job != MONITOR : result == FAILOVER_REPLACED)
        model_end_server(node, false);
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
    failover = model_agent_of(far);
    if (is_unlucky(10) || !failover_site_hear(&failover, own))
        return;
    site_report_print(own, far->site->heard);
    if (far->site->record.site.role == SITE_TAKING && !is_unlucky(2))
        model_run(far, MONITOR);
    if (failover_site_report(&failover, &answer) && !is_unlucky(10))
        *other = answer;
}

struct site_node *model_promoted(struct site *site)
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
        model_run(node, START);
    } else if (node->offers && model_promoted(site) == NULL) {
        for (unsigned i = 0; i < site->count && model_promoted(site) == NULL;
             i++)
            model_run(&site->nodes[i], NOTIFY);
        if (!node->runs || model_promoted(site) != NULL)
            return;
        node->promoted = true;
        model_run(node, PROMOTE);
    } else {
        model_run(node, node->promoted && (!node->offers || is_unlucky(40))
                            ? DEMOTE
                            : MONITOR);
    }
}

/* --- the administrator, and faults --- */

bool model_order(struct site *site, enum site_order what,
                 const struct position *until)
{
    struct record record = site->record;

    if (site->off ||
        site_order(&record, what, until, model.now_ms) != SITE_DONE)
        return false;
    SAY("%c: order %d\n", site->name, what);
    model_store(site, &record);
    return true;
}

void model_turn_off(struct site *site)
{
    site->off = true;
    for (unsigned i = 0; i < site->count; i++)
        model_end_server(&site->nodes[i], true);
}

/* Clients may count on what the tool has shown. */
bool model_force(struct site *site)
{
    struct site_report own;

    if (!site_report_parse(site->report, &own) || own.position.count == 0 ||
        !model_order(site, SITE_ORDER_PROMOTE, &own.position))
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

    if (site->given_up || other->given_up || model.depth > 0 ||
        !model_force(site))
        return;
    other->given_up = true;
    world.cut = world.split = model_chance(3) == 0;
    if (!world.split)
        model_turn_off(other);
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
        model_store(site, &record);
}

static void disturb(struct site_node *node)
{
    struct site *site = node->site;
    struct failover failover = model_agent_of(node);
    unsigned what = model_chance(32);
    struct site_report late;

    if (what < 5)
        model_end_server(node, what < 3);
    else if (what < 6)
        model_turn_off(site);
    else if (what < 10)
        site->off = false;
    else if (what < 13)
        world.cut = what == 10;
    else if (what < 14)
        node->oldest = node->len / 2;
    else if (what < 15)
        give_up_other(site);
    else if (what < 21)
        model_order(site, SITE_ORDER_MOVE, NULL);
    else if (what < 25)
        model_order(site, SITE_ORDER_CANCEL, NULL);
    else if (what < 27)
        model_order(site, site->given_up ? SITE_ORDER_FOLLOW : SITE_ORDER_OPEN,
                    NULL);
    else if (what < 28)
        haunt(&failover, &site->record);
    else if (what < 29)
        reinit_relay(site);
    else if (site_report_parse(
                 model.late[site - world.sites][model_chance(LATE)], &late))
        failover_site_hear(&failover, &late);
}

void model_step(void)
{
    struct site *site = &world.sites[model_chance(2)];
    struct site_node *node = &site->nodes[model_chance(site->count)];
    const struct site_node *relay = model_promoted(site);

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
