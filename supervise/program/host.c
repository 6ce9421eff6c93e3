#include "supervise/program/host.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/mem.h"
#include "supervise/cluster.h"
#include "supervise/command.h"
#include "supervise/lines.h"
#include "supervise/program/cause.h"
#include "supervise/program/ending.h"
#include "supervise/program/execute.h"
#include "supervise/program/host_state.h"
#include "supervise/program/pidfile.h"
#include "supervise/program/ready.h"
#include "supervise/program/relay.h"
#include "supervise/program/score.h"
#include "supervise/program/takeover.h"
#include "supervise/program/trial.h"

static const char *const state_names[] = {
    "idle", "starting", "running", "ending", "failed", "leaving", "gone"};

enum waits {
    WAITS_FOR_READY = 1,
    WAITS_FOR_END,
    WAITS_FOR_STOP,
    WAITS_FOR_RUN
};

enum {
    SCORE_INTERVAL_MS = 10000,
    WHY_MAX = 600,
    SAID_MAX = 256,
    SERVES_MAX = GUARD_WORD_BYTES
};

/* ---- answers ---- */

/* To all who wait for `what`: "ok", or "error" with the reason. */
static void answer(struct host *host, enum waits what, const char *error)
{
    struct buf text = {0};

    if (error == NULL)
        buf_printf(&text, "ok\n");
    else
        buf_printf(&text, "error %s\n", error);
    lines_answer_all(host->lines, (int)what, &text);
    buf_free(&text);
}

/* What is said to HAProxy. */
static void turn(struct host *host, enum state state)
{
    host->state = state;
    host->settings.check->word = state == RUNNING ? "ready up\n" : "stopped\n";
    takeover_write_will(host);
}

/* ---- the end ---- */

static void go_if_all_done(struct host *host)
{
    if (host->state != LEAVING || !host->ended || !host->cleared)
        return;
    turn(host, GONE);
    relay_end(host->relay);
    host->relay = NULL;
    unlink(host->settings.socket_path);
    ready_close(host->ready);
    host->ready = NULL;
    /* The guard has it open too, and ends behind us. */
    flock(host->settings.lock_fd, LOCK_UN);
    answer(host, WAITS_FOR_STOP, NULL);
    qb_loop_stop(host->loop);
}

static void host_on_cleared(void *context)
{
    struct host *host = context;

    host->cleared = true;
    go_if_all_done(host);
}

static void leave(struct host *host)
{
    if (host->state == LEAVING)
        return;
    turn(host, LEAVING);
    cluster_clear(host->cluster, host_on_cleared, host);
}

static void host_on_reported(void *context)
{
    leave(context);
}

/* ---- the program ---- */

/* Nothing is left of the family. */
static void host_on_family_ended(void *context)
{
    struct host *host = context;

    host->ended = true;
    pidfile_remove(host->settings.options);
    if (host->state == ENDING) {
        log_info("%s: the program has ended", host->name);
        turn(host, IDLE);
        if (host->stop_asked)
            leave(host);
    }
    answer(host, WAITS_FOR_END, NULL);
    go_if_all_done(host);
}

static void go_on(struct host *host)
{
    log_info("%s: the program is running (pid %d)", host->name,
             (int)host->family.program);
    timer_stop(&host->late);
    turn(host, RUNNING);
    answer(host, WAITS_FOR_READY, NULL);
}

static void host_on_trial(void *context)
{
    struct host *host = context;

    trial_forget(host->settings.trial_path);
    if (host->state == STARTING)
        go_on(host);
}

static void host_on_ready(void *context)
{
    struct host *host = context;
    uint64_t ran = timer_now_ms() - host->began_ms;

    uint64_t lasts = host->trial_ms != 0 ? host->trial_ms : TRIAL_SOON_MS;

    host->is_ready = true;
    if (host->trial_ms == 0)
        go_on(host);
    timer_arm(&host->trial, ran < lasts ? lasts - ran : 0);
}

/* Who has not lasted long enough yet, but is ready, is given the time. */
static void host_on_late(void *context)
{
    struct host *host = context;
    char why[WHY_MAX], missing[WHY_MAX - 64], after[32];

    if (host->is_ready) {
        go_on(host);
        return;
    }
    ready_missing(host->ready, missing, sizeof(missing));
    snprintf(why, sizeof(why), "it was not ready after %s: %s",
             cause_time(timer_now_ms() - host->began_ms, after, sizeof(after)),
             missing);
    log_err("%s: %s", host->name, why);
    ready_stop(host->ready);
    answer(host, WAITS_FOR_READY, why);
    turn(host, ENDING);
    ending_start(&host->ending, 0, HOST_LIMIT_MAX_MS);
}

