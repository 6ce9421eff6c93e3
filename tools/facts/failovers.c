#include "tools/facts/failovers.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/event.h"
#include "lib/mem.h"
#include "tools/facts/ask.h"
#include "tools/facts/corosync.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"
#include "tools/facts/wording.h"
#include "tools/rules.h"

enum {
    SKEW_MS = 1000, /* by which an alert may seem to come after its failover */
    SAME_MS = 3600000, /* records of one failover are not further apart */
    NOTICED_MS =
        10000, /* for Pacemaker to act on a failure, beyond Corosync's time */
    USUAL_OF = 9
};

/* The position of an event in the lines. */
struct mark {
    uint64_t at_ms;
    size_t offset;
    enum event_kind kind;
};

struct reading {
    json_t *cluster, *history;
    const struct buf *lines;
    struct mark *marks; /* by time */
    size_t count;
};

static int by_time(const void *a, const void *b)
{
    const struct mark *left = a, *right = b;

    if (left->at_ms != right->at_ms)
        return left->at_ms < right->at_ms ? -1 : 1;
    return left->offset < right->offset ? -1 : 1;
}

static void sort_lines(struct reading *reading)
{
    struct event event;

    for (size_t at = 0, from = 0; event_parse(reading->lines, &at, &event);
         from = at) {
        if (reading->count % 1024 == 0)
            reading->marks = mem_realloc(reading->marks, reading->count + 1024,
                                         sizeof(struct mark));
        reading->marks[reading->count++] =
            (struct mark){event.at_ms, from, event.kind};
    }
    if (reading->count > 0)
        qsort(reading->marks, reading->count, sizeof(struct mark), by_time);
}

static void event_at(const struct reading *reading, size_t place,
                     struct event *event)
{
    size_t at = reading->marks[place].offset;

    event_parse(reading->lines, &at, event);
}

static bool has(const struct event *event, const char *field)
{
    return event_get(event, field)[0] != '\0';
}

static const char *node_in(const struct reading *reading,
                           const struct event *event, const char *field)
{
    uint64_t id = event_get_number(event, field);

    return id == 0 ? tree_get_text(reading->cluster, "local")
                   : cluster_node_name(reading->cluster, id);
}

static json_t *dated(uint64_t at_ms)
{
    json_t *item = json_object();
    time_t seconds = (time_t)(at_ms / 1000);
    char text[32] = "";
    struct tm local;

    if (localtime_r(&seconds, &local) != NULL)
        strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &local);
    tree_number(item, "at_ms", at_ms);
    tree_string(item, "time", text);
    return item;
}

/* ---- phases ---- */

static void add_phase(json_t *failover, uint64_t *reached_ms, const char *name,
                      const char *owner, uint64_t after_ms)
{
    json_t *phase = tree_append(failover, "phases");
    uint64_t took_ms = after_ms > *reached_ms ? after_ms - *reached_ms : 0;

    tree_string(phase, "name", name);
    tree_string(phase, "owner", owner);
    tree_number(phase, "after_ms", after_ms);
    tree_number(phase, "took_ms", took_ms);
    *reached_ms += took_ms;
}

/* When the node that the failover at `place` came from was fenced; up to `latest_ms`. */
static bool find_fencing(const struct reading *reading, size_t place,
                         const char *node, uint64_t latest_ms,
                         uint64_t *after_ms)
{
    uint64_t began_ms = reading->marks[place].at_ms;
    struct event event;

    for (; place < reading->count &&
           reading->marks[place].at_ms <= began_ms + latest_ms + SKEW_MS;
         place++) {
        if (reading->marks[place].kind != EVENT_FENCED)
            continue;
        event_at(reading, place, &event);
        *after_ms = event.at_ms - began_ms < latest_ms ? event.at_ms - began_ms
                                                       : latest_ms;
        if (strcmp(event_get(&event, "target"), node) == 0)
            return true;
    }
    return false;
}

