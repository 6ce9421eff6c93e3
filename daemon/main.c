/* hotwarmd: one replica of one group. Steps the core with what comes from its four
 * sides (disk, ring, frontend, the supervisor's link), and gives them its effects. */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include <qb/qbloop.h>

#include "build-config.h"
#include "daemon/allocator.h"
#include "daemon/core/core.h"
#include "daemon/core/forward.h"
#include "daemon/disk.h"
#include "daemon/frontend/frontend.h"
#include "daemon/frontend/session.h"
#include "daemon/kept.h"
#include "daemon/lease/lease_service.h"
#include "daemon/offline.h"
#include "daemon/options.h"
#include "daemon/out_of_memory.h"
#include "daemon/ring.h"
#include "daemon/shell/clock.h"
#include "daemon/shell/confine.h"
#include "daemon/shell/linkio.h"
#include "daemon/standalone.h"
#include "daemon/watch/watch.h"
#include "lib/link.h"
#include "lib/log.h"
#include "lib/result.h"

enum {
    MAIN_BATCH = 60 * 1024,
    MAIN_PART = 512 * 1024,
    MAIN_SNAPSHOT_LOG = 8 * 1024 * 1024,
    MAIN_KEEP_LOG = 4 * 1024 * 1024,
    MAIN_AHEAD_LOG = 16 * 1024 * 1024,
    MAIN_REPLIES = 512 * 1024, /* some 2,000 small writes in a step */
    MAIN_TRAIL = 32768,
    MAIN_HELPER_MS = 60000,
    MAIN_SILENCE_MS = 300,
    MAIN_BEGIN_MS = 20 /* somebody waits at a terminal for it to be ready */
};

_Static_assert(FORWARD_WINDOW *MAIN_BATCH + CORE_MESSAGE_MAX < LANE_UNSENT_MAX,
               "a lane would drop writes on their way to a slow leader");

struct hotwarmd {
    struct options options;
    qb_loop_t *loop;
    struct core *core;
    struct kept *kept;
    struct effects effects;
    struct disk disk;
    struct ring ring;
    struct frontend frontend;
    struct linkio link;
    struct watch watch;
    struct lease_service leases;
    struct clock_timer timer;
    qb_loop_timer_handle alive;
    char why[LINK_MAX]; /* as the supervisor was told */
    bool why_told;      /* the first one also replaces that of an earlier run */
    bool served;        /* it was ready once */
    int status;         /* of the process */
};

static void end(struct hotwarmd *d, int status)
{
    d->status = status;
    qb_loop_stop(d->loop);
}

static void fail(void *context, const char *what, const char *why)
{
    struct hotwarmd *d = context;

    log_err("%s: %s", what, why);
    linkio_say(&d->link, "failed %s: %s", what, why);
    watch_failed(&d->watch, what, why);
    end(d, 1);
}

/* ---- steps ---- */

static void on_effect(struct hotwarmd *d, const struct effect *effect)
{
    const uint8_t *data = effects_data(&d->effects, effect);

    switch (effect->kind) {
    case EFFECT_MULTICAST:
        ring_send(&d->ring, data, effect->data_len, effect->way, effect->node);
        break;
    case EFFECT_PROMISE:
    case EFFECT_APPEND:
    case EFFECT_TRUNCATE:
    case EFFECT_INSTALL:
    case EFFECT_COMPACT:
    case EFFECT_RESET:
    case EFFECT_SNAPSHOT:
    case EFFECT_READ:
        disk_do(&d->disk, &d->effects, effect);
        break;
    case EFFECT_REPLY:
        if (backup_takes(&d->frontend.backup, effect, data))
            break;
        connection_reply(&d->frontend.connections, effect->request,
                         effect->outcome, data, effect->data_len);
        break;
    case EFFECT_MESSAGES:
        pubsub_deliver(&d->frontend.connections.pubsub, data, effect->data_len);
        break;
    case EFFECT_SET_TIMER:
        clock_timer_set(&d->timer, effect->at_ns);
        break;
    case EFFECT_SET_SCORE:
        linkio_say(&d->link, "score %d", effect->score);
        break;
    case EFFECT_FENCE_MARK:
        linkio_say(&d->link, "mark %" PRIu64 " %" PRIu32, effect->seq,
                   effect->node);
        break;
    case EFFECT_LEAVE:
        end(d, 0);
        break;
    }
}