/* It was not asked to end: what it left is killed. */
static void fail(struct host *host, const struct process_end *end)
{
    uint64_t ran = timer_now_ms() - host->began_ms;
    bool soon = host->state == RUNNING && ran < TRIAL_SOON_MS;
    char why[WHY_MAX], line[SAID_MAX], how[WHY_MAX - 64];

    timer_stop(&host->late);
    timer_stop(&host->trial);
    relay_last(host->relay, line, sizeof(line));
    if (host->settings.options->cause_word != NULL)
        relay_save(host->relay, host->settings.output_path);
    cause_end(end, ran, family_signal(&host->family, 0) > 0, line, how,
              sizeof(how));
    if (host->execute.reason[0] != '\0')
        snprintf(why, sizeof(why), "%s", host->execute.reason);
    else
        snprintf(why, sizeof(why), "it ended%s: %s",
                 host->state == STARTING && !host->is_ready
                     ? " before it was ready"
                     : "",
                 how);
    log_err("%s: %s", host->name, why);
    if (soon)
        trial_note(host->settings.trial_path, ran);
    if (host->state == STARTING) {
        ready_stop(host->ready);
        answer(host, WAITS_FOR_READY, why);
        turn(host, ENDING);
    } else {
        turn(host, FAILED);
        cluster_report(host->cluster, host_on_reported, host);
    }
    ending_start(&host->ending, 0, 0);
}

static void abandon(struct host *host)
{
    if (host->state != RUNNING)
        return;
    log_err("%s: the program hangs, and is killed", host->name);
    timer_stop(&host->trial);
    family_signal(&host->family, SIGKILL);
    turn(host, FAILED);
    cluster_report(host->cluster, host_on_reported, host);
    ending_start(&host->ending, 0, 0);
}

static void stop_listening(struct host *host)
{
    if (host->deciding)
        qb_loop_poll_del(host->loop, host->execute.pipe);
    host->deciding = false;
}

static int32_t host_on_executed(int32_t fd, int32_t revents, void *data)
{
    struct host *host = data;

    (void)fd;
    (void)revents;
    if (!execute_decided(&host->execute))
        return 0;
    stop_listening(host);
    /* Else it ends. */
    if (host->execute.reason[0] == '\0' && host->state == STARTING)
        ready_await(host->ready, &host->family, &host->enter, host_on_ready,
                    host);
    return 0;
}

static int32_t host_on_program_ended(int32_t fd, int32_t revents, void *data)
{
    struct host *host = data;
    /* The guard reaps one that was taken over. */
    struct process_end end = {.code = -1};

    (void)revents;
    if (process_reap(&host->execute.process, &end) == EAGAIN)
        return 0;
    qb_loop_poll_del(host->loop, fd);
    execute_decided(&host->execute);
    stop_listening(host);
    host->family.program = 0;
    takeover_write_will(host);
    if (host->state == STARTING || host->state == RUNNING)
        fail(host, &end);
    else
        ending_look(&host->ending);
    execute_end(&host->execute);
    return 0;
}

static int begin_program(struct host *host)
{
    relay_forget(host->relay);
    unlink(host->settings.output_path);
    host->began_ms = timer_now_ms();
    host->trial_ms = trial_ms(host->settings.trial_path);
    host->is_ready = false;
    int rc = execute_start(
        &host->execute, &host->enter, relay_output(host->relay),
        relay_errors(host->relay),
        host->settings.will != NULL ? host->settings.will->lifeline : -1);
    if (rc != 0)
        return rc;
    int32_t status =
        qb_loop_poll_add(host->loop, QB_LOOP_HIGH, host->execute.process.fd,
                         POLLIN, host, host_on_program_ended);
    if (status == 0)
        status = qb_loop_poll_add(host->loop, QB_LOOP_MED, host->execute.pipe,
                                  POLLIN, host, host_on_executed);
    if (status < 0) {
        qb_loop_poll_del(host->loop, host->execute.process.fd);
        process_signal(&host->execute.process, SIGKILL);
        execute_end(&host->execute);
        return -status;
    }
    host->family.program = host->execute.process.pid;
    host->ended = false;
    host->deciding = true;
    turn(host, STARTING);
    rc = pidfile_write(host->settings.options, host->family.program);
    if (rc != 0)
        log_warn("%s: cannot write %s: %s", host->name,
                 host->settings.options->pidfile, strerror(rc));
    return 0;
}

