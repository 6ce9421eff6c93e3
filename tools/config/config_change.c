#include "tools/config/config_change.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/ocf.h"
#include "tools/commands/confirm.h"
#include "tools/commands/move.h"
#include "tools/commands/ready.h"
#include "tools/commands/restart.h"
#include "tools/config/config_login.h"
#include "tools/facts/database.h"
#include "tools/facts/group.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/rules.h"

/* Notes. Those for a node are "1" or "". */
#define ID "config-id"
#define UNDOES "config-undoes"
#define UNLIKE "config-unlike" /* count_unlike before the change */
#define WORD(i) RULES_FORMAT("config-word-%zu", i)
#define OF(what, node)                                                         \
    record_store_key((char[GROUP_KEY_BYTES]){0}, "config-%s", what, node)
#define IS(change, key) (*order_noted((change)->order, key) != '\0')

/* A server has this long to work again, after the monitors that follow a change. */
enum { SETTLE_MS = 20000 };

/* Declares `node`. */
#define EACH_NODE(change)                                                      \
    for (char node[RECORD_NAME_BYTES], *rest = buf_text(&(change)->nodes);     \
         sscanf(rest, "%127s", node) == 1; rest += strlen(node) + 1)

/* ---- the nodes ---- */

/* Not a witness. */
static bool is_missed(const struct group *group, const json_t *member)
{
    return !rules_match(member, MEMBER_UNUSED) &&
           !ready_is_banned(group->cluster, group->resource,
                            tree_get_text(member, "node"));
}

int config_change_find_nodes(struct config_change *change)
{
    const struct order *order = change->order;
    const char *missed = NULL;
    int code = COMMAND_GOOD;
    struct group group;
    uint64_t count = 0;

    buf_reset(&change->nodes);
    group_read_resource(&group, (json_t *)order->cluster, order->call,
                        order->resource);
    const json_t *primary = database_primary_or_candidate(&group);

    for (int last = 0; last < 2; last++) {
        TREE_EACH (member, group.tree, "members") {
            const char *node = tree_get_text(member, "node");

            if ((member == primary) != last)
                continue;
            if (last)
                snprintf(change->primary, sizeof change->primary, "%s", node);
            if (IS(change, ID) && !change->running_only
                    ? lines_has_word(order_noted(order, "config-nodes"), node)
                    : tree_has(member, "health"))
                count++, buf_printf(&change->nodes, "%s ", node);
            else if (!IS(change, CONFIG_COPY) && is_missed(&group, member))
                missed = node;
        }
    }
    if (count == 0)
        code =
            report_failure(COMMAND_UNSAFE, "no server of %s runs", order->name);
    else if (missed != NULL &&
             count < cluster_instances(order->cluster, order->resource) &&
             (change->running_only || IS(change, ID)))
        cluster_note(change->result,
                     "%s is left out. To give it the primary's files later, "
                     "type: hotwarm config %s copy %s",
                     missed, order->name, missed);
    else if (missed != NULL &&
             count < cluster_instances(order->cluster, order->resource))
        code = report_failure(COMMAND_UNSAFE,
                              "the server on %s does not run, and would keep "
                              "the old settings; see hotwarm explain %s %s%s",
                              missed, order->name, missed,
                              strcmp(order->call->command->name, "config") == 0
                                  ? ", or add --running-only to hotwarm config"
                                  : "");
    group_free(&group);
    return code;
}

/* Whether another node serves, while the server on this one, which is online, does not work.
 * `or_spare`: or is not needed for redundancy. */
static bool is_idle(const struct order *order, const char *node, bool or_spare)
{
    struct group group;

    group_read_now(&group, order->call, order->name, true);
    const json_t *member = tree_find(group.tree, "members", "node", node);
    const struct database_standbys others =
        database_count_standbys(&group, member);
    const bool idle =
        tree_count(group.tree, "members", "serves") > 0 &&
        !tree_is(member, "role", "promoted") &&
        !tree_get_flag(member, "serves") &&
        cluster_node_is_up(group.cluster, node) && is_missed(&group, member) &&
        (!tree_get_flag(member, "sound") ||
         (or_spare && others.promotable > 0 &&
          others.counted >= cluster_standbys_wanted(group.resource)));
    group_free(&group);
    return idle;
}

