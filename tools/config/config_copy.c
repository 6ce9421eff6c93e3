#include "tools/config/config_copy.h"

#include <string.h>

#include "tools/commands/move.h"
#include "tools/config/config_plan.h"
#include "tools/facts/defects.h"
#include "tools/facts/group.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/restart/restart.h"

/* As verbs of the tasks. */
static const char *const *copied_files(const struct order *order)
{
    static const char *const verbs[] = {"load", "settings", NULL};

    return tree_is(order->resource, "agent", "pgsql") ? verbs : verbs + 1;
}

/* The cause may be in a file that is not copied. */
static void explain_unready(const struct order *order, const char *node)
{
    struct group group;

    group_read_now(&group, order->call, order->name, false);
    if (defects_has(tree_find(group.tree, "members", "node", node),
                    DEFECTS_UNREADY))
        command_error(
            "files that the configuration includes or names are not copied: "
            "compare "
            "those on %s with the primary's, and then repeat this command",
            node);
    group_free(&group);
}

/* Included files and ALTER SYSTEM are not copied. */
static void note_uncopied(struct config_change *change)
{
    const struct order *order = change->order;
    json_t *found = json_object();
    struct buf names = {0};
    struct group group;

    group_read_now(&group, order->call, order->name, false);
    reports_refresh(&group, order->call->run_dir, true);
    reports_add_differences(&group, found);
    TREE_EACH (setting, found, "differences") {
        const json_t *ours = tree_find(setting, "values", "node",
                                       order_noted(order, CONFIG_COPY)),
                     *theirs =
                         tree_find(setting, "values", "node", change->primary);

        if (ours != NULL && theirs != NULL &&
            !tree_is(ours, "text", tree_get_text(theirs, "text")))
            buf_printf(&names, " %s", tree_get_text(setting, "name"));
    }
    if (names.len > 0)
        cluster_note(change->result,
                     "Only the main file was copied, and these still differ "
                     "from the primary's:%s. To give all nodes one value, "
                     "type: hotwarm config %s set NAME=VALUE",
                     buf_text(&names), order->name);
    buf_free(&names);
    group_free(&group);
    json_decref(found);
}

/* Unless it `writes`, it checks them, and notes the node's own files. A repetition has those already. */
static int copy_files(struct config_change *change, const char *node,
                      bool writes)
{
    struct order *order = change->order;

    for (const char *const *verb = copied_files(order); *verb != NULL; verb++) {
        if (ORDER_TASK(order, change->primary, "config-read", "", *verb) ||
            ORDER_TASK(order, node, "config-copy", writes ? "write" : "", *verb,
                       order->answers[0].output))
            return COMMAND_FAILED;
        if (writes || change->only_checks)
            config_plan_add_difference(change, 0, change->result);
        if (writes || order->resumes)
            continue;
        if (ORDER_TASK(order, node, "config-read", "", *verb))
            return COMMAND_FAILED;
        config_state_prepare_note(order, CONFIG_OF("old", *verb),
                                  order->answers[0].output);
    }
    return COMMAND_GOOD;
}

int config_copy_undo(struct config_change *change)
{
    struct order *order = change->order;
    const char *node = order_noted(order, CONFIG_COPY);
    const int code = order_hold(order);

    json_array_clear(tree_list(change->result, "notes"));
    tree_string(change->result, "verdict", "unfinished");
    if (code != COMMAND_GOOD)
        return code;
    if (change->running_only && !cluster_node_is_up(order->cluster, node)) {
        cluster_note(change->result,
                     "%s is left out, and may have the copied files.", node);
        return config_state_end(change, "undone");
    }
    text_plain("Putting the old files back on %s.", node);
    for (const char *const *verb = copied_files(order); *verb != NULL; verb++) {
        if (ORDER_TASK(order, node, "config-copy", "back", *verb,
                       order_noted(order, CONFIG_OF("old", *verb))))
            return report_failure(
                COMMAND_FAILED,
                "if %s stays offline, add --running-only to undo", node);
    }
    if (change->no_restart || !config_state_is_idle(order, node, true) ||
        restart_standby(order->call, order->resource, node, true) !=
            COMMAND_GOOD)
        cluster_note(change->result,
                     "The server on %s has not restarted with its old files.",
                     node);
    return config_state_end(change, "undone");
}

int config_copy_run(struct config_change *change, const char *node)
{
    struct order *order = change->order;
    int code = change->only_checks ? order_check(order) : order_hold(order);

    json_array_clear(tree_list(change->result, "notes"));
    if (code != COMMAND_GOOD)
        return code;
    if (order->resumes)
        tree_string(change->result, "verdict", "unfinished");
    if (*change->primary == '\0' || strcmp(node, change->primary) == 0 ||
        (order->resumes && strcmp(node, order_noted(order, CONFIG_COPY)) != 0))
        return report_failure(
            COMMAND_UNSAFE,
            "a copy needs a primary on another node, and no unfinished change");
    if (!config_state_is_idle(order, node, true) &&
        !((change->no_restart || change->alone) &&
          lines_has_word(buf_text(&change->nodes), node)))
        return report_failure(COMMAND_UNSAFE,
                              "%s is offline, a witness, or a standby whose "
                              "restart needs --without-redundancy",
                              node);
    if (copy_files(change, node, false) != COMMAND_GOOD) {
        cluster_note(change->result,
                     "If the primary's files name another file, put that on %s "
                     "first. If %s needs lines of its own, move them to an "
                     "included file, which is not copied.",
                     node, node);
        return COMMAND_UNSAFE;
    }
    if (!order->resumes)
        config_state_prepare_note(order, CONFIG_COPY, node);
    if (change->only_checks ||
        (code = config_state_begin_order(order)) != COMMAND_GOOD)
        return code;
    tree_string(change->result, "verdict", "unfinished");
    config_login_prepare(order, node, NULL);
    if (copy_files(change, node, true) == COMMAND_GOOD &&
        (change->no_restart ||
         (restart_standby(order->call, order->resource, node, false) ==
              COMMAND_GOOD &&
          ORDER_TASK(order, node, "config-confirm", "", "settings") ==
              COMMAND_GOOD &&
          config_state_log_in(change, node, change->result) == COMMAND_GOOD))) {
        if (!change->no_restart)
            note_uncopied(change);
        return config_state_end(change, "done");
    }
    if (!move_is_interrupted()) {
        explain_unready(order, node);
        config_copy_undo(change);
    }
    return COMMAND_FAILED;
}
