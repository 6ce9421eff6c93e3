/* hotwarm config: shows and changes a database's settings and pg_hba.conf on all nodes. */
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/database/order/config_secret.h"
#include "lib/textfile.h"
#include "tools/config/config_change.h"
#include "tools/config/config_copy.h"
#include "tools/facts/lines.h"
#include "tools/facts/unfinished.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum {
    OPTION_CHECK,
    OPTION_FIRST,
    OPTION_NO_RESTART,
    OPTION_RUNNING,
    OPTION_LONG,
    OPTION_ALONE,
    OPTION_TIMEOUT,
    OPTIONS
};
/* A file has to fit into the order's notes, beside the others. */
enum { WORD_BYTES = 2000, FILE_BYTES = ORDER_TEXT_BYTES - 12 * 1024 };

#define NAME "[A-Za-z_]*([A-Za-z0-9_.-])"
#define AS_RESTART "As for hotwarm restart."

static const struct usage_option options[OPTIONS] = {
    [OPTION_CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [OPTION_FIRST] = {.name = "first",
                      .text =
                          "Adds the rule before the others, not after them."},
    [OPTION_NO_RESTART] = {.name = "no-restart",
                           .text = "Leaves a restart pending."},
    [OPTION_RUNNING] = {.name = "running-only",
                        .text = "Leaves out nodes whose server does not run."},
    [OPTION_LONG] = {.name = "long-statements",
                     .value = "WHAT",
                     .text = AS_RESTART,
                     .words = {"refuse", "end"},
                     .fallback = "refuse"},
    [OPTION_ALONE] = {.name = "without-redundancy", .text = AS_RESTART},
    [OPTION_TIMEOUT] =
        COMMAND_OPTION_TIMEOUT("How long to wait for each step."),
};

/* ---- showing ---- */

/* Nodes that agree share a row. */
static void add_row(json_t *result, const char *node, char *line)
{
    const char *name = strsep(&line, "\t"), *value = strsep(&line, "\t");
    size_t at = tree_size(result, "settings");

    if (line == NULL)
        return;
    TREE_EACH (row, result, "settings") {
        if (!tree_is(row, "name", name))
            continue;
        at = row_at + 1;
        if (!tree_is(row, "value", value))
            continue;
        if (!lines_has_word(tree_get_text(row, "nodes"), node))
            tree_text(row, "nodes", "%s %s", tree_get_text(row, "nodes"), node);
        return;
    }
    json_t *row = json_object();
    tree_string(row, "name", name);
    tree_string(row, "value", value);
    tree_string(row, "nodes", node);
    tree_string(row, "place", line);
    json_array_insert_new(tree_list(result, "settings"), at, row);
}

static int show(struct config_change *change)
{
    const struct order *order = change->order;
    const int code =
        config_state_task(change, buf_text(&change->nodes), "config-show");

    for (size_t i = 0; i < order->count; i++) {
        for (char *rest = order->answers[i].output; rest != NULL;)
            add_row(change->result, order->answers[i].node,
                    strsep(&rest, "\n"));
    }
    TREE_EACH (row, change->result, "settings") {
        struct buf shown = {0};

        config_secret_hide_value(tree_get_text(row, "name"),
                                 tree_get_text(row, "value"), &shown);
        if (isatty(STDOUT_FILENO))
            tree_string(row, "value", buf_text(&shown));
        buf_free(&shown);
    }
    if (report_is_text() && tree_has(change->result, "settings"))
        text_table(change->result, "settings", "NAME:name", "NODES:nodes",
                   "VALUE:value");
    return code;
}

/* Those of the primary, or NULL. */
static const char *read_rules(struct config_change *change)
{
    struct order *order = change->order;

    if (ORDER_TASK(order, buf_text(&change->nodes), "config-read", "",
                   "load") != COMMAND_GOOD)
        return NULL;
    const struct order_answer *last = &order->answers[order->count - 1];
    for (const struct order_answer *other = order->answers; other < last;
         other++) {
        if (strcmp(other->output, last->output) != 0) {
            command_error("pg_hba.conf differs between %s and %s; hba load "
                          "FILE --check shows how",
                          other->node, last->node);
            change->rejected = true;
        }
    }
    return last->output;
}

/* The server rejects what remains of such a rule, so nobody loads it by mistake. */
static void hide_passwords(const char *rules, struct buf *shown)
{
    while (*rules != '\0') {
        const bool secret = strstr(rules, "ldapbindpasswd=") == rules ||
                            strstr(rules, "radiussecrets=") == rules;

        if (secret)
            buf_printf(shown, "%.*s (hidden)", (int)strcspn(rules, "="), rules);
        else
            buf_bytes(shown, rules, 1);
        rules += secret ? strcspn(rules, "\n") : 1;
    }
}

/* A script may edit the output and load it again, so it needs the passwords. */
static int show_rules(struct config_change *change)
{
    char *rest = (char *)read_rules(change);
    struct buf shown = {0};

    if (rest == NULL)
        return COMMAND_FAILED;
    if (isatty(STDOUT_FILENO)) {
        hide_passwords(rest, &shown);
        rest = buf_text(&shown);
    }
    if (report_is_text())
        fputs(rest, stdout);
    for (char *blank = rest; (blank = strpbrk(blank, "\t\r")) != NULL;)
        *blank = ' ';
    while (rest != NULL && *rest != '\0')
        tree_string(tree_list(change->result, "lines"), NULL,
                    strsep(&rest, "\n"));
    buf_free(&shown);
    json_array_clear(tree_list(change->result, "notes"));
    return change->rejected ? COMMAND_DIFFERENT : COMMAND_GOOD;
}

/* ---- changing ---- */

static int load(struct config_change *change)
{
    struct textfile file = {0};
    char error[512];

    if (textfile_open(change->words[1], FILE_BYTES, &file, error,
                      sizeof error) != 0)
        return report_failure(COMMAND_NO_INPUT, "%s", error);
    change->words[1] = file.text;
    const int code = config_change_run(change);
    textfile_free(&file);
    return code;
}

static int edit(struct config_change *change)
{
    char path[] = "/tmp/pg_hba-XXXXXX";
    int fd, status = -1, code = order_hold(change->order);
    const char *rules = code == COMMAND_GOOD ? read_rules(change) : NULL;

    if (rules == NULL || change->rejected)
        return COMMAND_UNSAFE;
    if ((fd = mkstemp(path)) < 0 || dprintf(fd, "%s", rules) < 0 ||
        close(fd) != 0)
        return report_failure(COMMAND_CANNOT_CREATE, "cannot write %s", path);
    const pid_t pid = fork();
    if (pid == 0)
        _exit(execl("/bin/sh", "sh", "-c",
                    "eval \"${VISUAL:-${EDITOR:-vi}} $0\"", path,
                    (char *)NULL));
    if (pid > 0)
        waitpid(pid, &status, 0);
    change->words[1] = path;
    code = status == 0
               ? load(change)
               : report_failure(COMMAND_FAILED, "the editor has failed");
    change->words[1] = NULL;
    if (code != COMMAND_GOOD && status == 0)
        return report_failure(code,
                              "your text is in %s: correct it, and type: "
                              "hotwarm config %s hba load %s",
                              path, change->order->name, path);
    unlink(path);
    return code;
}

static int copy(struct config_change *change)
{
    const json_t *node =
        cluster_find_node(change->order->cluster, change->words[1]);

    return node != NULL ? config_copy_run(change, tree_get_text(node, "name"))
                        : COMMAND_NO_SUCH;
}

static int resume(struct config_change *change)
{
    const char *node = order_noted(change->order, CONFIG_COPY);

    if (!change->order->resumes)
        return report_failure(COMMAND_NO_SUCH,
                              "no hotwarm config of %s is unfinished",
                              change->order->name);
    if (strcmp(change->order->call->words[1], "undo") != 0)
        return *node != '\0' ? config_copy_run(change, node)
                             : config_change_run(change);
    if (change->only_checks)
        return COMMAND_GOOD;
    return *node != '\0' ? config_copy_undo(change)
                         : config_change_undo(change);
}

/* ---- the command ---- */

static const struct form {
    const char *first, *second, *verb;
    size_t least, most;
    const char *pattern, *usage;
    int (*run)(struct config_change *change);
} forms[] = {{"show", NULL, "settings", 0, CONFIG_WORDS, NAME, "names", show},
             {"set", NULL, "settings", 1, CONFIG_WORDS, NAME "=*", "NAME=VALUE",
              config_change_run},
             {"reset", NULL, "settings", 1, CONFIG_WORDS, NAME, "names",
              config_change_run},
             {"hba", "add", "add", 1, 1, "*( )[!# ]*[!\\\\]",
              "one rule in quotes", config_change_run},
             {"hba", "remove", "remove", 1, 1, "*( )[!# ]*[!\\\\]",
              "one rule in quotes", config_change_run},
             {"hba", "load", "load", 1, 1, "?*", "a file", load},
             {"hba", "edit", "load", 0, 0, "", "nothing more", edit},
             {"hba", NULL, "load", 0, 1, "show", "add, remove, load or edit",
              show_rules},
             {"copy", NULL, "", 1, 1, "?*", "a node", copy},
             {"continue", NULL, NULL, 0, 0, "", "nothing more", resume},
             {"undo", NULL, NULL, 0, 0, "", "nothing more", resume},
             {0}};

/* NULL: the error was printed. It quotes no value, which may be a password. */
static const struct form *parse(char *const *words,
                                struct config_change *change)
{
    const char *first = *words != NULL ? *words++ : "show";
    const struct form *form = forms;
    size_t count = 0;

    while (form->first != NULL &&
           (strcmp(form->first, first) != 0 ||
            (form->second != NULL &&
             (*words == NULL || strcmp(form->second, *words) != 0))))
        form++;
    if (form->first == NULL)
        return report_failure(
            NULL,
            "the action must be show, set, reset, hba, copy, continue or undo");
    change->words[0] = form->verb;
    for (words += form->second != NULL; *words != NULL && count < form->most;
         words++) {
        if (strlen(*words) > WORD_BYTES ||
            fnmatch("*[\1-\10\12-\37]*", *words, 0) == 0)
            return report_failure(
                NULL, "each word must be one line of at most %d bytes",
                WORD_BYTES);
        if (fnmatch(form->pattern, *words, FNM_EXTMATCH) != 0)
            break;
        change->words[++count] = *words;
    }
    if (*words != NULL || count < form->least)
        return report_failure(NULL, "%s takes %s; see hotwarm config --help",
                              form->second != NULL ? form->second : first,
                              form->usage);
    return form;
}

static void print_verdict(const json_t *result)
{
    const char *name = tree_get_text(result, "name");

    if (tree_is(result, "verdict", "possible"))
        text_paragraph(TEXT_GOOD,
                       "Yes: ", "This can be done. Nothing was changed.");
    else if (tree_is(result, "verdict", "refused"))
        text_paragraph(TEXT_BAD, "No: ", "Nothing was changed.");
    else if (tree_is(result, "verdict", "done") && tree_has(result, "files") &&
             !tree_has(result, "changes"))
        text_paragraph(TEXT_GOOD, "Done: ", "The files of %s needed no change.",
                       name);
    else if (tree_is(result, "verdict", "done"))
        text_paragraph(TEXT_GOOD,
                       "Done: ", "The configuration of %s is changed.", name);
    else if (tree_is(result, "verdict", "undone"))
        text_paragraph(TEXT_DOUBTFUL,
                       "Undone: ", "%s has its old configuration.", name);
    else if (tree_is(result, "verdict", "unfinished"))
        printf(
            "The change is unfinished. When all nodes are online, type one "
            "of:\n    hotwarm config %s continue\n    hotwarm config %s undo\n",
            name, name);
    text_notes(result);
}

/* An undo also ends another command's order, if that was interrupted while it changed settings. */
static void take_over(struct order *order)
{
    order->resumes =
        unfinished_parse(order->resource, order->stored, order->notes) &&
        (order->resumes || *order_noted(order, CONFIG_ID) != '\0');
    tree_string(order->notes, "kind", order->kind);
    tree_text(order->notes, "command", "hotwarm config %s undo", order->name);
}

static int run_form(const struct form *form, struct config_change *change)
{
    const bool shows = form->run == show || form->run == show_rules;

    if (strcmp(form->first, "hba") == 0 &&
        !tree_is(change->order->resource, "agent", "pgsql"))
        return report_failure(COMMAND_USAGE, "only PostgreSQL has pg_hba.conf");
    change->order->timeout_s =
        command_number(change->order->call, OPTION_TIMEOUT);
    change->running_only |= shows || form->run == copy;
    if (strcmp(form->first, "undo") == 0)
        take_over(change->order);
    change->result = json_object();
    tree_string(change->result, "name", change->order->name);
    tree_string(change->result, "verdict", shows ? "shown" : "refused");
    tree_list(change->result, "notes");
    int code = config_state_find_nodes(change);
    if (code == COMMAND_GOOD)
        code = form->run(change);
    if (code == COMMAND_GOOD && change->only_checks && !shows)
        tree_string(change->result, "verdict", "possible");
    report_result("config", change->result, print_verdict);
    buf_free(&change->nodes);
    return code;
}

static int config_run(const struct call *call)
{
    struct order order;
    struct config_change change = {
        .order = &order,
        .only_checks = call->given[OPTION_CHECK] != NULL,
        .no_restart = call->given[OPTION_NO_RESTART] != NULL,
        .alone = call->given[OPTION_ALONE] != NULL,
        .running_only = call->given[OPTION_RUNNING] != NULL};
    const struct form *form = parse(call->words + 1, &change);
    const json_t *resource;

    if (form == NULL)
        return COMMAND_USAGE;
    if (call->given[OPTION_FIRST] != NULL &&
        (form->verb == NULL || strcmp(form->verb, "add") != 0))
        return report_failure(COMMAND_USAGE, "--first is for hba add");
    if (call->given[OPTION_FIRST] != NULL)
        change.words[0] = "add-first";
    if (geteuid() != 0)
        return report_failure(COMMAND_NOT_ALLOWED, "type this command as root");
    json_t *cluster = cluster_read();
    int code = cluster_find_resource(cluster, call->words[0], &resource);
    if (code == COMMAND_GOOD) {
        code = order_open(&order, call, cluster, resource, "config");
        if (code == COMMAND_GOOD)
            code = run_form(form, &change);
        order_close(&order);
    }
    json_decref(cluster);
    return code;
}

const struct command command_config = {
    .name = "config",
    .words = "RESOURCE [ACTION...]",
    .summary =
        "Shows or changes a database's settings, or pg_hba.conf, on all nodes.",
    .details =
        "show [NAME...] prints the values in force, without passwords; by "
        "default, of all that "
        "the files set. "
        "set NAME=VALUE... and reset NAME... edit the server's main "
        "configuration file. Give each value without the file's quotes.\n\n"
        "hba prints pg_hba.conf; on a terminal, without passwords. hba add "
        "'RULE', hba remove 'RULE', hba load "
        "FILE and hba edit change it.\n\n"
        "Every node validates a change. The standbys then apply it one by one, "
        "with a restart if necessary, and the primary last. "
        "If a server fails with it, refuses a new client or stops replicating, "
        "the old files are put back. "
        "On a terminal, the command asks before a change that it warns of. "
        "After an "
        "interruption, repeat the command, or give the action continue or "
        "undo.\n\n"
        "copy NODE gives a standby the primary's main file and pg_hba.conf, "
        "and restarts it.\n\n"
        "Exit status 107: refused, and nothing was changed. 1: undone or "
        "unfinished. 104: pg_hba.conf differs between nodes. "
        "102: the cluster does not run on this node. 105: there is no such "
        "resource, rule or unfinished change.",
    .options = options,
    .option_count = OPTIONS,
    .run = config_run,
};