int config_change_task(struct config_change *change, const char *nodes,
                       const char *task)
{
    const char *words[CONFIG_WORDS + 4] = {task,
                                           order_noted(change->order, ID)};

    memcpy(words + 2, change->words, sizeof change->words);
    const int code = order_task(change->order, nodes, words);
    change->rejected |= code == COMMAND_FAILED;
    return code;
}

/* ---- the plan ---- */

/* Nodes with the same answer share an item. */
static void take_difference(struct config_change *change, size_t at,
                            json_t *warnings)
{
    const struct order_answer *answers = change->order->answers;
    struct buf nodes = {0};

    for (size_t i = 0; i < change->order->count; i++) {
        if (strcmp(answers[i].output, answers[at].output) != 0)
            continue;
        if (i < at)
            return;
        buf_printf(&nodes, "%s%s", i > at ? " " : "", answers[i].node);
    }
    json_t *file = tree_append(change->result, "files"),
           *lines = tree_list(file, "lines");
    char *copy = strdup(answers[at].output), *rest = copy;
    tree_string(file, "nodes", buf_text(&nodes));
    for (char *key, *text; (key = strsep(&rest, "\t")) != NULL &&
                           (text = strsep(&rest, "\n")) != NULL;) {
        for (char *blank = text; (blank = strpbrk(blank, "\t\r")) != NULL;)
            *blank = ' ';
        if (strcmp(key, "file") == 0)
            tree_string(file, "path", text);
        else if (strcmp(key, "note") == 0)
            cluster_note(change->result, "%s", text);
        else if (strcmp(key, "warning") == 0)
            cluster_note(warnings, "%s", text);
        else if (strcmp(key, "restart") == 0)
            tree_flag(change->result, "restarts", true);
        else
            tree_text(lines, NULL, "%s %s", key, text);
    }
    text_plain("%s on %s%s", tree_get_text(file, "path"), buf_text(&nodes),
               json_array_size(lines) > 0 ? ":" : " needs no change.");
    TREE_EACH (line, lines, NULL) {
        printf("  %s\n", json_string_value(line));
        tree_flag(change->result, "changes", true);
    }
    buf_free(&nodes);
    free(copy);
}

/* Returns the number of warnings. */
static size_t show_plan(struct config_change *change)
{
    json_t *warnings = json_object();

    for (size_t i = 0; i < change->order->count; i++)
        take_difference(change, i, warnings);
    const size_t count = tree_size(warnings, "notes");

    TREE_EACH (warning, warnings, "notes") {
        if (report_is_text())
            text_paragraph(TEXT_DOUBTFUL, "Warning: ", "%s",
                           json_string_value(warning));
        else
            cluster_note(change->result, "%s", json_string_value(warning));
    }
    json_decref(warnings);
    return count;
}

static int check(struct config_change *change)
{
    struct order *order = change->order;

    EACH_NODE (change) {
        if (!cluster_is_managed_on(order->cluster, order->resource, node))
            return report_failure(
                COMMAND_UNSAFE,
                "Pacemaker does not manage %s on %s; end the maintenance first",
                order->name, node);
    }
    if (config_change_task(change, buf_text(&change->nodes), "config-check") !=
        COMMAND_GOOD)
        return COMMAND_UNSAFE;
    const size_t warnings = show_plan(change);

    if (order->count == 1 && change->running_only && !change->alone)
        return report_failure(COMMAND_UNSAFE,
                              "no standby can try this first; to accept that, "
                              "add --without-redundancy");
    if (strcmp(change->words[0], "remove") == 0 &&
        !tree_has(change->result, "changes"))
        return report_failure(
            COMMAND_NO_SUCH, "no node has that rule; see hotwarm config %s hba",
            order->name);
    if (*cluster_parameter(order->resource, "site_nodes") != '\0')
        cluster_note(
            change->result,
            "The other site has its own files: type this command there too.");
    if (warnings > 0 && !change->only_checks &&
        !confirm_on_terminal(order->call, order->name))
        return COMMAND_UNSAFE;
    if (!tree_has(change->result, "restarts"))
        return COMMAND_GOOD;
    if (change->no_restart) {
        cluster_note(change->result,
                     "This needs a restart, so no server has tried it. Type: "
                     "hotwarm restart %s",
                     order->name);
        return COMMAND_GOOD;
    }
    text_plain("The servers restart in turn. Writes pause for one switchover.");
    return change->only_checks
               ? restart_in_turn(order->call, order->resource, NULL)
               : COMMAND_GOOD;
}