/* How long HAProxy is given to hear of it: not at all if it did not ask. */
static uint64_t drain_ms(const struct host *host)
{
    uint64_t most = host->settings.options->drain_timeout_ms;
    uint64_t asked = host->settings.check->asked_at_ms;

    if (host->state != RUNNING || asked == 0 || timer_now_ms() - asked > most)
        return 0;
    return most;
}

static void end(struct host *host, uint64_t limit_ms)
{
    uint64_t drain = drain_ms(host);

    switch (host->state) {
    case STARTING:
        timer_stop(&host->late);
        timer_stop(&host->trial);
        ready_stop(host->ready);
        answer(host, WAITS_FOR_READY, "it was stopped while it was starting");
        break;
    case RUNNING:
        timer_stop(&host->trial);
        break;
    case ENDING:
        ending_hurry(&host->ending, limit_ms);
        return;
    case IDLE:
    case FAILED:
    case LEAVING:
    case GONE:
    default:
        return;
    }
    log_info("%s: ending the program (pid %d)", host->name,
             (int)host->family.program);
    turn(host, ENDING);
    if (drain > 0)
        host->settings.check->word = "drain\n";
    ending_start(&host->ending, drain < limit_ms / 2 ? drain : limit_ms / 2,
                 limit_ms);
}

/* ---- what is asked ---- */

static void host_on_begin(struct host *host, struct lines_asker *asker,
                          uint64_t limit_ms, struct buf *text)
{
    char why[WHY_MAX] = "";
    int rc = 0;

    if (host->state == IDLE && !host->stop_asked) {
        rc = pidfile_make(host->settings.options, why, sizeof(why));
        if (rc == 0) {
            rc = begin_program(host);
            if (rc != 0)
                pidfile_remove(host->settings.options);
        }
    }
    if (rc != 0)
        buf_printf(text, "error %s%s\n",
                   why[0] != '\0' ? why : "cannot start the program: ",
                   why[0] != '\0' ? "" : strerror(rc));
    else if (host->state == STARTING) {
        timer_arm(&host->late, limit_ms);
        lines_wait(asker, WAITS_FOR_READY);
    } else if (host->state == RUNNING)
        buf_printf(text, "ok\n");
    else
        buf_printf(text,
                   "error the program cannot start now: its state is %s\n",
                   state_names[host->state]);
}

static void host_on_end(struct host *host, struct lines_asker *asker,
                        uint64_t limit_ms, struct buf *text)
{
    if (host->ended) {
        buf_printf(text, "ok\n");
        return;
    }
    lines_wait(asker, WAITS_FOR_END);
    end(host, limit_ms);
}

static void stop(struct host *host, uint64_t limit_ms)
{
    host->stop_asked = true;
    takeover_write_will(host);
    if (host->state == IDLE || host->state == FAILED)
        leave(host);
    else
        end(host, limit_ms);
}

void host_stop(struct host *host)
{
    stop(host, HOST_LIMIT_MAX_MS);
}

static void host_on_role(struct host *host, const char *role, struct buf *text)
{
    size_t len = strcspn(role, " ");
    const char *token = role[len] == ' ' ? role + len + 1 : "";
    bool promoted = len == 8 && strncmp(role, "promoted", len) == 0;

    if ((!promoted && strcmp(role, "unpromoted") != 0) ||
        strlen(token) >= ENTER_TOKEN_MAX) {
        buf_printf(text, "error it must be promoted [TOKEN] or unpromoted\n");
        return;
    }
    score_end_claim(&host->score);
    /* Pacemaker may have demoted it because it has lost the score. */
    if (host->enter.promoted && !promoted && host->settings.options->promotable)
        cluster_refresh(host->cluster);
    host->enter.told = true;
    host->enter.promoted = promoted;
    snprintf(host->enter.token, sizeof(host->enter.token), "%s", token);
    buf_printf(text, "ok\n");
}

/* What does not run says that instead. */
static void host_on_serves(struct host *host, const char *what,
                           struct buf *text)
{
    char port[8], word[SERVES_MAX - 16], error[WHY_MAX];

