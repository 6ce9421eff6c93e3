#include "tools/order/order.h"

#include <fnmatch.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/database/handback/handback_order.h"
#include "tools/facts/run.h"
#include "tools/facts/unfinished.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/rules.h"

enum {
    GROUP_MS = 5000,
    HOLD_MS = 15000,
    RENEW_MS = 2000,
    RESEND_MS = 1000,
    PAUSE_MS = 100
};

#define KEY(order, format) GROUP_KEY(&(order)->store, format, NULL)

struct record_store_conn *order_store(struct order *order)
{
    order->store.deadline_ms = ocf_now_ms() + GROUP_MS;
    return &order->store;
}

/* Outlasts an election. NULL: the error was printed. */
static const char *insist(struct order *order, const char *const *argv)
{
    const uint64_t until_ms = ocf_now_ms() + order->patience_ms;

    while (record_store_send(order_store(order), true, argv) == NULL) {
        if (ocf_now_ms() >= until_ms || access(order->store.path, F_OK) != 0)
            return report_failure(NULL, "%s", order->store.why);
        poll(NULL, 0, PAUSE_MS);
    }
    return record_store_text(order->store.reply);
}
#define INSIST(order, ...)                                                     \
    insist(order, (const char *const[]){__VA_ARGS__, NULL})

static void replace(char **text, const char *by)
{
    free(*text);
    *text = strdup(by);
}

/* ---- one command at a time ---- */

static bool renew(struct order *order)
{
    const char *key = KEY(order, ORDER_HOLDER_KEY), *ms = RULES_NUMBER(HOLD_MS);

    GROUP_QUERY(order_store(order), "SET", key, order->holder, "NX", "PX", ms);
    return strcmp(record_store_text(GROUP_ASK(&order->store, "GET", key)),
                  order->holder) == 0 &&
           record_store_number(GROUP_ASK(&order->store, "PEXPIRE", key, ms)) ==
               1;
}

/* In a process of its own, because the command also waits for people and for Pacemaker. */
static void keep_holding(struct order *order, pid_t command,
                         const sigset_t *ends)
{
    const struct timespec pause = {.tv_nsec = PAUSE_MS * 1000000L};
    siginfo_t signal;

    record_store_close(&order->store);
    for (unsigned i = 1; getppid() == command; i++) {
        if (sigtimedwait(ends, &signal, &pause) > 0 && signal.si_pid == command)
            break;
        if (i % (RENEW_MS / PAUSE_MS) == 0)
            renew(order);
    }
    if (renew(order))
        GROUP_ASK(&order->store, "DEL", KEY(order, ORDER_HOLDER_KEY));
    _exit(0);
}

int order_check(struct order *order)
{
    json_t *other = json_object();
    int code = COMMAND_GOOD;

    if (strcmp(order->kind, "leave") != 0 &&
        *cluster_parameter(order->resource, HANDBACK_PARAMETER) != '\0')
        tree_text(other, "command", "hotwarm leave %s", order->name);
    else if (!order->resumes && !order->begun && !order->overrides)
        unfinished_parse(order->resource, order->stored, other);
    if (tree_has(other, "command"))
        code =
            report_failure(COMMAND_UNSAFE,
                           "another change of %s is unfinished; first type: %s",
                           order->name, tree_get_text(other, "command"));
    json_decref(other);
    return code;
}

/* Returns cibadmin's exit code. */
static int query_cib(const struct order *order, const char *rest, char **xml)
{
    char path[1024];

    snprintf(path, sizeof path, "//primitive[@id='%s']%s", order->name, rest);
    return run_tool(
        (const char *[]){"cibadmin", "--query", "--xpath", path, NULL},
        RUN_ASK_MS, xml);
}

static int report_overtaken(const struct order *order)
{
    return report_failure(
        COMMAND_UNSAFE,
        "another command has changed %s meanwhile; repeat this one",
        order->name);
}

/*
 * Waits for the tasks of an earlier command. That command may also have changed
 * the parameters, as leave does, and this one would go on with the old ones.
 */