static void add_phases(const struct reading *reading, size_t place,
                       const struct event *event, json_t *failover)
{
    bool node_lost = tree_is(failover, "cause", "node-lost");
    bool promoted = has(event, "promoted_ms"),
         asked = promoted && has(event, "asked_ms");
    uint64_t gap_ms = event_get_number(event, "gap_ms"), reached_ms = 0,
             fenced_ms;
    uint64_t decided_ms = asked ? event_get_number(event, "asked_ms") : gap_ms;
    uint64_t view_ms = promoted ? event_get_number(event, "view_ms") : gap_ms;
    bool view = !promoted || has(event, "view_ms");

    if (!tree_is(failover, "cause", "planned"))
        add_phase(failover, &reached_ms, "detected",
                  node_lost ? "corosync" : "hotwarm",
                  event_get_number(
                      event, has(event, "left_ms") ? "left_ms" : "noticed_ms"));
    if (node_lost &&
        find_fencing(reading, place, tree_get_text(failover, "from"),
                     decided_ms, &fenced_ms))
        add_phase(failover, &reached_ms, "fenced", "fencing", fenced_ms);
    if (view && view_ms <= decided_ms)
        add_phase(failover, &reached_ms, "view", "hotwarm", view_ms);
    if (asked)
        add_phase(failover, &reached_ms, "decided", "pacemaker", decided_ms);
    if (view && view_ms > decided_ms)
        add_phase(failover, &reached_ms, "view", "hotwarm", view_ms);
    if (promoted)
        add_phase(failover, &reached_ms, "promoted",
                  asked ? "hotwarm" : "pacemaker", gap_ms);
    if (has(event, "write_ms"))
        add_phase(failover, &reached_ms, "first-write", "clients",
                  event_get_number(event, "write_ms"));
}

/* ---- of a database ---- */

/* Whether the server that took over was started only after the last one had stopped. */
static bool is_restart(const struct reading *reading, size_t place,
                       const struct event *failover)
{
    uint64_t end_ms = failover->at_ms + event_get_number(failover, "gap_ms");
    struct event event;

    while (++place < reading->count && reading->marks[place].at_ms <= end_ms) {
        event_at(reading, place, &event);
        if (event.kind == EVENT_STARTED &&
            strcmp(event_get(&event, "host"), event_get(failover, "host")) == 0)
            return true;
    }
    return false;
}

/*
 * A failover is dated by the primary's last monitor, but a lost node served on
 * after that: until one detection time before Corosync missed it. Returns how
 * long that was.
 */
static uint64_t time_still_served_ms(const struct reading *reading,
                                     const struct event *event)
{
    uint64_t left_ms = event_get_number(event, "left_ms"),
             detection_ms = corosync_detection_ms(
                 json_object_get(reading->cluster, "corosync"));

    return strcmp(event_get(event, "cause"), "node-lost") == 0 &&
                   !has(event, "lease") && left_ms > detection_ms
               ? left_ms - detection_ms
               : 0;
}

/* A standby that wins the lease knows only that the primary is silent. Later events tell why. */
static const char *cause_of(const struct reading *reading, size_t place,
                            const struct event *failover)
{
    const char *cause = event_get(failover, "cause"),
               *old = event_get(failover, "old");
    uint64_t end_ms =
        failover->at_ms + NOTICED_MS +
        corosync_detection_ms(json_object_get(reading->cluster, "corosync"));
    struct event event;

    if (strcmp(cause, "silent") != 0 || !has(failover, "lease") ||
        has(failover, "stall"))
        return cause;
    while (++place < reading->count && reading->marks[place].at_ms <= end_ms) {
        event_at(reading, place, &event);
        if (event.kind == EVENT_NODE_LOST &&
            strcmp(event_get(&event, "target"), old) == 0)
            return "node-lost";
        if (strcmp(event_get(&event, "host"), old) == 0 &&
            !event_is_incident(event.kind))
            return event.kind == EVENT_FAILED ? "server-failed" : cause;
    }
    return cause;
}

/* How long before a failover's date its old primary had stopped serving, and had noticed that. */
struct lead {
    uint64_t stopped_ms, noticed_ms;
};

/*
 * A failover's date is too late if the old primary had stopped serving well
 * before its demotion, as when the voters were away. Its EVENT_CLOSED tells
 * since when.
 */
static struct lead find_lead(const struct reading *reading, size_t place,
                             const struct event *failover)
{
    const uint64_t at_ms = failover->at_ms,
                   end_ms = at_ms + event_get_number(failover, "gap_ms");
    size_t first = place;
    struct event event;

    while (first > 0 && reading->marks[first].kind != EVENT_PROMOTED)
        first--;
    for (size_t i = first;
         i < reading->count && reading->marks[i].at_ms <= end_ms + NOTICED_MS;
         i++) {
        if (reading->marks[i].kind != EVENT_CLOSED ||
            reading->marks[i].at_ms + NOTICED_MS < at_ms)
            continue;
        event_at(reading, i, &event);
        const uint64_t since_ms =
            event.at_ms - event_get_number(&event, "blocked_ms");

        if (has(&event, "blocked_ms") &&
            strcmp(event_get(&event, "host"), event_get(failover, "old")) ==
                0 &&
            since_ms >= reading->marks[first].at_ms &&
            since_ms + SKEW_MS < at_ms)
            return (struct lead){at_ms - since_ms,
                                 event.at_ms < at_ms ? at_ms - event.at_ms : 0};
    }
    return (struct lead){0, 0};
}

