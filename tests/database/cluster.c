#include "tests/database/cluster.h"

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/rules/node_list.h"
#include "lib/mem.h"
#include "tests/database/residents.h"
#include "tests/database/trace.h"

/* With AddressSanitizer, a step needs more than 1 MiB. It cannot reuse a stack of 4 MiB. */
enum { STACK = 2 << 20, CALM = 100000, HEALTH_LASTS_MS = 60000 };

static const char *const jobs[] = {"none",    "start",  "stop",  "notify",
                                   "promote", "demote", "hold",  "tend",
                                   "release", "step",   "vacate"};

struct cluster cluster;
static struct machine *const nodes = cluster.nodes;
static ucontext_t scheduler;
static struct machine *current;
static uint64_t state;
static size_t told_before;

/* --- chance --- */

unsigned model_chance(unsigned below)
{
    state ^= state << 13;
    state ^= state >> 7;
    state ^= state << 17;
    return (unsigned)(state >> 33) % below;
}

bool model_is_unlucky(unsigned one_in)
{
    return cluster.faults && model_chance(one_in) == 0;
}

void model_say(const char *format, ...)
{
    va_list list;

    if (!cluster.trace)
        return;
    va_start(list, format);
    vprintf(format, list);
    va_end(list);
    putchar('\n');
}

void model_others_at(const char *caller)
{
    const struct database_server *server = current->server;

    trace_add("%s %s %d %d %u %u", server->name, caller, server->open,
              server->source, server->acks, server->author);
    swapcontext(&current->context, &scheduler);
}

/* --- the cluster --- */

bool cluster_has(const struct machine *node)
{
    return node->server->up && node->server->side == 0;
}

/* Of two, the one that has fenced the other goes on. */
static bool is_quorate(void)
{
    unsigned here = 0, up = 0;

    for (unsigned i = 0; i < servers_count; i++) {
        here += cluster_has(&nodes[i]);
        up += servers[i].up;
    }
    return here * 2 > servers_count || (servers_count == 2 && up == here);
}

static bool is_online(void *context, const char *name)
{
    (void)context;
    return nodes[servers_find(name)].listed;
}

static enum failover_port try_port(void *context, const char *name)
{
    const struct machine *node = &nodes[servers_find(name)];

    (void)context;
    model_others();
    if (!cluster_has(node) || node->walled)
        return FAILOVER_PORT_SILENT;
    return node->server->runs ? FAILOVER_PORT_OPEN : FAILOVER_PORT_CLOSED;
}

/* No write is lost if the sign is wrong. */
static bool falters(void *context, const char *name)
{
    const struct machine *node = &nodes[servers_find(name)];

    (void)context;
    return node->falters || !cluster_has(node) || model_is_unlucky(50);
}

static bool stalls(void *context, const char *name)
{
    (void)context;
    trace_add("stalls %s", name);
    return nodes[servers_find(name)].stalled;
}

static void count_nodes(void *context, const struct record *record,
                        struct decision_policy *policy)
{
    (void)context;
    policy->expected = 0;
    for (unsigned i = 0; i < servers_count; i++)
        policy->expected +=
            !nodes[i].witness || record_get(record, servers[i].name) != NULL;
}

static bool reaches_group(const struct machine *node)
{
    model_others();
    return cluster_has(node) && is_quorate() && !cluster.group_is_away;
}

static int read_facts(void *context, struct record *record)
{
    trace_add("read");
    if (!reaches_group(context))
        return 1;
    *record = cluster.record;
    return 0;
}

/* Through its text, as the group holds it. */
/* Of the members, as far as the node knew at its last look. */
static unsigned count_running(const struct machine *node,
                              const struct record *record)
{
    unsigned count = 0;

    for (size_t i = 0; i < record->count; i++)
        count += record->nodes[i].member && !node->failover.policy.absent[i];
    return count;
}

static void check_predecessors(const struct machine *node, uint64_t term)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (&nodes[i] != node && nodes[i].forgotten && servers[i].open &&
            servers[i].author == term)
            servers_broken = "a term begins beside a forgotten primary";
    }
}

