#include "lib/ocf.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>
#include <unistd.h>

#include "lib/now.h"
#include "lib/overdue.h"
#include "lib/shorten.h"
#include "lib/stall.h"

struct value {
    const char *text;
    int64_t number;
    bool given;
    bool good;
};

/* The last reason that was given. */
struct said {
    char text[OCF_REASON_MAX + 1];
    bool explained;
};

struct ocf {
    const struct ocf_agent *agent;
    const struct ocf_action *action;
    uint64_t began_ms;
    uint64_t deadline_ms;
    uint64_t overdue_ms;
    void (*overdue)(void *context);
    void *overdue_context;
    bool quiet; /* a reason is only kept */
    struct said *said;
    struct value values[OCF_PARAMS_MAX];
};

enum {
    RESERVE_MIN_MS = 100,
    RESERVE_MAX_MS = 2000,
    NAME_MAX_BYTES = 128, /* of an environment variable */
    LINE_MAX_BYTES = 512,
    SHOWN_MAX_BYTES = 32, /* of a bad value, in a reason */
    WORD_MIN_BYTES = 30   /* shorter words of a reason stay whole */
};

const struct ocf_param *ocf_param_at(const struct ocf *ocf, size_t param)
{
    return param < ocf->agent->param_count ? &ocf->agent->params[param] : NULL;
}

const char *ocf_agent_name(const struct ocf *ocf)
{
    return ocf->agent->name;
}

const char *ocf_action_name(const struct ocf *ocf)
{
    return ocf->action->name;
}

const void *ocf_kind(const struct ocf *ocf)
{
    return ocf->agent->kind;
}

uint64_t ocf_now_ms(void)
{
    return now_ms();
}

/* --- lines for people --- */

char *ocf_one_line(char *text, size_t limit)
{
    size_t len = strlen(text);

    if (len > limit) {
        /* Continuation bytes of UTF-8 are 10xxxxxx. */
        for (len = limit; len > 0 && limit - len < 4; len--) {
            if (((unsigned char)text[len] & 0xc0) != 0x80)
                break;
        }
        text[len] = '\0';
    }
    for (char *at = text; *at != '\0'; at++) {
        if ((unsigned char)*at < 0x20 || *at == 0x7f)
            *at = '?';
    }
    return text;
}

static const char *level_name(int priority)
{
    switch (priority) {
    case LOG_EMERG:
    case LOG_ALERT:
    case LOG_CRIT:
        return "CRIT";
    case LOG_ERR:
        return "ERROR";
    case LOG_WARNING:
        return "WARNING";
    case LOG_DEBUG:
        return "DEBUG";
    default:
        return "INFO";
    }
}

/* The facility that Pacemaker names; -1 when it names none. */
static int facility(void)
{
    static const struct {
        const char *name;
        int facility;
    } known[] = {
        {"daemon", LOG_DAEMON}, {"user", LOG_USER},     {"local0", LOG_LOCAL0},
        {"local1", LOG_LOCAL1}, {"local2", LOG_LOCAL2}, {"local3", LOG_LOCAL3},
        {"local4", LOG_LOCAL4}, {"local5", LOG_LOCAL5}, {"local6", LOG_LOCAL6},
        {"local7", LOG_LOCAL7},
    };
    const char *name = getenv("HA_LOGFACILITY");

    for (size_t i = 0; name != NULL && i < sizeof known / sizeof known[0];
         i++) {
        if (strcasecmp(name, known[i].name) == 0)
            return known[i].facility;
    }
    return -1;
}

/* As resource-agents' ocf_log writes it: AGENT(INSTANCE)[PID]: LEVEL: TEXT. */
static void log_line(const struct ocf *ocf, int priority, bool to_stderr,
                     const char *text)
{
    char tag[NAME_MAX_BYTES];
    int where = facility();

    snprintf(tag, sizeof tag, "%s(%s)", ocf->agent->name, ocf_instance(ocf));
    if (where >= 0) {
        openlog(tag, LOG_PID, where);
        syslog(priority, "%s: %s", level_name(priority), text);
        closelog();
    } else if (to_stderr) {
        fprintf(stderr, "%s[%ld]: %s: %s\n", tag, (long)getpid(),
                level_name(priority), text);
    }
}

