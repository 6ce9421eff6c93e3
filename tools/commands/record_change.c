#include "tools/commands/record_change.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tools/commands/confirm.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { GROUP_WAIT_MS = 30000, WRITE_ATTEMPTS = 10, SHOWN_AUTHOR = 8 };

const struct usage_option record_change_options[RECORD_CHANGE_OPTIONS] = {
    [RECORD_CHANGE_CHECK] = {.name = "check",
                             .text = "Only shows what would happen."},
};

struct attempt {
    const struct call *call;
    void (*plan)(struct record_change *change);
    char name
        [RECORD_STORE_PATH_BYTES]; /* for `facts`, which outlives the cluster's tree */
    struct record_store_conn store;
    struct record_change change;
};

/* ---- the plan ---- */

void record_change_outcome(const struct record_change *change, const char *node,
                           const char *outcome)
{
    tree_string(tree_find(change->result, "members", "node", node), "outcome",
                outcome);
}

void record_change_unreported(const struct record_change *change)
{
    findings_add(change->result, PLAN_NO_POSITION, change->name, change->node,
                 change->name);
}

static const char *data_of(const struct record_node *node)
{
    return node == NULL       ? "unreported"
           : node->copies > 0 ? "copying"
           : node->empty      ? "empty"
           : node->foreign    ? "foreign"
           : node->diverged   ? "diverged"
           : node->unverified ? "unverified"
                              : "present";
}

static void add_member(const struct record_change *change, const char *name)
{
    const struct record_node *node = record_get(&change->old, name);
    char position[POSITION_TEXT_BYTES];

    if (tree_find(change->result, "members", "node", name) != NULL)
        return;
    json_t *member = tree_append(change->result, "members");
    tree_string(member, "node", name);
    tree_string(member, "data", data_of(node));
    if (node == NULL)
        return;
    position_print(&node->position, position);
    tree_string(member, "position", position);
    tree_flag(member, "final", node->final);
}

static void make_plan(struct attempt *attempt)
{
    struct record_change *change = &attempt->change;

    change->next = change->old;
    change->store = &attempt->store;
    change->only_checks = attempt->call->given[RECORD_CHANGE_CHECK] != NULL;
    change->result = json_object();
    tree_string(change->result, "name", change->name);
    tree_string(change->result, "node", change->node);
    TREE_EACH (node, change->cluster, "nodes")
        add_member(change, tree_get_text(node, "name"));
    for (size_t i = 0; i < change->old.count; i++)
        add_member(change, change->old.nodes[i].name);
    tree_list(change->result, "findings");
    tree_copy(change->result, change->cluster, "notes");
    attempt->plan(change);
    tree_text(change->result, "verdict",
              findings_count(change->result, SEVERITY_ERROR) > 0 ? "refused"
                                                                 : "possible");
}

/* An exit code; unless it is COMMAND_GOOD, the error was printed. */
static int find_database(struct record_change *change, const json_t *cluster,
                         char *const *words)
{
    int code = cluster_find_resource(cluster, words[0], &change->resource);

    if (code != COMMAND_GOOD)
        return code;
    change->cluster = cluster;
    change->name = tree_get_text(change->resource, "name");
    if (!cluster_is_database(change->resource))
        return report_failure(
            COMMAND_USAGE,
            "'%s' is a resource of the agent %s; the command is for "
            "databases",
            change->name, tree_get_text(change->resource, "agent"));
    const json_t *node = cluster_find_node(cluster, words[1]);
    change->node = tree_get_text(node, "name");
    return node == NULL ? COMMAND_NO_SUCH : COMMAND_GOOD;
}

/* Asks Pacemaker and the group. With COMMAND_GOOD, the result is the caller's; of the rest of
 * the change, only the records remain valid. */
static int read_plan(struct attempt *attempt)
{
    struct record_change *change = &attempt->change;
    json_t *cluster = cluster_read();
    int code = find_database(change, cluster, attempt->call->words);

    if (code == COMMAND_GOOD) {
        const char *group =
            cluster_parameter(change->resource, "replica_group");

        snprintf(attempt->name, sizeof attempt->name, "%s", change->name);
        record_store_open(&attempt->store, group, attempt->name,
                          ocf_now_ms() + GROUP_WAIT_MS);
        snprintf(attempt->store.path, sizeof attempt->store.path, "%s/%s.sock",
                 attempt->call->run_dir, group);
        if (record_store_group.read(&attempt->store, &change->old) == 0) {
            make_plan(attempt);
        } else {
            command_error("the record of %s cannot be read: %s; see hotwarm "
                          "explain %s",
                          change->name, attempt->store.why, group);
            code = COMMAND_UNDECIDED;
        }
        record_store_close(&attempt->store);
    }
    json_decref(cluster);
    return code;
}