static int write_facts(void *context, const struct record *old,
                       const struct record *record)
{
    static char was[RECORD_TEXT_BYTES], is[RECORD_TEXT_BYTES];
    const struct machine *node = context;

    if (!reaches_group(node))
        return 1;
    record_print(&cluster.record, is);
    record_print(old, was);
    if (strcmp(was, is) != 0)
        return EAGAIN;
    if (node->failover.mode.goes_ahead && record->term > old->term)
        residents_note_overtaken(old->term);
    if (node->failover.mode.goes_ahead && record->term > old->term &&
        !record_awaits_lease(old) && count_running(node, record) < old->acks &&
        (cluster.policy.strict ||
         !node_list_has(node->failover.policy.leaving, old->primary)))
        servers_broken = "a handover has weakened synchronous replication";
    if (!node->failover.mode.goes_ahead && record->term > old->term)
        check_predecessors(node, old->term);
    if (record->term > old->term && record_is_leased(record) &&
        !residents_has_filter(node))
        servers_broken = "a term begins under a lease, and without a filter";
    if (record_is_applying(record_get(record, node->server->name)) &&
        node->server->source >= 0 &&
        !record_is_applying(record_get(old, node->server->name)))
        servers_broken = "a backlog is recorded while it can still grow";
    record_print(record, is);
    trace_add("%s", is);
    if (record_parse(is, &cluster.record) != 0)
        servers_broken = "a record cannot be read back";
    if (cluster.trace)
        printf("%s writes\n%s", node->server->name, is);
    model_others();
    /* It is written, but nobody says so. */
    return model_is_unlucky(100) ? 1 : 0;
}

static int read_health(void *context, const struct record *record,
                       struct health health[RECORD_NODES])
{
    if (!reaches_group(context))
        return 1;
    for (size_t i = 0; i < record->count; i++) {
        const struct machine *node =
            &nodes[servers_find(record->nodes[i].name)];

        health_parse(cluster.now_ms < node->health_ends_ms ? node->health : "",
                     &health[i]);
        health[i].defects = node->defects;
        health[i].withdrawn = health[i].state == HEALTH_UNKNOWN;
    }
    return 0;
}

static int write_health(void *context, const char *name,
                        const struct health *health)
{
    struct machine *node = &nodes[servers_find(name)];

    if (!reaches_group(context))
        return 1;
    node->health[0] = '\0';
    if (health != NULL)
        health_print(health, node->health);
    node->health_ends_ms = cluster.now_ms + HEALTH_LASTS_MS;
    return 0;
}

static const struct record_store store = {.read = read_facts,
                                          .write = write_facts,
                                          .read_health = read_health,
                                          .write_health = write_health};

/* --- the agent's actions --- */

static enum failover_result act_on(enum job job, struct failover *failover)
{
    enum failover_result result;
    bool again;

    switch (job) {
    case JOB_START:
        result = failover_isolate_and_report(failover, false);
        return result == FAILOVER_DONE ? failover_monitor_standby(failover)
                                       : result;
    case JOB_DEMOTE:
        return residents_hand_over(current)
                   ? FAILOVER_DONE
                   : failover_isolate_and_report(failover, false);
    case JOB_STOP:
        return failover_isolate_and_report(failover, false);
    case JOB_NOTIFY:
        return failover_prepare(failover, cluster.chosen != NULL
                                              ? cluster.chosen->server->name
                                              : "");
    case JOB_PROMOTE:
        again = current->forgotten || residents_has_role(current);
        current->forgotten = false;
        result = failover_confirm(failover, again);
        return (result == FAILOVER_WAITS && failover->out.contested) ||
                       (result == FAILOVER_UNKNOWN && !again)
                   ? FAILOVER_FAILED
                   : result;
    case JOB_STEP:
        return residents_step(current);
    case JOB_HOLD:
        return failover_monitor_primary(failover);
    case JOB_TEND:
        return failover_monitor_standby(failover);
    case JOB_RELEASE:
        return failover_release(failover);
    case JOB_VACATE:
        failover_vacate(failover, &(struct failover_lease){.managed = true,
                                                           .wanted = true});
        break;
    case JOB_NONE:
        break;
    }
    return FAILOVER_DONE;
}

