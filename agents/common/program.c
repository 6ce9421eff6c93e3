#include "agents/common/program.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/argv.h"
#include "agents/common/holders.h"
#include "agents/common/instance.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "lib/buf.h"
#include "lib/mem.h"
#include "lib/overdue.h"
#include "lib/places.h"

enum {
    LIMIT_MS = 3600000,
    REST_MAX_MS = 2000,
    PAUSE_MS = 20,
    ANSWER_MAX = 1024,
    LINE_MAX_BYTES = 4096
};

/* --- what hotwarm-program is started with --- */

static void add_text(struct argv *argv, const char *name, const char *value)
{
    if (value != NULL && *value != '\0')
        argv_add(argv, "--%s=%s", name, value);
}

static void fill(const struct ocf *ocf, const struct program *program,
                 struct argv *argv)
{
    argv_add(argv, "%s", paths_program());
    add_text(argv, "resource", ocf_instance(ocf));
    add_text(argv, "run-dir", paths_run_dir());
    add_text(argv, "user", program->user);
    add_text(argv, "workdir", program->workdir);
    add_text(argv, "pidfile", program->pidfile);
    add_text(argv, "logfile", program->logfile);
    add_text(argv, "errlogfile", program->errlogfile);
    add_text(argv, "log-copy", program->log_copy);
    add_text(argv, "env-file", program->env_file);
    add_text(argv, "ready", program->ready);
    add_text(argv, "cause-word", program->cause_word);
    add_text(argv, "term-signals", program->term_signals);
    add_text(argv, "kill-signals", program->kill_signals);
    argv_add(argv, "--stop-timeout=%" PRIu64, program->stop_timeout_ms);
    add_text(argv, "agent-port", program->agent_port);
    argv_add(argv, "--drain-timeout=%" PRIu64, program->drain_timeout_ms);
    if (program->report_delay_ms > 0)
        argv_add(argv, "--report-delay=%u", program->report_delay_ms);
    if (program->promotable)
        argv_add(argv, "--promotable");
    if (program->scored)
        argv_add(argv, "--scored");
    argv_add(argv, "--");
    for (const char *const *word = program->argv; *word != NULL; word++)
        argv_add(argv, "%s", *word);
}

static int launch(const struct ocf *ocf, const struct program *program)
{
    struct argv argv = {0};

    fill(ocf, program, &argv);
    int code = launch_run(ocf, argv.words);
    argv_free(&argv);
    return code;
}

/* --- what is asked of it --- */

void program_dir(const struct ocf *ocf, char path[PROGRAM_PATH_MAX])
{
    /* Where it does not fit, hotwarm-program has said so and does not run. */
    places_resource_dir(paths_run_dir(), ocf_instance(ocf), path);
}

/* hotwarm-program in the place of hotwarm-supervise: without a socket for hotwarmd. */
static void find(const struct ocf *ocf, struct instance *instance)
{
    char dir[PROGRAM_PATH_MAX];

    program_dir(ocf, dir);
    *instance = (struct instance){.control = ""};
    snprintf(instance->supervisor, sizeof instance->supervisor, "%s/socket",
             dir);
    snprintf(instance->lock, sizeof instance->lock, "%s/lock", dir);
}

/* True when it said "ok"; else `text` says why not. */
static bool ask_until(const struct ocf *ocf, const char *line,
                      uint64_t until_ms, char text[ANSWER_MAX])
{
    struct instance instance;

    find(ocf, &instance);
    text[0] = '\0';
    if (instance_ask_supervisor(&instance, line, until_ms, text, ANSWER_MAX))
        return true;
    text[strcspn(text, "\n")] = '\0';
    if (strncmp(text, "error ", 6) == 0 && text[6] != '\0')
        memmove(text, text + 6, strlen(text + 6) + 1);
    else
        snprintf(text, ANSWER_MAX, "hotwarm-program does not answer");
    return false;
}

