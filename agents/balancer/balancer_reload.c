#include "agents/balancer/balancer_reload.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/balancer/balancer_config.h"
#include "agents/balancer/balancer_param.h"
#include "agents/balancer/haproxy_change.h"
#include "agents/balancer/haproxy_cli.h"
#include "agents/balancer/inlet.h"
#include "agents/balancer/workers.h"
#include "agents/common/program.h"
#include "agents/common/runfile.h"
#include "lib/stall.h"

enum {
    PAUSE_MS = 10,
    ASK_MS = 500,     /* for HAProxy to answer what is asked again */
    BUSY_MS = 5000,   /* and what is not: it may get little CPU */
    TELL_MS = 1000,   /* during which responses ask clients to disconnect */
    QUIET_MS = 1000,  /* for connections that were begun */
    END_MS = 1000,    /* for a process that closes its connections */
    RELOAD_MS = 20000 /* for a new worker */
};

/* nginx replaces its command line with its role. */
bool balancer_is_nginx(pid_t master)
{
    char line[16];

    runfile_head(line, sizeof line, "/proc/%d/cmdline", master);
    return strncmp(line, "nginx: ", 7) == 0;
}

/* How many old processes may keep running; nginx has one for each processor. */
static size_t lingering(pid_t master)
{
    long processors =
        balancer_is_nginx(master) ? sysconf(_SC_NPROCESSORS_ONLN) : 1;
    size_t most =
        BALANCER_LINGERING * (size_t)(processors > 0 ? processors : 1);

    return most < WORKERS_MAX / 2 ? most : WORKERS_MAX / 2;
}