/* As database.c ends an action. */
static void publish(struct machine *node)
{
    bool promoted = node->job == JOB_PROMOTE || node->job == JOB_HOLD ||
                    (node->job == JOB_STEP && node->promoted) ||
                    node->failover.out.state == HEALTH_PRIMARY;
    struct fitness_verdict verdict = {.withholds = false};

    if (node->job == JOB_RELEASE || node->job == JOB_VACATE ||
        (node->job == JOB_NOTIFY &&
         node->failover.out.state == HEALTH_UNKNOWN) ||
        (node->job == JOB_STEP &&
         !failover_step_has_news(&node->failover, node->result)))
        return;
    if (node->job == JOB_STOP) {
        write_health(node, node->server->name, NULL);
    } else if (node->result == FAILOVER_DONE ||
               node->result == FAILOVER_WAITS ||
               node->result == FAILOVER_BUSY) {
        node->failover.now_ms = cluster.now_ms;
        if (failover_publish(&node->failover, promoted, &verdict) !=
            FAILOVER_DONE)
            verdict.withholds = false;
        node->offers = !verdict.withholds;
        node->degraded = verdict.degraded;
        if (promoted)
            memcpy(cluster.question, node->failover.out.why,
                   sizeof cluster.question);
    } else if (node->job == JOB_START) {
        node->offers = true;
    }
}

static void act(void)
{
    struct machine *node = current;

    node->result = act_on(node->job, &node->failover);
    trace_result(&node->failover, node->result);
    publish(node);
    residents_note_role(node);
    if (node->job == JOB_STEP)
        residents_obey(node);
    model_say("%s: %s%s: %d%s %s", node->server->name, jobs[node->job],
              node->failover.out.rows, node->result,
              node->offers ? "" : " (no score)", node->failover.out.why);
    node->ended = node->job;
    node->job = JOB_NONE;
    for (;;)
        model_others();
}

static void begin(struct machine *node, enum job job)
{
    node->job = job;
    node->ended = JOB_NONE;
    node->failover = (struct failover){.self = node->server->name,
                                       .policy = cluster.policy,
                                       .now_ms = cluster.now_ms,
                                       .defects = node->defects,
                                       .resigns_term = node->resigns_term,
                                       .driver = &servers_table,
                                       .driver_context = node->server,
                                       .store = &store,
                                       .store_context = node,
                                       .is_online = is_online,
                                       .try_port = try_port,
                                       .falters = falters,
                                       .stalls = stalls,
                                       .count_nodes = count_nodes};
    getcontext(&node->context);
    node->context.uc_stack.ss_sp = node->stack;
    node->context.uc_stack.ss_size = STACK;
    node->context.uc_link = NULL;
    makecontext(&node->context, act, 0);
}

static void go_on(struct machine *node)
{
    if (node->job == JOB_NONE || node->hangs)
        return;
    current = node;
    swapcontext(&scheduler, &node->context);
}

static void kill_agent(struct machine *node)
{
    if (node->job == JOB_NONE)
        return;
    model_say("%s: the agent is killed", node->server->name);
    node->ended = node->job;
    node->job = JOB_NONE;
    node->result = FAILOVER_FAILED;
}

/* --- Pacemaker --- */

struct machine *cluster_promoted(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (nodes[i].promoted && !nodes[i].forgotten && cluster_has(&nodes[i]))
            return &nodes[i];
    }
    return NULL;
}

bool cluster_forget(void)
{
    struct machine *node = cluster_promoted();
    unsigned promoted = 0;

    for (unsigned i = 0; i < servers_count; i++)
        promoted += nodes[i].promoted;
    if (node == NULL || promoted > 1 || !node->listed ||
        cluster.chosen != NULL || node->job == JOB_DEMOTE ||
        node->job == JOB_STOP)
        return false;
    model_say("Pacemaker forgets that %s is promoted", node->server->name);
    node->forgotten = true;
    return true;
}

bool cluster_abandon(void)
{
    struct machine *node = cluster_promoted();

    if (!cluster_forget())
        return false;
    model_say("%s is abandoned", node->server->name);
    node->abandoned = true;
    node->listed = false;
    node->job = node->ended = JOB_NONE;
    return true;
}

