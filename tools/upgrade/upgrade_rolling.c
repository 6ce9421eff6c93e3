#include "tools/upgrade/upgrade_rolling.h"

#include <string.h>

#include "agents/database/rules/precondition.h"
#include "tools/commands/confirm.h"
#include "tools/config/config_login.h"
#include "tools/facts/database.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/group.h"
#include "tools/output/text.h"
#include "tools/restart/restart.h"
#include "tools/restart/restart_check.h"
#include "tools/upgrade/upgrade_verify.h"

#define ON_NODE(upgrade, node, task)                                           \
    upgrade_perform(upgrade, node, (const char *const[]){task, NULL})

#define BY_HAND "see \"Upgrade by hand\" in docs/operate/upgrading.md"

static const char *running(const json_t *answer)
{
    return tree_get_text(answer, "running");
}

static const char *installed(const json_t *answer)
{
    return tree_get_text(answer, "installed");
}

static bool needs_restart(const json_t *answer)
{
    return strcmp(running(answer), installed(answer)) != 0;
}

static bool is_done(const json_t *answer)
{
    return !needs_restart(answer) && !tree_is(answer, "old_tables", "1");
}

static bool are_all_done(const struct upgrade *upgrade)
{
    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (!is_done(answer))
            return false;
    }
    return true;
}

/* ---- the checks ---- */

static int check_versions(struct upgrade *upgrade)
{
    const json_t *first = tree_item(upgrade->answers, "nodes", 0);

    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *node = tree_get_text(answer, "node"),
                   *obstacle = server_version_obstacle(running(answer),
                                                       installed(answer));

        if (strcmp(installed(answer), installed(first)) != 0)
            return UPGRADE_REFUSE(
                "%s is installed on %s, but %s on %s: install the same version "
                "on all nodes",
                installed(first), tree_get_text(first, "node"),
                installed(answer), node);
        if (obstacle != NULL)
            return UPGRADE_REFUSE(
                "%s runs %s, and %s is installed, but %s. Install the running "
                "version again before a server restarts, and " BY_HAND,
                node, running(answer), installed(answer), obstacle);
    }
    tree_string(upgrade->result, "server_version", installed(first));
    return COMMAND_GOOD;
}

/*
 * A standby may wait for a copy of the new series, which it gets only after the
 * switchover. So it is no spare, and if all wait, no rolling restart helps.
 */
static int check_waiting(const struct upgrade *upgrade)
{
    size_t waiting = 0, standbys = 0;
    struct group group;

    group_read_now(&group, upgrade->order.call, upgrade->name, true);
    TREE_EACH (member, group.tree, "members") {
        standbys += member != group.primary && tree_has(member, "health");
        waiting += rules_match(member, MEMBER_OTHER_SERIES) &&
                   !restart_check_is_left_behind(&group, member);
    }
    const bool stuck = waiting > 0 && waiting == standbys;

    group_free(&group);
    if (waiting > 0 && !stuck && upgrade->given[UPGRADE_OPTION_ALONE] == NULL &&
        standbys - waiting <= cluster_standbys_wanted(upgrade->order.resource))
        return UPGRADE_REFUSE(
            "a standby waits for a copy, so too few remain while another one "
            "restarts. To accept that, add --without-redundancy");
    return stuck ? UPGRADE_REFUSE(
                       "no standby can take over, and none gets a copy before "
                       "the primary has the new version. That cannot be taken "
                       "back, and writes stop until it has restarted. Type pcs "
                       "resource restart %s, and when the standbys are ready, "
                       "this command again",
                       tree_get_text(upgrade->order.resource, "top"))
                 : COMMAND_GOOD;
}