    if (sscanf(what, "%7s %15s", port, word) != 2) {
        buf_printf(text, "error it must be a port and a word\n");
        return;
    }
    if (host->state == RUNNING) {
        snprintf(host->serves, sizeof(host->serves), "ready up %s\n", word);
        host->settings.check->word = host->serves;
    }
    if (agentcheck_move(host->settings.check, host->loop, port, error,
                        sizeof(error)) == 0)
        buf_printf(text, "ok\n");
    else
        buf_printf(text, "error %s\n", error);
}

static void host_on_score(struct host *host, const char *word, struct buf *text)
{
    const struct program_options *options = host->settings.options;
    const char *error = score_ask(&host->score, word, options->scored);

    if (error != NULL)
        buf_printf(text, "error %s\n", error);
    else
        buf_printf(text, "ok\n");
}

static void host_on_signal(struct host *host, const char *name,
                           struct buf *text)
{
    struct signals signals;
    int rc = ESRCH;

    if (!signals_parse(name, &signals) || signals.count != 1) {
        buf_printf(text, "error this is not the name of a signal\n");
        return;
    }
    /* A stop that follows would wait for children that hang too. */
    if (signals.numbers[0] == SIGKILL)
        family_signal(&host->family, SIGKILL);
    if (host->family.program != 0)
        rc = process_signal(&host->execute.process, signals.numbers[0]);
    if (rc == 0 || (rc == ESRCH && signals.numbers[0] == SIGKILL))
        buf_printf(text, "ok\n");
    else
        buf_printf(text, "error cannot send the signal %s: %s\n", name,
                   strerror(rc));
}

static void host_on_run(void *context, const struct command_result *result)
{
    struct host *host = context;
    char why[WHY_MAX];

    host->command = NULL;
    cause_command(result, why, sizeof(why));
    bool good = result->status == COMMAND_EXITED && result->code == 0;
    answer(host, WAITS_FOR_RUN, good ? NULL : why);
}

static int become(void *context)
{
    const struct host *host = context;
    char error[WHY_MAX];

    if (enter_become(&host->enter, error, sizeof(error)) == 0)
        return 0;
    fprintf(stderr, "%s\n", error);
    fflush(stderr);
    return 126;
}

/* One at a time: who asked before has been killed by Pacemaker, or is to know. */
static void run(struct host *host, struct lines_asker *asker, uint64_t limit_ms,
                const char *command, struct buf *text)
{
    const char *const argv[] = {"/bin/sh", "-c", command, NULL};

    if (host->command != NULL) {
        command_cancel(host->command);
        host->command = NULL;
        answer(host, WAITS_FOR_RUN, "another command replaced it");
    }
    int rc =
        command_start_as(host->loop, become, host, argv, COMMAND_KEEP_ERRORS,
                         limit_ms, host_on_run, host, &host->command);
    if (rc == 0)
        lines_wait(asker, WAITS_FOR_RUN);
    else
        buf_printf(text, "error it cannot be started: %s\n", strerror(rc));
}

static void put_status(const struct host *host, struct buf *text)
{
    pid_t pid = host->family.program;

    buf_printf(text, "supervisor_pid %d\npid %d\n", (int)getpid(),
               pid != 0 ? (int)pid : -1);
    buf_printf(text, "state %s\n", state_names[host->state]);
    buf_printf(text, "score %d\nscore_set %s\n", cluster_score(host->cluster),
               cluster_score_is_set(host->cluster) ? "yes" : "no");
    buf_printf(text, "role %s\ntoken %s\nok\n",
               host->enter.promoted ? "promoted" : "unpromoted",
               host->enter.token);
}