static void add_database_failover(const struct reading *reading, size_t place,
                                  const struct event *event)
{
    const char *cause = cause_of(reading, place, event);
    bool by_corosync = strcmp(cause, "node-lost") == 0 && !has(event, "lease");
    const struct {
        const char *field, *name, *owner;
    } phases[] = {{"left_ms", "detected", by_corosync ? "corosync" : "hotwarm"},
                  {"fenced_ms", "fenced", "fencing"},
                  {"demoted_ms", "demoted", "hotwarm"},
                  {"asked_ms", "decided", "pacemaker"},
                  {"gap_ms", "promoted", "hotwarm"}};
    uint64_t served_ms = time_still_served_ms(reading, event), reached_ms = 0;
    bool restart = is_restart(reading, place, event);
    /*
     * After such an outage, perhaps no node was running at all. What Pacemaker
     * saw later then tells nothing about the loss, so its phases are left out.
     */
    bool outage = restart && !has(event, "demoted_ms");

    if (restart && strcmp(cause, "planned") == 0)
        return;
    const struct lead lead = find_lead(reading, place, event);
    if (outage || lead.stopped_ms > 0)
        served_ms = 0;
    json_t *failover = dated(event->at_ms + served_ms - lead.stopped_ms);
    tree_number(failover, "seq", event_get_number(event, "seq"));
    tree_string(failover, "cause", cause);
    if (has(event, "stall"))
        tree_string(failover, "stall", event_get(event, "stall"));
    tree_string(failover, "from", event_get(event, "old"));
    tree_string(failover, "to", event_get(event, "host"));
    for (size_t i = 0; i < sizeof phases / sizeof phases[0]; i++) {
        uint64_t after_ms =
            lead.stopped_ms + event_get_number(event, phases[i].field);

        if (lead.noticed_ms > 0 && strcmp(phases[i].name, "detected") == 0)
            after_ms = lead.stopped_ms - lead.noticed_ms;
        if (outage && strcmp(phases[i].name, "decided") == 0)
            add_phase(failover, &reached_ms, "restarted", "nodes", after_ms);
        else if (outage ? strcmp(phases[i].name, "promoted") == 0
                        : has(event, phases[i].field))
            add_phase(failover, &reached_ms, phases[i].name, phases[i].owner,
                      after_ms > served_ms ? after_ms - served_ms : 0);
    }
    tree_number(failover, "gap_ms", reached_ms);
    json_array_append_new(tree_list(reading->history, "failovers"), failover);
}

/* ---- the lists ---- */

/* An older alert agent took these results of a monitor for failures. */
static bool is_false_alarm(const struct event *event)
{
    return event->kind == EVENT_ACTION_FAILED &&
           (wording_is_cancelled_action(event->text) ||
            lines_has_word("190 191", event_get(event, "code")));
}

static void add_failover(const struct reading *reading, size_t place,
                         const struct event *event)
{
    json_t *list = tree_list(reading->history, "failovers");
    uint64_t seq = event_get_number(event, "seq");

    for (size_t i = json_array_size(list); i-- > 0;) {
        const json_t *other = json_array_get(list, i);
        if (tree_get_number(other, "at_ms") + SAME_MS < event->at_ms)
            break;
        if (tree_get_number(other, "seq") != seq)
            continue;
        if (event_get_number(event, "node") != event_get_number(event, "to"))
            return;
        json_array_remove(list, i);
    }
    json_t *failover = dated(event->at_ms);
    tree_number(failover, "seq", seq);
    tree_string(failover, "cause", event_get(event, "cause"));
    tree_string(failover, "from", node_in(reading, event, "from"));
    tree_string(failover, "to", node_in(reading, event, "to"));
    tree_number(failover, "gap_ms", event_get_number(event, "gap_ms"));
    add_phases(reading, place, event, failover);
    json_array_append_new(list, failover);
}

static void add_event(const struct reading *reading, const struct event *event)
{
    json_t *list = tree_list(reading->history, "events"),
           *item = dated(event->at_ms);
    bool known = false;

    tree_string(item, "kind", event_kinds[event->kind].name);
    tree_string(item, "node",
                has(event, "host") ? event_get(event, "host")
                                   : node_in(reading, event, "node"));
    tree_string(item, "text", event->text);
    for (size_t i = json_array_size(list);
         i-- > 0 &&
         tree_get_number(json_array_get(list, i), "at_ms") == event->at_ms;)
        known |= json_equal(json_array_get(list, i), item) != 0;
    if (!known)
        json_array_append(list, item);
    if (!known && event_is_incident(event->kind))
        json_array_append(tree_list(reading->history, "incidents"), item);
    json_decref(item);
}

