/* hotwarm restart: restarts a database's servers one at a time, the primary after a switchover. */
#include "tools/restart/restart.h"

#include <stdio.h>
#include <string.h>

#include "tools/commands/confirm.h"
#include "tools/commands/move.h"
#include "tools/commands/ready.h"
#include "tools/facts/idle.h"
#include "tools/facts/run.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/restart/restart_check.h"
#include "tools/restart/restart_plan.h"
#include "tools/restart/restart_steps.h"
#include "tools/rules.h"

static const struct usage_option options[RESTART_OPTIONS] = {
    [RESTART_OPTION_CHECK] = {.name = "check",
                              .text = "Only shows what would happen."},
    [RESTART_OPTION_LONG] =
        {.name = "long-statements",
         .value = "WHAT",
         .text = "What to do about a statement that has run on the "
                 "primary for 2 seconds or more.",
         .words = {"refuse", "end"},
         .fallback = "refuse"},
    [RESTART_OPTION_ALONE] =
        {.name = "without-redundancy",
         .text = "Goes on although too few standbys remain while "
                 "one restarts, as with two nodes."},
    [RESTART_OPTION_TIMEOUT] =
        COMMAND_OPTION_TIMEOUT("How long to wait for each step."),
};

/* ---- for other commands ---- */

static struct restart borrow(const struct call *theirs, struct call *ours,
                             const json_t *resource)
{
    static const struct command command = {.options = options};

    *ours = *theirs;
    ours->command = &command;
    memset(ours->given, 0, sizeof ours->given);
    for (size_t i = 0; i < theirs->command->option_count; i++) {
        for (size_t own = 0; own < RESTART_OPTIONS; own++) {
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
                            .timeout_s =
                                command_number(ours, RESTART_OPTION_TIMEOUT)};
}

static int refuse(const json_t *result)
{
    TREE_EACH (finding, result, "findings") {
        if (tree_is(finding, "severity", "error"))
            command_error("no restart is possible: %s%s%s%s",
                          tree_get_text(finding, "node"),
                          tree_has(finding, "node") ? ": " : "",
                          tree_get_text(finding, "text"),
                          rules_match(finding, RESTART_NO_SPARE)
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
    const bool loses = restart_plan_database(&group, &ours, restart.result);
    if (strcmp(call->command->name, "config") == 0)
        restart_plan_advise(&group, restart.result);
    restart.planned = group.tree;
    restart.guide = guide;
    int code = restart_check_is_refused(restart.result) ? refuse(restart.result)
                                                        : COMMAND_GOOD;
    text_notes(group.cluster);
    if (code == COMMAND_GOOD && loses && guide != NULL && guide->asks &&
        !confirm_on_terminal(call, restart.name))
        code = COMMAND_UNSAFE;
    if (code == COMMAND_GOOD && guide != NULL)
        code = restart_steps_run(&restart);
    group_free(&group);
    json_decref(restart.result);
    return code;
}

int restart_standby(const struct call *call, const json_t *resource,
                    const char *node, bool admits_unready)
{
    text_plain("Restarting the standby on %s.", node);
    struct call ours;
    struct restart restart = borrow(call, &ours, resource);
    int code = move_stop_once(call, resource, node, restart.timeout_s);

    restart.admits_unready = admits_unready;
    ours.given[RESTART_OPTION_ALONE] = "";
    if (code == COMMAND_GOOD) {
        run_tool((const char *[]){"crm_resource", "--cleanup", "--resource",
                                  restart.name, "--node", node, NULL},
                 restart.timeout_s * 1000, NULL);
        idle_await(restart.timeout_s * 1000, move_is_interrupted);
        code = restart_steps_await(&restart, node);
    }
    json_decref(restart.result);
    return code;
}

int restart_await_all(const struct call *call, const json_t *resource)
{
    struct call ours;
    const struct restart restart = borrow(call, &ours, resource);
    int code = COMMAND_GOOD;
    struct group group;

    ours.given[RESTART_OPTION_ALONE] = "";
    group_read_now(&group, &ours, restart.name, true);
    TREE_EACH (member, group.tree, "members") {
        if (code == COMMAND_GOOD && tree_has(member, "health"))
            code = restart_steps_await(&restart, tree_get_text(member, "node"));
    }
    group_free(&group);
    json_decref(restart.result);
    return code;
}

/* ---- the command ---- */

static int restart_database(json_t *cluster, const struct call *call)
{
    struct restart restart = {.call = call,
                              .timeout_s =
                                  command_number(call, RESTART_OPTION_TIMEOUT)};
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
                       restart_plan_database(&group, call, restart.result);
    restart_plan_advise(&group, restart.result);
    restart_plan_replicas(&restart, cluster);
    restart.planned = group.tree;
    bool refused = restart_check_is_refused(restart.result);
    tree_string(restart.result, "verdict", refused ? "refused" : "possible");
    tree_copy(restart.result, cluster, "notes");
    report_result("restart", restart.result, restart_plan_print);
    if (refused || call->given[RESTART_OPTION_CHECK] != NULL)
        code = refused ? COMMAND_UNSAFE : COMMAND_GOOD;
    else if (loses && !confirm_on_terminal(call, restart.name))
        code = COMMAND_UNSAFE;
    else
        code = restart_steps_run_and_report(&restart, &group);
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
    .option_count = RESTART_OPTIONS,
    .run = restart_run,
};