static int await_earlier(struct order *order)
{
    const char *pattern = GROUP_KEY(&order->store, ORDER_BUSY_KEY, "*");
    char *now;

    for (bool first = true;; first = false) {
        if (INSIST(order, "KEYS", pattern) == NULL)
            return COMMAND_UNDECIDED;
        if (order->store.reply->elements == 0)
            break;
        if (first)
            text_plain("Waiting for a step of an earlier command.");
        fflush(stdout);
        poll(NULL, 0, PAUSE_MS);
    }
    query_cib(order, "/instance_attributes", &now);
    order->waited = strcmp(now, order->given) == 0;
    free(now);
    return order->waited ? COMMAND_GOOD : report_overtaken(order);
}

int order_hold(struct order *order)
{
    const uint64_t until_ms = ocf_now_ms() + HOLD_MS + RENEW_MS;
    const pid_t command = getpid();
    const char *stored;
    sigset_t ends, before;

    if (order_check(order) != COMMAND_GOOD)
        return COMMAND_UNSAFE;
    while (!renew(order)) {
        if (ocf_now_ms() >= until_ms)
            return order->store.ctl == NULL
                       ? report_failure(COMMAND_UNDECIDED, "%s",
                                        order->store.why)
                       : report_failure(COMMAND_UNSAFE,
                                        "another command is changing %s; wait "
                                        "for it to end",
                                        order->name);
        poll(NULL, 0, PAUSE_MS);
    }
    sigfillset(&ends);
    sigprocmask(SIG_BLOCK, &ends, &before);
    if (order->renewer <= 0 && (order->renewer = fork()) == 0)
        keep_holding(order, command, &ends);
    sigprocmask(SIG_SETMASK, &before, NULL);
    if ((stored = INSIST(order, "GET", KEY(order, ORDER_KEY))) == NULL)
        return COMMAND_UNDECIDED;
    if (strcmp(stored, order->stored) != 0)
        return report_overtaken(order);
    return order->waited ? COMMAND_GOOD : await_earlier(order);
}

/* ---- the notes ---- */

/*
 * Replaces the order only if nobody else has changed it, because this command's
 * hold may end meanwhile. Finding the new text there counts as success: an
 * attempt without a reply may have stored it.
 */
static int store(struct order *order, const char *text)
{
    const char *key = KEY(order, ORDER_KEY), *now;
    const int code = order_hold(order);
    const uint64_t until_ms = ocf_now_ms() + order->patience_ms;
    struct record_store_conn *group = &order->store;

    for (; code == COMMAND_GOOD && ocf_now_ms() < until_ms; poll(NULL, 0, 10)) {
        record_store_close(group);
        if (GROUP_QUERY(order_store(order), "WATCH", key) == NULL ||
            GROUP_ASK(group, "GET", key) == NULL)
            continue;
        if (strcmp(now = record_store_text(group->reply), text) == 0) {
            replace(&order->stored, text);
            record_store_close(group);
            return COMMAND_GOOD;
        }
        if (strcmp(now, order->stored) != 0)
            break;
        if (GROUP_ASK(group, "MULTI") != NULL &&
            GROUP_ASK(group, *text != '\0' ? "SET" : "DEL", key,
                      *text != '\0' ? text : NULL) != NULL)
            GROUP_ASK(group, "EXEC");
    }
    record_store_close(group);
    return code != COMMAND_GOOD
               ? code
               : report_failure(COMMAND_UNDECIDED,
                                "the replica group has not stored the "
                                "progress; repeat the command");
}

