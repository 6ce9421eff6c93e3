#include "daemon/core/forward.h"

#include <string.h>

#include "daemon/core/blocked.h"
#include "daemon/core/expiry.h"
#include "daemon/core/held.h"
#include "daemon/core/intake.h"
#include "daemon/core/lead.h"
#include "daemon/core/order.h"
#include "daemon/core/pending.h"
#include "daemon/core/replicate.h"

static const char UNKNOWN_OUTCOME[] =
    "-UNKNOWN the outcome of this write cannot be told\r\n";
static const char NOT_DONE[] =
    "-CLUSTERDOWN no leader took this write in time; it was not done\r\n";
static const char NO_QUORUM[] =
    "-CLUSTERDOWN this node has no quorum; this write was not done\r\n";

enum { FORWARD_ITEM_SIZE = 13 }; /* a FORWARD item without its payload */

/* ---- out ---- */

void forward_rewind(struct core *core)
{
    core->forward.next_number = pending_first(core);
    core->forward.flight = false;
}

static void forward_count_again(struct core *core, uint64_t number)
{
    if (number <= core->forward.sent_number)
        core->counters.reproposals++;
    else
        core->forward.sent_number = number;
}

/* LEADER: our own writes go straight into the log. */
static void forward_propose(struct core *core)
{
    struct forward *forward = &core->forward;

    while (lead_takes(core) &&
           forward->next_number <= core->pending.last_number) {
        struct pending *pending = pending_at(core, forward->next_number);
        struct entry entry = {
            .kind = pending->kind,
            .origin = core->uuid,
            .run = core->run,
            .number = pending->number,
            .token = pending->token,
            .payload = pending->payload,
            .length = (uint32_t)pending->length,
        };
        forward->next_number++;
        if (sessions_judge(&core->replicate.tail, &core->uuid, core->run,
                           pending->number) != SESSION_NEXT)
            continue;
        forward_count_again(core, pending->number);
        replicate_propose(core, &entry);
    }
}

/* A leader that hands over or changes the voters takes nothing for a moment;
 * soon after, what it passed over has to come again. */
static uint64_t forward_retry_ns(const struct core *core)
{
    return core->options.leader_timeout_ns / 4;
}

/* The first one that the leader is not known to have. */
static uint64_t forward_oldest(const struct core *core)
{
    uint64_t first = pending_first(core);

    return core->replicate.own_number >= first ? core->replicate.own_number + 1
                                               : first;
}

static bool forward_has_room(const struct core *core)
{
    uint64_t oldest = forward_oldest(core);

    return oldest >= core->forward.next_number ||
           core->forward.sent_bytes - pending_at(core, oldest)->sent_at <
               FORWARD_WINDOW * core->options.batch_bytes;
}

static void forward_send(struct core *core)
{
    struct forward *forward = &core->forward;
    struct message message = core_message(core, WIRE_FORWARD, core->view.epoch);
    struct buf body = {0};

    message.number = forward->next_number;
    while (forward->next_number <= core->pending.last_number) {
        struct pending *pending = pending_at(core, forward->next_number);
        if (body.len > 0 && body.len + FORWARD_ITEM_SIZE + pending->length >
                                core->options.batch_bytes)
            break;
        pending->sent_at = forward->sent_bytes + body.len;
        buf_u8(&body, (uint8_t)pending->kind);
        buf_u64(&body, pending->token);
        buf_blob(&body, pending->payload, pending->length);
        forward_count_again(core, pending->number);
        forward->next_number++;
        message.count++;
    }
    message.body = body.data;
    message.body_len = body.len;
    core_multicast(core, &message);
    forward->flight = true;
    forward->sent_bytes += body.len;
    if (message.number <= forward_oldest(core))
        forward->retry_ns = core->now_ns + forward_retry_ns(core);
    buf_free(&body);
}

static bool forward_carries(uint8_t kind)
{
    return kind == ENTRY_NOOP || kind == ENTRY_WRITE || kind == ENTRY_PROMOTE ||
           kind == ENTRY_DEMOTE || kind == ENTRY_PART || kind == ENTRY_REST;
}