void cluster_halt(struct machine *node)
{
    servers_end(node->server);
    residents_end(node);
    node->promoted = node->forgotten = node->offers = node->degraded = false;
    node->abandoned = false;
    node->job = node->ended = JOB_NONE;
}

static bool is_free(const struct machine *node)
{
    return cluster_has(node) && !node->abandoned && node->server->runs &&
           node->job == JOB_NONE;
}

static void choose(struct machine *node)
{
    if (!is_free(node) || !node->offers || node->unwanted || cluster.forbids)
        return;
    /* Not while a start is pending. */
    for (unsigned i = 0; i < servers_count; i++) {
        if (!cluster.faults && cluster_has(&nodes[i]) && !nodes[i].disabled &&
            (!servers[i].runs || nodes[i].job == JOB_START))
            return;
    }
    cluster.chosen = node;
    /* A forgotten primary closes, unless its notification is lost. */
    for (unsigned i = 0; i < servers_count; i++) {
        if (is_free(&nodes[i]) && !nodes[i].forgotten)
            begin(&nodes[i], JOB_NOTIFY);
        else if (is_free(&nodes[i]) && &nodes[i] != node &&
                 model_chance(2) == 0)
            begin(&nodes[i], JOB_DEMOTE);
    }
}

void cluster_choose_again(struct machine *node)
{
    node->server->side = 0;
    node->paused = 0;
    node->promoted = false;
    node->job = node->ended = JOB_NONE;
    choose(node);
}

/* A forgotten primary is demoted within its notification. */
static bool is_notified(void)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (cluster_has(&nodes[i]) &&
            (nodes[i].job == JOB_NOTIFY ||
             (nodes[i].forgotten && nodes[i].job == JOB_DEMOTE)))
            return false;
    }
    return true;
}

/* True: the node has something to do now, because of how its last action ended. */
static bool react(struct machine *node)
{
    enum job ended = node->ended;
    bool failed =
        node->result == FAILOVER_FAILED || node->result == FAILOVER_REPLACED;

    node->ended = JOB_NONE;
    if (ended == JOB_STOP) {
        cluster_halt(node);
        return true;
    }
    if (ended == JOB_DEMOTE)
        node->promoted = node->forgotten = false;
    if (ended == JOB_STEP || ended == JOB_NOTIFY || ended == JOB_RELEASE ||
        ended == JOB_VACATE || ended == JOB_NONE || !failed)
        return false;
    node->failed++;
    begin(node, JOB_STOP);
    return true;
}

/* Without a quorum, Pacemaker there looks on, or ends what it has. */
static void manage_alone(struct machine *node)
{
    if (node->job != JOB_NONE || !node->server->runs || react(node))
        return;
    begin(node, model_chance(10) == 0 ? JOB_STOP
                : node->promoted      ? JOB_HOLD
                                      : JOB_TEND);
}

static void promote_chosen(void)
{
    if (!cluster_has(cluster.chosen) || !cluster.chosen->server->runs) {
        cluster.chosen = NULL;
    } else if (is_notified() && cluster.chosen->job == JOB_NONE) {
        cluster.chosen->promoted = true;
        begin(cluster.chosen, JOB_PROMOTE);
        go_on(cluster.chosen);
        cluster.chosen = NULL;
    }
}

static void pacemaker(struct machine *node)
{
    const struct machine *primary = cluster_promoted();

    if (!node->server->up)
        return;
    if (!is_quorate() || node->server->side != 0) {
        manage_alone(node);
        return;
    }
    if (cluster.chosen != NULL) {
        promote_chosen();
        return;
    }
    if (node->job != JOB_NONE || react(node))
        return;
    if (cluster.fencing && node->server->runs) {
        begin(node, node->promoted ? JOB_HOLD : JOB_TEND);
        return;
    }
    if (node->disabled) {
        if (node->server->runs)
            begin(node, node->promoted ? JOB_DEMOTE : JOB_STOP);
    } else if (!node->server->runs) {
        servers_start(node->server);
        node->health[0] = '\0';
        begin(node, JOB_START);
    } else if (primary == NULL) {
        if (model_chance(4) > 0)
            choose(node);
        if (node->job == JOB_NONE && model_chance(4) == 0)
            begin(node, node->forgotten ? JOB_HOLD : JOB_TEND);
    } else if (node->promoted && (!node->offers || node->unwanted)) {
        begin(node, JOB_DEMOTE);
    } else if (node->promoted && node != primary) {
        begin(node, JOB_STOP);
    } else if (model_is_unlucky(40)) {
        /* For a move, or as people like it. */
        begin(node, node->promoted ? JOB_DEMOTE : JOB_STOP);
    } else if (node->promoted && cluster.marks && model_is_unlucky(10)) {
        begin(node, JOB_RELEASE);
    } else {
        begin(node, node->promoted ? JOB_HOLD : JOB_TEND);
    }
}