int order_note(struct order *order, const char *key, const char *text)
{
    struct order_message message = {0};
    struct buf line = {0};
    json_t *value;

    json_object_set_new_nocheck(order->notes, key, json_string_nocheck(text));
    if (!order->begun && !order->resumes)
        return COMMAND_GOOD;
    ORDER_WIRE_ADD(&message, "kind", order->kind);
    json_object_foreach (order->notes, key, value) {
        ORDER_WIRE_ADD(&message, key, json_string_value(value));
    }
    const bool fits = message.texts.len <= ORDER_TEXT_BYTES;
    char *sealed = order_wire_seal(&message, KEY(order, ORDER_KEY));
    buf_printf(&line, "%s %s", order->kind, sealed);
    const int code =
        fits && *sealed != '\0'
            ? store(order, buf_text(&line))
            : report_failure(COMMAND_FAILED, fits ? "cannot read Corosync's key"
                                                  : "the change is too large");
    buf_free(&line);
    free(sealed);
    return code;
}

const char *order_noted(const struct order *order, const char *key)
{
    return tree_get_text(order->notes, key);
}

int order_begin(struct order *order, const char *command)
{
    order->begun = order_check(order) == COMMAND_GOOD;
    return order->begun ? order_note(order, "command", command)
                        : COMMAND_UNSAFE;
}

int order_begin_as_typed(struct order *order)
{
    const struct call *call = order->call;
    struct buf line = {0};

    buf_printf(&line, "hotwarm %s", call->command->name);
    for (char *const *word = call->words; *word != NULL; word++)
        buf_printf(&line, " %s", *word);
    for (size_t i = 0; i < call->command->option_count; i++) {
        const char *value = call->given[i];

        if (value != NULL)
            buf_printf(&line, " --%s", call->command->options[i].name);
        if (value != NULL && *value != '\0')
            buf_printf(&line, strchr(value, ' ') != NULL ? " '%s'" : " %s",
                       value);
    }
    const int code = order_begin(order, buf_text(&line));
    buf_free(&line);
    return code;
}

int order_finish(struct order *order)
{
    const int code = store(order, "");

    order->begun = order->resumes = false;
    json_object_clear(order->notes);
    return code;
}

/* ---- tasks ---- */

struct exchange {
    char id[ORDER_ID_BYTES], ticket[ORDER_ID_BYTES];
    uint64_t beat, heard_ms, resend_ms;
};

static void send_request(struct order *order, const char *node,
                         struct exchange *exchange, const char *const *words)
{
    struct order_message message = {0};
    char channel[GROUP_KEY_BYTES];
    const char *name;
    json_t *value;

    ORDER_WIRE_ADD(&message, *exchange->ticket != '\0' ? "step" : "hello",
                   order->name, exchange->id);
    if (*exchange->ticket != '\0') {
        ORDER_WIRE_ADD(&message, exchange->ticket,
                       tree_get_text(order->resource, "agent"));
        if (order->renewer != 0)
            buf_printf(&message.texts, "%s%08x", order->holder, order->tasks);
        ORDER_WIRE_ADD(&message, "", RULES_NUMBER(order->timeout_s));
        json_object_foreach (order->parameters, name, value) {
            buf_printf(&message.texts, "OCF_RESKEY_%s=", name);
            ORDER_WIRE_ADD(&message, json_string_value(value));
        }
        ORDER_WIRE_ADD(&message, "");
        order_wire_add(&message, words);
    }
    char *sealed = order_wire_seal(
        &message, record_store_key(channel, ORDER_CHANNEL, node, NULL));
    GROUP_QUERY(order_store(order), "PUBLISH", channel, sealed);
    exchange->resend_ms = ocf_now_ms() + RESEND_MS;
    free(sealed);
}

static json_t *read_values(char *lines)
{
    json_t *values = json_object();

    for (char *line; (line = strsep(&lines, "\n")) != NULL;) {
        const char *name = strsep(&line, " ");

        if (line != NULL && fnmatch("+([a-z_])", name, FNM_EXTMATCH) == 0)
            tree_string(values, name, line);
    }
    return values;
}

static void read_answer(struct order *order, struct order_answer *answer,
                        struct exchange *exchange)
{
    const char *key = GROUP_KEY(&order->store, ORDER_ANSWER_KEY, exchange->id);
    struct order_message message;