static bool ask(const struct ocf *ocf, const char *line, char text[ANSWER_MAX])
{
    return ask_until(ocf, line, ocf_deadline_ms(ocf), text);
}

void program_stalls(const struct ocf *ocf, struct stall *stall)
{
    struct instance instance;

    find(ocf, &instance);
    instance_stalls(&instance, stall);
}

void program_wake_guard(const struct ocf *ocf)
{
    struct instance instance;

    find(ocf, &instance);
    if (instance_locked(&instance))
        holders_wake(instance.lock, "hotwarm-guard");
}

/* As ask, for an action: gives the reason. */
__attribute__((format(printf, 2, 3))) static int tell(const struct ocf *ocf,
                                                      const char *format, ...)
{
    char line[64], text[ANSWER_MAX];
    va_list list;

    va_start(list, format);
    vsnprintf(line, sizeof line, format, list);
    va_end(list);
    return ask(ocf, line, text) ? OCF_SUCCESS
                                : OCF_FAIL(ocf, OCF_ERR_GENERIC, "%s", text);
}

static enum program_state state_of(const char *name)
{
    if (strcmp(name, "running") == 0)
        return PROGRAM_RUNS;
    if (strcmp(name, "idle") == 0 || strcmp(name, "starting") == 0)
        return PROGRAM_IDLE;
    return strcmp(name, "ending") == 0 ? PROGRAM_SILENT : PROGRAM_STOPPED;
}

void program_look_until(const struct ocf *ocf, uint64_t until_ms,
                        struct program_seen *seen)
{
    char text[ANSWER_MAX], value[32];
    struct instance instance;

    *seen = (struct program_seen){.state = PROGRAM_STOPPED};
    find(ocf, &instance);
    /* Who has the lock and no socket is about to have one, or to end. */
    while (!ask_until(ocf, "status\n", until_ms, text)) {
        if (!instance_locked(&instance))
            return;
        if (ocf_now_ms() >= until_ms) {
            seen->state = PROGRAM_SILENT;
            snprintf(seen->why, sizeof seen->why,
                     "hotwarm-program does not answer, but holds %.300s",
                     instance.lock);
            return;
        }
        poll(NULL, 0, PAUSE_MS);
    }
    instance_field(text, "state ", value, sizeof value);
    seen->answered = true;
    seen->state = state_of(value);
    snprintf(seen->why, sizeof seen->why, "the program is %s", value);
    instance_field(text, "role ", value, sizeof value);
    seen->promoted = strcmp(value, "promoted") == 0;
    instance_field(text, "token ", seen->token, sizeof seen->token);
    instance_field(text, "pid ", value, sizeof value);
    seen->pid = atoi(value);
    if (ocf_is_probe(ocf) && seen->state == PROGRAM_RUNS)
        instance_refresh(&instance, ocf_part_ms(ocf, 1, 4));
}

void program_look(const struct ocf *ocf, struct program_seen *seen)
{
    program_look_until(ocf, ocf_deadline_ms(ocf), seen);
}

void program_look_briefly(const struct ocf *ocf, struct program_seen *seen)
{
    program_look_until(ocf, ocf_part_ms(ocf, 1, 2), seen);
}

bool program_has_ended(const struct program_seen *seen)
{
    return seen->answered ? seen->state != PROGRAM_RUNS
                          : seen->state == PROGRAM_STOPPED;
}

/* --- actions --- */

/* Within the time that is left, but for a part to say so. */
static uint64_t left_ms(const struct ocf *ocf)
{
    uint64_t now = ocf_now_ms(), deadline = ocf_deadline_ms(ocf);

    uint64_t left = deadline > now ? (deadline - now) * 3 / 4 : 0;

    return left < LIMIT_MS ? left : LIMIT_MS;
}

/* Its guard ends behind it, when nothing is left; so that one is not killed, unless it
 * is too late for anything else. */
