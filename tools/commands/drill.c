/* hotwarm drill: causes a fault while a client writes (agents/database/order/drill_task.h).
 * It stores no order: after a failed drill, that would block the commands that repair a database. */
#include <errno.h>
#include <fnmatch.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/database/order/drill_task.h"
#include "tools/commands/confirm.h"
#include "tools/commands/move.h"
#include "tools/commands/move_check.h"
#include "tools/commands/overview.h"
#include "tools/facts/corosync.h"
#include "tools/facts/database.h"
#include "tools/facts/failovers.h"
#include "tools/facts/fencing.h"
#include "tools/facts/lines.h"
#include "tools/facts/pooler.h"
#include "tools/facts/run.h"
#include "tools/order/order.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { CHECK, ADDRESS, LOGIN, DATABASE, TIMEOUT, OPTIONS };
enum { PAUSE_MS = 500, TASK_S = 60, WORD_BYTES = 512 };

static const struct usage_option options[OPTIONS] = {
    [CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [ADDRESS] = {.name = "address",
                 .value = "HOST",
                 .text =
                     "Writes there, not to the database's address or pooler."},
    [LOGIN] = {.name = "login",
               .value = "USER",
               .text = "Writes as this user of PostgreSQL or Redis, with the "
                       "password in $HOTWARM_PASSWORD. In Redis, it must be "
                       "allowed to use the key " DRILL_NAME "."},
    [DATABASE] = {.name = "database",
                  .value = "DBNAME",
                  .text = "PostgreSQL's database for the scratch table, with "
                          "--login.",
                  .fallback = "postgres"},
    [TIMEOUT] = {.name = "timeout",
                 .value = "SECONDS",
                 .text = "How long to wait until the database is ok again.",
                 .fallback = "900",
                 .low = 1,
                 .high = 7200},
};

struct drill {
    const struct call *call;
    struct order order;
    json_t *result, *before; /* the latter is from look */
    json_t *survey; /* from check_cluster: refusal, target and warnings[] */
    const char *from;
    uint64_t term;
    char password[WORD_BYTES];
};

/* Counted from the fault; 0: not yet. */
struct recovery {
    uint64_t redundant_ms, ok_ms;
    bool moved; /* another node has served */
};

#define IS(drill, fault) tree_is((drill)->result, "fault", fault)
#define CHANGED                                                                \
    "the cluster has changed meanwhile, so no fault was caused; see hotwarm "  \
    "status"
#define FAIL(...) report_failure(false, __VA_ARGS__)
#define RESULT(key) tree_get_text(drill->result, key)
#define BEFORE(key) tree_get_text(drill->before, key)
#define SURVEY(key) tree_get_text(drill->survey, key)
#define OBJECT(...) tree_text(drill->survey, "refusal", __VA_ARGS__)
#define WARN(...)                                                              \
    tree_text(tree_list(drill->survey, "warnings"), NULL, __VA_ARGS__)
#define MISUSE(...) report_failure(COMMAND_USAGE, __VA_ARGS__)
#define REFUSE(...) report_failure(COMMAND_UNSAFE, __VA_ARGS__)

static int task(struct drill *drill, const char *nodes, const char *name)
{
    const char *const *given = drill->call->given;

    return ORDER_TASK(
        &drill->order, nodes, name,
        tree_has(drill->result, "pooler") ? DRILL_POOLER : RESULT("address"),
        given[LOGIN] != NULL ? given[LOGIN] : "", drill->password,
        given[DATABASE] != NULL ? given[DATABASE] : options[DATABASE].fallback,
        RULES_NUMBER(command_number(drill->call, TIMEOUT) + 2UL * TASK_S));
}

/* The database's tree (facts/group.h), with its state, its primary, its sound nodes, and its last failover. */
static json_t *look(const struct drill *drill)
{
    json_t *cluster = cluster_read(), *tree = NULL;
    const json_t *resource = cluster_resource(cluster, drill->order.name);
    struct group group;

    if (resource != NULL) {
        group_read_resource(&group, cluster, drill->call, resource);
        json_t *history = failovers_read(&group, drill->call);

        overview_add_state(&group);
        tree = json_incref(group.tree);
        group_nodes(&group, "serves", tree, "primary");
        group_nodes(&group, "sound", tree, "nodes");
        json_object_set(tree, "failover",
                        tree_item(history, "failovers",
                                  tree_size(history, "failovers") - 1));
        json_decref(history);
        group_free(&group);
    }
    json_decref(cluster);
    return tree;
}

static bool is_whole(const struct drill *drill, const json_t *now)
{
    return tree_is(now, "state", "ok") &&
           tree_is(now, "nodes", BEFORE("nodes"));
}

/* ---- the plan ---- */

static void find_target(struct drill *drill, const struct group *group)
{
    json_t *found = json_object();
    const char *target = NULL;

    TREE_EACH (member, group->tree, "members") {
        const char *node = tree_get_text(member, "node");

        if (target != NULL || !tree_get_flag(member, "sound") ||
            member == group->primary || tree_get_flag(member, "nofailover"))
            continue;
        json_object_clear(found);
        if (IS(drill, "switchover"))
            move_check(group, drill->call, found, node);
        else
            move_check_failover(group, drill->call, found, node);
        if (findings_count(found, SEVERITY_ERROR) == 0)
            target = node;
    }
    if (target == NULL)
        OBJECT("no standby of %s can take over. %s", group->name,
               tree_get_text(tree_item(found, "findings", 0), "text"));
    else if (strcmp(group->name, drill->order.name) == 0)
        tree_string(drill->survey, "target", target);
    json_decref(found);
}

/* The defects that leave the state ok, although a failover then costs something. */
static void warn_of_defects(struct drill *drill, const struct group *group)
{
    static const struct {
        const char *codes, *cost;
    } costs[] = {
        {"slot-risk", "may lose replication slots"},
        {"mysql-table-engine",
         "may lose rows in tables of MEMORY, MyISAM, CSV or ARCHIVE"},
        {"mysql-other-source", "will stop replicating from another server"},
        {"pgsql-durability mysql-durability",
         "has settings with which a crash can lose writes"},
        {"redis-scripts-missing", "will lose scripts that clients have loaded"},
        {"pgsql-setting-differs mysql-setting-differs redis-setting-differs",
         "may have other settings afterwards"},
        {"pgsql-hba-differs firewall-differs certificate-issuer",
         "may refuse some clients afterwards"}};

    for (size_t i = 0; i < sizeof costs / sizeof costs[0]; i++) {
        bool found = false;

        TREE_EACH (member, group->tree, "members") {
            TREE_EACH (defect, member, "defects")
                found |= lines_has_word(costs[i].codes,
                                        tree_get_text(defect, "code"));
        }
        if (found)
            WARN("%s %s; see hotwarm status %s.", group->name, costs[i].cost,
                 group->name);
    }
}

/* For a database that loses its server on that node, if it has one there. */
static void survey_database(struct drill *drill, const struct group *group)
{
    const json_t *resource = group->resource,
                 *member =
                     tree_find(group->tree, "members", "node", drill->from);
    const bool moves = tree_get_flag(member, "serves");

    if (IS(drill, "fence") && cluster_is_strict(resource) &&
        database_count_standbys(group, member).counted <
            cluster_standbys_wanted(resource) + moves)
        OBJECT(
            "with sync_strict, the commits of %s would wait until %s returns",
            group->name, drill->from);
    if (!moves)
        return;
    if (IS(drill, "fence") && !cluster_needs_members(resource) &&
        strcmp(cluster_parameter(resource, "on_possible_loss"), "promote") != 0)
        OBJECT("%s replicates asynchronously, and would take no writes until "
               "%s returns (on_possible_loss)",
               group->name, drill->from);
    find_target(drill, group);
    if (cluster_is_asynchronous(resource) && !IS(drill, "switchover"))
        WARN("%s replicates asynchronously, so your applications can lose "
             "their last writes.",
             group->name);
    if (tree_find(member, "defects", "code", "pgsql-unlogged-tables") != NULL)
        WARN("The unlogged tables of %s will be emptied.", group->name);
    warn_of_defects(drill, group);
}

/* A fenced node takes all of its resources with it. */
static void survey_group(const struct group *group, void *context)
{
    struct drill *drill = context;

    overview_add_state(group);
    if (!IS(drill, "fence") && !group->replicated &&
        strcmp(group->name, drill->order.name) != 0)
        return;
    if (!lines_has_word("ok disabled", tree_get_text(group->tree, "state")))
        OBJECT("%s is not ok; see hotwarm status", group->name);
    else if (tree_has(group->tree, "order"))
        OBJECT("a change of %s is unfinished; see hotwarm status", group->name);
    else if (group->primary != NULL && cluster_is_database(group->resource) &&
             !tree_get_flag(group->tree, "site_standby"))
        survey_database(drill, group);
}

static int check_cluster(struct drill *drill, json_t *cluster)
{
    uint64_t spare;

    json_object_clear(drill->survey);
    group_each(cluster, drill->call, survey_group, drill);
    if (tree_has(drill->survey, "refusal"))
        return REFUSE("%s", SURVEY("refusal"));
    if (!tree_has(drill->survey, "target"))
        return REFUSE(CHANGED);
    if (IS(drill, "fence") &&
        !(fencing_is_enabled(cluster) && fencing_has_means(cluster)))
        return REFUSE("the cluster has no fencing; see hotwarm doctor");
    if (IS(drill, "fence") && !(corosync_spare_votes(&spare) && spare > 0))
        return REFUSE("without %s, the quorum could be lost", drill->from);
    if (IS(drill, "fence") && tree_is(cluster, "local", drill->from))
        return REFUSE("this node would be fenced; type the command on another");
    return COMMAND_GOOD;
}

/*
 * The client runs on a standby other than the target, if there is one. On the
 * new primary's own node, it would not test that ARP follows the address.
 */
static void choose_client(struct drill *drill)
{
    tree_string(drill->result, "client", SURVEY("target"));
    TREE_EACH (member, drill->before, "members") {
        if (tree_get_flag(member, "sound") &&
            !tree_get_flag(member, "serves") &&
            !tree_is(member, "node", SURVEY("target")))
            tree_string(drill->result, "client", tree_get_text(member, "node"));
    }
}

static int choose_address(struct drill *drill, const json_t *cluster)
{
    const char *address = drill->call->given[ADDRESS];
    const json_t *pooler = pooler_find(cluster, drill->order.resource);
    /*
     * Whether the node that holds the address also uses it as the source of its
     * own connections.
     */
    bool is_source = false;

    if (address == NULL && pooler != NULL && !cluster_is_disabled(pooler)) {
        tree_string(drill->result, "pooler", tree_get_text(pooler, "name"));
        address = cluster_parameter(drill->order.resource, "pooler_address");
    }
    TREE_EACH (other, cluster, "resources") {
        if (address != NULL || !tree_is(other, "agent", "vip") ||
            cluster_anchor(cluster, other) != drill->order.resource ||
            !cluster_serves(cluster, other, drill->from))
            continue;
        address = cluster_parameter(other, "ip");
        is_source = strchr(address, ':') != NULL ||
                    strcmp(cluster_parameter(other, "cidr_netmask"), "32") == 0;
    }
    if (address == NULL)
        return REFUSE("the database has no address; give --address");
    if (is_source && tree_is(drill->before, "agent", "pgsql") &&
        drill->call->given[LOGIN] == NULL)
        return REFUSE("with the address %s, the drill needs --login", address);
    tree_string(drill->result, "address", address);
    return COMMAND_GOOD;
}

static int plan(struct drill *drill, json_t *cluster)
{
    const char *name = drill->order.name;

    drill->from = BEFORE("primary");
    drill->term = tree_get_number(drill->before, "term");
    if (tree_get_flag(drill->before, "site_standby"))
        return REFUSE("this site takes no writes; see hotwarm help site");
    if (!tree_is(drill->before, "state", "ok"))
        return REFUSE("%s is not ok; see hotwarm status", name);
    if (order_check(&drill->order) != 0 || check_cluster(drill, cluster) != 0 ||
        choose_address(drill, cluster) != 0 ||
        task(drill, BEFORE("nodes"), "drill-ping") != 0 ||
        task(drill, drill->from, "drill-check") != 0)
        return COMMAND_UNSAFE;
    choose_client(drill);
    tree_string(drill->result, "from", drill->from);
    text_plain("While a client on %s writes to %s%s, the drill %s %s. All "
               "connections to %s will end.",
               RESULT("client"), RESULT("address"),
               tree_has(drill->result, "pooler") ? " through its pooler" : "",
               IS(drill, "fence")   ? "reboots the whole node"
               : IS(drill, "crash") ? "kills the server on"
                                    : "moves the primary to",
               IS(drill, "switchover") ? SURVEY("target") : drill->from, name);
    TREE_EACH (warning, drill->survey, "warnings")
        text_plain("%s", json_string_value(warning));
    return COMMAND_GOOD;
}

/* ---- the fault ---- */

static int cause_fault(struct drill *drill)
{
    const uint64_t timeout_s = command_number(drill->call, TIMEOUT);
    char *said;

    if (IS(drill, "switchover"))
        return move_resource(drill->call, drill->order.resource,
                             SURVEY("target"), timeout_s, false);
    if (IS(drill, "crash"))
        return task(drill, drill->from, "drill-crash");
    const int code = run_tool_with_errors(
        (const char *[]){"stonith_admin", "--reboot", drill->from, NULL},
        1000 * timeout_s, &said);
    ocf_one_line(said, strlen(said));
    if (code != 0)
        command_error(
            "%s was not fenced; see pcs stonith history. %s", drill->from,
            code == RUN_TIMEOUT ? "Pacemaker may still do it." : said);
    else
        text_plain("%s is fenced. If it does not rejoin by itself, start it.",
                   drill->from);
    free(said);
    return code;
}

/*
 * Measures the recovery. It runs in a process of its own, because redundancy
 * may return before cause_fault does.
 */
static void watch(const struct drill *drill, struct recovery *recovery)
{
    const uint64_t began_ms = ocf_now_ms(),
                   limit_ms = 1000 * command_number(drill->call, TIMEOUT);

    for (const pid_t command = getppid(); getppid() == command &&
                                          recovery->ok_ms == 0 &&
                                          ocf_now_ms() < began_ms + limit_ms;) {
        poll(NULL, 0, PAUSE_MS);
        json_t *now = look(drill);

        recovery->moved |= *tree_get_text(now, "primary") != '\0' &&
                           !tree_is(now, "primary", drill->from);
        if (tree_get_number(now, "term") > drill->term &&
            tree_get_flag(now, "redundant") && recovery->redundant_ms == 0)
            recovery->redundant_ms = ocf_now_ms() - began_ms;
        if (recovery->redundant_ms > 0 && is_whole(drill, now))
            recovery->ok_ms = ocf_now_ms() - began_ms;
        json_decref(now);
    }
    _exit(0);
}

static bool survives_fault(struct drill *drill)
{
    struct recovery *recovery =
        mmap(NULL, sizeof *recovery, PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    const pid_t watcher = recovery != MAP_FAILED ? fork() : -1;
    pid_t ended = 0;

    if (watcher == 0)
        watch(drill, recovery);
    if (watcher < 0)
        return FAIL("cannot fork: %s", strerror(errno));
    text_plain("Causing the fault, and waiting until all nodes are back.");
    const bool caused = cause_fault(drill) == 0;
    while (caused && !move_is_interrupted() &&
           (ended = waitpid(watcher, NULL, WNOHANG)) == 0)
        poll(NULL, 0, PAUSE_MS);
    if (ended == 0 && kill(watcher, SIGKILL) == 0)
        waitpid(watcher, NULL, 0);
    if (recovery->redundant_ms > 0)
        tree_number(drill->result, "redundant_ms", recovery->redundant_ms);
    if (recovery->ok_ms > 0)
        tree_number(drill->result, "ok_ms", recovery->ok_ms);
    else if (caused)
        command_error("%s before the database was ok again; see hotwarm status",
                      ended == 0 ? "interrupted" : "the time ran out");
    if (!caused && move_is_interrupted())
        command_error("the drill was interrupted, so it counts as failed");
    if (caused && IS(drill, "crash"))
        text_plain("Pacemaker counts the crash as a failure. When %s is ok, "
                   "clear it: pcs resource cleanup %s",
                   drill->order.name, drill->order.name);
    if (recovery->ok_ms > 0 && !recovery->moved)
        text_plain("No standby took over: %s was promoted again.", drill->from);
    return caused && recovery->ok_ms > 0;
}

static bool has_all_writes(struct drill *drill, const char *client)
{
    static const char *const keys[] = {"acknowledged", "gap_ms", "lost",
                                       "errors"};
    const size_t count = tree_has(drill->result, "pooler") ? 4 : 3;
    const int code = task(drill, client, "drill-judge");
    char *rest = drill->order.answers[0].output;

    for (size_t i = 0; i < count && *rest != '\0'; i++)
        tree_number(drill->result, keys[i], strtoull(rest, &rest, 10));
    if (code != COMMAND_GOOD)
        return FAIL("the client has failed, so lost writes were not counted");
    return tree_get_number(drill->result, "lost") == 0 ||
           FAIL("acknowledged writes were lost");
}

/*
 * Checks the cluster again, because the administrator may have taken long to
 * confirm.
 */
static bool is_as_planned(struct drill *drill)
{
    json_t *cluster = cluster_read(), *planned = json_deep_copy(drill->survey);
    const bool safe = check_cluster(drill, cluster) == COMMAND_GOOD;
    json_t *now = look(drill);
    const bool same = json_equal(planned, drill->survey) &&
                      is_whole(drill, now) &&
                      tree_get_number(now, "term") == drill->term;

    json_decref(now);
    json_decref(planned);
    json_decref(cluster);
    if (move_is_interrupted())
        return FAIL("interrupted; no fault was caused");
    return safe && (same || FAIL(CHANGED));
}

static int perform(struct drill *drill)
{
    const char *client = RESULT("client");
    int code = COMMAND_UNSAFE;

    if (!confirm_name(drill->call, "resource", drill->order.name) ||
        order_hold(&drill->order) != 0 || !is_as_planned(drill) ||
        task(drill, BEFORE("nodes"), "drill-stop") != 0)
        return code;
    move_block_signals();
    if (task(drill, drill->from, "drill-create") != 0 ||
        task(drill, client, "drill-start") != 0) {
        command_error("the client cannot write; see hotwarm help drill");
    } else if (is_as_planned(drill)) {
        const bool survived = survives_fault(drill);

        code = has_all_writes(drill, client) && survived ? COMMAND_GOOD
                                                         : COMMAND_FAILED;
    }
    json_t *now = look(drill);
    if (code != COMMAND_UNSAFE && !tree_is(now, "primary", ""))
        tree_string(drill->result, "to", tree_get_text(now, "primary"));
    if (tree_get_number(json_object_get(now, "failover"), "seq") !=
        tree_get_number(json_object_get(drill->before, "failover"), "seq"))
        tree_copy(drill->result, now, "failover");
    if (code == COMMAND_UNSAFE)
        task(drill, client, "drill-stop");
    if (task(drill, tree_get_text(now, "primary"), "drill-remove") != 0 &&
        code != COMMAND_UNSAFE)
        code = report_failure(COMMAND_FAILED,
                              "hotwarm_drill is left until the next drill");
    json_decref(now);
    return code;
}

/* ---- the command ---- */

static void print(const json_t *result)
{
    const char *to = tree_get_text(result, "to");

    if (tree_has(result, "failover"))
        text_table(json_object_get(result, "failover"), "phases", "PHASE:name",
                   "AFTER MS:after_ms", "TOOK MS:took_ms", "OWNER:owner");
    json_t *table = json_pack("[O]", result);
    putchar('\n');
    if (tree_has(result, "gap_ms"))
        text_table(table, NULL, "MS WITHOUT WRITES:gap_ms",
                   "WRITES:acknowledged", "LOST:lost",
                   "REDUNDANT AFTER MS:redundant_ms", "OK AFTER MS:ok_ms");
    json_decref(table);
    if (tree_has(result, "gap_ms") &&
        tree_get_number(json_object_get(result, "failover"), "gap_ms") >
            tree_get_number(result, "gap_ms"))
        text_plain("The phases span more than the client's pause: they begin "
                   "when the old primary was last heard, and end when the new "
                   "one has reported.");
    if (tree_has(result, "errors"))
        text_plain("Errors through the pooler: %s.",
                   RULES_NUMBER(tree_get_number(result, "errors")));
    if (*to != '\0' && tree_is(result, "client", to))
        text_plain("The client ran on the new primary, so ARP was not tested.");
    if (*to != '\0')
        text_plain("The primary is %s.", to);
    if (tree_is(result, "verdict", "possible"))
        text_plain("The address and the login were not tried. The drill does "
                   "that before it causes the fault.");
    text_plain("Result: %s", tree_get_text(result, "verdict"));
}

static int run_in(json_t *cluster, const struct call *call)
{
    const char *const *given = call->given, *word = getenv("HOTWARM_PASSWORD");
    struct drill drill = {.call = call};
    const json_t *resource;
    int code = cluster_find_resource(cluster, call->words[0], &resource);

    if (code != COMMAND_GOOD)
        return code;
    if (given[LOGIN] != NULL && tree_is(resource, "agent", "mysql"))
        return MISUSE("--login is for PostgreSQL and Redis");
    if (given[DATABASE] != NULL &&
        (given[LOGIN] == NULL || !tree_is(resource, "agent", "pgsql")))
        return MISUSE("--database is for PostgreSQL, with --login");
    if (given[LOGIN] == NULL) /* the prefix is for MySQL's password policies */
        order_wire_new_id(stpcpy(drill.password, "DRill-+47"));
    else if (word != NULL)
        snprintf(drill.password, sizeof drill.password, "%s", word);
    if ((code = order_open(&drill.order, call, cluster, resource, "drill")) ==
        0) {
        drill.order.timeout_s = TASK_S;
        drill.result = json_pack("{ssss}", "name", drill.order.name, "fault",
                                 call->words[1]);
        drill.survey = json_object();
        drill.before = look(&drill);
        if ((code = plan(&drill, cluster)) == 0 && given[CHECK] == NULL)
            code = perform(&drill);
        tree_string(drill.result, "verdict",
                    code == COMMAND_FAILED ? "failed"
                    : code != COMMAND_GOOD ? "refused"
                    : given[CHECK] != NULL ? "possible"
                                           : "passed");
        report_result("drill", drill.result, print);
    }
    json_decref(drill.before);
    json_decref(drill.survey);
    order_close(&drill.order);
    return code;
}

static int drill_run(const struct call *call)
{
    if (fnmatch("@(switchover|crash|fence)", call->words[1], FNM_EXTMATCH) != 0)
        return MISUSE("the fault must be switchover, crash or fence");
    for (size_t i = ADDRESS; i <= DATABASE; i++) {
        const char *word = call->given[i];
        if (word != NULL && (*word == '\0' || strlen(word) >= WORD_BYTES))
            return MISUSE("--%s is empty or too long", options[i].name);
    }
    setlinebuf(stdout);
    if (geteuid() != 0)
        return report_failure(COMMAND_NOT_ALLOWED, "type this command as root");
    return cluster_run(call, run_in);
}

const struct command command_drill = {
    .name = "drill",
    .words = "RESOURCE FAULT",
    .summary = "Causes a database's failover, and measures it as a client.",
    .details = "FAULT is switchover, crash (kills the primary's server) or "
               "fence (reboots its node). The database must be ok. The drill "
               "passes if no write is lost, and all nodes return.\n\n"
               "Exit status 1: failed. 107: refused, and no fault was caused.",
    .options = options,
    .option_count = OPTIONS,
    .run = drill_run,
};
