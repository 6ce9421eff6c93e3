/* hotwarm history: the failovers of a group or a database, phase by phase. */
#include <inttypes.h>
#include <stdio.h>

#include "tools/facts/failovers.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { OPTION_LAST, OPTION_EVENTS, OPTIONS };

static const struct usage_option options[OPTIONS] = {
    [OPTION_LAST] =
        {.name = "last",
         .value = "COUNT",
         .text = "How many of the latest failovers, or events, to show.",
         .fallback = "20",
         .low = 1,
         .high = 1000000},
    [OPTION_EVENTS] = {.name = "events",
                       .text = "Shows all events instead: starts, leaders, "
                               "promotions, full disks, fenced nodes."},
};

/* The last `most` of that list; with `kind`, only events of that kind. */
static void take_last(json_t *result, const json_t *history, const char *list,
                      const char *kind, uint64_t most)
{
    json_t *last = tree_list(result, list);

    for (size_t i = tree_size(history, list);
         i-- > 0 && json_array_size(last) < most;) {
        json_t *item = tree_item(history, list, i);
        if (kind == NULL || tree_is(item, "kind", kind))
            json_array_insert(last, 0, item);
    }
}

static void print_failovers(const json_t *result)
{
    if (!tree_has(result, "since"))
        text_plain("There is no history of %s on this node.",
                   tree_get_text(result, "name"));
    else if (tree_has(result, "failover_count"))
        text_plain("Failovers of %s since %s: %" PRIu64,
                   tree_get_text(result, "name"),
                   tree_get_text(result, "since"),
                   tree_get_number(result, "failover_count"));
    else
        text_plain("What Pacemaker did with %s on this node:",
                   tree_get_text(result, "name"));
    TREE_EACH (failover, result, "failovers") {
        putchar('\n');
        text_plain("%s: %s %s, and %s took over after %" PRIu64 " ms.",
                   tree_get_text(failover, "time"),
                   tree_get_text(failover, "from"), failovers_cause(failover),
                   tree_get_text(failover, "to"),
                   tree_get_number(failover, "gap_ms"));
        text_table(failover, "phases", "PHASE:name", "AFTER MS:after_ms",
                   "TOOK MS:took_ms", "OWNER:owner");
    }
}

static void print_events(const json_t *result, const char *list)
{
    if (tree_size(result, list) == 0)
        return;
    putchar('\n');
    text_table(result, list, "TIME:time", "NODE:node", "EVENT:text");
}

static void print_with_incidents(const json_t *result)
{
    print_failovers(result);
    print_events(result, "incidents");
    text_notes(result);
}

static void print(const json_t *result)
{
    print_failovers(result);
    print_events(result, "events");
    text_notes(result);
}

static int history_show(const struct group *group, const struct call *call)
{
    json_t *history = failovers_read(group, call), *result = json_object();
    const json_t *first = tree_item(history, "events", 0);
    bool asked = call->given[OPTION_EVENTS] != NULL,
         events = asked || !group->replicated,
         database = cluster_is_database(group->resource);
    uint64_t most = command_number(call, OPTION_LAST);

    tree_string(result, "name", group->name);
    if (first != NULL)
        tree_string(result, "since", tree_get_text(first, "time"));
    tree_copy(result, history, "since");
    if (group->replicated || (database && tree_has(history, "since")))
        tree_number(result, "failover_count", tree_size(history, "failovers"));
    take_last(result, history, "failovers", NULL, asked ? 0 : most);
    take_last(result, history, "events", events ? NULL : "interruption", most);
    if (!asked && tree_size(history, "incidents") > 0)
        take_last(result, history, "incidents", NULL, most);
    if (group->resource != NULL && !cluster_has_alert(group->cluster))
        cluster_note(group->cluster,
                     "Without the alert agent, Pacemaker's events are missing, "
                     "and the time for %s is added to the next phase. "
                     "hotwarm doctor has the command that sets it up.",
                     database ? "detecting and fencing a lost node"
                              : "fencing");
    tree_copy(result, group->cluster, "notes");
    json_decref(history);
    report_result("history", result,
                  database && (tree_size(result, "failovers") > 0 ||
                               tree_size(result, "incidents") > 0)
                      ? print_with_incidents
                      : print);
    return COMMAND_GOOD;
}

static int history_run(const struct call *call)
{
    return group_run(call, history_show);
}

const struct command command_history = {
    .name = "history",
    .words = "GROUP|DATABASE",
    .summary = "Shows the failovers of a group or a database: how long each "
               "phase took, and "
               "which component it waited for.",
    .details =
        "Times count from when the lost replica was last heard. The phases end "
        "when the loss is detected, the node is fenced, the group has a new "
        "leader (view), Pacemaker has decided whom to promote, that replica is "
        "promoted, and a client's first write is committed. A phase that ended "
        "during an earlier one took 0 ms. Periods in which a replica had no "
        "majority are listed after the failovers.\n\n"
        "A database has no view and no first write. Its old primary is demoted "
        "unless its node was lost, and the new one is promoted when it takes "
        "writes. Its rewinds, full copies and other incidents are listed after "
        "the failovers, each with its reason.\n\n"
        "The history is that of all replicas that answer, so you can ask on "
        "the node that failed. For another resource of hotwarm, it shows what "
        "the alert agent has recorded on this node.\n\n"
        "Exit status 105: there is no such group.",
    .options = options,
    .option_count = OPTIONS,
    .run = history_run,
};