/* --- faults --- */

void cluster_crash(struct machine *node)
{
    const bool steps = cluster.fast && node->server->runs;

    cluster_halt(node);
    if (steps)
        begin(node, JOB_VACATE);
}

void cluster_cut_power(struct machine *node)
{
    cluster_halt(node);
    servers_cut_power(node->server);
}

void cluster_cut_off(struct machine *node, bool off)
{
    if (!node->server->up || off == (node->server->side != 0))
        return;
    model_say("%s is %s", node->server->name, off ? "cut off" : "back");
    node->server->side = off;
    node->forgotten = false;
    node->server->wired = off && model_chance(3) == 0;
    /* Often it is not fenced, and goes on as it was. */
    if (!off && model_chance(2) == 0)
        cluster_halt(node);
}

/* No write is lost, whenever a list changes. */
static void change_marks(const struct machine *node)
{
    const char **lists[] = {&cluster.policy.nofailover, &cluster.policy.nosync,
                            &cluster.policy.leaving};
    const char *values[] = {node->server->name, "n1 n2", NULL};
    const char **list = lists[model_chance(3)];

    *list = values[model_chance(3)];
}

void cluster_fault(void)
{
    struct machine *node = &nodes[model_chance(servers_count)];
    bool all = model_chance(5) == 0;

    if (cluster.marks && model_chance(4) == 0)
        change_marks(node);
    if (cluster.forgets && model_chance(2) == 0)
        cluster_forget();
    switch (model_chance(10)) {
    case 0:
        /* Sometimes all at once. */
        for (unsigned i = 0; i < servers_count; i++) {
            if (servers[i].up && (&nodes[i] == node || all))
                cluster_cut_power(&nodes[i]);
        }
        break;
    case 1:
    case 2:
        if (!node->server->up) {
            node->server->up = true;
            node->server->side = 0;
        }
        break;
    case 3: /* what it received is in the kernel's hands */
        if (node->server->runs)
            model_say("%s: the server dies", node->server->name);
        cluster_crash(node);
        break;
    case 4:
        kill_agent(node);
        break;
    case 5:
        if (model_chance(3) == 0)
            cluster_cut_off(node, true);
        break;
    case 6:
        cluster_cut_off(node, false);
        break;
    case 7:
        servers_purge(node->server);
        break;
    case 8:
        cluster.group_is_away = !cluster.group_is_away && model_chance(4) == 0;
        break;
    default:
        node->server->busy = !node->server->busy;
        break;
    }
}

/* --- a run --- */

static void step(void)
{
    struct machine *node = &nodes[model_chance(servers_count)];
    struct database_server *server = node->server;

    cluster.now_ms += STEP_MS;
    if (cluster.fast && model_is_unlucky(150))
        node->paused = model_chance(400);
    if (node->paused == UINT_MAX)
        return;
    if (node->paused > 0 && cluster.faults) {
        node->paused--;
        return;
    }
    switch (model_chance(10)) {
    case 0:
        if (servers_told < WRITES / 2 || model_chance(50) == 0)
            servers_write(server);
        break;
    case 1:
        for (unsigned i = model_chance(8); i > 0; i--)
            servers_receive(server);
        break;
    case 2:
        for (unsigned i = model_chance(8); i > 0; i--)
            servers_apply(server);
        break;
    case 3:
        servers_acknowledge(server, cluster.faults);
        break;
    case 4:
        servers_tell(server);
        break;
    case 5:
        servers_copy(server, cluster.faults);
        break;
    case 6:
        if (node->abandoned)
            break;
        if (cluster.fast && residents_tend(node) && node->job == JOB_NONE &&
            cluster.chosen != node && !react(node))
            begin(node, JOB_STEP);
        pacemaker(node);
        node->listed = cluster_has(node);
        break;
    default:
        go_on(node);
        break;
    }
    residents_check();
}