void forward_on_forward(struct core *core, const struct message *message)
{
    struct cursor cursor = cursor_make(message->body, message->body_len);
    struct entry entry = {.origin = message->sender, .run = message->run};
    const struct peer *sender = peers_find(&core->peers, &message->sender);

    if (core_is_me(core, &message->sender)) {
        core->forward.flight = false;
        return;
    }
    if (message->epoch != core->view.epoch)
        return;
    for (uint32_t i = 0; i < message->count && lead_takes(core); i++) {
        size_t length = 0;
        uint8_t kind = cursor_u8(&cursor);
        entry.token = cursor_u64(&cursor);
        entry.payload = cursor_blob(&cursor, &length);
        if (cursor.bad || !forward_carries(kind))
            return;
        /* It would be revoked at once, and renewed at once. */
        if (kind == ENTRY_PROMOTE && core->options.mode == CORE_HOT &&
            (sender == NULL || !sender->present))
            return;
        entry.kind = (enum entry_kind)kind;
        entry.length = (uint32_t)length;
        entry.number = message->number + i;
        enum session_verdict verdict = sessions_judge(
            &core->replicate.tail, &entry.origin, entry.run, entry.number);
        if (verdict == SESSION_NEXT)
            replicate_propose(core, &entry);
        else if (verdict == SESSION_OLD)
            core->counters.duplicates++;
    }
}

/* ---- answers ---- */

static void forward_answer(struct core *core, struct pending *pending,
                           enum outcome outcome, uint64_t seq, const void *text,
                           size_t len)
{
    core_reply(core, pending->request, outcome, seq, text, len);
    pending->answered = true;
    order_answered(core, pending->line);
    if (pending->waiter != NULL)
        blocked_drop(core, pending->waiter);
}

/* What becomes of the client of our entry that was just applied. */
static void forward_on_ours(struct core *core, const struct entry *entry,
                            enum outcome outcome, const struct buf *reply)
{
    struct pending ours = {0};
    bool told = false;

    while (core->pending.count > 0 && pending_first(core) <= entry->number) {
        struct pending *pending = pending_at(core, pending_first(core));
        if (!pending->answered && pending->number == entry->number) {
            told = outcome != OUTCOME_NOTHING &&
                   !blocked_misses(core, pending->waiter, reply);
            ours = *pending;
            if (!told)
                blocked_again(core, pending->waiter);
            else if (pending->waiter != NULL)
                blocked_drop(core, pending->waiter);
        }
        pending_pop(core);
    }
    uint64_t until = blocked_follow(core);
    if (told)
        held_reply(core, &ours, outcome, until != 0 ? until : ours.until,
                   reply);
}

void forward_on_applied(struct core *core, const struct entry *entry,
                        enum outcome outcome, const struct buf *reply)
{
    if (entry->run != core->run || entry->number == 0 ||
        !core_is_me(core, &entry->origin)) {
        blocked_follow(core);
        return;
    }
    const struct pending *pending = pending_of(core, entry);
    if (pending != NULL && pending->came_ns != 0)
        expiry_on_own(core, entry, pending->came_ns);
    forward_on_ours(core, entry, outcome, reply);
    held_on_applied(core);
}

/* The end of an unanswered one: what was never said by this run was not done. */
static void forward_give_up(struct core *core, struct pending *pending)
{
    if (pending->answered)
        return;
    order_refuse(core, pending);
    if (pending->number > core->forward.sent_number) {
        const char *text = core->quorate ? NOT_DONE : NO_QUORUM;
        forward_answer(core, pending, OUTCOME_REFUSED, 0, text, strlen(text));
        return;
    }
    forward_answer(core, pending, OUTCOME_UNKNOWN, 0, UNKNOWN_OUTCOME,
                   sizeof(UNKNOWN_OUTCOME) - 1);
    core->counters.unknown++;
}

void forward_on_installed(struct core *core)
{
    uint64_t last =
        sessions_last(&core->machine.sessions, &core->uuid, core->run);

    while (core->pending.count > 0 && pending_first(core) <= last) {
        struct pending *pending = pending_at(core, pending_first(core));
        forward_give_up(core, pending);
        pending_pop(core);
    }
    forward_rewind(core);
}

static bool pending_is_late(const struct core *core,
                            const struct pending *pending)
{
    return core->now_ns >= pending->deadline_ns;
}

