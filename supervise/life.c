#include "supervise/life.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/journal.h"
#include "lib/log.h"
#include "lib/mem.h"
#include "supervise/cluster.h"
#include "supervise/control.h"
#include "supervise/fencing.h"
#include "supervise/timer.h"

enum state {
    STARTING,
    SERVING,
    RESTARTING,
    STOPPING,
    REPORTING,
    CLEARING,
    GONE
};

struct life {
    qb_loop_t *loop;
    struct life_settings settings;
    enum state state;
    struct child *child;
    struct cluster *cluster;
    struct control *control;
    struct fencing *fencing;
    struct timer grace;
    uint64_t grace_ends_ms;
    struct timer restart; /* the child's callbacks may not free it */
    unsigned restarts;    /* since a daemon has lasted */
    uint64_t ready_ms;
    bool stop_asked;
    bool cleared;
    char tuned[CONTROL_LINE_MAX]; /* "": not, or not to be relied on */
    char why[LINK_MAX + 1];       /* the daemon's; "": it serves */
    char warning[LINK_MAX + 1];   /* the agent's */
    int status;
    char reason[LINK_MAX + 1]; /* the daemon's own, from "failed" */
    unsigned long long memory_kills; /* at the daemon's last sign of life */
};

/* ---- the end ---- */

static void go_if_all_done(struct life *life)
{
    if (life->state != CLEARING || !life->cleared || child_running(life->child))
        return;
    life->state = GONE;
    sockets_remove(life->settings.sockets);
    close(*life->settings.lock_fd);
    *life->settings.lock_fd = -1;
    control_answer_stops(life->control);
    qb_loop_stop(life->loop);
}

static void life_on_cleared(void *context)
{
    struct life *life = context;

    life->cleared = true;
    go_if_all_done(life);
}

static void clear(struct life *life)
{
    life->state = CLEARING;
    sockets_give_up(life->settings.sockets);
    cluster_clear(life->cluster, life_on_cleared, life);
}

static void life_on_reported(void *context)
{
    clear(context);
}

/* The daemon does not serve any more, and nobody asked for that. */
static void report(struct life *life)
{
    life->state = REPORTING;
    sockets_give_up(life->settings.sockets);
    life->status = 1;
    cluster_report(life->cluster, life_on_reported, life);
}

/* ---- what happens: the daemon ---- */

static void on_ready(struct life *life)
{
    if (life->state != STARTING && life->state != RESTARTING)
        return;
    life->ready_ms = timer_now_ms();
    life->state = SERVING;
    log_info("%s: the daemon (pid %d) is ready", life->settings.options->group,
             (int)child_pid(life->child));
    launch_ready(life->settings.launch);
}

/* What keeps it from serving comes before a warning. */
static void show_why(struct life *life)
{
    if (!life->stop_asked)
        cluster_set_why(life->cluster,
                        life->why[0] != '\0' ? life->why : life->warning);
}

/* Memory runs out again at the next start, so Pacemaker keeps showing that reason. */
static void take_reason(struct life *life, const char *text)
{
    snprintf(life->reason, sizeof(life->reason), "%s", text);
    if (strncmp(text, LINK_OUT_OF_MEMORY, strlen(LINK_OUT_OF_MEMORY)) == 0)
        cluster_leave_why(life->cluster, text);
}

static void life_on_said(void *context, const struct link_message *message)
{
    struct life *life = context;

    switch (message->kind) {
    case LINK_READY:
        on_ready(life);
        return;
    case LINK_SCORE:
        if (!life->stop_asked)
            cluster_set_score(life->cluster, message->score);
        return;
    case LINK_WHY:
        memcpy(life->why, message->text, sizeof(life->why));
        show_why(life);
        return;
    case LINK_MARK:
        if (strcmp(life->settings.options->fencing, "required") == 0)
            fencing_mark(life->fencing, message->mark, message->node);
        return;
    case LINK_FAILED:
        log_err("%s: the daemon is ending: %s", life->settings.options->group,
                message->text);
        take_reason(life, message->text);
        return;
    case LINK_ALIVE:
        life->memory_kills = process_memory_kills();
        if (timer_now_ms() - life->ready_ms >= LIFE_LASTED_MS)
            life->restarts = 0;
        return;
    default:
        return;
    }
}

