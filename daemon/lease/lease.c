#include "daemon/lease/lease.h"

#include <stdio.h>
#include <string.h>

enum {
    WORD_KIND = 'G',
    WORD_VERSION = 1,
    ASKS = 0,
    AGREES = 1,
    RELEASES = 2,
    LATELY_MS = 2000,
    DENIED_MS = 1000,
    TIE_MS = 3 * LEASE_REPEAT_MS,
    OVERDUE_MS = 200 /* after the time that was asked for */
};

/* --- promises --- */

/* NULL: the table is full. */
static struct lease_name *find(struct lease *lease, const char *name,
                               uint64_t now_ms)
{
    struct lease_name *unused = NULL;

    for (size_t i = 0; i < LEASE_NAMES; i++) {
        struct lease_name *row = &lease->names[i];

        if (strcmp(row->name, name) == 0)
            return row;
        if (unused == NULL && !row->pending && row->promised_until_ms <= now_ms)
            unused = row;
    }
    if (unused != NULL) {
        *unused = (struct lease_name){.pending = false};
        snprintf(unused->name, sizeof unused->name, "%s", name);
    }
    return unused;
}

/* How long this voter cannot back `node`; 0: it can. */
static uint64_t bound_ms(const struct lease *lease,
                         const struct lease_name *row, uint32_t node,
                         uint64_t now_ms)
{
    uint64_t until_ms = lease->started_ms + LEASE_MAX_MS;

    if (row->promised_to != node && row->promised_until_ms > until_ms)
        until_ms = row->promised_until_ms;
    return until_ms > now_ms ? until_ms - now_ms : 0;
}

static void promise(struct lease_name *row, uint32_t node, uint64_t id,
                    uint64_t until_ms)
{
    if (row->promised_to != node || row->promised_id < id)
        row->promised_id = id;
    if ((row->promised_to != node && row->promised_to != 0) ||
        row->promised_since > id)
        row->promised_since = id;
    row->promised_to = node;
    if (row->promised_until_ms < until_ms)
        row->promised_until_ms = until_ms;
}

/* A release that a later request has overtaken is void. */
static void end_promise(struct lease_name *row, uint32_t node, uint64_t id)
{
    if (row->promised_to == node && row->promised_id <= id)
        row->promised_until_ms = 0;
}

static void begin_message(struct buf *message, uint8_t type, uint64_t id)
{
    buf_u8(message, WORD_KIND);
    buf_u8(message, WORD_VERSION);
    buf_u8(message, type);
    buf_u64(message, id);
}

/* Two nodes that ask at once would otherwise back each other, and both wait for a whole lease. */
static bool wins_tie(const struct lease *lease, const struct lease_name *row,
                     uint32_t rival, uint64_t now_ms)
{
    return row->pending && row->sent_ms != 0 &&
           now_ms - row->asked_ms < TIE_MS && lease->self < rival;
}

static void on_request(struct lease *lease, uint32_t sender, uint8_t type,
                       uint64_t id, struct cursor *cursor, uint64_t now_ms)
{
    char name[LEASE_NAME_BYTES] = "";
    uint32_t ms = cursor_u32(cursor);
    size_t len = 0;
    const uint8_t *text = cursor_blob(cursor, &len);
    struct buf message = {0};
    struct lease_name *row;

    if (text == NULL || len == 0 || len >= sizeof name || ms > LEASE_MAX_MS)
        return;
    memcpy(name, text, len);
    row = find(lease, name, now_ms);
    if (row == NULL || bound_ms(lease, row, sender, now_ms) > 0)
        return;
    if (type == RELEASES) {
        end_promise(row, sender, id);
        return;
    }
    if (wins_tie(lease, row, sender, now_ms))
        return;
    /* A sender that has restarted numbers its requests from 1 again. */
    if (row->promised_until_ms <= now_ms)
        row->promised_id = 0;
    promise(row, sender, id, now_ms + ms);
    begin_message(&message, AGREES, id);
    buf_u64(&message, row->promised_since);
    lease->calls.send(lease->calls.context, sender, message.data, message.len);
    buf_free(&message);
}

/* --- voters that do not answer --- */

static void expect_answer(struct lease *lease, uint32_t node, uint64_t due_ms)
{
    struct lease_debt *oldest = &lease->debts[0];

    for (size_t i = 0; i < LEASE_DEBTS; i++) {
        if (lease->debts[i].node == node)
            return;
        if (lease->debts[i].due_ms < oldest->due_ms)
            oldest = &lease->debts[i];
    }
    *oldest = (struct lease_debt){node, due_ms};
}