/* The newest write identifies a position. Its author may be a UUID or a hash. */
static void shorten_position(json_t *row)
{
    struct position position;

    if (!position_parse(tree_get_text(row, "position"), &position) ||
        position.count == 0)
        return;
    tree_text(row, "position", "%.*s%s:%" PRIu64, SHOWN_AUTHOR,
              position.parts[0].author,
              strlen(position.parts[0].author) > SHOWN_AUTHOR ? "..." : "",
              position.parts[0].last);
}

static void print_members(const json_t *result)
{
    json_t *rows = json_deep_copy(json_object_get(result, "members"));
    bool forecast = false;

    TREE_EACH (row, rows, NULL) {
        if (tree_has(row, "running"))
            forecast = true;
        else
            shorten_position(row);
    }
    if (forecast)
        text_table(rows, NULL, "NODE:node", "RUNS:running", "ROLE:role",
                   "OF:source", "SAME:same", "CHANGE:change",
                   "POSITION:position");
    else if (tree_has(json_array_get(rows, 0), "change"))
        text_table(rows, NULL, "NODE:node", "ROLE:role", "DATA:data",
                   "SAME:same", "CHANGE:change", "FINAL:final",
                   "POSITION:position");
    else
        text_table(rows, NULL, "NODE:node", "DATA:data", "OUTCOME:outcome",
                   "FINAL:final", "POSITION:position");
    json_decref(rows);
}

static void print_plan(const json_t *result)
{
    static const char *const leads[] = {"Stop: ", "Loss: ", "Note: "};

    if (tree_is(result, "verdict", "refused"))
        text_paragraph(TEXT_BAD, "No: ", "nothing was changed.");
    else
        text_plain("%s", tree_get_text(result, "summary"));
    putchar('\n');
    print_members(result);
    findings_print(result, leads);
    text_notes(result);
}

/* ---- applying the plan ---- */

/*
 * The plans may differ in the position of a node that still gets writes,
 * because its agent renews that at any time. If the new position changes
 * anything, the outcomes or the findings differ too.
 */
static bool is_same_plan(const json_t *plan, const json_t *other)
{
    json_t *both =
        json_pack("[oo]", json_deep_copy(plan), json_deep_copy(other));

    TREE_EACH (copy, both, NULL) {
        TREE_EACH (member, copy, "members") {
            if (json_is_false(json_object_get(member, "final")))
                json_object_del(member, "position");
        }
    }
    bool same = json_equal(json_array_get(both, 0), json_array_get(both, 1));
    json_decref(both);
    return same;
}

/*
 * Makes the plan again before it writes, because the agents may have changed
 * the record while the administrator was confirming.
 */
static int carry_out(struct attempt *attempt, const json_t *confirmed)
{
    struct record_change *change = &attempt->change;
    bool same = true;
    int rc = EAGAIN;

    for (int i = 0; i < WRITE_ATTEMPTS && same && rc == EAGAIN; i++) {
        int code = read_plan(attempt);

        if (code != COMMAND_GOOD)
            return code;
        same = is_same_plan(change->result, confirmed);
        json_decref(change->result);
        if (same)
            rc = record_store_group.write(&attempt->store, &change->old,
                                          &change->next);
        record_store_close(&attempt->store);
    }
    if (rc == EAGAIN)
        return report_failure(
            COMMAND_UNSAFE,
            "the database's state has changed meanwhile, so nothing "
            "was written; type the command again");
    if (rc != 0)
        command_error("the change was not acknowledged: %s; hotwarm explain %s "
                      "shows whether it took place",
                      attempt->store.why, tree_get_text(confirmed, "name"));
    return rc == 0 ? COMMAND_GOOD : COMMAND_FAILED;
}

int record_change_run(const struct call *call,
                      void (*plan)(struct record_change *change),
                      int (*finish)(const struct record_change *change))
{
    struct attempt attempt = {.call = call, .plan = plan};
    int code = read_plan(&attempt);

    if (code != COMMAND_GOOD)
        return code;
    json_t *result = attempt.change.result;
    bool refused = tree_is(result, "verdict", "refused");
    bool asks = !refused && call->given[RECORD_CHANGE_CHECK] == NULL;

    /* The report keeps the tree to the end. In XML and JSON, the plan is printed before the
     * question, on standard error. */
    report_result(call->command->name, result, NULL);
    if (report_is_text() || (asks && call->confirm == NULL))
        print_plan(result);
    if (!asks)
        return refused ? COMMAND_UNSAFE : COMMAND_GOOD;
    if (report_is_text())
        putchar('\n');
    code = confirm_name(call, "resource", call->words[0])
               ? carry_out(&attempt, result)
               : COMMAND_FAILED;
    attempt.change.result = result;
    if (code == COMMAND_GOOD)
        code = finish(&attempt.change);
    record_store_close(&attempt.store);
    tree_text(result, "verdict", code == COMMAND_GOOD ? "done" : "failed");
    return code;
}
