/* hotwarm restart: restarts a database's servers one at a time, the primary after a switchover. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/ocf.h"
#include "tools/commands/confirm.h"
#include "tools/commands/move.h"
#include "tools/commands/move_check.h"
#include "tools/commands/ready.h"
#include "tools/commands/restart.h"
#include "tools/config/config_login.h"
#include "tools/facts/database.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/idle.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"
#include "tools/facts/run.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { OPTION_CHECK, OPTION_LONG, OPTION_ALONE, OPTION_TIMEOUT, OPTIONS };

static const struct usage_option options[OPTIONS] = {
    [OPTION_CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [OPTION_LONG] = {.name = "long-statements",
                     .value = "WHAT",
                     .text = "What to do about a statement that has run on the "
                             "primary for 2 seconds or more.",
                     .words = {"refuse", "end"},
                     .fallback = "refuse"},
    [OPTION_ALONE] = {.name = "without-redundancy",
                      .text = "Goes on although too few standbys remain while "
                              "one restarts, as with two nodes."},
    [OPTION_TIMEOUT] =
        COMMAND_OPTION_TIMEOUT("How long to wait for each step."),
};

#define DELAYED_SPARE                                                          \
    "While the standby without a delay restarts, no node can take over, and "  \
    "commits do not wait for the delayed one."

struct restart {
    const struct call *call;
    const json_t *resource;
    const json_t *replicas; /* the group that restarts too, or alone; or NULL */
    const char *name;
    json_t *result;
    const json_t *planned; /* the database's tree when the plan was made */
    uint64_t timeout_s;
    const struct restart_guide *guide; /* or NULL */
    struct order *logins;              /* for config_login.h; or NULL */
};

/* ---- obstacles ---- */

static bool is_refused(const json_t *result)
{
    return findings_count(result, SEVERITY_ERROR) > 0;
}

static bool refuses_statements(const struct call *call)
{
    return call->given[OPTION_LONG] == NULL ||
           strcmp(call->given[OPTION_LONG], "refuse") == 0;
}

/*
 * Whether the other standby is a delayed one. The administrator has then chosen
 * a database that can never spare a standby, so a restart gets a note and is
 * not refused. The exception is sync_strict, with which writes would wait.
 */
static bool has_delayed_spare(const struct group *group)
{
    TREE_EACH (member, group->tree, "members") {
        if (tree_has(member, "delay_s") && tree_get_flag(member, "sound"))
            return !cluster_is_strict(group->resource) &&
                   cluster_standbys_wanted(group->resource) <= 1;
    }
    return false;
}

/* A node on which the database is not meant to run is no obstacle. */
static void check_order(const struct group *group, const struct call *call,
                        json_t *result)
{
    /* While the only standby that may be promoted restarts, none can take over. */
    uint64_t standbys = database_count_standbys(group, NULL).promotable > 1
                            ? tree_get_number(group->tree, "sound_standbys")
                            : 1,
             wanted = cluster_standbys_wanted(group->resource);
    size_t servers = 0;

    TREE_EACH (member, group->tree, "members") {
        bool runs = tree_has(member, "health");

        servers += runs;
        if (runs && !cluster_is_managed_on(group->cluster, group->resource,
                                           tree_get_text(member, "node")))
            tree_copy(findings_add(result, SWITCHOVER_UNMANAGED, group->name),
                      member, "node");
        else if (diagnose_is_fault(member) ||
                 (runs && tree_has(member, "rule") &&
                  !tree_get_flag(member, "sound")))
            findings_add_diagnosis(result, SEVERITY_ERROR, group->name, member);
    }
    if (is_refused(result))
        return;
    if (servers == 1)
        findings_add(result, RESTART_NO_STANDBY, group->name,
                     tree_get_text(group->resource, "top"));
    else if (!tree_get_flag(group->tree, "redundant"))
        findings_add(result, RESTART_NOT_REDUNDANT, group->name, group->name);
    else if (standbys <= wanted && call->given[OPTION_ALONE] == NULL &&
             !has_delayed_spare(group))
        findings_add(
            result, RESTART_NO_SPARE, group->name, RULES_NUMBER(standbys - 1),
            RULES_NUMBER(wanted),
            cluster_is_strict(group->resource)
                ? "Writes wait meanwhile, because sync_strict is set."
                : "If the primary fails meanwhile, writes can be lost.",
            group->name);
}

