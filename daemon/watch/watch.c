#include "daemon/watch/watch.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "daemon/core/census.h"
#include "daemon/core/trail.h"
#include "daemon/frontend/info.h"
#include "daemon/keyspace/reply.h"
#include "lib/journal.h"
#include "lib/log.h"
#include "lib/version.h"

enum topic { TOPIC_REPORT = 1, TOPIC_HISTORY, TOPIC_HASHES };

/* ---- events ---- */

static void tell(struct watch *watch, struct event *event)
{
    event_add_number(event, "node", watch->ring->node);
    watch->told[event->kind]++;
    event_log_add(watch->event_log, event);
    if (watch->logs)
        log_info("%s: %s", watch->frontend->options->group, event->text);
}

static void tell_plain(struct watch *watch, enum event_kind kind,
                       const char *text)
{
    struct event event;

    event_make(&event, kind, "%s", text);
    tell(watch, &event);
}

static void tell_leader(struct watch *watch, const struct summary *now)
{
    struct event event;

    watch->told_epoch = now->epoch;
    event_make(&event, EVENT_LEADER,
               "node %" PRIu32 " leads, in epoch %" PRIu64, now->leader,
               now->epoch);
    event_add_number(&event, "leader", now->leader);
    event_add_number(&event, "epoch", now->epoch);
    tell(watch, &event);
}

static void tell_voters(struct watch *watch)
{
    struct config newest, committed;
    struct buf nodes = {0};
    struct event event;

    core_configuration(watch->frontend->core, &newest, &committed);
    config_print_nodes(&committed, NULL, &nodes);
    buf_u8(&nodes, 0);
    event_make(&event, EVENT_VOTERS, "the voters are on nodes %s",
               (const char *)nodes.data);
    event_add_number(&event, "voters", committed.count);
    buf_free(&nodes);
    tell(watch, &event);
}

static void tell_why(struct watch *watch, enum event_kind kind)
{
    struct core_status status;

    core_status(watch->frontend->core, &status);
    tell_plain(watch, kind, status.why);
}

static void tell_changes(struct watch *watch, const struct summary *now)
{
    const struct summary *before = &watch->before;

    if (now->led && now->epoch != watch->told_epoch)
        tell_leader(watch, now);
    if (now->config_seq != before->config_seq)
        tell_voters(watch);
    if (now->open && !before->open)
        tell_plain(watch, EVENT_PROMOTED, "the replica takes writes");
    if (!now->open && before->open)
        tell_plain(watch, EVENT_DEMOTED, "the replica takes no more writes");
    if (now->full && !before->full)
        tell_why(watch, EVENT_DISK_FULL);
    if (!now->full && before->full)
        tell_plain(watch, EVENT_DISK_FREE, "the disk has free space again");
    if (now->lost && !before->lost)
        tell_plain(
            watch, EVENT_DATA_LOST,
            "the replica has lost its data, and needs a copy from another one");
    if (now->installed != before->installed)
        tell_plain(watch, EVENT_SNAPSHOT_RECEIVED,
                   "the replica has received all data from another one");
    if (now->role != before->role && now->role == CORE_ROLE_QUARANTINED)
        tell_why(watch, EVENT_QUARANTINED);
    if (now->role != before->role && now->role == CORE_ROLE_REFUSED)
        tell_why(watch, EVENT_REFUSED);
    if (now->role != before->role && now->role == CORE_ROLE_LEFT)
        tell_plain(watch, EVENT_STOPPED, "the replica has stopped");
}

static bool on_node_left(void *context, uint32_t node)
{
    const struct watch *watch = context;

    return ring_node_left(watch->ring, node);
}

static bool on_wrote(void *context, uint64_t seq)
{
    const struct watch *watch = context;

    return summary_wrote(watch->frontend->core, seq);
}

static void on_outage(void *context, struct event *event, uint64_t began_ns)
{
    event->at_ms -= (clock_monotonic_ns() - began_ns) / 1000000;
    tell(context, event);
}

/* ---- answers ---- */

static void add_line(struct buf *lines, const char *key, uint64_t value)
{
    buf_printf(lines, "%s:%" PRIu64 "\r\n", key, value);
}