void ocf_log(const struct ocf *ocf, int priority, const char *format, ...)
{
    char text[LINE_MAX_BYTES];
    va_list args;

    va_start(args, format);
    shorten_vformat(text, sizeof text, format, args);
    va_end(args);
    log_line(ocf, priority, true, ocf_one_line(text, sizeof text - 1));
}

static bool continues(char c)
{
    return ((unsigned char)c & 0xc0) == 0x80; /* a character of UTF-8 */
}

/* Takes what is too much out of the middle of the longest words, as paths and names of
 * resources are, so that the cause behind them is still there when the text is cut. */
static void shorten_words(char *text, size_t limit)
{
    for (size_t len = strlen(text); len > limit; len = strlen(text)) {
        char *word = text;
        size_t longest = 0;
        for (char *at = text; *at != '\0'; at += strspn(at, " ")) {
            size_t size = strcspn(at, " ");
            if (size > longest) {
                word = at;
                longest = size;
            }
            at += size;
        }
        if (longest < WORD_MIN_BYTES)
            return;
        size_t out = len - limit + 3; /* and "..." in its place */
        if (out > longest - WORD_MIN_BYTES + 4)
            out = longest - WORD_MIN_BYTES + 4;
        char *from = word + (longest - out) / 2, *to = from + out;
        while (from > word && continues(*from))
            from--;
        while (continues(*to))
            to++;
        memmove(from + 3, to, strlen(to) + 1);
        memcpy(from, "...", 3);
    }
}

void ocf_print_reason(const char *why)
{
    const char *prefix = getenv("OCF_EXIT_REASON_PREFIX");

    fprintf(
        stderr, "%s%s\n",
        prefix != NULL && *prefix != '\0' ? prefix : "ocf-exit-reason:", why);
}

static void print_reason(const struct ocf *ocf, char *text)
{
    shorten_words(text, OCF_REASON_MAX);
    shorten(text, OCF_REASON_MAX);
    if (!ocf->quiet)
        ocf_print_reason(text);
}

void ocf_reason(const struct ocf *ocf, const char *format, ...)
{
    char text[LINE_MAX_BYTES];
    va_list args;

    va_start(args, format);
    shorten_vformat(text, sizeof text, format, args);
    va_end(args);
    ocf_one_line(text, sizeof text - 1);
    if (!ocf->quiet)
        log_line(ocf, LOG_ERR, false, text);
    print_reason(ocf, text);
    memcpy(ocf->said->text, text, strlen(text) + 1);
    ocf->said->explained = false;
}

const char *ocf_last_reason(const struct ocf *ocf)
{
    return ocf->said->text;
}

void ocf_explain(const struct ocf *ocf, const struct stall *stall)
{
    char state[STALL_TEXT_BYTES], *text = ocf->said->text;
    size_t room;

    if (ocf->said->explained || stall->state == STALL_NONE)
        return;
    stall_print(stall, state);
    room = OCF_REASON_MAX - strlen("; ") - strlen(state);
    if (stall->state >= STALL_FULL)
        shorten_words(text, room);
    if (strlen(text) <= room)
        ocf_reason(ocf, "%s; %s", text, state);
    else if (stall->state >= STALL_FULL)
        ocf_reason(ocf, "%s; %s", shorten(text, room), state);
    else
        ocf_log(ocf, LOG_NOTICE, "%s", state);
    ocf->said->explained = true;
}

/* --- what Pacemaker passes --- */

static const char *reskey(const char *prefix, const char *name)
{
    char variable[NAME_MAX_BYTES];

    snprintf(variable, sizeof variable, "OCF_RESKEY_%s%s", prefix, name);
    return getenv(variable);
}

static int64_t natural(const char *text, int64_t otherwise)
{
    char *end;
    int64_t value;

    if (text == NULL || *text < '0' || *text > '9')
        return otherwise;
    errno = 0;
    value = strtoll(text, &end, 10);
    return errno != 0 || *end != '\0' ? otherwise : value;
}

int64_t ocf_meta(const char *name, int64_t otherwise)
{
    return natural(reskey("CRM_meta_", name), otherwise);
}

uint64_t ocf_deadline_ms(const struct ocf *ocf)
{
    return ocf->deadline_ms;
}

