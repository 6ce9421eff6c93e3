#include "tools/restart/restart_steps.h"

#include <stdio.h>
#include <unistd.h>

#include "lib/ocf.h"
#include "tools/commands/move.h"
#include "tools/commands/move_check.h"
#include "tools/commands/ready.h"
#include "tools/config/config_login.h"
#include "tools/facts/database.h"
#include "tools/facts/defects.h"
#include "tools/facts/reports.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/restart/restart_check.h"
#include "tools/restart/restart_plan.h"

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

static void ignore_other_nodes(json_t *result, const char *node)
{
    for (size_t i = tree_size(result, "findings"); i-- > 0;) {
        const json_t *finding = tree_item(result, "findings", i);

        if (tree_has(finding, "node") && !tree_is(finding, "node", node))
            json_array_remove(tree_list(result, "findings"), i);
    }
}

int restart_steps_await(const struct restart *restart, const char *node)
{
    uint64_t deadline_ms = ocf_now_ms() + restart->timeout_s * 1000;
    json_t *said = json_object();
    int code = -1;

    while (code < 0) {
        json_t *now = json_object();
        struct group group;

        group_read_now(&group, restart->call, restart->name, true);
        const json_t *member = tree_find(group.tree, "members", "node", node);
        restart_check_servers(&group, restart->call, now);
        /* Without a plan, no further restart follows. Another standby may still await the same repair. */
        if (restart->planned == NULL)
            ignore_other_nodes(now, node);
        if (!tree_get_flag(member, "sound") && !restart_check_is_refused(now) &&
            !restart_check_awaits_primary(&group, member))
            findings_add_diagnosis(now, SEVERITY_ERROR, group.name, member);
        if (move_is_interrupted())
            code = report_failure(COMMAND_FAILED, "interrupted");
        else if (!restart_check_is_refused(now) ||
                 (restart->admits_unready &&
                  tree_is(member, "health", "streaming") &&
                  defects_has(member, DEFECTS_UNREADY) &&
                  !defects_has(member, DEFECTS_UNSERVING | DEFECTS_UNSAFE)))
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
    if (restart_check_refuses_statements(restart->call))
        move_check_statements(group, result, true);
    if (restart_check_is_refused(result) ||
        !defects_has(member, DEFECTS_UNREADY))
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
        restart_check_servers(&group, restart->call, now);
        restart_check_defects(&group, now);
    }
    if (restart_check_is_refused(now))
        code = give_up(restart, now, COMMAND_FAILED);
    group_free(&group);
    json_decref(now);
    return code;
}

static int run_step(const struct restart *restart, size_t at)
{
    json_t *step = tree_item(restart->result, "steps", at);
    const char *node = tree_get_text(step, "node");

    restart_plan_print_step(restart->result, at);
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
                : move_resource(
                      restart->call, restart->resource, node,
                      restart->timeout_s,
                      restart_check_refuses_statements(restart->call));
    if (code == COMMAND_GOOD && restart->replicas != NULL)
        code =
            ready_await(restart->call, tree_get_text(restart->replicas, "name"),
                        restart->timeout_s, restart->result);
    if (code == COMMAND_GOOD && database)
        code = restart_steps_await(restart, node);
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
            restart_plan_add_restart(restart->result, member);
    }
    group_free(&group);
}

int restart_steps_run(const struct restart *restart)
{
    const size_t planned = tree_size(restart->result, "steps");
    const int code = run_steps(restart, 0);

    if (code != COMMAND_GOOD ||
        (restart->guide != NULL && restart->guide->undoes &&
         !tree_get_flag(
             tree_find(restart->result, "steps", "action", "switchover"),
             "done")))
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
        return restart_steps_run(&restart);
    TREE_EACH (member, group->tree, "members") {
        if (tree_has(member, "health"))
            buf_printf(&nodes, "%s ", tree_get_text(member, "node"));
    }
    if (order_open(&order, restart.call, group->cluster, restart.resource,
                   "restart") == COMMAND_GOOD) {
        config_login_prepare(&order, buf_text(&nodes), NULL);
        restart.logins = &order;
    }
    const int code = restart_steps_run(&restart);

    order_close(&order);
    buf_free(&nodes);
    return code;
}

int restart_steps_run_and_report(const struct restart *restart,
                                 const struct group *group)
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
    restart_plan_print_findings(restart->result);
    return code;
}