static bool may_restart(const struct life *life)
{
    return life->settings.sockets->kept >= 0 && life->reason[0] == '\0' &&
           life->restarts < LIFE_RESTARTS;
}

static void life_on_silent(void *context)
{
    struct life *life = context;

    if (life->state != SERVING && life->state != RESTARTING)
        return;
    log_err("%s: the daemon (pid %d) has given no sign of life for %" PRIu32
            " ms: killing it",
            life->settings.options->group, (int)child_pid(life->child),
            life->settings.options->hang_timeout_ms);
    child_kill(life->child);
    if (!may_restart(life))
        report(life);
}

static void fail_start(struct life *life, const char *end)
{
    char text[LINK_MAX + 1];

    if (life->reason[0] != '\0')
        snprintf(text, sizeof(text), "%s", life->reason);
    else
        snprintf(text, sizeof(text), "the daemon ended before it was ready: %s",
                 end);
    launch_failed(life->settings.launch, text);
    life->status = 1;
    clear(life);
}

/* The kernel does not say why it sent SIGKILL, but it counts its kills for memory. */
static void check_memory_kill(struct life *life, const struct process_end *end)
{
    static const char text[] =
        LINK_OUT_OF_MEMORY ": the kernel has killed hotwarmd; give it more "
                           "memory, then lower max_memory and delete keys";

    if ((life->state != STARTING && life->state != SERVING &&
         life->state != RESTARTING) ||
        !end->signalled || end->code != SIGKILL ||
        process_memory_kills() == life->memory_kills)
        return;
    log_err("%s: %s", life->settings.options->group, text);
    life->memory_kills = process_memory_kills();
    if (life->state == STARTING || !may_restart(life))
        take_reason(life, text);
}

static void life_on_ended(void *context, const struct process_end *end)
{
    struct life *life = context;
    char text[64];

    fencing_end(life->fencing);
    check_memory_kill(life, end);
    process_end_text(end, text, sizeof(text));
    if (life->stop_asked && !end->signalled && end->code == 0)
        log_info("%s: the daemon has ended", life->settings.options->group);
    else
        log_warn("%s: the daemon has ended with %s",
                 life->settings.options->group, text);
    switch (life->state) {
    case STARTING:
        fail_start(life, text);
        return;
    case SERVING:
    case RESTARTING:
        if (may_restart(life) && (end->signalled || end->code != 0)) {
            life->state = RESTARTING;
            timer_arm(&life->restart, 0);
        } else {
            report(life);
        }
        return;
    case STOPPING:
        timer_stop(&life->grace);
        clear(life);
        return;
    case REPORTING:
        return;
    case CLEARING:
    case GONE:
    default:
        go_if_all_done(life);
    }
}

/* ---- what happens: a stop ---- */

static void life_on_grace_over(void *context)
{
    struct life *life = context;

    log_warn("%s: the daemon (pid %d) did not stop in time: killing it",
             life->settings.options->group, (int)child_pid(life->child));
    child_kill(life->child);
}

static void shorten_grace(struct life *life, uint64_t grace_ms)
{
    uint64_t ends = timer_now_ms() + grace_ms;

    if (life->grace_ends_ms != 0 && life->grace_ends_ms <= ends)
        return;
    life->grace_ends_ms = ends;
    timer_arm(&life->grace, grace_ms);
}