/* Returns whether a step cannot be taken back. */
static bool describe(struct upgrade *upgrade)
{
    const json_t *resource = upgrade->order.resource;
    const char *target = tree_get_text(upgrade->result, "server_version");
    bool changes_series = false;

    text_paragraph(TEXT_GOOD, "Yes: ",
                   "%s can be upgraded to %s, one node at a time. Writes pause "
                   "only for a switchover.",
                   upgrade->name, target);
    TREE_EACH (answer, upgrade->answers, "nodes") {
        changes_series |= server_version_compare(running(answer), target) != 0;
        if (needs_restart(answer))
            upgrade_say(upgrade, "%s runs %s, and restarts.",
                        tree_get_text(answer, "node"), running(answer));
        else if (!is_done(answer))
            upgrade_say(upgrade, "%s runs %s, and needs mariadb-upgrade.",
                        tree_get_text(answer, "node"), running(answer));
    }
    upgrade_say_warnings(upgrade);
    if (changes_series)
        upgrade_say(upgrade,
                    "This cannot be taken back: the old version may not open "
                    "the files of a server that has run %s. To return, you "
                    "need a backup from before, which lacks all later writes.",
                    target);
    if (changes_series)
        upgrade_say(upgrade,
                    "If a server outside the cluster replicates from %s, "
                    "upgrade it first: it may be unable to follow %s.",
                    upgrade->name, target);
    if (changes_series && *cluster_parameter(resource, "site_nodes") != '\0')
        upgrade_say(upgrade,
                    "The other site keeps its version, and may be unable to "
                    "follow a newer one. Upgrade the standby site first.");
    return changes_series;
}

/* ---- the steps ---- */

static int finish_node(struct upgrade *upgrade, const char *node)
{
    int code = ON_NODE(upgrade, node, "server-finish");

    upgrade_say_warnings(upgrade);
    if (code == COMMAND_GOOD)
        code = ON_NODE(upgrade, node, "server-versions");
    const json_t *answer = upgrade_answer_of(upgrade, node);

    if (code == COMMAND_GOOD && !is_done(answer))
        return report_failure(COMMAND_FAILED,
                              "%s runs %s, and its upgrade to %s is incomplete",
                              node, running(answer), installed(answer));
    return code;
}

static bool replicates(const struct upgrade *upgrade, const char *node)
{
    struct group group;

    group_read_now(&group, upgrade->order.call, upgrade->name, true);
    const bool sound =
        tree_get_flag(tree_find(group.tree, "members", "node", node), "sound");

    group_free(&group);
    return sound;
}

static int after_restart(void *context, const char *node)
{
    struct upgrade *upgrade = context;

    /* Only a standby that waits for a copy gets here without replicating. */
    if (!replicates(upgrade, node))
        return ON_NODE(upgrade, node, "server-versions");
    const int code = finish_node(upgrade, node);

    return code == COMMAND_GOOD
               ? config_login_check(&upgrade->order, node, NULL, NULL)
               : code;
}

/* The standbys' warnings name the defaults that the application will notice. */
static void say_new_defaults(struct upgrade *upgrade)
{
    const char *code = precondition_rows[PRECONDITION_MYSQL_SETTINGS].code;
    struct group group;

    group_read_now(&group, upgrade->order.call, upgrade->name, true);
    TREE_EACH (member, group.tree, "members") {
        TREE_EACH (defect, member, "defects") {
            if (tree_is(defect, "code", code))
                upgrade_say(upgrade,
                            "The new version has another setting: %s. To keep "
                            "the old value, use hotwarm config afterwards.",
                            tree_get_text(defect, "text"));
        }
    }
    group_free(&group);
}

/*
 * Tables are upgraded only on a standby that replicates. So a primary with old
 * tables has to move too, and a standby that waits for a copy comes last.
 */
static int before_restart(void *context, const char *node, bool switches)
{
    struct upgrade *upgrade = context;
    const json_t *answer = upgrade_answer_of(upgrade, node);

    if (answer == NULL || is_done(answer))
        return RESTART_SKIP;
    if (switches)
        say_new_defaults(upgrade);
    if (switches || needs_restart(answer))
        return COMMAND_GOOD;
    const int code =
        replicates(upgrade, node) ? finish_node(upgrade, node) : COMMAND_GOOD;

    return code == COMMAND_GOOD ? RESTART_SKIP : code;
}

/*
 * A standby that still runs the old series may never get its copy: MariaDB's
 * would be opened by the installed series, and Redis' donor may be a newer
 * standby. Without a sound standby, the upgrade could not go on afterwards.
 */
static bool needs_copy_of_new_series(const struct upgrade *upgrade,
                                     const struct group *group,
                                     const json_t *member)
{
    const json_t *answer =
        upgrade_answer_of(upgrade, tree_get_text(member, "node"));

    return (rules_match(member, MEMBER_OTHER_SERIES) ||
            tree_is(member, "health", "copying")) &&
           server_version_compare(running(answer), installed(answer)) != 0 &&
           tree_get_number(group->tree, "sound_standbys") > 0;
}

/*
 * After a failover to a newer server, the older standbys may be unable to
 * follow. Their restart costs no redundancy, and no successor is needed for it.
 * With `restarts`, this restarts them. Returns an exit code.
 */