void ocf_renew_deadline(struct ocf *ocf)
{
    uint64_t passed_ms = ocf_now_ms() - ocf->began_ms;

    ocf->began_ms += passed_ms;
    ocf->deadline_ms += passed_ms;
}

uint64_t ocf_part_ms(const struct ocf *ocf, unsigned num, unsigned den)
{
    return ocf->began_ms + (ocf->deadline_ms - ocf->began_ms) * num / den;
}

bool ocf_is_probe(const struct ocf *ocf)
{
    return strcmp(ocf->action->name, "monitor") == 0 &&
           ocf_meta("interval", 0) == 0;
}

int ocf_not_running(const struct ocf *ocf)
{
    uint64_t now = ocf_now_ms(), half = ocf_part_ms(ocf, 1, 2);
    uint64_t left = half > now ? half - now : 0;

    if (!ocf_is_probe(ocf))
        poll(NULL, 0, left < OCF_TOLD_MS ? (int)left : OCF_TOLD_MS);
    return OCF_NOT_RUNNING;
}

enum ocf_role ocf_role(const struct ocf *ocf)
{
    const char *role = reskey("CRM_meta_", "role");

    (void)ocf;
    if (role == NULL)
        return OCF_ROLE_UNKNOWN;
    if (strcasecmp(role, "Promoted") == 0 || strcasecmp(role, "Master") == 0)
        return OCF_ROLE_PROMOTED;
    if (strcasecmp(role, "Unpromoted") == 0 || strcasecmp(role, "Slave") == 0)
        return OCF_ROLE_UNPROMOTED;
    return OCF_ROLE_UNKNOWN;
}

unsigned ocf_level(const struct ocf *ocf)
{
    int64_t level = natural(getenv("OCF_CHECK_LEVEL"), 0);

    (void)ocf;
    return level > 1000 ? 1000 : (unsigned)level;
}

const char *ocf_instance(const struct ocf *ocf)
{
    const char *instance = getenv("OCF_RESOURCE_INSTANCE");

    (void)ocf;
    return instance != NULL && *instance != '\0' ? instance : "default";
}

static void set_deadline(struct ocf *ocf)
{
    int64_t timeout = (int64_t)ocf->action->timeout_s * 1000;
    int64_t reserve;

    timeout = ocf_meta("timeout", timeout);
    if (timeout > INT32_MAX)
        timeout = INT32_MAX;
    reserve = timeout / 10;
    if (reserve < RESERVE_MIN_MS)
        reserve = RESERVE_MIN_MS;
    if (reserve > RESERVE_MAX_MS)
        reserve = RESERVE_MAX_MS;
    if (reserve > timeout / 2)
        reserve = timeout / 2;
    ocf->deadline_ms = ocf->began_ms + (uint64_t)(timeout - reserve);
    ocf->overdue_ms = ocf->deadline_ms + (uint64_t)reserve / 2;
}

/* --- parameters --- */

static void read_value(const struct ocf_param *param, struct value *value)
{
    const char *fallback = param->fallback != NULL ? param->fallback : "";
    const char *text = reskey("", param->name);

    value->given = text != NULL && *text != '\0';
    value->text = value->given ? text : fallback;
    if (*value->text == '\0') {
        value->good = (param->flags & OCF_REQUIRED) == 0;
        return;
    }
    value->good = ocf_parse(param, value->text, &value->number) == 0;
    if (!value->good && *fallback != '\0')
        ocf_parse(param, fallback, &value->number);
}

const char *ocf_text(const struct ocf *ocf, size_t param)
{
    return ocf->values[param].text;
}

void ocf_replace_text(struct ocf *ocf, size_t param, const char *text)
{
    const char *fallback = ocf->agent->params[param].fallback;

    ocf->values[param].given = *text != '\0';
    ocf->values[param].text =
        *text == '\0' && fallback != NULL ? fallback : text;
}

int64_t ocf_number(const struct ocf *ocf, size_t param)
{
    return ocf->values[param].number;
}

bool ocf_given(const struct ocf *ocf, size_t param)
{
    return ocf->values[param].given;
}

bool ocf_good(const struct ocf *ocf, size_t param)
{
    return ocf->values[param].good;
}