static void stop(struct life *life, uint64_t grace_ms)
{
    life->stop_asked = true;
    switch (life->state) {
    case STARTING:
    case SERVING:
    case RESTARTING:
        log_info("%s: stopping", life->settings.options->group);
        if (life->restart.armed) {
            timer_stop(&life->restart);
            clear(life);
            return;
        }
        launch_failed(life->settings.launch,
                      "it was stopped while it was starting");
        life->state = STOPPING;
        /* A daemon that cannot hear it is killed in the end. */
        int rc = child_stop(life->child);
        if (rc != 0)
            log_warn("%s: cannot ask the daemon to stop: %s",
                     life->settings.options->group, strerror(rc));
        shorten_grace(life, grace_ms);
        return;
    case STOPPING:
        shorten_grace(life, grace_ms);
        return;
    case REPORTING:
        clear(life);
        return;
    case CLEARING:
    case GONE:
    default:
        return;
    }
}

void life_stop(struct life *life)
{
    stop(life, CONTROL_GRACE_MS);
}

/* ---- what happens: fencing ---- */

static void complain(const struct life *life, const char *what, int rc)
{
    if (rc != 0)
        log_warn("%s: cannot tell the daemon that %s: %s",
                 life->settings.options->group, what, strerror(rc));
}

static void life_on_marked(void *context, uint64_t mark)
{
    struct life *life = context;

    complain(life, "fencing is being watched", child_marked(life->child, mark));
}

static void life_on_fenced(void *context, uint32_t node)
{
    struct life *life = context;

    complain(life, "a node was fenced", child_fenced(life->child, node));
}

/* ---- what is asked on GROUP.sup ---- */

static void life_on_stop(void *context, uint64_t grace_ms)
{
    stop(context, grace_ms);
}

static const char *yes_or_no(bool yes)
{
    return yes ? "yes" : "no";
}

static void life_on_status(void *context, struct buf *lines)
{
    const struct life *life = context;
    bool running = child_running(life->child);

    buf_printf(lines, "supervisor_pid %d\n", (int)getpid());
    buf_printf(lines, "pid %d\n", running ? (int)child_pid(life->child) : -1);
    buf_printf(lines, "ready %s\n", yes_or_no(life->state == SERVING));
    buf_printf(lines, "stopping %s\n", yes_or_no(life->stop_asked));
    buf_printf(lines, "alive_age_ms %" PRIu64 "\n",
               child_alive_age_ms(life->child));
    buf_printf(lines, "score %d\n", cluster_score(life->cluster));
    buf_printf(lines, "score_set %s\n",
               yes_or_no(cluster_score_is_set(life->cluster)));
    buf_printf(lines, "why %s\n", cluster_why(life->cluster));
}

static void life_on_refresh(void *context)
{
    struct life *life = context;

    cluster_refresh(life->cluster);
}

static void life_on_started(void *context, struct buf *lines)
{
    const struct life *life = context;
    char *const *arguments = life->settings.options->arguments;

    for (; *arguments != NULL; arguments++)
        buf_printf(lines, "%s\n", *arguments);
    buf_printf(lines, "metrics %s\n", life->settings.exporter->address);
    if (life->tuned[0] != '\0')
        buf_printf(lines, "tuned %s\n", life->tuned);
    if (life->warning[0] != '\0')
        buf_printf(lines, "warned %s\n", life->warning);
}

static void life_on_tuned(void *context, const char *text)
{
    struct life *life = context;

    if (life->tuned[0] != '\0')
        cluster_hold(life->cluster);
    snprintf(life->tuned, sizeof(life->tuned), "%s", text);
}

static void life_on_warn(void *context, const char *text)
{
    struct life *life = context;

    snprintf(life->warning, sizeof(life->warning), "%s", text);
    show_why(life);
}

static void life_on_metrics(void *context, const char *address)
{
    const struct life *life = context;

    exporter_move(life->settings.exporter, address);
}

static void life_on_told(void *context, const char *answer)
{
    struct life *life = context;

    control_answer_managed(life->control, answer);
}

static void life_on_managed(void *context)
{
    struct life *life = context;

    cluster_ask_managed(life->cluster, life_on_told, life);
}

/* ---- the whole ---- */

static const struct child_calls child_calls = {
    .said = life_on_said, .silent = life_on_silent, .ended = life_on_ended};