/*
 * Skips a member whose rule comes from a defect, because check_order has named
 * that already.
 */
static void check_defects(const struct group *group, json_t *result)
{
    TREE_EACH (member, group->tree, "members") {
        if (!tree_has(member, "code"))
            defects_add_findings(
                result, group->name, member,
                DEFECTS_RESTART_REFUSES |
                    (member == group->primary ? DEFECTS_UNSAFE : 0),
                SEVERITY_ERROR);
    }
}

/* The standby that a constraint prefers; else the first one that may be promoted. */
static const json_t *successor_of(const struct group *group)
{
    const char *preferred = tree_get_text(
        cluster_preference(group->cluster, group->resource), "node");
    const json_t *best = NULL;

    TREE_EACH (member, group->tree, "members") {
        if (!tree_get_flag(member, "sound") || tree_get_flag(member, "serves"))
            continue;
        if (best == NULL ||
            (tree_is(member, "node", preferred) &&
             !tree_get_flag(member, "nofailover")) ||
            (tree_has(best, "rule") && !tree_has(member, "rule")))
            best = member;
    }
    return best;
}

/* ---- the plan ---- */

static json_t *add_step(json_t *result, const char *action, const char *node)
{
    json_t *step = tree_append(result, "steps");

    tree_string(step, "action", action);
    tree_string(step, "node", node);
    tree_flag(step, "done", false);
    return step;
}

static void add_restart(json_t *result, const json_t *member)
{
    tree_copy(add_step(result, "restart", tree_get_text(member, "node")),
              member, "pending_settings");
}

static void add_standbys(const struct group *group, json_t *result,
                         bool unready)
{
    TREE_EACH (member, group->tree, "members") {
        if (member != database_primary_or_candidate(group) &&
            tree_has(member, "health") &&
            defects_has(member, DEFECTS_UNREADY) == unready)
            add_restart(result, member);
    }
}

