#include "tools/config/config_change.h"

#include <stdlib.h>
#include <string.h>

#include "tools/commands/move.h"
#include "tools/config/config_plan.h"
#include "tools/config/config_verify.h"
#include "tools/facts/group.h"
#include "tools/facts/reports.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/restart/restart.h"
#include "tools/rules.h"

/* Notes, besides those of config_state.h. */
#define UNDOES "config-undoes"
#define WORD(i) RULES_FORMAT("config-word-%zu", i)

/* Whether a line of the task's output begins with that word. */
static bool says(const struct order_answer *answer, const char *word)
{
    for (const char *line = answer->output; *line != '\0';) {
        const size_t len = strcspn(line, "\t\n");

        if (len == strlen(word) && strncmp(line, word, len) == 0)
            return true;
        line += strcspn(line, "\n");
        line += *line == '\n';
    }
    return false;
}

/* Follows the check. All notes are stored at once. */
static int begin(struct config_change *change)
{
    struct order *order = change->order;
    char id[ORDER_ID_BYTES];

    for (size_t i = 0; i < order->count; i++) {
        const char *node = order->answers[i].node;

        config_state_prepare_note(
            order, CONFIG_OF("pending", node),
            !change->no_restart && says(&order->answers[i], "restart") ? "1"
                                                                       : "");
        config_state_prepare_note(order, CONFIG_OF("applied", node), "");
        config_state_prepare_note(order, CONFIG_OF("restarted", node), "");
    }
    for (size_t i = 0; i == 0 || change->words[i - 1] != NULL; i++)
        config_state_prepare_note(
            order, WORD(i), change->words[i] != NULL ? change->words[i] : "");
    config_verify_prepare(change);
    order_wire_new_id(id);
    config_state_prepare_note(order, CONFIG_ID, id);
    config_state_prepare_note(order, UNDOES, "");
    config_state_prepare_note(order, "config-nodes", buf_text(&change->nodes));
    if (config_state_task(change, buf_text(&change->nodes), "config-keep") ==
        COMMAND_GOOD)
        return config_state_owns_order(order)
                   ? config_state_begin_order(order)
                   : order_note(order, CONFIG_ID, id);
    config_state_prepare_note(order, CONFIG_ID, "");
    return COMMAND_UNSAFE;
}

/* Runs config-apply or config-undo, and passes its remarks on. */
static int change_file(struct config_change *change, const char *node,
                       const char *task)
{
    const int code = config_state_task(change, node, task);
    char *copy = strdup(change->order->answers[0].output), *rest = copy;

    for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *key = strsep(&line, "\t");

        if (line != NULL && strcmp(key, "harm") == 0)
            change->left = report_failure(true, "%s: %s", node, line);
        else if (line != NULL && strcmp(key, "note") == 0 &&
                 code == COMMAND_GOOD)
            cluster_note(change->result, "%s", line);
    }
    free(copy);
    return code;
}

static int apply(struct config_change *change, const char *node)
{
    int code = order_note(change->order, CONFIG_OF("applied", node), "1");

    if (code == COMMAND_GOOD)
        code = change_file(change, node, "config-apply");
    return code == COMMAND_GOOD ? config_state_log_in(change, node, NULL)
                                : code;
}

static int before_restart(void *context, const char *node, bool switches)
{
    struct config_change *change = context;

    if (CONFIG_IS(change, UNDOES))
        return CONFIG_IS(change, CONFIG_OF("restarted", node)) ? COMMAND_GOOD
                                                               : RESTART_SKIP;
    const int code = apply(change, node);
    if (code == COMMAND_GOOD && !CONFIG_IS(change, CONFIG_OF("pending", node)))
        return RESTART_SKIP;
    if (code != COMMAND_GOOD)
        return code;
    /* A demotion may restart the server too. */
    snprintf(change->suspect, sizeof change->suspect, "%s", node);
    return switches
               ? COMMAND_GOOD
               : order_note(change->order, CONFIG_OF("restarted", node), "1");
}

static int after_restart(void *context, const char *node)
{
    struct config_change *change = context;

    *change->suspect = '\0';
    if (CONFIG_IS(change, UNDOES))
        return order_note(change->order, CONFIG_OF("restarted", node), "");
    int code = config_state_task(change, node, "config-confirm");

    if (code == COMMAND_GOOD)
        code = config_state_log_in(change, node, NULL);
    return code == COMMAND_GOOD
               ? order_note(change->order, CONFIG_OF("pending", node), "")
               : code;
}