static int refusal(const struct ocf *ocf)
{
    return strcmp(ocf->action->name, "validate-all") == 0 ? OCF_ERR_CONFIGURED
                                                          : OCF_ERR_ARGS;
}

int ocf_refuse(const struct ocf *ocf, size_t param)
{
    const struct ocf_param *row = &ocf->agent->params[param];
    const struct value *value = &ocf->values[param];
    char allowed[OCF_REASON_MAX], shown[SHOWN_MAX_BYTES + 4];

    ocf_allowed(row, allowed, sizeof allowed);
    if (*value->text == '\0') {
        ocf_reason(ocf, "%s is not set; allowed: %s", row->name, allowed);
    } else {
        snprintf(shown, sizeof shown, "%s", value->text);
        ocf_one_line(shown, SHOWN_MAX_BYTES);
        ocf_reason(ocf, "%s=\"%s\"%s; allowed: %s", row->name, shown,
                   strlen(value->text) > SHOWN_MAX_BYTES ? " (cut)" : "",
                   allowed);
    }
    return refusal(ocf);
}

/* As ocf_refuse, for what goes not with another. */
static int refuse_clash(const struct ocf *ocf)
{
    size_t param = 0;
    const char *why = ocf->agent->clash(ocf, &param);
    char shown[SHOWN_MAX_BYTES + 4];

    if (why == NULL)
        return OCF_SUCCESS;
    snprintf(shown, sizeof shown, "%s", ocf->values[param].text);
    ocf_one_line(shown, SHOWN_MAX_BYTES);
    ocf_reason(ocf, "%s=\"%s\": %s", ocf->agent->params[param].name, shown,
               why);
    return refusal(ocf);
}

bool ocf_defers_changes(const struct ocf_agent *agent)
{
    for (size_t i = 0; i < agent->param_count; i++) {
        if ((agent->params[i].flags & OCF_AT_START) != 0)
            return true;
    }
    return false;
}

/* --- dispatch --- */

const struct ocf_action *ocf_find_action(const struct ocf_agent *agent,
                                         const char *name)
{
    for (size_t i = 0; i < agent->action_count; i++) {
        if (agent->actions[i].run != NULL &&
            strcmp(agent->actions[i].name, name) == 0)
            return &agent->actions[i];
    }
    return NULL;
}

/* Pacemaker never asks: this is for people. */
static void usage(const struct ocf_agent *agent, FILE *out)
{
    fprintf(out, "usage: %s ", agent->name);
    for (size_t i = 0; i < agent->action_count; i++) {
        if (agent->actions[i].run != NULL && !agent->actions[i].internal)
            fprintf(out, "%s|", agent->actions[i].name);
    }
    fputs("meta-data\n", out);
    fprintf(out,
            "%s. Pacemaker calls this agent. To use it:\n"
            "    pcs resource create NAME ocf:hotwarm:%s PARAMETER=VALUE...\n"
            "For its parameters: man ocf_hotwarm_%s, or pcs resource describe "
            "ocf:hotwarm:%s\n",
            agent->shortdesc, agent->name, agent->name, agent->name);
}

static bool wants_help(const char *name)
{
    return strcmp(name, "usage") == 0 || strcmp(name, "help") == 0 ||
           strcmp(name, "--help") == 0 || strcmp(name, "-h") == 0;
}

static int print_metadata(const struct ocf_agent *agent)
{
    ocf_metadata(agent, stdout);
    return fflush(stdout) == 0 ? OCF_SUCCESS : OCF_ERR_GENERIC;
}

static bool is_dispensable(const struct ocf *ocf, size_t param)
{
    return (ocf->agent->params[param].flags & OCF_DISPENSABLE) != 0;
}

bool ocf_explain_dispensable(const struct ocf *ocf)
{
    for (size_t i = 0; i < ocf->agent->param_count; i++) {
        if (!ocf->values[i].good && is_dispensable(ocf, i)) {
            ocf_refuse(ocf, i);
            return true;
        }
    }
    return false;
}

static int read_values(struct ocf *ocf, bool strict)
{
    const struct ocf_agent *agent = ocf->agent;

    for (size_t i = 0; i < agent->param_count; i++)
        read_value(&agent->params[i], &ocf->values[i]);
    for (size_t i = 0; strict && i < agent->param_count; i++) {
        if (!ocf->values[i].good &&
            (!is_dispensable(ocf, i) || refusal(ocf) == OCF_ERR_CONFIGURED))
            return ocf_refuse(ocf, i);
    }
    return strict && agent->clash != NULL ? refuse_clash(ocf) : OCF_SUCCESS;
}