static uint64_t sooner(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static uint64_t patient_deadline(uint64_t until)
{
    return sooner(ocf_now_ms() + BUSY_MS, until);
}

/* --- admitting connections --- */

/* The sockets of master and workers: HAProxy's workers listen, nginx' master. */
static void find_inlet(struct inlet *inlet, pid_t master,
                       const struct workers *workers)
{
    inlet->count = 0;
    inlet_find(inlet, master);
    for (size_t i = 0; i < workers->count; i++)
        inlet_find(inlet, workers->pids[i]);
}

/* The file "held" remembers it for the monitor. */
bool balancer_is_held(const struct ocf *ocf)
{
    return access(BALANCER_PATH(ocf, "held"), F_OK) == 0;
}

void balancer_let_in(const struct ocf *ocf, pid_t master)
{
    struct workers workers;
    struct inlet inlet;

    workers_find(&workers, master);
    find_inlet(&inlet, master, &workers);
    if (!inlet_release(&inlet))
        ocf_log(ocf, LOG_WARNING, "cannot reopen the port for new connections");
    inlet_close(&inlet);
    workers_close(&workers);
    unlink(BALANCER_PATH(ocf, "held"));
}

/* Connections already being opened are still accepted, by the current workers. */
static void hold(const struct ocf *ocf, pid_t master,
                 const struct workers *workers)
{
    uint64_t until = ocf_now_ms() + QUIET_MS;
    struct inlet inlet;

    runfile_write(BALANCER_PATH(ocf, "held"), "", 0);
    find_inlet(&inlet, master, workers);
    if (inlet.count == 0 || !inlet_hold(&inlet))
        ocf_log(ocf, LOG_WARNING,
                "cannot hold back new connections: they will be refused once "
                "the program has ended");
    while (!inlet_is_quiet(&inlet) && ocf_now_ms() < until)
        poll(NULL, 0, PAUSE_MS);
    inlet_close(&inlet);
}

/* --- another process in place of the old one --- */

/* Closing a keep-alive connection just as a request arrives loses that request. So for a while
 * each response announces the close; a client that sends nothing in that time is considered
 * idle. Time in which HAProxy does not answer does not count: it tells no client either. */
static void tell_clients(const struct ocf *ocf, const char *stats)
{
    uint64_t until = ocf_part_ms(ocf, 1, 4);

    if (haproxy_say_leaving(stats, patient_deadline(until)) != 0)
        return;
    for (int told_ms = 0; told_ms < TELL_MS; told_ms += PAUSE_MS) {
        if (haproxy_clients(stats, patient_deadline(until)) <= 0)
            return;
        poll(NULL, 0, PAUSE_MS);
        if (ocf_now_ms() >= until)
            return;
    }
}

/* The socket of the process that runs, which may be about to move. */
static void find_stats(const struct ocf *ocf, struct buf *before,
                       char path[BALANCER_PATH_BYTES])
{
    if (!haproxy_change_socket(buf_text(before), path, BALANCER_PATH_BYTES))
        snprintf(path, BALANCER_PATH_BYTES, "%s", BALANCER_STATS(ocf));
}

/* Saves the state of the backends for the next process; empty if there is no answer.
 * An older saved state may be stale. */
static void save_state(const struct ocf *ocf, struct buf *before)
{
    struct buf answer = {0}, after = {0}, fitting = {0};
    char stats[BALANCER_PATH_BYTES];
    int rc;

    find_stats(ocf, before, stats);
    rc = haproxy_ask(stats, "show servers state",
                     patient_deadline(ocf_part_ms(ocf, 2, 3)), &answer);
    if (rc == ETIMEDOUT)
        ocf_log(ocf, LOG_WARNING,
                "HAProxy does not answer: after the reload, every backend "
                "counts as ready until it has been checked");
    if (rc != 0)
        buf_reset(&answer);
    balancer_config_read(ocf, &after);
    haproxy_change_state(buf_text(&answer), buf_text(before), buf_text(&after),
                         &fitting);
    runfile_write(BALANCER_PATH(ocf, "state"), fitting.data, fitting.len);
    buf_free(&answer);
    buf_free(&after);
    buf_free(&fitting);
}

/* HAProxy's master re-executes itself for each configuration, and loses signals until it has. */
static bool await_master(pid_t master, uint64_t until)
{
    return balancer_is_nginx(master) ||
           workers_await_master(master, SIGUSR2, until) == 0;
}

/* Runs just before the next process starts. */
static void prepare(const struct ocf *ocf, pid_t master, struct buf *before,
                    struct workers *workers)
{
    char stats[BALANCER_PATH_BYTES];

    find_stats(ocf, before, stats);
    await_master(master, ocf_part_ms(ocf, 1, 4));
    if (!balancer_is_nginx(master))
        tell_clients(ocf, stats);
    workers_find(workers, master);
}

/* HAProxy 3.1 and later start the next worker before they read the configuration, and
 * keep the old one if they cannot use it. So check which process answers on the new
 * configuration's socket. Without an answer, the outcome is unknown. */
static bool await_successor(const struct ocf *ocf, pid_t master,
                            const struct workers *workers, uint64_t until)
{
    uint64_t silent = sooner(ocf_now_ms() + 2 * ASK_MS, until);
    char stats[BALANCER_PATH_BYTES];
    struct buf after = {0};
    bool told = !balancer_is_nginx(master) &&
                balancer_config_read(ocf, &after) &&
                haproxy_change_socket(buf_text(&after), stats, sizeof stats);
    int pid = -1;

    buf_free(&after);
    while (told && (pid < 0 || workers_had(workers, pid))) {
        if (ocf_now_ms() >= (pid < 0 ? silent : until))
            return pid < 0;
        poll(NULL, 0, PAUSE_MS);
        pid = haproxy_pid(stats, sooner(ocf_now_ms() + ASK_MS, until));
    }
    return true;
}

/* Replaces `workers`, which run the configuration `before`, by workers that run `config`. */
static int replace(const struct ocf *ocf, pid_t master,
                   const struct workers *workers, struct buf *before)
{
    uint64_t until = sooner(ocf_now_ms() + RELOAD_MS, ocf_part_ms(ocf, 3, 4));
    struct stall stall = {.state = STALL_NONE};
    int code;

    if (!balancer_is_nginx(master))
        save_state(ocf, before);
    code = program_signal(ocf, balancer_is_nginx(master) ? "HUP" : "USR2");
    if (code != OCF_SUCCESS)
        return code;
    if (workers_await_new(workers, master, until) == 0 &&
        await_master(master, until) &&
        await_successor(ocf, master, workers, until)) {
        balancer_config_in_force(ocf);
        return OCF_SUCCESS;
    }
    ocf_reason(ocf, "%s did not load its new configuration; see its log",
               balancer_binary(ocf));
    stall_look(master, &stall);
    if (stall.state >= STALL_FULL)
        ocf_explain(ocf, &stall);
    return OCF_ERR_GENERIC;
}

/* --- a change --- */

/* Returns false if a reload is needed, which also repairs a partial change. */
static bool change_at_run_time(const struct ocf *ocf, pid_t master,
                               struct buf *before)
{
    struct buf after = {0}, commands = {0}, answer = {0};
    char *rest, *line;
    uint64_t until = ocf_part_ms(ocf, 1, 2);
    bool done =
        !balancer_is_nginx(master) && !ocf_given(ocf, BALANCER_CONFIGFILE) &&
        before->len > 0 && balancer_config_read(ocf, &after) &&
        haproxy_change_commands(buf_text(before), buf_text(&after), &commands);

    rest = done ? buf_text(&commands) : NULL;
    while (done && (line = strsep(&rest, "\n")) != NULL) {
        if (*line == '\0')
            continue;
        buf_reset(&answer);
        /* HAProxy replies only with errors. */
        done = haproxy_ask(BALANCER_STATS(ocf), line, until, &answer) == 0 &&
               strspn(buf_text(&answer), " \n") == answer.len;
    }
    buf_free(&after);
    buf_free(&commands);
    buf_free(&answer);
    return done;
}

int balancer_reload(const struct ocf *ocf, pid_t master, struct buf *before)
{
    struct workers workers;
    int code;

    prepare(ocf, master, before, &workers);
    code = replace(ocf, master, &workers, before);
    if (code == OCF_SUCCESS)
        workers_end_oldest(&workers, lingering(master));
    workers_close(&workers);
    return code;
}

int balancer_change(const struct ocf *ocf, pid_t master, struct buf *before)
{
    if (!change_at_run_time(ocf, master, before))
        return balancer_reload(ocf, master, before);
    balancer_config_in_force(ocf);
    return OCF_SUCCESS;
}

/* --- draining --- */

void balancer_drain(const struct ocf *ocf, pid_t master)
{
    struct buf before = {0};
    struct workers workers;
    uint64_t until;

    balancer_config_now(ocf, &before);
    prepare(ocf, master, &before, &workers);
    hold(ocf, master, &workers);
    if (replace(ocf, master, &workers, &before) == OCF_SUCCESS) {
        until = sooner(ocf_now_ms() +
                           (uint64_t)ocf_number(ocf, BALANCER_DRAIN_TIMEOUT),
                       ocf_part_ms(ocf, 3, 4));
        if (workers_await_end(&workers, until) != 0) {
            ocf_log(ocf, LOG_WARNING,
                    "drain_timeout has expired: closing the connections that "
                    "are still open");
            workers_end_oldest(&workers, 0);
            workers_await_end(&workers, ocf_now_ms() + END_MS);
        }
    }
    workers_close(&workers);
    buf_free(&before);
}