    if (!order_wire_open(
            &message, key,
            record_store_text(GROUP_QUERY(order_store(order), "GET", key))))
        return;
    const char *state = order_wire_next(&message);
    const char *word = order_wire_next(&message);
    const char *text = order_wire_next(&message);
    char *output = (char *)order_wire_next(&message);
    const uint64_t number = strtoull(word, NULL, 10);

    if (strcmp(state, "ticket") == 0 && *exchange->ticket == '\0') {
        snprintf(exchange->ticket, sizeof exchange->ticket, "%s", word);
        exchange->heard_ms = exchange->resend_ms = ocf_now_ms();
    } else if (strcmp(state, "working") == 0 && number > exchange->beat) {
        exchange->beat = number;
        exchange->heard_ms = ocf_now_ms();
        ocf_one_line((char *)text, strlen(text));
        if (!order->quiet && *text != '\0' && strcmp(text, answer->text) != 0)
            text_paragraph(TEXT_PLAIN, "     ", "%s: %s", answer->node, text);
        replace(&answer->text, text);
    } else if (strcmp(state, "ended") == 0) {
        answer->code = (int)number;
        answer->state = number == 0 ? ORDER_DONE : ORDER_FAILED;
        replace(&answer->text,
                number != 0 && *text == '\0' ? "the step has failed" : text);
        replace(&answer->output, output);
        answer->values = read_values(output);
        GROUP_ASK(&order->store, "DEL", key);
    }
    buf_free(&message.texts);
}

static const char *explain_silence(const struct order *order, const char *node,
                                   const struct exchange *exchange)
{
    if (order->store.ctl == NULL)
        return order->store.why;
    if (*exchange->ticket != '\0')
        return "it has stopped answering";
    if (!cluster_node_is_up(order->cluster, node))
        return "it is offline";
    return "it does not answer. If it has an older hotwarm, upgrade that "
           "first. "
           "Otherwise, check that it is online and that its replica runs";
}

/* False: its answer is final. */
static bool advance(struct order *order, struct order_answer *answer,
                    struct exchange *exchange, const char *const *words)
{
    if (answer->state == ORDER_WORKING)
        read_answer(order, answer, exchange);
    if (answer->state != ORDER_WORKING)
        return false;
    if (ocf_now_ms() >= exchange->heard_ms + order->patience_ms) {
        answer->state = ORDER_LOST;
        replace(&answer->text, explain_silence(order, answer->node, exchange));
    } else if (exchange->beat == 0 && ocf_now_ms() >= exchange->resend_ms) {
        send_request(order, answer->node, exchange, words);
    }
    return true;
}

static void free_answers(struct order_answer *answers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(answers[i].output);
        free(answers[i].text);
        json_decref(answers[i].values);
    }
}

/* `nodes` and `words` may be parts of the last answers. */
int order_task(struct order *order, const char *nodes, const char *const *words)
{
    struct order_answer answers[RECORD_NODES] = {0};
    struct exchange exchanges[RECORD_NODES] = {0};
    const uint64_t began_ms = ocf_now_ms();
    int len, code = COMMAND_GOOD;
    size_t count = 0;

    for (; count < RECORD_NODES &&
           sscanf(nodes, "%127s%n", answers[count].node, &len) == 1;
         count++, nodes += len) {
        answers[count].output = strdup("");
        answers[count].text = strdup("");
        order_wire_new_id(exchanges[count].id);
        exchanges[count].heard_ms = began_ms;
    }
    if (count == 0)
        code = report_failure(COMMAND_FAILED, "no node can perform %s now",
                              *words);
    order->tasks++;
    for (bool waits = true; waits;) {
        fflush(stdout);
        poll(NULL, 0, ocf_now_ms() < began_ms + RESEND_MS ? 10 : PAUSE_MS);
        waits = false;
        for (size_t i = 0; i < count; i++)
            waits |= advance(order, &answers[i], &exchanges[i], words);
    }
    for (size_t i = 0; i < count; i++) {
        if (answers[i].state != ORDER_DONE && !order->quiet)
            command_error("%s: %s", answers[i].node, answers[i].text);
        if (answers[i].state != ORDER_DONE && code != COMMAND_FAILED)
            code = answers[i].state == ORDER_LOST ? COMMAND_TIMEOUT
                                                  : COMMAND_FAILED;
    }
    free_answers(order->answers, order->count);
    memcpy(order->answers, answers, sizeof answers);
    order->count = count;
    return code;
}