/* Has it parts before it? */
static bool pending_goes_on(const struct pending *pending)
{
    struct cursor cursor = cursor_make(pending->payload, pending->length);

    return (pending->kind == ENTRY_PART || pending->kind == ENTRY_REST) &&
           cursor_u32(&cursor) != 0;
}

/* Those never sent leave no trace: what came after them takes their numbers. If the
 * first parts of a write are gone and nothing comes after them, an empty entry ends
 * it: else all replicas would keep them. */
static void forward_drop_unsent(struct core *core)
{
    uint64_t first = pending_first(core);
    uint64_t unsent = core->forward.sent_number + 1;
    uint64_t from = unsent > first ? unsent : first;
    const struct pending *next = pending_at(core, from);
    bool is_cut =
        next != NULL && pending_is_late(core, next) && pending_goes_on(next);

    for (uint64_t number = from; number <= core->pending.last_number;
         number++) {
        struct pending *pending = pending_at(core, number);
        if (!pending_is_late(core, pending))
            continue;
        forward_give_up(core, pending);
        pending->dropped = true;
    }
    pending_close_up(core, from);
    if (core->forward.next_number > core->pending.last_number + 1)
        core->forward.next_number = core->pending.last_number + 1;
    if (is_cut && core->pending.last_number < from)
        intake_office(core, ENTRY_NOOP, &(struct buf){0});
}

void forward_time_out(struct core *core)
{
    struct forward *forward = &core->forward;

    if (forward->timed_number < pending_first(core))
        forward->timed_number = pending_first(core);
    while (forward->timed_number <= core->pending.last_number) {
        struct pending *pending = pending_at(core, forward->timed_number);
        if (pending->deadline_ns != STATE_NEVER) {
            if (!pending_is_late(core, pending))
                return;
            if (pending->number > forward->sent_number) {
                forward_drop_unsent(core);
                continue;
            }
            forward_give_up(core, pending);
            pending_empty(pending);
        }
        forward->timed_number++;
    }
}

void forward_end(struct core *core)
{
    for (uint64_t number = pending_first(core);
         number <= core->pending.last_number; number++)
        forward_give_up(core, pending_at(core, number));
    pending_end(core);
    memset(&core->forward, 0, sizeof(core->forward));
    core->forward.next_number = 1;
}

void forward_on_rerouted(struct core *core)
{
    core->forward.retry_ns = core->now_ns;
}

/* What was sent and did not come back in an APPEND goes out again. */
static void forward_retry(struct core *core)
{
    struct forward *forward = &core->forward;
    uint64_t oldest = forward_oldest(core);

    if (oldest != forward->awaited) {
        forward->awaited = oldest;
        forward->retry_ns = core->now_ns + forward_retry_ns(core);
    }
    if (core->now_ns < forward->retry_ns)
        return;
    if (oldest < forward->next_number)
        forward->next_number = oldest;
    forward->flight = false;
    forward->retry_ns = core->now_ns + forward_retry_ns(core);
}

void forward_settle(struct core *core)
{
    struct forward *forward = &core->forward;

    if (forward->next_number < pending_first(core))
        forward->next_number = pending_first(core);
    if (core->pending.count == 0)
        forward->awaited = pending_first(core);
    /* Without quorum nothing can be committed. What has not left stays here, so
     * that its end can be told. */
    if (core->pending.count == 0 || !core->quorate)
        return;
    if (core->role == CORE_ROLE_LEADER)
        forward_propose(core);
    if (core->role != CORE_ROLE_FOLLOWER)
        return;
    forward_retry(core);
    if (!forward->flight && forward->next_number <= core->pending.last_number &&
        forward_has_room(core))
        forward_send(core);
}

uint64_t forward_deadline(const struct core *core)
{
    const struct forward *forward = &core->forward;
    uint64_t deadline = STATE_NEVER;

    if (core->pending.count == 0)
        return STATE_NEVER;
    if (core->role == CORE_ROLE_FOLLOWER && core->quorate)
        deadline = forward->retry_ns < deadline ? forward->retry_ns : deadline;
    const struct pending *pending = pending_at(core, forward->timed_number);
    if (pending != NULL && pending->deadline_ns < deadline)
        deadline = pending->deadline_ns;
    return deadline;
}