/* The primary's pending settings that its successor neither waits for nor has taken already. */
static void list_left_behind(const struct group *group, struct buf *names)
{
    const char *theirs = tree_get_text(successor_of(group), "pending_settings"),
               *rest = tree_get_text(group->primary, "pending_settings");
    char name[128];

    for (int len; sscanf(rest, "%127s%n", name, &len) == 1; rest += len) {
        if (!lines_has_word(theirs, name) &&
            reports_agree(group, group->primary, successor_of(group), name))
            buf_printf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
}

/* Their owners have chosen that, so a note suffices. */
static void note_emptied_tables(const struct group *group)
{
    TREE_EACH (defect, group->primary, "defects") {
        const char *text = tree_get_text(defect, "text");

        if (tree_is(defect, "code",
                    precondition_rows[PRECONDITION_PGSQL_UNLOGGED].code) ||
            (tree_is(defect, "code",
                     precondition_rows[PRECONDITION_MYSQL_ENGINES].code) &&
             strstr(text, "the MEMORY ") == text))
            cluster_note(group->cluster, "This restart loses rows: %s.", text);
    }
}

/* Such as a nightly dump. Returns whether there are any. */
static bool note_standbys_work(const struct group *group)
{
    bool any = false;

    TREE_EACH (member, group->tree, "members") {
        json_t *found = json_object();

        if (member != database_primary_or_candidate(group))
            reports_add_statements_of(group, member, found);
        TREE_EACH (statement, found, "statements")
            cluster_note(
                group->cluster,
                "The restart of %s ends the %s of %s, which has run for "
                "%" PRIu64 " s.",
                tree_get_text(member, "node"), tree_get_text(statement, "kind"),
                tree_get_text(statement, "user"),
                tree_get_number(statement, "age_s"));
        any |= tree_has(found, "statements");
        json_decref(found);
    }
    return any;
}

/* Returns whether there are any. */
static bool note_losses(const struct group *group)
{
    struct buf unsaved = {0}, left = {0};

    reports_list_unsaved(group, &unsaved);
    list_left_behind(group, &left);
    const bool loses = unsaved.len + left.len > 0;

    if (unsaved.len > 0)
        cluster_note(
            group->cluster,
            "A restart takes back what only the running servers have: %s. To "
            "keep a setting, first type: hotwarm config %s set NAME=VALUE",
            buf_text(&unsaved), group->name);
    if (strstr(buf_text(&unsaved), "user ") != NULL)
        cluster_note(group->cluster,
                     "To keep a user, first run ACL SAVE on each node; without "
                     "an aclfile, CONFIG REWRITE.");
    if (left.len > 0)
        cluster_note(
            group->cluster,
            "The new primary will lack what has changed only on %s: %s. To "
            "give it to all nodes, type: hotwarm config %s set NAME=VALUE",
            tree_get_text(group->primary, "node"), buf_text(&left),
            group->name);
    buf_free(&unsaved);
    buf_free(&left);
    return loses;
}

/* Returns whether the restart would lose settings, or end a standby's work without leave. */
static bool make_plan(const struct group *group, const struct call *call,
                      json_t *result)
{
    const char *to = tree_get_text(successor_of(group), "node");

    check_order(group, call, result);
    if (!is_refused(result))
        move_check(group, call, result, to);
    json_object_del(result, "followers");
    if (is_refused(result)) {
        check_defects(group, result);
        return false;
    }
    reports_inspect(group, call->run_dir, successor_of(group));
    check_defects(group, result);
    move_check_statements(group, result, refuses_statements(call));
    if (has_delayed_spare(group) &&
        database_count_standbys(group, NULL).promotable <= 1)
        cluster_note(group->cluster, DELAYED_SPARE);
    /*
     * Restart the standbys that are not ready first, so that the ready ones
     * remain for a failover meanwhile.
     */
    add_standbys(group, result, true);
    add_standbys(group, result, false);
    add_step(result, "switchover", to);
    add_restart(result, database_primary_or_candidate(group));
    note_emptied_tables(group);
    const bool ends_work =
        note_standbys_work(group) && refuses_statements(call);

    return note_losses(group) || ends_work;
}

/*
 * A group of two voters needs no spare one, because a voter hands its vote over
 * before it stops.
 */
static void check_replicas(const struct restart *restart,
                           const struct group *group, json_t *result)
{
    const uint64_t voters = tree_get_number(group->tree, "voters");

    ready_check(restart->call, tree_get_text(group->resource, "name"), result);
    TREE_EACH (resource, group->cluster, "resources") {
        struct group other;

        if (resource == restart->resource || cluster_is_disabled(resource) ||
            !ready_depends_on(resource, group->resource))
            continue;
        group_read_for_restart(&other, group->cluster, restart->call, resource);
        check_order(&other, restart->call, result);
        check_defects(&other, result);
        if (!is_refused(result) && refuses_statements(restart->call))
            move_check_statements(&other, result, true);
        group_free(&other);
    }
    if (!cluster_is_managed(group->cluster, group->resource))
        findings_add(result, SWITCHOVER_UNMANAGED, group->name);
    if (voters == 1)
        findings_add(result, RESTART_NO_STANDBY, group->name,
                     tree_get_text(group->resource, "top"));
    else if (voters > 2 && tree_count(group->tree, "members", "sound") <=
                               tree_get_number(group->tree, "majority"))
        findings_add(result, RESTART_NO_MAJORITY, group->name, group->name);
}

/*
 * A server restarts together with its node's replica. So this adds steps only
 * for the nodes that run no server, and those that serve come last.
 */
static void plan_replicas(struct restart *restart, json_t *cluster)
{
    const json_t *replicas = cluster_group(
        cluster, cluster_parameter(restart->resource, "replica_group"));
    size_t databases = 0;
    struct group group;

    if (replicas == NULL || is_refused(restart->result))
        return;
    group_read_resource(&group, cluster, restart->call, replicas);
    TREE_EACH (resource, cluster, "resources")
        databases += ready_depends_on(resource, replicas);
    if (databases == 1 &&
        tree_count(group.tree, "members", "pending_restart") > 0)
        restart->replicas = replicas;
    if (restart->replicas != NULL)
        check_replicas(restart, &group, restart->result);
    for (int serves = 0; restart->replicas != NULL && serves < 2; serves++) {
        TREE_EACH (member, group.tree, "members") {
            const char *node = tree_get_text(member, "node");

            if (tree_get_flag(member, "serves") == serves &&
                *cluster_role(cluster, replicas, node) != '\0' &&
                tree_find(restart->result, "steps", "node", node) == NULL)
                add_step(restart->result, "restart-replica", node);
        }
    }
    group_free(&group);
}

static void print_step(const json_t *result, size_t at)
{
    const json_t *step = tree_item(result, "steps", at);
    bool pending = tree_has(step, "pending_settings");
    char lead[32];

    snprintf(lead, sizeof lead, "  %zu. ", at + 1);
    text_paragraph(TEXT_PLAIN, lead, "%s %s%s%s",
                   tree_is(step, "action", "restart") ? "Restart the standby on"
                   : tree_is(step, "action", "switchover")
                       ? "Switch over to"
                       : "Restart the replica on",
                   tree_get_text(step, "node"), pending ? ", for: " : "",
                   tree_get_text(step, "pending_settings"));
}

static const char *const leads[] = {"Stop: ", "Note: ", "Note: "};

static void print_plan(const json_t *result)
{
    const char *name = tree_get_text(result, "name");

    if (is_refused(result)) {
        text_paragraph(
            TEXT_BAD,
            "No: ", "%s cannot be restarted now. Nothing was changed.", name);
    } else {
        text_paragraph(TEXT_GOOD, "Yes: ",
                       "%s can be restarted. Writes pause for the switchover.",
                       name);
        for (size_t i = 0; i < tree_size(result, "steps"); i++)
            print_step(result, i);
    }
    findings_print(result, leads);
    text_notes(result);
}

/* ---- the steps ---- */

/* Prints what has changed since the last call, except for the usual states of a start. */
static void print_wait(const json_t *findings, json_t *said)
{
    const json_t *first = tree_item(findings, "findings", 0);

    if (tree_is(said, "text", tree_get_text(first, "text")) ||
        rules_match(first, MEMBER_STOPPED) ||
        rules_match(first, MEMBER_NO_REPORT) ||
        rules_match(first, MEMBER_NOT_READY))
        return;
    tree_copy(said, first, "text");
    text_paragraph(TEXT_PLAIN, "     ", "Waiting%s%s: %s",
                   tree_has(first, "node") ? " for " : "",
                   tree_get_text(first, "node"), tree_get_text(first, "text"));
    fflush(stdout);
}

static int give_up(const struct restart *restart, const json_t *findings,
                   int code)
{
    const json_t *first = tree_item(findings, "findings", 0);

    tree_copy(restart->result, findings, "findings");
    return report_failure(
        code, "%s%s%s%s%s",
        code == COMMAND_TIMEOUT
            ? "the database was not in order again in time: "
            : "",
        tree_get_text(first, "node"), tree_has(first, "node") ? ": " : "",
        tree_get_text(first, "text"),
        tree_has(first, "command") ? " See hotwarm doctor." : "");
}

/* Until the database is in order, and the server on `node` is part of it. */
static int await_order(const struct restart *restart, const char *node)
{
    uint64_t deadline_ms = ocf_now_ms() + restart->timeout_s * 1000;
    json_t *said = json_object();
    int code = -1;

    while (code < 0) {
        json_t *now = json_object();
        struct group group;

        group_read_now(&group, restart->call, restart->name, true);
        const json_t *member = tree_find(group.tree, "members", "node", node);
        check_order(&group, restart->call, now);
        if (!tree_get_flag(member, "sound") && !is_refused(now))
            findings_add_diagnosis(now, SEVERITY_ERROR, group.name, member);
        if (move_is_interrupted())
            code = report_failure(COMMAND_FAILED, "interrupted");
        else if (!is_refused(now))
            code = COMMAND_GOOD;
        else if (tree_find(now, "findings", "rule", rules[MEMBER_FAILED].name))
            code = give_up(restart, now, COMMAND_FAILED);
        else if (ocf_now_ms() >= deadline_ms)
            code = give_up(restart, now, COMMAND_TIMEOUT);
        else
            print_wait(now, said);
        group_free(&group);
        json_decref(now);
        if (code < 0)
            sleep(1);
    }
    json_decref(said);
    return code;
}

/* Whether the successor is unready only because it has new settings that the primary is about to get. */
static bool is_rolled_out(const struct restart *restart,
                          const struct group *group, const json_t *member)
{
    const json_t *before = tree_find(restart->planned, "members", "node",
                                     tree_get_text(member, "node"));

    return tree_get_flag(group->primary, "pending_restart") &&
           tree_has(member, "score") &&
           !defects_persist(before, member, DEFECTS_UNREADY) &&
           !defects_has(member, DEFECTS_UNSERVING | DEFECTS_UNSAFE) &&
           defects_find(member, DEFECTS_UNREADY, DEFECTS_RESTART_MENDS) == NULL;
}

static void check_successor(const struct restart *restart, const char *node,
                            json_t *result)
{
    struct group group;

    group_read_now(&group, restart->call, restart->name, false);
    const json_t *member = tree_find(group.tree, "members", "node", node);
    if (tree_has(member, "code") && !is_rolled_out(restart, &group, member))
        findings_add_diagnosis(result, SEVERITY_ERROR, group.name, member);
    group_free(&group);
}

/*
 * Waits for new reports, because the restarted servers may not have been
 * inspected yet. If the successor has a defect, its score follows only with its
 * next monitor, so that is awaited too.
 */
static void check_switchover(const struct restart *restart,
                             const struct group *group, json_t *result,
                             const char *node)
{
    const json_t *member = tree_find(group->tree, "members", "node", node);

    reports_refresh(group, restart->call->run_dir, true);
    move_check(group, restart->call, result, node);
    if (refuses_statements(restart->call))
        move_check_statements(group, result, true);
    if (is_refused(result) || !defects_has(member, DEFECTS_UNREADY))
        return;
    reports_await(group, restart->call->run_dir, member);
    check_successor(restart, node, result);
}

/* Checks again before each step, because the plan may be minutes old by now. */
static int check_step(const struct restart *restart, const json_t *step)
{
    const char *node = tree_get_text(step, "node");
    json_t *now = json_object();
    struct group group;
    int code = COMMAND_GOOD;

    group_read_now(&group, restart->call, restart->name, true);
    if (tree_is(step, "action", "switchover")) {
        check_switchover(restart, &group, now, node);
    } else if (cluster_serves(group.cluster, group.resource, node) ||
               tree_is(database_primary_or_candidate(&group), "node", node)) {
        code =
            report_failure(COMMAND_FAILED,
                           "Pacemaker has made %s the primary meanwhile", node);
    } else {
        check_order(&group, restart->call, now);
        check_defects(&group, now);
    }
    if (is_refused(now))
        code = give_up(restart, now, COMMAND_FAILED);
    group_free(&group);
    json_decref(now);
    return code;
}

static int run_step(const struct restart *restart, size_t at)
{
    json_t *step = tree_item(restart->result, "steps", at);
    const char *node = tree_get_text(step, "node");

    print_step(restart->result, at);
    fflush(stdout);
    const bool database = !tree_is(step, "action", "restart-replica");
    int code = database ? check_step(restart, step) : COMMAND_GOOD;
    if (code == COMMAND_GOOD && move_is_interrupted())
        code = report_failure(COMMAND_FAILED, "interrupted");
    if (code == COMMAND_GOOD)
        code =
            !tree_is(step, "action", "switchover")
                ? move_stop_once(restart->call,
                                 restart->replicas != NULL ? restart->replicas
                                                           : restart->resource,
                                 node, restart->timeout_s)
                : move_resource(restart->call, restart->resource, node,
                                restart->timeout_s,
                                refuses_statements(restart->call));
    if (code == COMMAND_GOOD && restart->replicas != NULL)
        code =
            ready_await(restart->call, tree_get_text(restart->replicas, "name"),
                        restart->timeout_s, restart->result);
    if (code == COMMAND_GOOD && database)
        code = await_order(restart, node);
    if (code == COMMAND_GOOD && database && restart->logins != NULL)
        code = config_login_check(restart->logins, node, NULL, NULL);
    tree_flag(step, "done", code == COMMAND_GOOD);
    return code;
}

/*
 * For a switchover, the guide gets the old primary's name, which is that of the
 * next step.
 */
static int run_guided(const struct restart *restart, size_t at)
{
    const struct restart_guide *guide = restart->guide;
    const bool switches = tree_is(tree_item(restart->result, "steps", at),
                                  "action", "switchover");
    const char *node = tree_get_text(
        tree_item(restart->result, "steps", at + switches), "node");
    int code = guide->before(guide->context, node, switches);

    if (code == COMMAND_GOOD)
        code = run_step(restart, at);
    if (code == COMMAND_GOOD && !switches)
        code = guide->after(guide->context, node);
    return code == RESTART_SKIP ? COMMAND_GOOD : code;
}

static int run_steps(const struct restart *restart, size_t first)
{
    int code = COMMAND_GOOD;

    for (size_t i = first;
         code == COMMAND_GOOD && i < tree_size(restart->result, "steps"); i++)
        code = restart->guide != NULL && first == 0 ? run_guided(restart, i)
                                                    : run_step(restart, i);
    return code;
}

/* A PostgreSQL standby takes a lower limit only after its primary has, so it needs a second
 * restart. Adds those steps; or, if `last`, findings about what is still pending. */
static void find_pending(const struct restart *restart, bool last)
{
    struct group group;

    if (restart->resource == restart->replicas)
        return;
    group_read_now(&group, restart->call, restart->name, true);
    reports_refresh(&group, restart->call->run_dir, true);
    TREE_EACH (member, group.tree, "members") {
        if (last && !tree_get_flag(member, "pending_restart"))
            defects_add_findings(restart->result, group.name, member,
                                 DEFECTS_RESTART_MENDS, SEVERITY_WARNING);
        if (!tree_get_flag(member, "pending_restart"))
            continue;
        if (last)
            tree_copy(findings_add(restart->result, RESTART_PENDING, group.name,
                                   tree_get_text(member, "pending_settings"),
                                   group.name),
                      member, "node");
        else if (!tree_get_flag(member, "serves"))
            add_restart(restart->result, member);
    }
    group_free(&group);
}

static int run_rounds(const struct restart *restart)
{
    const size_t planned = tree_size(restart->result, "steps");
    const int code = run_steps(restart, 0);

    if (code != COMMAND_GOOD)
        return code;
    find_pending(restart, false);
    return run_steps(restart, planned);
}

/*
 * Checks a login after each restart. A file that was edited by hand may lock
 * clients out, and the first standby then shows that before the primary moves.
 */
static int run_with_logins(struct restart restart, const struct group *group)
{
    struct buf nodes = {0};
    struct order order;

    if (!order_is_possible(restart.resource))
        return run_rounds(&restart);
    TREE_EACH (member, group->tree, "members") {
        if (tree_has(member, "health"))
            buf_printf(&nodes, "%s ", tree_get_text(member, "node"));
    }
    if (order_open(&order, restart.call, group->cluster, restart.resource,
                   "restart") == COMMAND_GOOD) {
        config_login_prepare(&order, buf_text(&nodes), NULL);
        restart.logins = &order;
    }
    const int code = run_rounds(&restart);

    order_close(&order);
    buf_free(&nodes);
    return code;
}

static int run_plan(const struct restart *restart, const struct group *group)
{
    puts("\nRestarting:");
    const int code = run_with_logins(*restart, group);
    tree_string(restart->result, "verdict",
                code == COMMAND_GOOD ? "restarted" : "failed");
    if (code != COMMAND_GOOD)
        return report_failure(code,
                              "the restart is incomplete, and no further "
                              "server is restarted; see hotwarm status %s",
                              restart->name);
    json_array_clear(tree_list(restart->result, "findings"));
    find_pending(restart, true);
    text_paragraph(TEXT_GOOD, "Done: ",
                   "All servers of %s are restarted. No constraint is left.",
                   restart->name);
    findings_print(restart->result, leads);
    return code;
}

/* ---- for other commands ---- */

static struct restart borrow(const struct call *theirs, struct call *ours,
                             const json_t *resource)
{
    static const struct command command = {.options = options};

    *ours = *theirs;
    ours->command = &command;
    memset(ours->given, 0, sizeof ours->given);
    for (size_t i = 0; i < theirs->command->option_count; i++) {
        for (size_t own = 0; own < OPTIONS; own++) {
            if (strcmp(theirs->command->options[i].name, options[own].name) ==
                0)
                ours->given[own] = theirs->given[i];
        }
    }
    fflush(stdout);
    return (struct restart){.call = ours,
                            .resource = resource,
                            .name = tree_get_text(resource, "name"),
                            .result = json_object(),
                            .timeout_s = command_number(ours, OPTION_TIMEOUT)};
}

static int refuse(const json_t *result)
{
    TREE_EACH (finding, result, "findings") {
        const char *option =
            strstr(tree_get_text(finding, "command"), "--without-redundancy");

        if (tree_is(finding, "severity", "error"))
            command_error("no restart is possible: %s%s%s%s",
                          tree_get_text(finding, "node"),
                          tree_has(finding, "node") ? ": " : "",
                          tree_get_text(finding, "text"),
                          option != NULL
                              ? " To accept that, add --without-redundancy."
                              : "");
    }
    return COMMAND_UNSAFE;
}

int restart_in_turn(const struct call *call, const json_t *resource,
                    const struct restart_guide *guide)
{
    struct call ours;
    struct restart restart = borrow(call, &ours, resource);
    struct group group;

    group_read_now(&group, &ours, restart.name, true);
    const bool loses = make_plan(&group, &ours, restart.result);
    restart.planned = group.tree;
    restart.guide = guide;
    int code =
        is_refused(restart.result) ? refuse(restart.result) : COMMAND_GOOD;
    if (code == COMMAND_GOOD)
        text_notes(group.cluster);
    if (code == COMMAND_GOOD && loses && guide != NULL && guide->asks &&
        !confirm_on_terminal(call, restart.name))
        code = COMMAND_UNSAFE;
    if (code == COMMAND_GOOD && guide != NULL)
        code = run_rounds(&restart);
    group_free(&group);
    json_decref(restart.result);
    return code;
}

int restart_standby(const struct call *call, const json_t *resource,
                    const char *node)
{
    text_plain("Restarting the standby on %s.", node);
    struct call ours;
    const struct restart restart = borrow(call, &ours, resource);
    int code = move_stop_once(call, resource, node, restart.timeout_s);

    ours.given[OPTION_ALONE] = "";
    if (code == COMMAND_GOOD) {
        run_tool((const char *[]){"crm_resource", "--cleanup", "--resource",
                                  restart.name, "--node", node, NULL},
                 restart.timeout_s * 1000, NULL);
        idle_await(restart.timeout_s * 1000, move_is_interrupted);
        code = await_order(&restart, node);
    }
    json_decref(restart.result);
    return code;
}

/* ---- the command ---- */

static int restart_database(json_t *cluster, const struct call *call)
{
    struct restart restart = {
        .call = call, .timeout_s = command_number(call, OPTION_TIMEOUT)};
    struct group group;
    int code =
        cluster_find_resource(cluster, call->words[0], &restart.resource);

    if (code != COMMAND_GOOD)
        return code;
    if (tree_is(restart.resource, "agent", "replica"))
        restart.replicas = restart.resource;
    TREE_EACH (other, cluster, "resources") {
        if (restart.resource == restart.replicas &&
            ready_depends_on(other, restart.replicas) &&
            !cluster_is_disabled(other))
            restart.resource = other;
    }
    restart.name = tree_get_text(restart.resource, "name");
    if (!cluster_is_database(restart.resource) && restart.replicas == NULL)
        return report_failure(COMMAND_USAGE,
                              "%s is not a database; type: pcs resource "
                              "restart %s",
                              restart.name, restart.name);
    restart.result = json_object();
    tree_string(restart.result, "name", restart.name);
    tree_list(restart.result, "steps");
    tree_list(restart.result, "statements");
    tree_list(restart.result, "findings");
    group_read_for_restart(&group, cluster, call, restart.resource);
    const bool loses = restart.resource != restart.replicas &&
                       make_plan(&group, call, restart.result);
    plan_replicas(&restart, cluster);
    restart.planned = group.tree;
    bool refused = is_refused(restart.result);
    tree_string(restart.result, "verdict", refused ? "refused" : "possible");
    tree_copy(restart.result, cluster, "notes");
    report_result("restart", restart.result, print_plan);
    if (refused || call->given[OPTION_CHECK] != NULL)
        code = refused ? COMMAND_UNSAFE : COMMAND_GOOD;
    else if (loses && !confirm_on_terminal(call, restart.name))
        code = COMMAND_UNSAFE;
    else
        code = run_plan(&restart, &group);
    group_free(&group);
    return code;
}

static int restart_run(const struct call *call)
{
    return cluster_run(call, restart_database);
}

const struct command command_restart = {
    .name = "restart",
    .words = "RESOURCE",
    .summary = "Restarts a database's standbys one at a time, switches over, "
               "then restarts the old primary.",
    .details =
        "Use it for settings that need a restart, and after a minor upgrade. "
        "After each step, it waits until all servers replicate again. A "
        "standby that can take a new setting only after the primary is "
        "restarted a second time. Typed as root, it also checks that a new "
        "client can "
        "still log in. The primary stays on its new node.\n\n"
        "It names long statements on standbys, and settings that the restart "
        "would lose, because only the "
        "running servers or only the primary have them. On a terminal, it then "
        "asks.\n\n"
        "If RESOURCE is a replica group, or the database's own group has a "
        "pending "
        "restart, each node's replica restarts too, with all its databases.\n\n"
        "The command refuses if a node has a fault, a server's configuration "
        "has a known error, or too few standbys would remain. It stops at the "
        "first step that fails. It removes its constraint also then, and if "
        "you interrupt it. If the command is killed, the constraint expires "
        "within 30 s.\n\n"
        "Exit status 107: the restart was refused. 124: a step was not done in "
        "time. 102: the cluster does not run on this node. 105: there is no "
        "such resource.",
    .options = options,
    .option_count = OPTIONS,
    .run = restart_run,
};
