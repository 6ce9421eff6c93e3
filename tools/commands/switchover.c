/* hotwarm switchover: what a move would do; then the move. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "lib/ocf.h"
#include "tools/commands/move.h"
#include "tools/commands/move_check.h"
#include "tools/facts/defects.h"
#include "tools/facts/failovers.h"
#include "tools/facts/reports.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { OPTION_CHECK, OPTION_LONG, OPTION_TIMEOUT, OPTIONS };

enum {
    BEHIND_MS = 2000,
    GAIN_MS = 25000, /* two monitors of a standby, at their default interval */
    PAUSE_MS = 1000,
    LAGS = 3
};

static const struct usage_option options[OPTIONS] = {
    [OPTION_CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [OPTION_LONG] = {.name = "long-statements",
                     .value = "WHAT",
                     .text = "What to do about a statement that has run on a "
                             "database's primary for 2 seconds or more.",
                     .words = {"end", "refuse"},
                     .fallback = "end"},
    [OPTION_TIMEOUT] = {.name = "timeout",
                        .value = "SECONDS",
                        .text =
                            "How long to wait for Pacemaker, and before that "
                            "for a database's standby that is catching up.",
                        .fallback = "180",
                        .low = 1,
                        .high = 86400},
};

static const json_t *member_of(const struct group *group, const char *node)
{
    return tree_find(group->tree, "members", "node", node);
}

/* ---- what to expect ---- */

static bool refuses_statements(const struct call *call)
{
    return call->given[OPTION_LONG] != NULL &&
           strcmp(call->given[OPTION_LONG], "refuse") == 0;
}

/*
 * Waits for the primary's next monitor only if long statements would refuse the
 * move. With --check, the command has waited for it already.
 */
static void check_statements(const struct group *group, const struct call *call,
                             json_t *result)
{
    bool refuses = refuses_statements(call);

    if (refuses && call->given[OPTION_CHECK] == NULL &&
        findings_count(result, SEVERITY_ERROR) == 0)
        reports_refresh(group, call->run_dir, false);
    move_check_statements(group, result, refuses);
}

static void add_figures(const struct group *group, const struct call *call,
                        json_t *result, const char *node)
{
    const json_t *leader = group_report(
        group, tree_find(group->tree, "members", "role", "leader"));
    json_t *history = failovers_read(group, call);
    uint64_t gap_ms;

    tree_copy(result, member_of(group, node), "lag_entries lag_bytes lag_ms");
    if (leader != NULL)
        tree_number(result, "uncommitted_entries",
                    tree_get_number(leader, "last_seq") -
                        tree_get_number(leader, "commit_seq"));
    if (failovers_usual_gap(history, "planned", &gap_ms))
        tree_number(result, "expected_gap_ms", gap_ms);
    json_decref(history);
}

static void print_lag(const json_t *result)
{
    static const char *const units[] = {"entries", "bytes", "ms"};
    struct buf text = {0};
    char key[32];

    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        snprintf(key, sizeof key, "lag_%s", units[i]);
        if (tree_has(result, key))
            buf_printf(&text, "%s%" PRIu64 " %s", text.len > 0 ? ", " : "",
                       tree_get_number(result, key), units[i]);
    }
    if (text.len > 0)
        text_paragraph(TEXT_PLAIN,
                       "  Lag there:        ", "%.*s; it catches up first",
                       (int)text.len, (const char *)text.data);
    buf_free(&text);
}