static bool await_guard(const struct ocf *ocf, const struct instance *instance)
{
    while (instance_locked(instance)) {
        if (ocf_now_ms() >= ocf_deadline_ms(ocf))
            return false;
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

/* False when something is left: `why`. */
static bool stop(const struct ocf *ocf, char why[INSTANCE_WHY_MAX])
{
    uint64_t now = ocf_now_ms(), deadline = ocf_deadline_ms(ocf);
    uint64_t left = deadline > now ? deadline - now : 0;
    char line[64], text[ANSWER_MAX];
    struct instance instance, socket;
    bool killed = false;

    find(ocf, &instance);
    socket = instance;
    socket.lock[0] = '\0';
    snprintf(line, sizeof line, "stop %" PRIu64 "\n", left_ms(ocf));
    /* Whoever does not do it in time is killed, which has the guard do it. */
    if (!instance_ask_supervisor(&instance, line, now + left / 8 * 7, text,
                                 sizeof text)) {
        program_wake_guard(ocf);
        if (!instance_stop(&socket, ocf_now_ms(), ocf_deadline_ms(ocf), &killed,
                           why))
            return false;
    }
    if (killed)
        ocf_log(ocf, LOG_WARNING,
                "hotwarm-program did not stop in time and was killed");
    if (await_guard(ocf, &instance))
        return true;
    snprintf(why, INSTANCE_WHY_MAX,
             "a process of the program was killed but does not end");
    return false;
}

/* Idle, or more. Of two that start at once, one finds the lock taken: by the other. */
static int start_idle(const struct ocf *ocf, const struct program *program,
                      struct program_seen *seen)
{
    int code;

    program_look(ocf, seen);
    if (seen->state == PROGRAM_IDLE || seen->state == PROGRAM_RUNS)
        return OCF_SUCCESS;
    code = program_stop(ocf);
    if (code == OCF_SUCCESS)
        code = launch(ocf, program);
    program_look(ocf, seen);
    return seen->state == PROGRAM_IDLE || seen->state == PROGRAM_RUNS
               ? OCF_SUCCESS
               : code;
}

int program_start(const struct ocf *ocf, const struct program *program)
{
    char why[INSTANCE_WHY_MAX];
    struct program_seen seen;
    int code = start_idle(ocf, program, &seen);

    if (code != OCF_SUCCESS || program->idle || seen.state == PROGRAM_RUNS)
        return code;
    code = program_begin(ocf);
    /* Pacemaker stops it anyway; the reason that counts has been given. */
    if (code != OCF_SUCCESS && !stop(ocf, why))
        ocf_log(ocf, LOG_WARNING, "%s", why);
    return code;
}

/* Whether the one that runs was started otherwise. False when it does not tell. */
static bool differs(const struct ocf *ocf, const struct program *program)
{
    struct argv argv = {0};
    struct instance instance;
    struct buf wanted = {0};
    bool told, other;

    fill(ocf, program, &argv);
    for (size_t i = 1; i < argv.count; i++)
        buf_printf(&wanted, "%s\n", argv.words[i]);
    buf_printf(&wanted, "ok\n");
    argv_free(&argv);
    find(ocf, &instance);
    /* One byte more than is wanted: a longer answer is another one. */
    size_t size = wanted.len + 2;
    char *text = mem_calloc(size, 1);
    told = instance_ask_supervisor(&instance, "started\n", ocf_deadline_ms(ocf),
                                   text, size) ||
           strlen(text) == size - 1;
    other = told && strcmp(text, buf_text(&wanted)) != 0;
    free(text);
    buf_free(&wanted);
    return other;
}

int program_renew(const struct ocf *ocf, const struct program *program)
{
    if (!differs(ocf, program))
        return OCF_SUCCESS;
    ocf_log(ocf, LOG_NOTICE, "its parameters changed: restarting the program");
    int code = program_stop(ocf);
    return code == OCF_SUCCESS ? program_start(ocf, program) : code;
}

struct last_look {
    struct instance instance;
    struct stall stall;
};

static void take_last_look(void *context)
{
    struct last_look *last = context;

    instance_stalls(&last->instance, &last->stall);
}

/* So long that there is time to say what is missing, and to end it. */
int program_begin(const struct ocf *ocf)
{
    uint64_t now = ocf_now_ms(), deadline = ocf_deadline_ms(ocf);
    uint64_t left = deadline > now ? deadline - now : 0;
    uint64_t rest = left / 8 < REST_MAX_MS ? left / 8 : REST_MAX_MS;
    struct last_look last = {.stall.state = STALL_NONE};
    struct overdue overdue;
    int code;

    left = left - rest < LIMIT_MS ? left - rest : LIMIT_MS;
    find(ocf, &last.instance);
    /* hotwarm-program kills a program that is not ready by then, so its state is noted shortly
     * before. */
    overdue_begin(&overdue, now + left / 4 * 3, take_last_look, &last);
    code = tell(ocf, "begin %" PRIu64 "\n", left);
    if (overdue_end(&overdue) && code != OCF_SUCCESS)
        ocf_explain(ocf, &last.stall);
    return code;
}

static void ignore_interruptions(void)
{
    signal(PROGRAM_INTERRUPT, SIG_DFL);
    signal(PROGRAM_HUNG, SIG_DFL);
}

int program_kill(const struct ocf *ocf)
{
    ignore_interruptions();
    return tell(ocf, "end 0\n");
}

int program_end(const struct ocf *ocf)
{
    ignore_interruptions();
    return tell(ocf, "end %" PRIu64 "\n", left_ms(ocf));
}

int program_stop(const struct ocf *ocf)
{
    char why[INSTANCE_WHY_MAX];

    if (stop(ocf, why))
        return OCF_SUCCESS;
    ocf_reason(ocf, "%s", why);
    return OCF_ERR_GENERIC;
}

int program_signal(const struct ocf *ocf, const char *signal)
{
    ignore_interruptions();
    return tell(ocf, "signal %s\n", signal);
}

/* A hotwarm-program of an earlier release knows only the signal. */
void program_abandon(const struct ocf *ocf)
{
    char text[ANSWER_MAX];

    if (!ask(ocf, "abandon\n", text))
        program_signal(ocf, "KILL");
}

int program_set_role(const struct ocf *ocf, bool promoted, const char *token)
{
    if (!promoted)
        return tell(ocf, "role unpromoted\n");
    return tell(ocf, "role promoted%s%s\n", *token != '\0' ? " " : "", token);
}

bool program_set_score(const struct ocf *ocf, enum program_score score)
{
    static const char *const lines[] = {
        [PROGRAM_NEVER] = "score never\n",
        [PROGRAM_READY] = "score ready\n",
        [PROGRAM_PREFERRED] = "score preferred\n",
        [PROGRAM_LAST_RESORT] = "score last-resort\n",
        [PROGRAM_CLAIMED] = "score claimed\n"};
    char text[ANSWER_MAX];

    return ask(ocf, lines[score], text);
}

bool program_serves(const struct ocf *ocf, unsigned port, const char *word,
                    char why[PROGRAM_WHY_MAX])
{
    char line[64], text[ANSWER_MAX];

    snprintf(line, sizeof line, "serves %u %s\n", port, word);
    if (ask(ocf, line, text))
        return true;
    snprintf(why, PROGRAM_WHY_MAX, "%.500s", text);
    return false;
}

int program_run(const struct ocf *ocf, const char *command)
{
    char line[LINE_MAX_BYTES], text[ANSWER_MAX];

    if (strchr(command, '\n') != NULL ||
        snprintf(line, sizeof line, "run %" PRIu64 " %s\n", left_ms(ocf),
                 command) >= (int)sizeof line)
        ocf_reason(ocf, "the command must be one line of less than %d bytes",
                   LINE_MAX_BYTES);
    else if (ask(ocf, line, text))
        return OCF_SUCCESS;
    else
        ocf_reason(ocf, "the command '%.40s' failed: %s", command, text);
    return OCF_ERR_GENERIC;
}