static int find_left_behind(struct upgrade *upgrade, bool restarts, bool *found)
{
    const struct order *order = &upgrade->order;
    int code = COMMAND_GOOD;
    struct group group;

    group_read_now(&group, order->call, upgrade->name, true);
    TREE_EACH (member, group.tree, "members") {
        const char *node = tree_get_text(member, "node");

        if (!restart_check_is_left_behind(&group, member) &&
            !needs_copy_of_new_series(upgrade, &group, member))
            continue;
        *found = true;
        if (restarts && code == COMMAND_GOOD &&
            (code = restart_standby(order->call, order->resource, node,
                                    false)) == COMMAND_GOOD)
            code = after_restart(upgrade, node);
    }
    group_free(&group);
    return code;
}

/* `asked`: the administrator has confirmed the notes of the plan. */
static int run_steps(struct upgrade *upgrade, bool asked)
{
    struct order *order = &upgrade->order;
    bool found;
    int code;

    config_login_prepare(order, buf_text(&upgrade->nodes), NULL);
    code = find_left_behind(upgrade, true, &found);
    if (code == COMMAND_GOOD && !are_all_done(upgrade))
        code = restart_in_turn(order->call, order->resource,
                               &(struct restart_guide){.before = before_restart,
                                                       .after = after_restart,
                                                       .context = upgrade,
                                                       .asks = !asked});
    if (code == COMMAND_GOOD)
        code = restart_await_all(order->call, order->resource);
    if (code == COMMAND_GOOD)
        code = UPGRADE_ON_ALL(upgrade, "server-versions");
    /* A node that has taken a copy meanwhile has no note of its tables' version. */
    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (code == COMMAND_GOOD && !is_done(answer))
            code = finish_node(upgrade, tree_get_text(answer, "node"));
    }
    return code;
}

static int conclude(struct upgrade *upgrade, const char *how)
{
    int code = restart_await_all(upgrade->order.call, upgrade->order.resource);

    /* The login is demanded even if it failed before, or a repetition would be done. */
    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *node = tree_get_text(answer, "node"),
                   *why = code == COMMAND_GOOD
                              ? upgrade_verify_login(&upgrade->order, node)
                              : NULL;

        if (why != NULL)
            code = report_failure(COMMAND_FAILED,
                                  "%s: a new client is refused: %s", node, why);
    }
    tree_string(upgrade->result, "verdict",
                code == COMMAND_GOOD ? "done" : "failed");
    if (code == COMMAND_GOOD)
        text_paragraph(TEXT_GOOD, "Done: ", "All servers of %s %s %s.",
                       upgrade->name, how,
                       tree_get_text(upgrade->result, "server_version"));
    return code;
}

int upgrade_rolling(struct upgrade *upgrade)
{
    const struct order *order = &upgrade->order;
    const bool only_checks = upgrade->given[UPGRADE_OPTION_CHECK] != NULL;
    bool left_behind = false;
    int code;

    if ((code = upgrade_find_nodes(upgrade)) != COMMAND_GOOD ||
        (code = UPGRADE_ON_ALL(upgrade, "server-versions")) != COMMAND_GOOD ||
        (code = check_versions(upgrade)) != COMMAND_GOOD)
        return code;
    if (are_all_done(upgrade))
        return conclude(upgrade, "already run the installed version,");
    if ((code = UPGRADE_ON_ALL(upgrade, "server-check")) != COMMAND_GOOD)
        return code == COMMAND_FAILED ? COMMAND_UNSAFE : code;
    if ((code = check_waiting(upgrade)) != COMMAND_GOOD)
        return code;
    find_left_behind(upgrade, false, &left_behind);
    if (!left_behind && (code = restart_in_turn(order->call, order->resource,
                                                NULL)) != COMMAND_GOOD)
        return code;
    const bool asks = describe(upgrade);

    tree_string(upgrade->result, "verdict", "possible");
    if (only_checks)
        return COMMAND_GOOD;
    if (asks && !confirm_name(order->call, "resource", upgrade->name))
        return COMMAND_FAILED;
    tree_string(upgrade->result, "verdict", "failed");
    if ((code = run_steps(upgrade, asks && !left_behind)) == COMMAND_GOOD)
        return conclude(upgrade, "run");
    return report_failure(
        code,
        "the upgrade is incomplete, and no further server is "
        "restarted. See hotwarm status %s, fix the cause, and "
        "repeat this command",
        upgrade->name);
}