static bool is_own(const struct order *order)
{
    return strcmp(order->kind, "config") == 0;
}

static int begin_own(struct order *order)
{
    const struct call *call = order->call;
    struct buf command = {0};

    buf_printf(&command, "hotwarm config %s continue", order->name);
    for (size_t i = 0; i < call->command->option_count; i++) {
        const char *name = call->command->options[i].name,
                   *value = call->given[i];

        if (value != NULL &&
            lines_has_word("no-restart long-statements without-redundancy",
                           name))
            buf_printf(&command, " --%s%s%s", name, *value != '\0' ? "=" : "",
                       value);
    }
    const int code = order_begin(order, buf_text(&command));
    buf_free(&command);
    return code;
}

static void prepare_note(struct order *order, const char *key, const char *text)
{
    json_object_set_new_nocheck(order->notes, key, json_string_nocheck(text));
}

static bool works(const struct group *group, const char *node)
{
    return lines_has_word(
        "primary streaming",
        tree_get_text(tree_find(group->tree, "members", "node", node),
                      "health"));
}

/* The settings and rules of the primary that standbys lack. */
static uint64_t count_unlike(const struct group *group)
{
    uint64_t count = 0;

    TREE_EACH (member, group->tree, "members") {
        TREE_EACH (defect, member, "defects")
            count += strstr(tree_get_text(defect, "text"),
                            "unlike the primary") != NULL;
    }
    return count;
}

/* NULL for rules and for a copy. */
static const char *const *settings_of(const struct config_change *change)
{
    return change->words[0] != NULL && strcmp(change->words[0], "settings") == 0
               ? change->words + 1
               : NULL;
}

/* What works now must still work after the change. */
static void prepare_comparison(struct config_change *change)
{
    struct order *order = change->order;
    struct group group;

    group_read_now(&group, order->call, order->name, true);
    EACH_NODE (change)
        prepare_note(order, OF("worked", node), works(&group, node) ? "1" : "");
    prepare_note(order, UNLIKE, RULES_NUMBER(count_unlike(&group)));
    group_free(&group);
    config_login_prepare(order, buf_text(&change->nodes), settings_of(change));
}

/* Follows the check. All notes are stored at once. */
static int begin(struct config_change *change)
{
    struct order *order = change->order;
    char id[ORDER_ID_BYTES];

    for (size_t i = 0; i < order->count; i++) {
        const char *node = order->answers[i].node;

        prepare_note(order, OF("pending", node),
                     !change->no_restart && strstr(order->answers[i].output,
                                                   "\nrestart\t") != NULL
                         ? "1"
                         : "");
        prepare_note(order, OF("applied", node), "");
        prepare_note(order, OF("restarted", node), "");
    }
    for (size_t i = 0; i == 0 || change->words[i - 1] != NULL; i++)
        prepare_note(order, WORD(i),
                     change->words[i] != NULL ? change->words[i] : "");
    prepare_comparison(change);
    order_wire_new_id(id);
    prepare_note(order, ID, id);
    prepare_note(order, UNDOES, "");
    prepare_note(order, "config-nodes", buf_text(&change->nodes));
    if (config_change_task(change, buf_text(&change->nodes), "config-keep") ==
        COMMAND_GOOD)
        return is_own(order) ? begin_own(order) : order_note(order, ID, id);
    prepare_note(order, ID, "");
    return COMMAND_UNSAFE;
}

static int end(struct config_change *change, const char *verdict)
{
    struct order *order = change->order;
    const int code =
        is_own(order) ? order_finish(order) : order_note(order, ID, "");

    if (code != COMMAND_GOOD)
        return code;
    tree_string(change->result, "verdict", verdict);
    ORDER_TASK(order, buf_text(&change->nodes), "config-end", "", "");
    return COMMAND_GOOD;
}

/* ---- the work ---- */

static int log_in(struct config_change *change, const char *nodes,
                  json_t *result)
{
    const int code =
        config_login_check(change->order, nodes, settings_of(change), result);

    change->rejected |= code == COMMAND_FAILED;
    return code;
}