json_t *failovers_of_lines(json_t *cluster, const char *resource,
                           const struct buf *lines)
{
    struct reading reading = {
        .cluster = cluster, .history = json_object(), .lines = lines};
    struct event event;

    tree_number(reading.history, "until_ms", event_now_ms());
    tree_list(reading.history, "failovers");
    tree_list(reading.history, "events");
    sort_lines(&reading);
    for (size_t i = 0; i < reading.count; i++) {
        event_at(&reading, i, &event);
        if (is_false_alarm(&event) ||
            (has(&event, "resource") &&
             strcmp(event_get(&event, "resource"), resource) != 0))
            continue;
        /* Node events from before the group existed are not part of its history. */
        if (!tree_has(reading.history, "since_ms") && has(&event, "target"))
            continue;
        if (!tree_has(reading.history, "since_ms"))
            tree_number(reading.history, "since_ms", event.at_ms);
        add_event(&reading, &event);
        if (event.kind == EVENT_FAILOVER && has(&event, "old"))
            add_database_failover(&reading, i, &event);
        else if (event.kind == EVENT_FAILOVER)
            add_failover(&reading, i, &event);
    }
    free(reading.marks);
    return reading.history;
}

static void load(json_t *cluster, const char *path, struct buf *lines)
{
    int rc = event_load(path, lines);

    if (rc != 0 && rc != ENOENT)
        cluster_note(cluster, "The history %s cannot be read: %s.", path,
                     strerror(rc));
}

/* Returns the time of the first event; 0: there is none. */
static uint64_t load_database(const struct group *group,
                              const struct call *call, struct buf *lines)
{
    struct event first;
    size_t at = 0;

    if (!group->indirect && !reports_read_events(group, call->run_dir, lines))
        cluster_note(group->cluster,
                     "The events of %s cannot be read from its replica group.",
                     group->name);
    return event_parse(lines, &at, &first) ? first.at_ms : 0;
}

json_t *failovers_read(const struct group *group, const struct call *call)
{
    const json_t *local = tree_find(group->tree, "members", "node",
                                    tree_get_text(group->cluster, "local"));
    struct buf lines = {0};
    char path[PATH_MAX];
    uint64_t since_ms = 0;

    snprintf(path, sizeof path, "%s/" EVENT_REPLICA_FILE, group->state_dir);
    if (group->replicated && !rules_match(local, MEMBER_DISK_STUCK))
        load(group->cluster, path, &lines);
    if (json_array_size(group->reports) > 0)
        ask_history(call->run_dir, group->name, &lines);
    if (cluster_is_database(group->resource))
        since_ms = load_database(group, call, &lines);
    if (group->resource != NULL)
        load(group->cluster, EVENT_ALERT_FILE, &lines);
    json_t *history = failovers_of_lines(
        group->cluster, tree_get_text(group->resource, "name"), &lines);
    buf_free(&lines);
    /*
     * A database's history begins with its agents' first event. Alerts may be
     * older, but record no failovers, so that time would wrongly look free of
     * them.
     */
    if (since_ms != 0)
        tree_number(history, "since_ms", since_ms);
    else if (cluster_is_database(group->resource))
        json_object_del(history, "since_ms");
    if (tree_has(history, "since_ms")) {
        json_t *first = dated(tree_get_number(history, "since_ms"));
        tree_string(history, "since", tree_get_text(first, "time"));
        json_decref(first);
    }
    return history;
}

bool failovers_usual_gap(const json_t *history, const char *cause,
                         uint64_t *gap_ms)
{
    const json_t *list = json_object_get(history, "failovers");
    uint64_t gaps[USUAL_OF] = {0};
    size_t count = 0;

    for (size_t i = json_array_size(list); i-- > 0 && count < USUAL_OF;) {
        const json_t *failover = json_array_get(list, i);
        if (!tree_is(failover, "cause", cause))
            continue;
        size_t at = count++;
        for (; at > 0 && gaps[at - 1] > tree_get_number(failover, "gap_ms");
             at--)
            gaps[at] = gaps[at - 1];
        gaps[at] = tree_get_number(failover, "gap_ms");
    }
    *gap_ms = gaps[count / 2];
    return count > 0;
}

const char *failovers_cause(const json_t *failover)
{
    if (tree_has(failover, "stall"))
        return tree_is(failover, "stall", "disk") ? "had a stalled disk"
               : tree_is(failover, "stall", "link")
                   ? "lost its link to the clients"
                   : "had a server that hung";
    return tree_is(failover, "cause", "node-lost")       ? "was lost"
           : tree_is(failover, "cause", "daemon-ended")  ? "lost its daemon"
           : tree_is(failover, "cause", "server-failed") ? "lost its server"
           : tree_is(failover, "cause", "silent")        ? "stopped responding"
                                                         : "handed over";
}