static void print_plan(const json_t *result)
{
    static const char *const leads[] = {"Stop: ", "Note: ", "Note: "};
    const char *name = tree_get_text(result, "name"),
               *to = tree_get_text(result, "to");

    if (tree_is(result, "verdict", "already")) {
        text_plain("%s is on %s already.", name, to);
    } else if (tree_is(result, "verdict", "refused")) {
        text_paragraph(TEXT_BAD,
                       "No: ", "%s cannot move to %s now. Nothing was changed.",
                       name, to);
    } else {
        text_paragraph(TEXT_GOOD, "Yes: ", "%s can move%s%s to %s.", name,
                       tree_is(result, "from", "") ? "" : " from ",
                       tree_get_text(result, "from"), to);
        TREE_EACH (follower, result, "followers")
            text_paragraph(TEXT_PLAIN, "  Moves with it:    ", "%s",
                           json_string_value(follower));
        print_lag(result);
        if (tree_has(result, "uncommitted_entries"))
            text_paragraph(TEXT_PLAIN, "  Not yet durable:  ",
                           "%" PRIu64 " entries; none of them is acknowledged",
                           tree_get_number(result, "uncommitted_entries"));
        if (tree_has(result, "expected_gap_ms"))
            text_paragraph(TEXT_PLAIN, "  Gap to expect:    ",
                           "%" PRIu64
                           " ms without writes, as in its last moves",
                           tree_get_number(result, "expected_gap_ms"));
        else
            text_paragraph(TEXT_PLAIN, "  Gap to expect:    ",
                           "the time that its agent needs to stop it here and "
                           "start it there; the history has no such move");
    }
    findings_print(result, leads);
    text_notes(result);
}

/* ---- a standby that is behind ---- */

static bool is_catching_up(const struct group *group, const char *node)
{
    const json_t *member = member_of(group, node);

    return cluster_is_database(group->resource) &&
           tree_is(member, "health", "streaming") &&
           tree_get_number(member, "lag_ms") >= BEHIND_MS;
}

static bool could_move(const struct group *group, const struct call *call,
                       const char *node)
{
    json_t *result = json_object();
    bool possible;

    tree_list(result, "followers");
    tree_list(result, "findings");
    move_check(group, call, result, node);
    possible = findings_count(result, SEVERITY_ERROR) == 0;
    json_decref(result);
    return possible;
}

/*
 * A fall of any figure counts as progress: after a bulk load, the age of the
 * writes rises while their number falls.
 */
static bool has_gained(const json_t *member, uint64_t last[LAGS])
{
    static const char *const keys[LAGS] = {"lag_entries", "lag_bytes",
                                           "lag_ms"};
    bool gained = false;

    for (size_t i = 0; i < LAGS; i++) {
        gained = gained || tree_get_number(member, keys[i]) < last[i];
        last[i] = tree_get_number(member, keys[i]);
    }
    return gained;
}

/*
 * Waits here, before the move begins. The agent waits for a backlog too, but
 * not as long, and by then Pacemaker has stopped an address that constraints
 * place.
 */
static void await_standby(struct group *group, const struct call *call,
                          const char *node)
{
    json_t *cluster = group->cluster;
    const json_t *resource = group->resource;
    uint64_t gained_ms = ocf_now_ms(), lags[LAGS] = {0};
    uint64_t until_ms = gained_ms + 1000 * command_number(call, OPTION_TIMEOUT);

    if (report_is_text())
        fprintf(stderr,
                "%s is %" PRIu64 " s behind. Waiting while it catches up; "
                "Ctrl-C cancels the move.\n",
                node, tree_get_number(member_of(group, node), "lag_ms") / 1000);
    while (is_catching_up(group, node) && ocf_now_ms() < until_ms) {
        if (has_gained(member_of(group, node), lags))
            gained_ms = ocf_now_ms();
        if (ocf_now_ms() - gained_ms >= GAIN_MS)
            return;
        poll(NULL, 0, PAUSE_MS);
        group_free(group);
        group_read_resource(group, cluster, call, resource);
    }
}

/* ---- the command ---- */

