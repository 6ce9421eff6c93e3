#include "agents/database/node/events.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/runtime/incident.h"
#include "lib/event.h"

#define NO_CAUSE "-"

enum {
    NOTE_MS = 1000, /* clients may be waiting for the action */
    SURPLUS = 50    /* so that most events need only one write */
};

/* Times are since 1970; 0: it has not happened. */
struct heard {
    uint64_t term, at_ms, left_ms, demoted_ms, asked_ms;
    char cause[32], node[RECORD_NAME_BYTES];
    /* An older agent leaves these out. */
    unsigned flags;
    char stall[16];
};

enum {
    BY_LEASE =
        1,    /* a standby has noticed the failure by the end of the lease */
    AHEAD = 2 /* the last attempt to promote was not Pacemaker's */
};

/* It has a connection of its own, so that the action's own stays open, and keeps its deadline. */
struct note {
    const struct action *action;
    enum failover_result result;
    uint64_t now_ms;
    struct record_store_conn store;
    struct record record;
    struct heard heard;
};

static bool is(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/* --- the replica group --- */

static bool read_heard(struct note *note)
{
    struct heard *heard = &note->heard;
    const char *key = GROUP_KEY(&note->store, HEARD_KEY, NULL);

    if (sscanf(record_store_text(GROUP_ASK(&note->store, "GET", key)),
               "%" SCNu64 " %" SCNu64 " %" SCNu64 " %" SCNu64 " %" SCNu64
               " %31s %127s %u %15s",
               &heard->term, &heard->at_ms, &heard->left_ms, &heard->demoted_ms,
               &heard->asked_ms, heard->cause, heard->node, &heard->flags,
               heard->stall) < 7)
        *heard = (struct heard){.cause = NO_CAUSE};
    return note->store.ctl != NULL;
}

static void write_heard(struct note *note, const struct heard *heard)
{
    char text[sizeof *heard + 128];

    snprintf(text, sizeof text,
             "%" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64
             " %s %s %u %s",
             heard->term, heard->at_ms, heard->left_ms, heard->demoted_ms,
             heard->asked_ms, heard->cause, heard->node, heard->flags,
             heard->stall);
    GROUP_ASK(&note->store, "SET", GROUP_KEY(&note->store, HEARD_KEY, NULL),
              text);
}

static void append(struct note *note, struct event *event, uint64_t at_ms)
{
    struct record_store_conn *store = &note->store;
    const char *key = GROUP_KEY(store, EVENTS_KEY, NULL);
    char first[16];
    struct buf line = {0};

    snprintf(first, sizeof first, "-%d", EVENTS_KEPT);
    event->at_ms = at_ms;
    event_add(event, "host", note->action->self);
    event_print(event, &line);
    if (record_store_number(GROUP_ASK(store, "RPUSH", key, buf_text(&line))) >
        EVENTS_KEPT + SURPLUS)
        GROUP_ASK(store, "LTRIM", key, first, "-1");
    buf_free(&line);
}

/* A group that has failed in this action is not waited for again. The next monitor then notes the
 * new primary. */
static void take_note(struct action *action, enum failover_result result,
                      void (*step)(struct note *note))
{
    struct note note = {.action = action,
                        .result = result,
                        .now_ms = event_now_ms(),
                        .store = action->store};

    note.store.ctl = NULL;
    note.store.reply = NULL;
    note.store.deadline_ms =
        budget_soon_ms(action->ocf, BUDGET_PUBLISH, NOTE_MS);
    if (note.store.why[0] != '\0' ||
        ocf_now_ms() >= budget_action_ms(action->ocf, BUDGET_STOP))
        return;
    if (record_store_group.read(&note.store, &note.record) == 0 &&
        read_heard(&note))
        step(&note);
    if (note.store.ctl == NULL)
        snprintf(action->store.why, sizeof action->store.why,
                 "the replica group has not stored an event in time");
    record_store_close(&note.store);
}

/* --- a failover --- */

static bool parse_stall(const char *text, struct heard *heard)
{
    return sscanf(text, "%15s %" SCNu64, heard->stall, &heard->at_ms) == 2;
}

/* If that primary stalls now, it last took writes when the stall began. */
static bool take_stall(struct note *note, struct heard *heard)
{
    const char *key = GROUP_KEY(&note->store, STALL_KEY, heard->node);

    return parse_stall(record_store_text(GROUP_ASK(&note->store, "GET", key)),
                       heard);
}

/* 0: unknown, as in an action of Pacemaker. */
static uint64_t last_renewal_ms(const struct action *action)
{
    return action->heard_ms != 0
               ? event_now_ms() - (ocf_now_ms() - action->heard_ms)
               : 0;
}

/* What the first node that tries to take over knows of a failure. */
static void date_failure(struct note *note)
{
    const struct failover *failover = &note->action->failover;
    struct heard *heard = &note->heard;
    uint64_t renewed_ms = last_renewal_ms(note->action);

    if (is(heard->cause, NO_CAUSE)) {
        /*
         * The last renewal that this voter saw dates the failure only if it is
         * later than the primary's last monitor. The primary may have lost only
         * this voter, long before it failed.
         */
        if (!parse_stall(note->action->claimed_stall, heard) &&
            !take_stall(note, heard) && renewed_ms > heard->at_ms) {
            heard->at_ms = renewed_ms;
            heard->stall[0] = '\0';
        }
        snprintf(
            heard->cause, sizeof heard->cause, "%s",
            heard->stall[0] != '\0' ||
                    failover->is_online(failover->online_context, heard->node)
                ? "silent"
                : "node-lost");
    } else if (renewed_ms != 0 && renewed_ms < heard->at_ms) {
        heard->at_ms = renewed_ms;
    }
    if (renewed_ms != 0)
        heard->flags |= BY_LEASE;
    if (failover->mode.goes_ahead && heard->left_ms == 0)
        heard->left_ms = failover->now_ms;
}

/*
 * Reads the times of the loss and the fencing from this node's file of the
 * alert agent. Returns when the old primary was fenced, or 0.
 */
static uint64_t take_alerts(struct heard *heard)
{
    uint64_t fenced_ms = 0;
    struct buf lines = {0};
    struct event event;

    event_load(EVENT_ALERT_FILE, &lines);
    for (size_t at = 0; event_parse(&lines, &at, &event);) {
        if (event.at_ms < heard->at_ms || event.at_ms > heard->asked_ms ||
            !is(event_get(&event, "target"), heard->node))
            continue;
        if (event.kind == EVENT_NODE_LOST && heard->left_ms == 0) {
            heard->left_ms = event.at_ms;
            if (heard->stall[0] == '\0')
                snprintf(heard->cause, sizeof heard->cause, "node-lost");
        }
        if (event.kind == EVENT_FENCED && fenced_ms == 0)
            fenced_ms = event.at_ms;
    }
    buf_free(&lines);
    return fenced_ms;
}

/*
 * The clock of the last primary may be ahead, so a time before the event's
 * beginning counts as 0.
 */
static void add_time(struct event *event, const char *name, uint64_t at_ms)
{
    if (at_ms != 0)
        event_add_number(event, name,
                         at_ms > event->at_ms ? at_ms - event->at_ms : 0);
}

static void append_failover(struct note *note)
{
    struct heard *last = &note->heard;
    uint64_t fenced_ms = last->demoted_ms == 0 ? take_alerts(last) : 0;
    struct event event;

    event_make(
        &event, EVENT_FAILOVER,
        "%s was last seen taking writes, before this node took over (%s)",
        last->node, last->cause);
    event.at_ms = last->at_ms < last->asked_ms ? last->at_ms : last->asked_ms;
    event_add(&event, "cause", last->cause);
    event_add(&event, "old", last->node);
    event_add_number(&event, "seq", note->record.term);
    if (last->stall[0] != '\0')
        event_add(&event, "stall", last->stall);
    if ((last->flags & BY_LEASE) != 0)
        event_add_number(&event, "lease", 1);
    add_time(&event, "left_ms", last->left_ms);
    add_time(&event, "fenced_ms", fenced_ms);
    add_time(&event, "demoted_ms", last->demoted_ms);
    if ((last->flags & AHEAD) == 0)
        add_time(&event, "asked_ms", last->asked_ms);
    add_time(&event, "gap_ms", note->now_ms);
    append(note, &event, event.at_ms);
}

/* --- steps --- */

static void started(struct note *note)
{
    struct event event;

    event_make(&event, EVENT_STARTED, "the server has started");
    append(note, &event, note->now_ms);
}

static void asked(struct note *note)
{
    const struct failover *failover = &note->action->failover;
    struct heard *heard = &note->heard;
    uint64_t term = note->record.term;
    /*
     * If none of these holds, another primary has served since `heard` was
     * written, and has left no times. A failover cannot be dated then.
     */
    bool follows =
        term == heard->term || heard->asked_ms != 0 ||
        (term == heard->term + 1 && is(note->record.primary, failover->self));
    const struct record_node *last = record_get(&note->record, heard->node);

    /*
     * A primary that has reported its position, but has noted no cause, may
     * have been demoted while the group took no notes. Leave that move out,
     * rather than call it a failure.
     */
    if (last == NULL || !follows ||
        (is(heard->cause, NO_CAUSE) && !note->action->claims && last->final &&
         last->term >= heard->term))
        return;
    if (heard->asked_ms == 0 && !is(heard->cause, "planned"))
        date_failure(note);
    heard->flags =
        (heard->flags & BY_LEASE) | (failover->mode.goes_ahead ? AHEAD : 0);
    heard->asked_ms = failover->now_ms;
    write_heard(note, heard);
}

static void serves(struct note *note)
{
    struct heard now = {
        .term = note->record.term, .at_ms = note->now_ms, .cause = NO_CAUSE};
    struct event event;

    if (!is(note->record.primary, note->action->self))
        return;
    snprintf(now.node, sizeof now.node, "%s", note->record.primary);
    /*
     * Keep the beginning of a stall in HEARD_KEY, because STALL_KEY expires
     * while this node is being fenced.
     */
    if (note->heard.term == now.term)
        take_stall(note, &now);
    write_heard(note, &now);
    if (note->heard.term == now.term)
        return;
    if (note->heard.asked_ms != 0)
        append_failover(note);
    event_make(&event, EVENT_PROMOTED, "it is the primary, in term %" PRIu64,
               now.term);
    append(note, &event, now.at_ms);
}

/*
 * Notes why the primary's service ended, unless a cause is noted already.
 * False: this node is not the last primary, or its end is known. The end of a
 * server that hangs is dated by its last monitor.
 */
static bool set_cause(struct note *note)
{
    struct heard *heard = &note->heard;
    uint64_t began_ms = note->action->failover.now_ms;
    bool broken = note->result == FAILOVER_FAILED,
         hung = note->result == FAILOVER_BUSY;

    if (heard->term != note->record.term ||
        !is(heard->node, note->action->self) || heard->demoted_ms != 0 ||
        heard->asked_ms != 0)
        return false;
    /*
     * A successor is about to write HEARD_KEY, and a write from here could
     * overwrite its times.
     */
    if ((broken || hung) && *record_successor(&note->record) != '\0')
        return false;
    if (!is(heard->cause, NO_CAUSE))
        return true;
    if (take_stall(note, heard))
        hung = true;
    else if (!broken && !hung)
        heard->stall[0] = '\0';
    else
        hung = hung || heard->stall[0] != '\0';
    snprintf(heard->cause, sizeof heard->cause, "%s",
             hung     ? "silent"
             : broken ? "server-failed"
                      : "planned");
    if (!hung)
        heard->at_ms = began_ms;
    if (broken || hung)
        heard->left_ms = began_ms;
    return true;
}

static void failed(struct note *note)
{
    if (set_cause(note))
        write_heard(note, &note->heard);
}

/*
 * Notes the end of a primary's server whose failover is in the history already.
 * A standby can take over before the primary's node has run any action.
 */
static void append_late_exit(struct note *note)
{
    const struct record_node *own =
        record_get(&note->record, note->action->self);
    struct event event;

    if (note->result != FAILOVER_FAILED || own == NULL || own->final ||
        own->member || own->delay_s > 0 || note->heard.demoted_ms != 0)
        return;
    event_make(&event, EVENT_FAILED, "the server has ended");
    append(note, &event, note->now_ms);
}

static void demoted(struct note *note)
{
    struct event event;

    if (!set_cause(note)) {
        append_late_exit(note);
        return;
    }
    note->heard.demoted_ms = note->now_ms;
    write_heard(note, &note->heard);
    event_make(&event, EVENT_DEMOTED, "it is no longer the primary");
    append(note, &event, note->now_ms);
}

/* The tool shows an event once, however often it was stored. */
static void store_incidents(struct note *note)
{
    struct buf lines = {0};
    struct event event;

    incident_load(note->action->ocf, &lines);
    for (size_t at = 0; event_parse(&lines, &at, &event);)
        append(note, &event, event.at_ms);
    if (note->store.ctl != NULL && note->store.reply != NULL)
        incident_forget(note->action->ocf);
    buf_free(&lines);
}

void events_store_incidents(struct action *action)
{
    struct buf lines = {0};

    if (incident_load(action->ocf, &lines))
        take_note(action, FAILOVER_DONE, store_incidents);
    buf_free(&lines);
}

void events_note_start(struct action *action)
{
    take_note(action, FAILOVER_DONE, started);
}

void events_note_claim(struct action *action, const char *primary, bool stalls)
{
    struct record_store_conn *store = &action->store;

    action->claims = true;
    if (stalls)
        snprintf(action->claimed_stall, sizeof action->claimed_stall, "%s",
                 record_store_text(GROUP_ASK(
                     store, "GET", GROUP_KEY(store, STALL_KEY, primary))));
}

void events_note_promotion(struct action *action)
{
    take_note(action, FAILOVER_DONE, asked);
}

void events_note_primary(struct action *action, enum failover_result result)
{
    if (result == FAILOVER_DONE || result == FAILOVER_FAILED)
        take_note(action, result, result == FAILOVER_DONE ? serves : failed);
}

void events_note_demotion(struct action *action, enum failover_result result)
{
    take_note(action, result, demoted);
}