enum ocf_verdict ocf_judge(const struct ocf_agent *agent, const char *action,
                           char why[OCF_REASON_MAX + 1])
{
    struct said said = {.explained = false};
    struct ocf ocf = {.agent = agent,
                      .action = ocf_find_action(agent, action),
                      .quiet = true,
                      .said = &said};
    enum ocf_verdict verdict = read_values(&ocf, true) != OCF_SUCCESS
                                   ? OCF_REFUSED
                               : ocf_explain_dispensable(&ocf) ? OCF_TOLERATED
                                                               : OCF_ACCEPTED;

    memcpy(why, said.text, sizeof said.text);
    return verdict;
}

static int run_action(struct ocf *ocf)
{
    int code = read_values(ocf, ocf->action->strict);

    return code == OCF_SUCCESS ? ocf->action->run(ocf) : code;
}

/* Only now that the action has failed may a disk be asked, which might hang. */
static void explain_failure(const struct ocf *ocf)
{
    struct stall stall = {.state = STALL_NONE};

    if (ocf->said->text[0] == '\0')
        ocf_reason(ocf, "%s gave up after %" PRIu64 " ms", ocf->action->name,
                   ocf_now_ms() - ocf->began_ms);
    if (ocf->agent->stalls == NULL)
        return;
    ocf->agent->stalls(ocf, &stall);
    stall_look_at_disk(&stall);
    ocf_explain(ocf, &stall);
}

/* In the other thread. Not to syslog, where the action may be stuck: Pacemaker logs what an
 * action has written when it kills it. */
static void say_overdue(void *context)
{
    const struct ocf *ocf = context;
    char call[LINE_MAX_BYTES / 2], text[LINE_MAX_BYTES];

    stall_own_call(call, sizeof call);
    snprintf(text, sizeof text, "%s is stuck after %" PRIu64 " ms in %s",
             ocf->action->name, ocf_now_ms() - ocf->began_ms, call);
    print_reason(ocf, text);
    ocf->overdue(ocf->overdue_context);
}

static int run_watched(struct ocf *ocf)
{
    struct overdue overdue;
    int code;

    overdue_begin(&overdue, ocf->overdue_ms, say_overdue, ocf);
    code = run_action(ocf);
    if ((code == OCF_ERR_GENERIC || code == OCF_FAILED_PROMOTED) &&
        ocf_now_ms() >= ocf_part_ms(ocf, 1, 2))
        explain_failure(ocf);
    /* Pacemaker shows the last reason, and this one may be empty. */
    if (overdue_end(&overdue))
        print_reason(ocf, ocf->said->text);
    return code;
}

int ocf_main(const struct ocf_agent *agent, int argc, char **argv,
             void (*overdue)(void *context), void *context)
{
    struct said said = {.explained = false};
    struct ocf ocf = {.agent = agent,
                      .began_ms = ocf_now_ms(),
                      .overdue = overdue,
                      .overdue_context = context,
                      .said = &said};
    const char *name = argc > 1 ? argv[1] : "";

    assert(agent->param_count <= OCF_PARAMS_MAX);
    if (strcmp(name, "meta-data") == 0)
        return print_metadata(agent);
    if (strcmp(name, "--version") == 0 || strcmp(name, "-V") == 0) {
        printf("%s (hotwarm) %s\n", agent->name, agent->version);
        return OCF_SUCCESS;
    }
    if (wants_help(name)) {
        usage(agent, stdout);
        return OCF_SUCCESS;
    }
    ocf.action = ocf_find_action(agent, name);
    if (ocf.action == NULL) {
        if (*name == '\0')
            fprintf(stderr, "%s: the action is missing\n", agent->name);
        else
            fprintf(stderr, "%s: '%.100s' is not an action\n", agent->name,
                    name);
        usage(agent, stderr);
        return OCF_ERR_UNIMPLEMENTED;
    }
    set_deadline(&ocf);
    return overdue != NULL ? run_watched(&ocf) : run_action(&ocf);
}