static bool is_well(void)
{
    const struct machine *primary = cluster_promoted();
    unsigned followers = 0;

    if (primary == NULL || !primary->server->open || cluster.chosen != NULL ||
        primary->server->told <= cluster.record.base.parts[0].last ||
        strcmp(cluster.record.primary, primary->server->name) != 0 ||
        cluster.record.changing || cluster.record.ending)
        return false;
    for (unsigned i = 0; i < servers_count; i++) {
        const struct record_node *node =
            record_get(&cluster.record, servers[i].name);

        if (!cluster_has(&nodes[i]) || &nodes[i] == primary)
            continue;
        followers++;
        if (node == NULL || !node->member || node->final || node->unconfirmed ||
            node->diverged || node->next || node->copies > 0 ||
            servers[i].stopped || servers[i].unverified ||
            servers[i].copying == COPY_COMES || !servers[i].runs ||
            servers[i].refused || servers[i].fetching ||
            servers[i].source != primary->server - servers)
            return false;
    }
    if (followers > cluster.policy.acks || cluster.policy.strict)
        followers = cluster.policy.acks;
    return cluster.record.acks == followers &&
           primary->server->acks == followers;
}

bool cluster_await(bool (*condition)(void))
{
    for (int i = 0; i < CALM && servers_broken == NULL; i++) {
        step();
        if (condition())
            return true;
    }
    return false;
}

void cluster_release(struct machine *node)
{
    while (node->job != JOB_NONE)
        step();
    begin(node, JOB_RELEASE);
    while (node->job == JOB_RELEASE)
        step();
}

static bool has_served(void)
{
    return servers_told > told_before;
}

static bool has_served_well(void)
{
    return has_served() && is_well();
}

bool cluster_serves(void)
{
    told_before = servers_told;
    return cluster_await(has_served);
}

bool cluster_becomes_well(void)
{
    told_before = servers_told;
    return cluster_await(has_served_well);
}

void cluster_reset(uint64_t seed)
{
    state = seed * 0x9E3779B97F4A7C15u + 1;
    model_chance(2);
    servers_reset(2 + model_chance(NODES - 1), model_chance(3));
    residents_reset();
    cluster.chosen = NULL;
    cluster.fast = cluster.fencing = cluster.forbids = false;
    cluster.faults = cluster.group_is_away = false;
    cluster.marks = seed % 4 == 0;
    cluster.forgets = seed % 5 == 1;
    cluster.now_ms = 1;
    cluster.question[0] = '\0';
    /* Enough standbys remain when model.c takes nodes away for good. */
    cluster.policy = (struct decision_policy){
        .resource = "db",
        .acks = servers_count > 3 && model_chance(3) == 0 ? 2 : 1,
        .strict = model_chance(4) == 0,
        .expected = servers_count};
    servers_least_acks = cluster.policy.strict ? cluster.policy.acks : 0;
    cluster.record = (struct record){.term = 0};
    for (unsigned i = 0; i < NODES; i++) {
        char *stack = nodes[i].stack;

        nodes[i] = (struct machine){
            .server = &servers[i],
            .listed = true,
            .stack = stack != NULL ? stack : mem_calloc(1, STACK)};
    }
}

void cluster_end_faults(void)
{
    cluster.policy.nofailover = cluster.policy.nosync = cluster.policy.leaving =
        NULL;
    cluster.faults = cluster.group_is_away = cluster.fencing = false;
    cluster.forbids = false;
    for (unsigned i = 0; i < servers_count; i++) {
        servers[i].up = true;
        servers[i].busy = nodes[i].unwanted = false;
        nodes[i].stalled = nodes[i].hangs = false;
        cluster_cut_off(&nodes[i], false);
        servers[i].side = 0;
    }
    model_say("--- calm");
}

void cluster_steps(int count)
{
    while (count-- > 0 && servers_broken == NULL)
        step();
}