static void print_log(const struct core *core, struct buf *lines)
{
    struct summary_lag lags[CONFIG_MAX];
    struct core_status status;
    struct summary summary;

    core_status(core, &status);
    summary_take(core, &summary);
    add_line(lines, "receiving", summary.receiving);
    add_line(lines, "log_bytes", summary.log_bytes);
    add_line(lines, "unflushed_bytes", summary.backlog_bytes);
    add_line(lines, "truncations_total", status.counters.truncations);
    add_line(lines, "snapshots_taken_total", status.counters.snapshots_taken);
    add_line(lines, "snapshots_received_total",
             status.counters.snapshots_installed);
    add_line(lines, "promotions_total", status.counters.promotions);
    add_line(lines, "unknown_outcomes_total", status.counters.unknown);
    size_t count =
        status.role == CORE_ROLE_LEADER ? summary_lags(core, lags) : 0;
    buf_printf(lines, "lags:");
    for (size_t i = 0; i < count; i++)
        buf_printf(lines, "%s%" PRIu32 "=%" PRIu64 ",%" PRIu64 ",%" PRIu64,
                   i > 0 ? " " : "", lags[i].node, lags[i].entries,
                   lags[i].bytes, lags[i].ms);
    buf_printf(lines, "\r\n");
}

static void print_report(const struct watch *watch, struct buf *lines)
{
    struct server_peer nobody = {0};
    struct session_facts facts = frontend_facts(watch->frontend, &nobody);
    struct server_totals totals = server_totals(facts.server);
    uint64_t now_ns = clock_monotonic_ns();
    struct census census;

    census_take(facts.core, &census);
    session_status_lines(&facts, lines);
    buf_printf(lines, "version:%s\r\n", version_text);
    add_line(lines, "wall_ms", facts.wall_us / 1000);
    add_line(lines, "uptime_ms", (now_ns - facts.stats->begun_ns) / 1000000);
    add_line(lines, "keys", census.keys);
    add_line(lines, "max_memory_bytes", facts.max_memory);
    add_line(lines, "resident_bytes", info_resident_bytes());
    add_line(lines, "clients", facts.clients);
    add_line(lines, "max_clients", facts.max_clients);
    add_line(lines, "blocked_clients", census.blocked);
    add_line(lines, "connections_total", totals.opened);
    add_line(lines, "connections_refused_total", totals.turned_away);
    add_line(lines, "commands_total", facts.stats->commands);
    add_line(lines, "errors_total", facts.stats->errors);
    print_log(facts.core, lines);
    latency_print(&watch->commit, "commit", now_ns, lines);
    latency_print(&watch->flush, "flush", now_ns, lines);
    add_line(lines, "views_total", watch->told[EVENT_LEADER]);
    add_line(lines, "failovers_total", watch->told[EVENT_FAILOVER]);
    add_line(lines, "interruptions_total", watch->told[EVENT_INTERRUPTION]);
    if (watch->frontend->report_leases != NULL)
        watch->frontend->report_leases(facts.lease_context, lines);
}

static bool print_hashes(const struct watch *watch, uint64_t seq, bool must,
                         struct buf *lines)
{
    const struct summary *now = &watch->before;
    struct trail_point point;

    if ((now->applied_seq < seq || now->durable_seq < seq) &&
        now->leader != 0 && !must)
        return false;
    add_line(lines, "node", watch->ring->node);
    add_line(lines, "applied_seq", now->applied_seq);
    add_line(lines, "durable_seq", now->durable_seq);
    if (trail_find(watch->frontend->core, seq, &point))
        buf_printf(lines,
                   "log_hash:%016" PRIx64 "\r\nkeys_hash:%016" PRIx64 "\r\n",
                   point.log_hash, point.keys_hash);
    return true;
}

static bool on_question(void *context, struct survey_question question,
                        bool must, struct buf *text)
{
    const struct watch *watch = context;

    if (question.topic == TOPIC_HASHES)
        return print_hashes(watch, question.number, must, text);
    if (question.topic == TOPIC_REPORT)
        print_report(watch, text);
    if (question.topic == TOPIC_HISTORY)
        event_log_recent(watch->event_log, text);
    return true;
}

static void on_send(void *context, const void *bytes, size_t len)
{
    const struct watch *watch = context;

    ring_send_aside(watch->ring, bytes, len);
}

static void on_reply(void *context, uint64_t request, const struct buf *resp)
{
    const struct watch *watch = context;

    server_reply(watch->frontend->server, request, resp->data, resp->len);
}

/* A step of its own: a lazy replica applies in it, and replies are sent after it. */
static void on_timer(void *context)
{
    const struct watch *watch = context;
    struct core_event event = {.kind = CORE_SETTLE};

    watch->frontend->event(watch->frontend->context, &event);
}

static bool on_aside(void *context, struct core_member sender,
                     const uint8_t *bytes, size_t len)
{
    struct watch *watch = context;

    if (!survey_hear(&watch->survey, sender, bytes, len, clock_monotonic_ns()))
        return false;
    on_timer(watch);
    return true;
}