static void host_on_asked(void *context, struct lines_asker *asker,
                          const char *line)
{
    struct host *host = context;
    struct host_request request;
    struct buf text = {0};

    if (host_parse(line, &request) != 0) {
        buf_printf(&text, "error unknown request\n");
        lines_answer(asker, &text);
        buf_free(&text);
        return;
    }
    switch (request.word) {
    case HOST_BEGIN:
        host_on_begin(host, asker, request.ms, &text);
        break;
    case HOST_END:
        host_on_end(host, asker, request.ms, &text);
        break;
    case HOST_STOP:
        lines_wait(asker, WAITS_FOR_STOP);
        stop(host, request.ms);
        break;
    case HOST_ROLE:
        host_on_role(host, request.text, &text);
        break;
    case HOST_SERVES:
        host_on_serves(host, request.text, &text);
        break;
    case HOST_SCORE:
        host_on_score(host, request.text, &text);
        break;
    case HOST_REFRESH:
        cluster_refresh(host->cluster);
        buf_printf(&text, "ok\n");
        break;
    case HOST_SIGNAL:
        host_on_signal(host, request.text, &text);
        break;
    case HOST_ABANDON:
        abandon(host);
        buf_printf(&text, "ok\n");
        break;
    case HOST_RUN:
        run(host, asker, request.ms, request.text, &text);
        break;
    case HOST_STATUS:
        put_status(host, &text);
        break;
    case HOST_STARTED:
        for (char **at = host->settings.options->arguments; *at != NULL; at++)
            buf_printf(&text, "%s\n", *at);
        buf_printf(&text, "ok\n");
        break;
    }
    takeover_write_will(host);
    if (text.len > 0)
        lines_answer(asker, &text);
    buf_free(&text);
}

/* ---- the whole ---- */

static void host_on_ending_timer(void *context)
{
    struct host *host = context;

    ending_look(&host->ending);
}

static void make_cluster(struct host *host)
{
    const struct program_options *options = host->settings.options;
    struct cluster_settings settings = {
        .resource = options->resource,
        .node = host->settings.node,
        .tools_dir = options->tools_dir,
        .resumes = host->state == RUNNING,
        .report_delay_ms = options->report_delay_ms,
        .score_interval_ms =
            options->promotable || options->scored ? SCORE_INTERVAL_MS : 0};

    host->cluster = cluster_new(host->loop, &settings);
    score_begin(&host->score, host->loop, host->cluster, options->promotable);
    if (host->settings.will != NULL && host->state == RUNNING) {
        host->score.usual = host->settings.will->score;
        score_end_claim(&host->score);
    }
}

int host_start(qb_loop_t *loop, const struct host_settings *settings,
               struct host **out)
{
    const struct program_options *options = settings->options;
    struct host *host = mem_calloc(1, sizeof(*host));
    int rc = 0;

    *host = (struct host){.loop = loop,
                          .settings = *settings,
                          .name = options->resource,
                          .ended = true,
                          .relay = settings->relay,
                          .family = *settings->family};
    host->execute = (struct execute){.process = {.fd = -1}, .pipe = -1};
    host->enter.options = options;
    host->enter.notify =
        options->ready == READY_NOTIFY ? settings->notify_path : NULL;
    host->ending = (struct ending){.options = options,
                                   .process = &host->execute.process,
                                   .family = &host->family,
                                   .done = host_on_family_ended,
                                   .context = host};
    host->ending.timer = (struct timer){
        .loop = loop, .fire = host_on_ending_timer, .context = host};
    host->late =
        (struct timer){.loop = loop, .fire = host_on_late, .context = host};
    host->trial =
        (struct timer){.loop = loop, .fire = host_on_trial, .context = host};
    rc = takeover_begin(host);
    if (host->state == RUNNING)
        rc = -qb_loop_poll_add(loop, QB_LOOP_HIGH, host->execute.process.fd,
                               POLLIN, host, host_on_program_ended);
    else if (rc == 0)
        turn(host, IDLE);
    if (rc == 0) {
        const int relayed = relay_start(host->relay, loop);

        /* A running program is worth more than its log. Each beat tries again. */
        rc = host->state == RUNNING ? 0 : relayed;
    }
    if (rc == 0)
        rc = ready_open(loop, options, settings->notify_path, &host->ready);
    if (rc == 0)
        rc = lines_open(loop, settings->socket, HOST_LINE_MAX, host_on_asked,
                        host, &host->lines);
    if (rc == 0)
        rc = agentcheck_serve(settings->check, loop);
    if (rc == 0) {
        make_cluster(host);
    } else {
        host_free(host);
        host = NULL;
    }
    *out = host;
    return rc;
}

void host_free(struct host *host)
{
    if (host == NULL)
        return;
    timer_stop(&host->ending.timer);
    timer_stop(&host->beat);
    timer_stop(&host->score.claim);
    timer_stop(&host->late);
    timer_stop(&host->trial);
    command_cancel(host->command);
    ready_close(host->ready);
    cluster_free(host->cluster);
    lines_close(host->lines);
    if (takeover_lacks_guard(host))
        relay_suspend(host->relay);
    else
        relay_end(host->relay);
    execute_end(&host->execute);
    free(host);
}