static void keep_orders(const struct hotwarmd *d,
                        const struct core_event *event)
{
    d->kept->promoted = core_is_wanted(d->core);
    if (event->kind == CORE_TUNE) {
        d->kept->tuning = event->u.tuning;
        d->kept->tuned = true;
    }
}

static void step(void *context, struct core_event *event)
{
    struct hotwarmd *d = context;

    event->now_ns = clock_monotonic_ns();
    event->wall_ms = clock_wall_ms();
    event->listened =
        frontend_listens(&d->frontend) || watch_listens(&d->watch);
    pubsub_refill(&d->frontend.connections.pubsub);
    effects_reset(&d->effects);
    core_step(d->core, event, &d->effects);
    keep_orders(d, event);
    for (size_t i = 0; i < d->effects.count; i++)
        on_effect(d, &d->effects.list[i]);
    disk_settle(&d->disk); /* after the messages: others flush meanwhile */
    watch_step(&d->watch, event);
    /* GONE comes from within the server, which goes on by itself. */
    if (event->kind != CORE_GONE)
        server_flush(d->frontend.server);
}

/* Nobody waits for the answer. */
static void ask(struct hotwarmd *d, enum core_request kind)
{
    struct core_event event = {.kind = CORE_CLIENT};

    event.u.client.kind = kind;
    step(d, &event);
}

/* ---- events ---- */

static void on_corosync_lost(void *context, const char *why)
{
    fail(context, "cannot connect to Corosync again", why);
}

static void on_timer(void *context)
{
    struct hotwarmd *d = context;
    struct core_event event = {.kind = CORE_TICK};

    if (ring_drain(&d->ring))
        step(d, &event);
    else if (d->timer.due_ns <= clock_monotonic_ns())
        clock_timer_set(&d->timer, clock_monotonic_ns());
}

static void on_supervisor_lost(void *context)
{
    log_err("the supervisor has ended, so hotwarmd ends too");
    end(context, 1);
}

static void on_tls_files(void *context, int fds[TLS_FILES])
{
    struct hotwarmd *d = context;

    certificates_renew(&d->frontend.certificates, fds);
}

/* Once when it has begun, and whenever that changes. One that is alone waits for
 * nobody: how it gets ready in its first moment is not told. */
static void log_state(struct hotwarmd *d, const struct core_status *status)
{
    const char *role = session_role(status->role);

    if (status->why[0] != '\0') {
        if (!d->options.standalone || d->served)
            log_info("not ready (role: %s): %s", role, status->why);
        return;
    }
    d->served = true;
    if (d->options.standalone)
        log_info("ready: clients connect to %s/%s.sock", d->options.socket_dir,
                 d->options.group);
    else
        log_info("ready (role: %s)", role);
}

/* Only a new process may start hotwarm-lanes. One that keeps dying must not use up the
 * supervisor's restarts. */
static void replace_helper(struct hotwarmd *d)
{
    const uint64_t now_ns = clock_monotonic_ns();

    if (d->kept->layout == 0 || !ring_has_lost_helper(&d->ring) ||
        now_ns < d->kept->helper_due_ns)
        return;
    d->kept->helper_due_ns = now_ns + MAIN_HELPER_MS * 1000000ull;
    end(d, 1);
}