static void note_heard(struct lease *lease, uint32_t node)
{
    for (size_t i = 0; i < LEASE_DEBTS; i++) {
        if (lease->debts[i].node == node)
            lease->debts[i] = (struct lease_debt){0, 0};
    }
}

bool lease_is_silent(const struct lease *lease, uint32_t node, uint64_t now_ms)
{
    for (size_t i = 0; i < LEASE_DEBTS; i++) {
        if (lease->debts[i].node == node)
            return lease->debts[i].due_ms <= now_ms;
    }
    return false;
}

/* --- this node's requests --- */

/* The node's entry, or else the oldest one. */
static struct lease_voter *place_of(struct lease_name *row, uint32_t node)
{
    struct lease_voter *oldest = &row->voters[0];

    for (size_t i = 0; i < sizeof row->voters / sizeof row->voters[0]; i++) {
        if (row->voters[i].node == node)
            return &row->voters[i];
        if (row->voters[i].at_ms < oldest->at_ms)
            oldest = &row->voters[i];
    }
    return oldest;
}

static bool has_agreed(struct lease_name *row, uint32_t node)
{
    const struct lease_voter *voter = place_of(row, node);

    return voter->node == node && voter->id == row->id;
}

/* Whether the voter has backed another node during the time that this one believes to hold. */
static bool has_strayed(const struct lease *lease, struct lease_name *row,
                        uint32_t node, uint64_t now_ms)
{
    return row->promised_to == lease->self && now_ms < row->promised_until_ms &&
           place_of(row, node)->since > row->promised_id;
}

static bool has_majority(const struct lease *lease, struct lease_name *row,
                         const struct config *config, uint64_t now_ms)
{
    unsigned votes = 0;

    for (unsigned i = 0; i < config->count; i++)
        votes += config->voters[i].node == lease->self ||
                 (has_agreed(row, config->voters[i].node) &&
                  !has_strayed(lease, row, config->voters[i].node, now_ms));
    return votes >= config_majority(config);
}

static bool is_backed(const struct lease *lease, struct lease_name *row,
                      const struct config *config, uint64_t now_ms)
{
    unsigned votes = 0;

    for (unsigned i = 0; i < config->count; i++) {
        uint32_t node = config->voters[i].node;
        struct lease_voter *voter = place_of(row, node);

        /* It may return as a new process, which backs nobody at first. */
        if (voter->node == node &&
            !lease->calls.is_present(lease->calls.context, node))
            *voter = (struct lease_voter){.node = 0};
        votes += voter->node == node &&
                 now_ms - voter->at_ms < LATELY_MS + row->ms &&
                 !lease_is_silent(lease, node, now_ms);
    }
    return votes >= config_majority(config);
}

static void finish(const struct lease *lease, struct lease_name *row,
                   struct lease_answer answer)
{
    row->pending = false;
    lease->calls.answer(lease->calls.context, row->request, answer);
}

static void send_request(const struct lease *lease, struct lease_name *row,
                         const struct config *config, const struct config *done)
{
    struct buf message = {0};

    begin_message(&message, row->ms > 0 ? ASKS : RELEASES, row->id);
    buf_u32(&message, row->ms);
    buf_blob(&message, row->name, strlen(row->name));
    for (unsigned i = 0; i < config->count; i++) {
        uint32_t node = config->voters[i].node;

        if (node != lease->self && !has_agreed(row, node) &&
            (done == NULL || config_find_node(done, node) < 0))
            lease->calls.send(lease->calls.context, node, message.data,
                              message.len);
    }
    buf_free(&message);
}

static void pursue(struct lease *lease, struct lease_name *row, uint64_t now_ms)
{
    uint64_t wait_ms = bound_ms(lease, row, lease->self, now_ms);
    bool timed_out = now_ms - row->asked_ms >= row->ms;
    struct config newest, committed;

    lease->calls.voters(lease->calls.context, &newest, &committed);
    /* A holder that has lost its lease, or cannot get it back, was itself paused or cut off. */
    if (row->promised_to == lease->self &&
        (row->promised_until_ms != 0 ? row->promised_until_ms < now_ms
                                     : timed_out))
        memset(lease->debts, 0, sizeof lease->debts);
    if (wait_ms > 0 || timed_out) {
        finish(lease, row, (struct lease_answer){.wait_ms = wait_ms});
    } else if (has_majority(lease, row, &newest, now_ms) &&
               has_majority(lease, row, &committed, now_ms)) {
        promise(row, lease->self, row->id, now_ms + row->ms);
        finish(lease, row,
               (struct lease_answer){
                   .granted = true,
                   .backed = is_backed(lease, row, &committed, now_ms)});
    } else if (now_ms - row->sent_ms >= LEASE_REPEAT_MS) {
        row->sent_ms = now_ms;
        send_request(lease, row, &committed, NULL);
        send_request(lease, row, &newest, &committed);
        for (unsigned i = 0; i < committed.count; i++) {
            uint32_t node = committed.voters[i].node;

            if (node != lease->self && !has_agreed(row, node))
                expect_answer(lease, node, now_ms + row->ms + OVERDUE_MS);
        }
    }
}