/* ---- open and close ---- */

/*
 * Finds parameters in forms that the tool cannot read as Pacemaker does. A task
 * would get other parameters than Pacemaker's actions, and could work on other
 * data.
 */
static const char UNUSUAL[] =
    "[instance_attributes[rule or .//@id-ref or nvpair/@value='lrm://' or "
    "nvpair/@name=preceding-sibling::instance_attributes/nvpair/@name] or "
    "ancestor::*/instance_attributes/nvpair[not(contains(@name,'-') or "
    "@name='notify' or @name='interleave')]]";

static int check_tasks(const struct order *order)
{
    if (!order_wire_has_key())
        return report_failure(COMMAND_BAD_SETUP,
                              "this command needs Corosync's key, %s",
                              paths_corosync_key());
    const int code = query_cib(order, UNUSUAL, NULL);
    if (code == COMMAND_GOOD)
        return report_failure(
            COMMAND_UNSAFE,
            "%s gets parameters from a rule, a reference, a second set or its "
            "clone, which this command cannot follow",
            order->name);
    return code == COMMAND_NO_SUCH
               ? COMMAND_GOOD
               : report_failure(COMMAND_NO_CLUSTER,
                                "Pacemaker does not answer");
}

bool order_is_possible(const json_t *resource)
{
    const struct order order = {.resource = resource,
                                .name = tree_get_text(resource, "name")};

    return geteuid() == 0 && cluster_is_database(resource) &&
           order_wire_has_key() &&
           query_cib(&order, UNUSUAL, NULL) == COMMAND_NO_SUCH;
}

int order_open(struct order *order, const struct call *call,
               const json_t *cluster, const json_t *resource, const char *kind)
{
    const char *stored, *group = cluster_parameter(resource, "replica_group");

    *order = (struct order){
        .call = call,
        .cluster = cluster,
        .resource = resource,
        .name = tree_get_text(resource, "name"),
        .kind = kind,
        .parameters = json_deep_copy(json_object_get(resource, "parameters")),
        .timeout_s = 600,
        .patience_ms = 20000,
        .notes = json_object(),
        .stored = strdup("")};
    if (geteuid() != 0)
        return report_failure(COMMAND_NOT_ALLOWED, "type this command as root");
    if (!cluster_is_database(resource))
        return report_failure(COMMAND_USAGE, "%s is not a database",
                              order->name);
    tree_string(order->parameters, "CRM_meta_clone_max",
                RULES_NUMBER(cluster_instances(cluster, resource)));
    query_cib(order, "/instance_attributes", &order->given);
    order_wire_new_id(order->holder);
    record_store_open(&order->store, group, order->name, 0);
    snprintf(order->store.path, sizeof order->store.path, "%s/%s.sock",
             call->run_dir, group);
    if ((stored = INSIST(order, "GET", KEY(order, ORDER_KEY))) == NULL)
        return COMMAND_UNDECIDED;
    replace(&order->stored, stored);
    order->resumes = unfinished_parse(resource, stored, order->notes) &&
                     tree_is(order->notes, "kind", kind);
    if (!order->resumes)
        json_object_clear(order->notes);
    return strcmp(kind, "leave") != 0 ? check_tasks(order) : COMMAND_GOOD;
}

void order_close(struct order *order)
{
    if (order->renewer > 0 && kill(order->renewer, SIGUSR1) == 0)
        waitpid(order->renewer, NULL, 0);
    free_answers(order->answers, order->count);
    record_store_close(&order->store);
    json_decref(order->parameters);
    json_decref(order->notes);
    free(order->stored);
    free(order->given);
}