static int restart(struct config_change *change)
{
    if (change->no_restart || !(config_state_any_is(change, "restarted") ||
                                (!CONFIG_IS(change, UNDOES) &&
                                 config_state_any_is(change, "pending"))))
        return COMMAND_GOOD;
    return restart_in_turn(change->order->call, change->order->resource,
                           &(struct restart_guide){before_restart,
                                                   after_restart, change,
                                                   !CONFIG_IS(change, UNDOES) &&
                                                       !change->order->resumes,
                                                   CONFIG_IS(change, UNDOES)});
}

enum running { RUNS_OLD, RUNS_NEW, RUNS_UNKNOWN };

/* A server may have started with the new file without this command, as after a boot. Call this when
 * the old file is back: the server then reports a changed setting as pending. */
static enum running find_running(struct config_change *change, const char *node)
{
    const struct order *order = change->order;
    struct group group;

    if (!CONFIG_IS(change, CONFIG_OF("pending", node)) ||
        CONFIG_IS(change, CONFIG_OF("restarted", node)))
        return RUNS_OLD;
    group_read_now(&group, order->call, order->name, true);
    json_t *member = tree_find(group.tree, "members", "node", node);
    enum running found =
        member != NULL &&
                reports_await_settings(&group, order->call->run_dir, member)
            ? RUNS_OLD
            : RUNS_UNKNOWN;
    char *names = strdup(tree_get_text(member, "pending_settings")),
         *rest = names;

    for (const char *name;
         found == RUNS_OLD && (name = strsep(&rest, ", ")) != NULL;) {
        if (*name != '\0' && config_state_find_word(change, name) != NULL)
            found = RUNS_NEW;
    }
    free(names);
    group_free(&group);
    return found;
}

static int undo_on(struct config_change *change, const char *node)
{
    struct order *order = change->order;

    text_plain("Putting the old file back on %s.", node);
    int code = change_file(change, node, "config-undo");
    if (says(order->answers, "left"))
        change->left = report_failure(
            true, "%s: %s; take the change back with set, reset or hba", node,
            order->answers[0].text);
    if (code != COMMAND_GOOD)
        return code;
    const enum running running =
        says(order->answers, "restart") ? RUNS_NEW : find_running(change, node);

    /* The note "applied" stays. If another step fails too, the repeated undo asks again. */
    if (running == RUNS_UNKNOWN) {
        change->left = report_failure(
            true,
            "%s has the old file back, but its monitor has not reported "
            "whether the server runs with the new settings. If hotwarm status "
            "shows that it needs a restart, type: hotwarm restart %s",
            node, order->name);
        return COMMAND_GOOD;
    }
    if (running == RUNS_NEW)
        code = order_note(order, CONFIG_OF("restarted", node), "1");
    return code == COMMAND_GOOD
               ? order_note(order, CONFIG_OF("applied", node), "")
               : code;
}

/* Takes the unfinished change. False: the command has named another one. */
static bool recall(struct config_change *change)
{
    const bool given = change->words[0] != NULL;
    bool same = true;

    for (size_t i = 0; i == 0 || change->words[i - 1] != NULL; i++) {
        const char *word = order_noted(change->order, WORD(i));

        same &=
            strcmp(word, change->words[i] != NULL ? change->words[i] : "") == 0;
        change->words[i] = *word != '\0' ? word : NULL;
    }
    return same || !given;
}

/* A restart in turn needs a standby that replicates. Only the administrator may choose an outage instead. */
static void advise_stop(struct config_change *change)
{
    const struct order *order = change->order;
    struct group group;

    if (config_state_any_is(change, "applied") || move_is_interrupted())
        return;
    group_read_now(&group, order->call, order->name, false);
    const json_t *primary =
        tree_find(group.tree, "members", "role", "promoted");
    const char *node = tree_get_text(primary, "node");

    if (primary != NULL && CONFIG_IS(change, CONFIG_OF("restarted", node)) &&
        tree_find(group.tree, "members", "health", "streaming") == NULL)
        cluster_note(change->result,
                     "The primary on %s still runs with the new settings, and "
                     "no standby replicates. If those settings are the cause, "
                     "stop and start all servers, which interrupts all "
                     "clients, and then repeat the undo: pcs resource disable "
                     "%s --wait && pcs resource enable %s --wait",
                     node, order->name, order->name);
    group_free(&group);
}