static int apply(struct config_change *change, const char *node)
{
    int code = order_note(change->order, OF("applied", node), "1");

    if (code == COMMAND_GOOD)
        code = config_change_task(change, node, "config-apply");
    return code == COMMAND_GOOD ? log_in(change, node, NULL) : code;
}

static int before_restart(void *context, const char *node, bool switches)
{
    struct config_change *change = context;

    if (IS(change, UNDOES))
        return IS(change, OF("restarted", node)) ? COMMAND_GOOD : RESTART_SKIP;
    const int code = apply(change, node);
    if (code == COMMAND_GOOD && !IS(change, OF("pending", node)))
        return RESTART_SKIP;
    if (code != COMMAND_GOOD)
        return code;
    /* A demotion may restart the server too. */
    snprintf(change->suspect, sizeof change->suspect, "%s", node);
    return switches ? COMMAND_GOOD
                    : order_note(change->order, OF("restarted", node), "1");
}

static int after_restart(void *context, const char *node)
{
    struct config_change *change = context;

    *change->suspect = '\0';
    if (IS(change, UNDOES))
        return order_note(change->order, OF("restarted", node), "");
    int code = config_change_task(change, node, "config-confirm");

    if (code == COMMAND_GOOD)
        code = log_in(change, node, NULL);
    return code == COMMAND_GOOD
               ? order_note(change->order, OF("pending", node), "")
               : code;
}

static bool any_is(struct config_change *change, const char *what)
{
    EACH_NODE (change) {
        if (IS(change, OF(what, node)))
            return true;
    }
    return false;
}

static int restart(struct config_change *change)
{
    if (change->no_restart ||
        !(any_is(change, "restarted") ||
          (!IS(change, UNDOES) && any_is(change, "pending"))))
        return COMMAND_GOOD;
    return restart_in_turn(change->order->call, change->order->resource,
                           &(struct restart_guide){
                               before_restart, after_restart, change,
                               !IS(change, UNDOES) && !change->order->resumes});
}