static void ask_all(struct watch *watch, uint64_t request,
                    const struct core_arg *argv, size_t argc, struct buf *reply)
{
    struct survey_question question = {0};
    int64_t seq = 0;

    if (argc == 3 && session_word(argv, argc, 2, "REPORT"))
        question.topic = TOPIC_REPORT;
    if (argc == 3 && session_word(argv, argc, 2, "HISTORY"))
        question.topic = TOPIC_HISTORY;
    if (argc == 4 && session_word(argv, argc, 2, "HASHES") &&
        session_number(&argv[3], &seq) && seq > 0)
        question = (struct survey_question){TOPIC_HASHES, (uint64_t)seq};
    if (question.topic == 0)
        reply_error(reply, "ERR HOTWARM SURVEY takes REPORT, HISTORY, or "
                           "HASHES and a sequence above 0");
    else if (!survey_ask(&watch->survey, request, question,
                         clock_monotonic_ns()))
        reply_error(reply,
                    "ERR too many surveys are under way: ask again later");
    else
        clock_timer_set(&watch->timer, clock_monotonic_ns());
}

static bool on_control(void *context, uint64_t request,
                       const struct core_arg *argv, size_t argc,
                       struct buf *reply)
{
    struct buf lines = {0};

    if (session_word(argv, argc, 1, "SURVEY")) {
        ask_all(context, request, argv, argc, reply);
        return true;
    }
    if (!session_word(argv, argc, 1, "REPORT"))
        return false;
    print_report(context, &lines);
    reply_bulk(reply, lines.data, lines.len);
    buf_free(&lines);
    return true;
}

/* ---- start and end ---- */

int watch_open(struct watch *watch, struct frontend *frontend,
               struct ring *ring)
{
    const struct options *options = frontend->options;
    /* Standalone, its messages are in the journal only if systemd has started it. */
    bool journal = journal_exists() &&
                   (!options->standalone || getenv("JOURNAL_STREAM") != NULL);

    watch->frontend = frontend;
    watch->ring = ring;
    watch->logs = !journal && !options->standalone;
    watch->timer = (struct clock_timer){.fire = on_timer, .context = watch};
    watch->outage =
        (struct outage){.mode = options->mode,
                        .node = ring->node,
                        .detection_ns = ring_patience_ns(ring) * 22 / 10,
                        .node_left = on_node_left,
                        .wrote = on_wrote,
                        .ended = on_outage,
                        .context = watch};
    watch->survey.calls =
        (struct survey_calls){on_question, on_send, on_reply, watch};
    watch->survey.self = (struct core_member){ring->node, (uint32_t)getpid()};
    frontend->control = on_control;
    frontend->control_context = watch;
    ring->aside = on_aside;
    ring->aside_context = watch;
    int rc = event_log_open(&watch->event_log, options->state_dir,
                            options->group, journal);
    if (rc == 0) {
        struct event event;

        event_make(&event, EVENT_STARTED,
                   "the replica has started, in version %s", version_text);
        tell(watch, &event);
    }
    return rc;
}

void watch_step(struct watch *watch, const struct core_event *event)
{
    struct summary now;

    if (event->kind == CORE_MEMBERS)
        watch->survey.members = event->u.members.count;
    if (event->kind == CORE_GONE ||
        (event->kind == CORE_CLIENT && event->u.client.hold))
        return; /* the core has not settled */
    uint64_t now_ns = clock_monotonic_ns();
    summary_take(watch->frontend->core, &now);
    /* Entries that were read from the disk wait for a leader, which is no latency. */
    if (now.leader != 0)
        latency_step(&watch->commit, now.last_seq, now.commit_seq, now_ns);
    latency_step(&watch->flush, now.op, now.stored_op, now_ns);
    outage_step(&watch->outage, &now, now_ns);
    tell_changes(watch, &now);
    watch->before = now;
    clock_timer_set(&watch->timer, survey_settle(&watch->survey, now_ns));
}

bool watch_listens(const struct watch *watch)
{
    for (size_t i = 0; i < watch->survey.owed_count; i++) {
        if (watch->survey.owed[i].question.topic == TOPIC_HASHES)
            return true;
    }
    return false;
}

void watch_failed(struct watch *watch, const char *what, const char *why)
{
    struct event event;

    if (watch->event_log == NULL)
        return;
    event_make(&event, EVENT_FAILED, "the daemon has ended: %s: %s", what, why);
    tell(watch, &event);
}

void watch_close(struct watch *watch)
{
    outage_close(&watch->outage);
    clock_timer_stop(&watch->timer);
    survey_close(&watch->survey);
    event_log_close(watch->event_log);
}
