#include "agents/database/redis/server/position.h"

#include <string.h>

/* --- positions --- */

/* On a replica, replid2 ends where the replica was when it learned the new ID, so `older`
 * may have a higher offset for it. */
static void add_older(struct position *position, const struct position *older)
{
    for (size_t i = 1; i < position->count; i++) {
        const struct position_part *part =
            position_find(older, position->parts[i].author);

        if (part != NULL && part->last > position->parts[i].last)
            position->parts[i].last = part->last;
    }
    position_extend(position, older);
}

/*
 * Adds the source's earlier IDs (`source_base`), as far as the server has their
 * writes. A partial resynchronization delivers the new ID at once, but the
 * writes that precede it only later. The offset shows how far they have come,
 * because it continues from one ID to the next.
 */
static void add_awaited(struct redis_history *history,
                        const struct redis_info *info)
{
    struct position reached = history->source_base;

    if (reached.count > 0 && reached.parts[0].last > info->replid.offset &&
        strcmp(reached.parts[0].author, info->replid2.id) == 0)
        reached.parts[0].last = info->replid.offset;
    else
        history->source_base.count = 0;
    add_older(&history->position, &reached);
}

static void add_ids(struct redis_history *history,
                    const struct redis_info *info)
{
    struct position position = {.count = 0};

    if (strcmp(info->replid.id, history->empty_id) == 0)
        return;
    if (info->replid2.id[0] != '\0' &&
        strcmp(info->replid2.id, history->empty_id) != 0)
        position_add(&position, info->replid2.id, info->replid2.offset);
    position_add(&position, info->replid.id, info->replid.offset);
    add_older(&position, &history->position);
    history->position = position;
    if (history->old_id[0] == '\0')
        add_awaited(history, info);
}

void redis_position_trust(struct redis_history *history)
{
    if (history->damaged)
        history->position.count = history->durable.count = 0;
    history->unverified = history->stray = history->foreign = false;
    history->may_have_more = history->kept = history->damaged =
        history->copied = false;
    history->evicted = history->rejected = false;
}

void redis_position_expect(struct redis_history *history,
                           const struct redis_info *info,
                           const struct position *base)
{
    history->source_base = *base;
    memcpy(history->old_id, info->replid.id, sizeof history->old_id);
}

void redis_position_mark_stray(struct redis_history *history,
                               const struct redis_info *info)
{
    if (!history->stray)
        position_add(&history->position, info->run_id, info->replid.offset + 1);
    history->kept = false;
    history->stray = true;
    history->copied = false;
    history->source_base.count = 0;
    history->old_id[0] = '\0';
    memcpy(history->empty_id, info->replid.id, sizeof history->empty_id);
}

static bool has_source_data(const struct redis_history *history,
                            const struct redis_info *info)
{
    return history->old_id[0] != '\0' && !info->master &&
           (history->state == REDIS_STANDBY ||
            history->state == REDIS_COPYING) &&
           (info->link_up || strcmp(info->replid.id, history->old_id) != 0);
}

/* Whether it has copied a server that the agent did not choose. */
static bool was_replaced(const struct redis_history *history,
                         const struct redis_info *info, bool isolated)
{
    return !info->master && (history->state == REDIS_STANDBY || !isolated) &&
           strcmp(info->replid.id, history->empty_id) != 0 &&
           position_find(&history->position, info->replid.id) == NULL &&
           position_find(&history->position, info->replid2.id) == NULL;
}

/* CONFIG RESETSTAT sets the counter to 0, so any other change is an increase. */
static bool has_risen(uint64_t before, uint64_t now)
{
    return now != before && now > 0;
}

/* A replica's keys change only together with its offset. The exception is a donor without
 * a backlog, on which keys can expire while the offset stays. */
static bool keys_changed_without_offset(const struct redis_history *history,
                                        const struct redis_info *info)
{
    /* Evictions are a gap, not a stray write. */
    if (history->state == REDIS_STANDBY && history->has_counters &&
        has_risen(history->evictions, info->evicted))
        return false;
    return history->has_last && info->has_backlog && !history->damaged &&
           !info->master && history->state != REDIS_PRIMARY &&
           info->keys != history->keys &&
           info->replid.offset == history->last.offset &&
           strcmp(info->replid.id, history->last.id) == 0;
}

void redis_position_update(struct redis_history *history,
                           const struct redis_info *info, bool isolated)
{
    if (has_source_data(history, info)) {
        redis_position_trust(history);
        history->copied = history->state == REDIS_COPYING;
        if (history->copied)
            history->position.count = history->durable.count = 0;
        history->old_id[0] = history->empty_id[0] = '\0';
    } else if (was_replaced(history, info, isolated)) {
        history->position.count = history->durable.count = 0;
        history->stray = false;
        history->unverified = true;
        redis_position_mark_stray(history, info);
    } else if (keys_changed_without_offset(history, info)) {
        /* A copy that fails to load leaves the server empty. */
        if (info->keys == 0) {
            history->position.count = history->durable.count = 0;
            history->unverified = true;
        }
        redis_position_mark_stray(history, info);
    }
    add_ids(history, info);
    if (history->damaged)
        return;
    history->has_last = true;
    history->last = info->replid;
    history->keys = info->keys;
}

bool redis_position_is_within(const struct redis_history *history,
                              const struct position *other)
{
    struct position most = history->position;

    if (history->may_have_more && most.count > 0)
        most.parts[0].last = REDIS_POSITION_ALL;
    return most.count > 0 && position_has(other, &most);
}

/* --- gaps --- */

void redis_position_reset_counters(struct redis_history *history,
                                   const struct redis_info *info)
{
    history->has_counters = true;
    history->evictions = info->evicted;
    history->errors = info->errors;
}

bool redis_position_detect_gap(struct redis_history *history,
                               const struct redis_info *info, bool evicts)
{
    /*
     * An isolated server may have been a donor, and evicted keys with
     * role:master. That is no gap, so its counters count only if
     * replica-ignore-maxmemory was off.
     */
    bool standby = history->state == REDIS_STANDBY ||
                   history->state == REDIS_COPYING ||
                   (history->state == REDIS_ISOLATED && evicts);
    bool evicted = has_risen(history->evictions, info->evicted);
    bool rejected = has_risen(history->errors, info->errors);
    bool found = history->has_counters && standby && !info->master &&
                 (evicted || rejected) &&
                 redis_position_gap_cause(history) == NULL;

    redis_position_reset_counters(history, info);
    if (!found)
        return false;
    history->evicted = evicted;
    history->rejected = rejected;
    history->gaps++;
    history->damaged = history->may_have_more = true;
    /*
     * Only a copy that begins after this moment repairs the gap, so one that is
     * under way or has just arrived no longer counts.
     */
    history->has_last = history->copied = false;
    history->old_id[0] = '\0';
    history->source_base.count = 0;
    if (history->state == REDIS_COPYING)
        history->state = REDIS_STANDBY;
    return true;
}

const char *redis_position_gap_cause(const struct redis_history *history)
{
    if (history->evicted)
        return "it evicted keys as a standby (maxmemory)";
    return history->rejected ? "it failed to apply replicated commands" : NULL;
}