static int undo_on(struct config_change *change, const char *node)
{
    struct order *order = change->order;

    text_plain("Putting the old file back on %s.", node);
    int code = config_change_task(change, node, "config-undo");
    if (strstr(order->answers[0].output, "left") != NULL)
        change->left = report_failure(
            true, "%s: %s; take the change back with set, reset or hba", node,
            order->answers[0].text);
    if (code == COMMAND_GOOD &&
        strstr(order->answers[0].output, "restart") != NULL)
        code = order_note(order, OF("restarted", node), "1");
    return code == COMMAND_GOOD ? order_note(order, OF("applied", node), "")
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

int config_change_undo(struct config_change *change)
{
    struct order *order = change->order;
    int code = order_note(order, UNDOES, "1");

    if (code != COMMAND_GOOD)
        return code;
    recall(change);
    tree_string(change->result, "verdict", "unfinished");
    EACH_NODE (change) {
        if (IS(change, OF("applied", node)) &&
            undo_on(change, node) != COMMAND_GOOD)
            code = COMMAND_FAILED;
    }
    EACH_NODE (change) {
        if (code == COMMAND_GOOD && !change->no_restart &&
            IS(change, OF("restarted", node)) && is_idle(order, node, false) &&
            (code = restart_standby(order->call, order->resource, node)) ==
                COMMAND_GOOD)
            code = after_restart(change, node);
    }
    if (code == COMMAND_GOOD)
        code = restart(change);
    if (code == COMMAND_GOOD)
        code = end(change, change->left ? "failed" : "undone");
    return code == COMMAND_GOOD && !change->left ? code : COMMAND_FAILED;
}

/* Each node edits its own file. */
static void note_other_rules(struct config_change *change)
{
    struct order *order = change->order;

    order->quiet = true;
    const int code =
        ORDER_TASK(order, buf_text(&change->nodes), "config-read", "", "load");

    order->quiet = false;
    if (code != COMMAND_GOOD)
        return;
    const struct order_answer *last = &order->answers[order->count - 1];
    for (const struct order_answer *other = order->answers; other < last;
         other++) {
        if (strcmp(other->output, last->output) != 0)
            cluster_note(change->result,
                         "pg_hba.conf still differs between %s and %s. To give "
                         "all nodes one file, type: hotwarm config %s hba load "
                         "FILE",
                         other->node, last->node, order->name);
    }
}

static int fold(char letter)
{
    return letter == '-' ? '_' : tolower((unsigned char)letter);
}

static bool is_same_name(const char *one, const char *other)
{
    while (*one != '\0' && fold(*one) == fold(*other))
        one++, other++;
    return *one == *other;
}

/* Whether the change resets that setting; with NULL, any. */
static bool resets(const struct config_change *change, const char *name)
{
    for (const char *const *word = change->words + 1; *word != NULL; word++) {
        if (name != NULL ? is_same_name(*word, name)
                         : strchr(*word, '=') == NULL)
            return true;
    }
    return false;
}

/* After a reset, each node's included files count again. */
static void note_other_values(struct config_change *change,
                              const struct group *group)
{
    json_t *found = json_object();

    reports_add_differences(group, found);
    TREE_EACH (setting, found, "differences") {
        const char *name = tree_get_text(setting, "name");

        if (resets(change, name))
            cluster_note(change->result,
                         "%s still differs between the nodes. See: hotwarm "
                         "config %s show %s",
                         name, change->order->name, name);
    }
    json_decref(found);
}

/* A restart may be pending on a delayed standby, or after an earlier --no-restart. */
static void note_remains(struct config_change *change,
                         const struct group *group)
{
    TREE_EACH (member, group->tree, "members") {
        if (tree_get_flag(member, "pending_restart"))
            cluster_note(change->result,
                         "On %s, hotwarm restart is still needed for: %s",
                         tree_get_text(member, "node"),
                         tree_get_text(member, "pending_settings"));
    }
    if (strcmp(change->words[0], "settings") != 0)
        note_other_rules(change);
    else
        note_other_values(change, group);
}

/* A member that has worked before the change, and does not now; or NULL. */
static const json_t *find_broken(struct config_change *change,
                                 const struct group *group)
{
    EACH_NODE (change) {
        if (IS(change, OF("worked", node)) && !works(group, node))
            return tree_find(group->tree, "members", "node", node);
    }
    return NULL;
}

/* The change is not blamed for a node that has gone offline. */
static int await_work(struct config_change *change)
{
    const uint64_t until_ms = ocf_now_ms() + SETTLE_MS;
    int code = -1;

    while (code < 0) {
        struct group group;

        group_read_now(&group, change->order->call, change->order->name, true);
        const json_t *broken = find_broken(change, &group);
        const char *node = tree_get_text(broken, "node");

        if (broken == NULL) {
            code = COMMAND_GOOD;
        } else if (ocf_now_ms() >= until_ms) {
            change->rejected = cluster_node_is_up(group.cluster, node);
            code = report_failure(COMMAND_FAILED,
                                  "%s does not work after the change: %s", node,
                                  tree_get_text(broken, "reason"));
        } else {
            sleep(1);
        }
        group_free(&group);
    }
    return code;
}

/* Each node's monitor looks at its server again. The status then has the new settings too. */
static int verify(struct config_change *change)
{
    const struct order *order = change->order;
    struct group group;

    text_plain("Checking that the primary serves and the standbys stream.");
    fflush(stdout);
    group_read_now(&group, order->call, order->name, false);
    reports_refresh(&group, order->call->run_dir, true);
    /* A standby may have compared itself with what the primary had before. */
    for (int i = 0; i < 2 && count_unlike(&group) >
                                 strtoull(order_noted(order, UNLIKE), NULL, 10);
         i++)
        reports_refresh(&group, order->call->run_dir, true);
    int code = await_work(change);

    if (code == COMMAND_GOOD)
        code = log_in(change, buf_text(&change->nodes), change->result);
    if (code == COMMAND_GOOD)
        note_remains(change, &group);
    group_free(&group);
    return code;
}

static int roll_out(struct config_change *change)
{
    int code = IS(change, UNDOES) ? COMMAND_FAILED : restart(change);

    tree_string(change->result, "verdict", "unfinished");
    if (code == COMMAND_UNSAFE && !change->order->resumes &&
        !any_is(change, "applied"))
        return end(change, "refused") == COMMAND_GOOD ? code : COMMAND_FAILED;
    EACH_NODE (change) {
        if (code == COMMAND_GOOD && !IS(change, OF("restarted", node))) {
            text_plain("Applying it on %s.", node);
            code = apply(change, node);
        }
    }
    if (code == COMMAND_GOOD)
        code = verify(change);
    if (code == COMMAND_GOOD)
        return end(change, "done");
    if (IS(change, UNDOES) || change->rejected ||
        (*change->suspect != '\0' && !move_is_interrupted() &&
         is_idle(change->order, change->suspect, false)))
        config_change_undo(change);
    return COMMAND_FAILED;
}

int config_change_run(struct config_change *change)
{
    struct order *order = change->order;
    const bool resumes = IS(change, ID);
    int code = change->only_checks ? order_check(order) : order_hold(order);

    if (code != COMMAND_GOOD)
        return code;
    if (IS(change, CONFIG_COPY) || (resumes && !recall(change)))
        return report_failure(COMMAND_UNSAFE,
                              "another change is unfinished; first type: %s",
                              order_noted(order, "command"));
    /* A server that is still starting is no reason to undo the change. */
    if (resumes && !IS(change, UNDOES) &&
        ORDER_TASK(order, buf_text(&change->nodes), "config-show", "",
                   "settings", "port") != COMMAND_GOOD) {
        tree_string(change->result, "verdict", "unfinished");
        return COMMAND_FAILED;
    }
    if (!resumes)
        code = check(change);
    if (code != COMMAND_GOOD || change->only_checks)
        return code;
    if (!resumes)
        code = begin(change);
    return code == COMMAND_GOOD ? roll_out(change) : code;
}

/* ---- a copy ---- */

/* As verbs of the tasks. */
static const char *const *copied_files(const struct order *order)
{
    static const char *const verbs[] = {"load", "settings", NULL};

    return tree_is(order->resource, "agent", "pgsql") ? verbs : verbs + 1;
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
            take_difference(change, 0, change->result);
        if (writes || order->resumes)
            continue;
        if (ORDER_TASK(order, node, "config-read", "", *verb))
            return COMMAND_FAILED;
        prepare_note(order, OF("old", *verb), order->answers[0].output);
    }
    return COMMAND_GOOD;
}