/* The loop turns: so it is alive, and what it says of itself is fresh. */
static void on_alive(void *data)
{
    struct hotwarmd *d = data;
    struct core_status status;

    replace_helper(d);
    linkio_say(&d->link, "alive");
    core_status(d->core, &status);
    if (!d->why_told || strcmp(status.why, d->why) != 0) {
        d->why_told = true;
        snprintf(d->why, sizeof(d->why), "%s", status.why);
        linkio_say(&d->link, "why %s", d->why);
        log_state(d, &status);
    }
    qb_loop_timer_add(
        d->loop, QB_LOOP_MED,
        (d->options.standalone && !d->served ? MAIN_BEGIN_MS : LINK_ALIVE_MS) *
            1000000ull,
        d, on_alive, &d->alive);
}

/* The supervisor orders a stop on its link. A hot replica that left without that order would take
 * its node's databases with it, so it only restarts. */
static int32_t on_signal(int32_t signal, void *data)
{
    struct hotwarmd *d = data;

    (void)signal;
    if (d->kept->layout != 0)
        end(d, 1);
    else
        ask(d, CORE_LEAVE);
    return 0;
}

/* ---- start ---- */

static int start_core(struct hotwarmd *d, struct core_boot *boot, char *error,
                      size_t error_size)
{
    struct core_options options = {
        .node = d->ring.node,
        .mode = d->options.mode,
        .expected_voters = d->options.expected_voters,
        .instances = d->options.instances,
        .leader_timeout_ns = ring_patience_ns(&d->ring),
        .silence_ns = d->options.lanes ? MAIN_SILENCE_MS * 1000000ull : 0,
        .write_timeout_ns = d->options.write_timeout_ms * 1000000ull,
        .max_memory = d->options.max_memory,
        .fencing = d->options.fencing,
        .batch_bytes = MAIN_BATCH,
        .snapshot_bytes = MAIN_SNAPSHOT_LOG,
        .keep_bytes = MAIN_KEEP_LOG,
        .ahead_bytes = MAIN_AHEAD_LOG,
        .chunk_bytes = MAIN_BATCH,
        .reply_bytes = MAIN_REPLIES,
        .transfer_rate = d->options.transfer_rate,
        .format = FORMAT_NEWEST,
        .part_bytes = MAIN_PART,
        .trail_entries = MAIN_TRAIL,
    };
    int rc = uuid_random(&boot->fresh);

    if (rc == 0)
        rc = core_open(&d->core, &options, boot);
    if (rc == 0)
        rc = disk_start(&d->disk, d->loop, d->core);
    if (rc != 0)
        snprintf(error, error_size, "cannot open the replica in %s: %s",
                 d->options.state_dir, result_text(rc));
    return rc;
}

/* What each side is given; none of it is begun. */
static void connect_sides(struct hotwarmd *d)
{
    d->disk = (struct disk){.dir = d->options.state_dir,
                            .event = step,
                            .failed = fail,
                            .context = d};
    d->ring.event = step;
    d->ring.lost = on_corosync_lost;
    d->ring.context = d;
    d->frontend =
        (struct frontend){.options = &d->options, .event = step, .context = d};
    d->link = (struct linkio){.fd = d->options.link_fd,
                              .event = step,
                              .lost = on_supervisor_lost,
                              .tls = on_tls_files,
                              .context = d};
    d->timer = (struct clock_timer){.fire = on_timer, .context = d};
}

static int start(struct hotwarmd *d, char *error, size_t error_size)
{
    const char *group = d->options.group;
    qb_loop_signal_handle handle;
    struct core_boot boot;

    int rc = clock_open(d->loop);
    if (rc != 0) {
        snprintf(error, error_size, "cannot create a timer: %s", strerror(rc));
        return rc;
    }
    rc = disk_open(&d->disk, group, &boot, error, error_size);
    if (rc == 0)
        rc = ring_open(&d->ring, d->loop, d->options.standalone ? NULL : group,
                       error, error_size);
    if (rc == 0)
        rc = start_core(d, &boot, error, error_size);
    if (rc != 0)
        return rc;
    d->frontend.core = d->core;
    d->frontend.node = d->ring.node;
    rc = frontend_open(&d->frontend, d->loop, error, error_size);
    if (rc != 0)
        return rc;
    lease_service_open(&d->leases, &d->kept->lease, &d->frontend, &d->ring);
    rc = watch_open(&d->watch, &d->frontend, &d->ring);
    if (rc != 0) {
        snprintf(error, error_size, "cannot start a thread: %s", strerror(rc));
        return rc;
    }
    qb_loop_signal_add(d->loop, QB_LOOP_HIGH, SIGTERM, d, on_signal, &handle);
    qb_loop_signal_add(d->loop, QB_LOOP_HIGH, SIGINT, d, on_signal, &handle);
    linkio_begin(&d->link, d->loop);
    return 0;
}