static const struct control_calls control_calls = {.stop = life_on_stop,
                                                   .status = life_on_status,
                                                   .refresh = life_on_refresh,
                                                   .started = life_on_started,
                                                   .tuned = life_on_tuned,
                                                   .warn = life_on_warn,
                                                   .metrics = life_on_metrics,
                                                   .managed = life_on_managed};

static const struct fencing_calls fencing_calls = {.marked = life_on_marked,
                                                   .fenced = life_on_fenced};

/* The last daemon has read the files, and a TCP client is better off at another replica. So these
 * are opened again. */
static int restart(struct life *life, char error[LINK_MAX])
{
    const struct options *options = life->settings.options;
    struct sockets *sockets = life->settings.sockets;
    struct child_settings settings = *life->settings.child;
    struct child *child = NULL;
    int rc = 0;

    if (options->listen != NULL)
        rc = sockets_open_tcp(sockets, options->listen, options->passwd_file,
                              error, LINK_MAX);
    if (rc == 0 && settings.tls_files != NULL)
        rc = tls_files_open(settings.tls_files, sockets->tls, error, LINK_MAX);
    settings.tcp_fd = sockets->tcp;
    settings.secret_fd = sockets->secret;
    if (rc == 0)
        rc = child_start(life->loop, &settings, &child_calls, life, &child);
    if (rc != 0)
        return rc;
    sockets_hand_over(sockets);
    child_free(life->child);
    life->child = child;
    fencing_free(life->fencing);
    life->fencing = fencing_new(life->loop, options, &fencing_calls, life);
    return 0;
}

static void life_on_restart(void *context)
{
    struct life *life = context;
    const struct options *options = life->settings.options;
    char error[LINK_MAX] = "";
    struct event event;
    const int rc = restart(life, error);

    if (rc != 0) {
        log_err("%s: cannot start the daemon again: %s", options->group,
                error[0] != '\0' ? error : strerror(rc));
        report(life);
        return;
    }
    life->restarts++;
    log_warn("%s: starting the daemon again", options->group);
    event_make(&event, EVENT_DIED,
               "its process has ended or hung, and is started again");
    event_add(&event, "resource", options->resource);
    journal_send(options->resource, &event);
}

int life_start(qb_loop_t *loop, const struct life_settings *settings,
               struct life **out, char *error, size_t error_size)
{
    const struct options *options = settings->options;
    struct life *life = mem_calloc(1, sizeof(*life));

    life->loop = loop;
    life->settings = *settings;
    life->memory_kills = process_memory_kills();
    life->grace = (struct timer){
        .loop = loop, .fire = life_on_grace_over, .context = life};
    life->restart =
        (struct timer){.loop = loop, .fire = life_on_restart, .context = life};
    life->cluster =
        cluster_new(loop, &(struct cluster_settings){
                              .resource = options->resource,
                              .node = settings->node,
                              .group = options->group,
                              .tools_dir = options->tools_dir,
                              .score_interval_ms = options->score_interval_ms,
                              .resumes = options->resume,
                              .hold_ms = options->hold_ms});
    life->fencing = fencing_new(loop, options, &fencing_calls, life);
    int rc = control_open(loop, settings->sockets->fds[SOCKETS_SUPERVISOR],
                          &control_calls, life, &life->control);
    if (rc == 0)
        rc = child_start(loop, settings->child, &child_calls, life,
                         &life->child);
    if (rc != 0) {
        snprintf(error, error_size, "cannot start the daemon: %s",
                 strerror(rc));
        life_free(life);
        life = NULL;
    } else {
        sockets_hand_over(settings->sockets);
    }
    *out = life;
    return rc;
}

int life_status(const struct life *life)
{
    return life->status;
}

void life_free(struct life *life)
{
    if (life == NULL)
        return;
    timer_stop(&life->grace);
    timer_stop(&life->restart);
    fencing_free(life->fencing);
    child_free(life->child);
    cluster_free(life->cluster); /* may still answer */
    control_close(life->control);
    free(life);
}