int config_change_undo_copy(struct config_change *change)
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
        return end(change, "undone");
    }
    text_plain("Putting the old files back on %s.", node);
    for (const char *const *verb = copied_files(order); *verb != NULL; verb++) {
        if (ORDER_TASK(order, node, "config-copy", "back", *verb,
                       order_noted(order, OF("old", *verb))))
            return report_failure(
                COMMAND_FAILED,
                "if %s stays offline, add --running-only to undo", node);
    }
    if (change->no_restart || !is_idle(order, node, true) ||
        restart_standby(order->call, order->resource, node) != COMMAND_GOOD)
        cluster_note(change->result,
                     "The server on %s has not restarted with its old files.",
                     node);
    return end(change, "undone");
}

int config_change_copy(struct config_change *change, const char *node)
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
    if (!is_idle(order, node, true) &&
        !((change->no_restart || change->alone) &&
          lines_has_word(buf_text(&change->nodes), node)))
        return report_failure(COMMAND_UNSAFE,
                              "%s is offline, a witness, or a standby whose "
                              "restart needs --without-redundancy",
                              node);
    if (copy_files(change, node, false) != COMMAND_GOOD)
        return COMMAND_UNSAFE;
    if (!order->resumes)
        prepare_note(order, CONFIG_COPY, node);
    if (change->only_checks || (code = begin_own(order)) != COMMAND_GOOD)
        return code;
    tree_string(change->result, "verdict", "unfinished");
    config_login_prepare(order, node, NULL);
    if (copy_files(change, node, true) == COMMAND_GOOD &&
        (change->no_restart ||
         (restart_standby(order->call, order->resource, node) == COMMAND_GOOD &&
          ORDER_TASK(order, node, "config-confirm", "", "settings") ==
              COMMAND_GOOD &&
          log_in(change, node, change->result) == COMMAND_GOOD))) {
        if (!change->no_restart)
            note_uncopied(change);
        return end(change, "done");
    }
    if (!move_is_interrupted())
        config_change_undo_copy(change);
    return COMMAND_FAILED;
}

int config_change_settings(struct order *order, const char *const *settings,
                           bool only_checks)
{
    struct config_change change = {.order = order,
                                   .result = json_object(),
                                   .words = {"settings"},
                                   .only_checks = only_checks};
    int code = config_change_find_nodes(&change);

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