/* The supervisor still has the last process' score, and the core tells only a change. */
static void take_over_orders(struct hotwarmd *d)
{
    struct core_event event = {.kind = CORE_TUNE, .u.tuning = d->kept->tuning};
    struct core_status status;

    step(d, &event);
    core_status(d->core, &status);
    linkio_say(&d->link, "score %d", status.score);
}

static void begin(struct hotwarmd *d)
{
    struct core_event event = {.kind = CORE_CONNECTED};

    if (d->kept->promoted)
        core_resume(d->core);
    step(d, &event);
    if (d->kept->tuned)
        take_over_orders(d);
    ring_begin(&d->ring);
    if (d->options.standalone)
        ask(d, CORE_PROMOTE);
    linkio_say(&d->link, "ready");
    on_alive(d);
}

static void finish(struct hotwarmd *d)
{
    frontend_close(&d->frontend);
#if HOTWARM_SANITIZERS
    /* Only for them: millions of keys take longer than Pacemaker waits for a stop. */
    core_close(d->core);
#endif
    ring_close(&d->ring);
    lease_service_close(&d->leases);
    watch_close(&d->watch);
    disk_close(&d->disk);
    effects_free(&d->effects);
    qb_loop_destroy(d->loop);
}

/* Its exit status: a page that was cut off must not be installed. */
static int tell(enum options_tell what)
{
    const struct usage *usage = options_usage();

    if (what == OPTIONS_TELL_HELP)
        usage_help(usage, stdout);
    else if (what == OPTIONS_TELL_MANUAL)
        usage_manual(usage, stdout);
    else
        printf("%s %s\n", usage->name, usage->version);
    return fflush(stdout) == 0 ? 0 : 1;
}

int main(int argc, char **argv)
{
    struct hotwarmd d = {.status = 0};
    char error[LINK_MAX] = "";
    const char *confined;

    int rc = options_parse(&d.options, argc, argv, error, sizeof(error));
    if (rc != 0) {
        fprintf(stderr, "hotwarmd: %s; see hotwarmd --help\n", error);
        return 2;
    }
    if (d.options.tell != OPTIONS_TELL_NOTHING)
        return tell(d.options.tell);
    out_of_memory_begin(&d.options);
    if (d.options.offline != OPTIONS_ONLINE)
        return offline_run(&d.options);
    log_open("hotwarmd", d.options.standalone ? LOG_TO_STDERR : LOG_TO_SYSLOG);
    if (d.options.verbose)
        log_set_debug(true);
    if (d.options.standalone && standalone_prepare(&d.options) != 0)
        return 1;
    d.kept = kept_open(d.options.kept_fd);
    if (!d.options.standalone && d.options.lanes)
        ring_prepare(&d.ring, d.options.lane_port);
    /* A kernel without it is no reason not to serve. */
    rc = confine(&confined);
    if (rc == 0)
        log_info("%s", confined);
    else
        log_warn("cannot restrict the daemon's rights: %s", strerror(rc));
    allocator_begin();
    d.loop = qb_loop_create();
    connect_sides(&d);
    rc = start(&d, error, sizeof(error));
    if (rc == 0) {
        begin(&d);
        qb_loop_run(d.loop);
    } else {
        out_of_memory_check(rc);
        log_err("%s", error);
        fprintf(stderr, "hotwarmd: %s\n", error);
        linkio_say(&d.link, "failed %s", error);
        d.status = 1;
    }
    finish(&d);
    log_close();
    return d.status;
}