void lease_begin(struct lease *lease, uint32_t self, uint64_t now_ms)
{
    if (lease->self != self || lease->started_ms == 0)
        *lease = (struct lease){.self = self, .started_ms = now_ms};
    for (size_t i = 0; i < LEASE_NAMES; i++)
        lease->names[i].pending = false;
    memset(lease->debts, 0, sizeof lease->debts);
}

void lease_ask(struct lease *lease, uint64_t request, const char *name,
               uint32_t ms, uint64_t now_ms)
{
    struct lease_name *row = find(lease, name, now_ms);

    if (row == NULL) {
        lease->calls.answer(lease->calls.context, request,
                            (struct lease_answer){.wait_ms = LEASE_MAX_MS});
        return;
    }
    if (row->pending)
        finish(lease, row, (struct lease_answer){.granted = false});
    row->pending = true;
    row->id = ++lease->last_id;
    row->request = request;
    row->ms = ms;
    row->asked_ms = now_ms;
    row->sent_ms = 0;
}

void lease_release(struct lease *lease, const char *name, uint64_t now_ms)
{
    struct lease_name *row = find(lease, name, now_ms);
    struct config newest, committed;

    if (row == NULL)
        return;
    if (row->pending)
        finish(lease, row, (struct lease_answer){.granted = false});
    row->id = ++lease->last_id;
    row->ms = 0;
    end_promise(row, lease->self, row->id);
    lease->calls.voters(lease->calls.context, &newest, &committed);
    send_request(lease, row, &committed, NULL);
    send_request(lease, row, &newest, &committed);
}

bool lease_hear(struct lease *lease, uint32_t sender, const uint8_t *bytes,
                size_t len, uint64_t now_ms)
{
    struct cursor cursor = cursor_make(bytes, len);

    note_heard(lease, sender);
    if (cursor_u8(&cursor) != WORD_KIND)
        return false;
    uint8_t version = cursor_u8(&cursor), type = cursor_u8(&cursor);
    uint64_t id = cursor_u64(&cursor);

    if (cursor.bad || version != WORD_VERSION || id == 0)
        return true;
    if (type == ASKS || type == RELEASES)
        on_request(lease, sender, type, id, &cursor, now_ms);
    for (size_t i = 0; type == AGREES && i < LEASE_NAMES; i++) {
        if (lease->names[i].id == id)
            *place_of(&lease->names[i], sender) =
                (struct lease_voter){sender, id, now_ms, cursor_u64(&cursor)};
    }
    return true;
}

bool lease_is_backed(const struct lease *lease, const struct lease_name *row,
                     uint64_t now_ms)
{
    struct config newest, committed;

    if (now_ms >= row->promised_until_ms)
        return false;
    lease->calls.voters(lease->calls.context, &newest, &committed);
    return row->promised_to == lease->self ||
           (config_majority(&newest) <= 2 && config_majority(&committed) <= 2);
}

bool lease_is_denied(const struct lease *lease, const struct lease_name *row,
                     uint64_t now_ms)
{
    return row->ms > 0 && now_ms < row->asked_ms + row->ms + DENIED_MS &&
           (row->promised_to != lease->self ||
            row->promised_until_ms + DENIED_MS <= now_ms);
}

uint64_t lease_settle(struct lease *lease, uint64_t now_ms)
{
    uint64_t due_ms = UINT64_MAX;

    for (size_t i = 0; i < LEASE_NAMES; i++) {
        struct lease_name *row = &lease->names[i];

        if (row->pending)
            pursue(lease, row, now_ms);
        if (row->pending && row->sent_ms + LEASE_REPEAT_MS < due_ms)
            due_ms = row->sent_ms + LEASE_REPEAT_MS;
    }
    return due_ms;
}