static int switch_over(const struct group *group, const struct call *call,
                       const char *node)
{
    json_t *result = json_object();
    bool already = cluster_is_database(group->resource)
                       ? tree_get_flag(member_of(group, node), "serves")
                       : cluster_serves(group->cluster, group->resource, node);

    tree_copy(result, group->resource, "name");
    group_nodes(group, "serves", result, "from");
    if (group->primary != NULL)
        tree_string(result, "from", tree_get_text(group->primary, "node"));
    tree_string(result, "to", node);
    tree_list(result, "followers");
    if (cluster_is_database(group->resource))
        tree_list(result, "statements");
    tree_list(result, "findings");
    if (!already) {
        move_check(group, call, result, node);
        if (cluster_is_database(group->resource))
            check_statements(group, call, result);
        if (findings_count(result, SEVERITY_ERROR) == 0)
            defects_add_findings(result, group->name, member_of(group, node),
                                 DEFECTS_DEGRADING, SEVERITY_WARNING);
        add_figures(group, call, result, node);
    }
    bool refused = findings_count(result, SEVERITY_ERROR) > 0;
    tree_text(result, "verdict",
              already   ? "already"
              : refused ? "refused"
                        : "possible");
    tree_copy(result, group->cluster, "notes");
    report_result("switchover", result,
                  print_plan); /* it keeps the tree to the end */
    if (already || refused || call->given[OPTION_CHECK] != NULL)
        return refused ? COMMAND_UNSAFE : COMMAND_GOOD;
    fflush(stdout);
    int code = move_resource(call, group->resource, node,
                             command_number(call, OPTION_TIMEOUT),
                             refuses_statements(call));
    tree_text(result, "verdict",
              code == COMMAND_GOOD     ? "moved"
              : code == COMMAND_UNSAFE ? "refused"
                                       : "failed");
    if (code == COMMAND_GOOD && report_is_text())
        text_paragraph(TEXT_GOOD,
                       "Done: ", "%s serves on %s. No constraint is left.",
                       tree_get_text(result, "name"), node);
    return code;
}

/* EAGAIN: it has waited, so `cluster` is out of date. */
static int attempt(json_t *cluster, const struct call *call, bool may_wait)
{
    const json_t *resource;
    struct group group;
    int code = cluster_find_resource(cluster, call->words[0], &resource);

    if (code != COMMAND_GOOD)
        return code;
    const json_t *node = cluster_find_node(cluster, call->words[1]);
    if (node == NULL)
        return COMMAND_NO_SUCH;
    group_read_resource(&group, cluster, call,
                        move_check_root(cluster, resource));
    const char *name = tree_get_text(node, "name");
    if (call->given[OPTION_CHECK] != NULL &&
        tree_has(group.details, tree_get_text(group.primary, "node")) &&
        member_of(&group, name) != group.primary &&
        could_move(&group, call, name)) {
        reports_inspect(&group, call->run_dir, member_of(&group, name));
        group_free(&group);
        group_read_resource(&group, cluster, call,
                            move_check_root(cluster, resource));
    }
    if (may_wait && is_catching_up(&group, name) &&
        could_move(&group, call, name)) {
        await_standby(&group, call, name);
        code = EAGAIN;
    } else {
        code = switch_over(&group, call, name);
    }
    group_free(&group);
    return code;
}

static int switchover_now(json_t *cluster, const struct call *call)
{
    return attempt(cluster, call, false);
}

static int switchover(json_t *cluster, const struct call *call)
{
    int code = attempt(cluster, call, call->given[OPTION_CHECK] == NULL);

    return code == EAGAIN ? cluster_run(call, switchover_now) : code;
}

static int switchover_run(const struct call *call)
{
    return cluster_run(call, switchover);
}

const struct command command_switchover = {
    .name = "switchover",
    .words = "RESOURCE NODE",
    .summary = "Shows the impact of moving RESOURCE to NODE, then has "
               "Pacemaker move it.",
    .details = "Of a promotable resource, the promoted role moves. If a "
               "constraint keeps RESOURCE with another one, both move. "
               "Pacemaker demotes and stops in the order of your constraints, "
               "so requests in progress finish first. The command refuses a "
               "move that cannot work or would be undone, and that of a "
               "database to a node that is not known to replicate. It names "
               "the long statements that the move would end.\n\n"
               "It removes its constraint at the end, also if the move fails "
               "or you interrupt it. If the command is killed, the constraint "
               "expires within 30 s.\n\n"
               "Exit status 107: the move was refused. 124: Pacemaker was not "
               "done in time. 102: the cluster does not run on this node. 105: "
               "there is no such resource or node.",
    .options = options,
    .option_count = OPTIONS,
    .run = switchover_run,
};