int config_change_undo(struct config_change *change)
{
    struct order *order = change->order;
    int code = order_note(order, UNDOES, "1");

    if (code != COMMAND_GOOD)
        return code;
    recall(change);
    tree_string(change->result, "verdict", "unfinished");
    CONFIG_EACH_NODE(change)
    {
        if (CONFIG_IS(change, CONFIG_OF("applied", node)) &&
            undo_on(change, node) != COMMAND_GOOD)
            code = COMMAND_FAILED;
    }
    CONFIG_EACH_NODE(change)
    {
        if (code == COMMAND_GOOD && !change->no_restart &&
            CONFIG_IS(change, CONFIG_OF("restarted", node)) &&
            config_state_is_idle(order, node, false) &&
            (code = restart_standby(order->call, order->resource, node,
                                    false)) == COMMAND_GOOD)
            code = after_restart(change, node);
    }
    if (code == COMMAND_GOOD)
        code = restart(change);
    if (code != COMMAND_GOOD)
        advise_stop(change);
    if (code == COMMAND_GOOD)
        code = config_state_end(change, change->left ? "failed" : "undone");
    return code == COMMAND_GOOD && !change->left ? code : COMMAND_FAILED;
}

static int roll_out(struct config_change *change)
{
    int code = CONFIG_IS(change, UNDOES) ? COMMAND_FAILED : restart(change);

    tree_string(change->result, "verdict", "unfinished");
    if (code == COMMAND_UNSAFE && !change->order->resumes &&
        !config_state_any_is(change, "applied"))
        return config_state_end(change, "refused") == COMMAND_GOOD
                   ? code
                   : COMMAND_FAILED;
    if (code != COMMAND_GOOD && !move_is_interrupted() &&
        config_verify_has_unready(change))
        change->rejected = true;
    CONFIG_EACH_NODE(change)
    {
        if (code == COMMAND_GOOD &&
            !CONFIG_IS(change, CONFIG_OF("restarted", node))) {
            text_plain("Applying it on %s.", node);
            code = apply(change, node);
        }
    }
    if (code == COMMAND_GOOD)
        code = config_verify(change);
    if (code == COMMAND_GOOD)
        return config_state_end(change, "done");
    if (CONFIG_IS(change, UNDOES) || change->rejected ||
        (*change->suspect != '\0' && !move_is_interrupted() &&
         config_state_is_idle(change->order, change->suspect, false)))
        config_change_undo(change);
    return COMMAND_FAILED;
}

int config_change_run(struct config_change *change)
{
    struct order *order = change->order;
    const bool resumes = CONFIG_IS(change, CONFIG_ID);
    int code = change->only_checks ? order_check(order) : order_hold(order);

    if (code != COMMAND_GOOD)
        return code;
    if (CONFIG_IS(change, CONFIG_COPY) || (resumes && !recall(change)))
        return report_failure(COMMAND_UNSAFE,
                              "another change is unfinished; first type: %s",
                              order_noted(order, "command"));
    /* A server that is still starting is no reason to undo the change. */
    if (resumes && !CONFIG_IS(change, UNDOES) &&
        ORDER_TASK(order, buf_text(&change->nodes), "config-show", "",
                   "settings", "port") != COMMAND_GOOD) {
        tree_string(change->result, "verdict", "unfinished");
        return COMMAND_FAILED;
    }
    if (!resumes)
        code = config_plan_check(change);
    if (code != COMMAND_GOOD || change->only_checks)
        return code;
    if (!resumes)
        code = begin(change);
    return code == COMMAND_GOOD ? roll_out(change) : code;
}

int config_change_settings(struct order *order, const char *const *settings,
                           bool only_checks)
{
    struct config_change change = {.order = order,
                                   .result = json_object(),
                                   .words = {"settings"},
                                   .only_checks = only_checks};
    int code = config_state_find_nodes(&change);

    for (size_t i = 0; i < CONFIG_WORDS && settings[i] != NULL; i++)
        change.words[i + 1] = settings[i];
    if (code == COMMAND_GOOD)
        code = config_change_run(&change);
    if (!only_checks)
        text_notes(change.result);
    json_decref(change.result);
    buf_free(&change.nodes);
    return code;
}
