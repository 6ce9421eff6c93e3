#include "agents/database/redis/replication/restart.h"

#include <string.h>

static bool is_same(const struct position *a, const struct position *b)
{
    return position_compare(a, b) == POSITION_SAME;
}

static bool has_all_keys(const struct redis_history *history,
                         const struct redis_info *info)
{
    return !history->has_last || history->keys == info->keys;
}

/* It has `position`, and an unknown number of later writes. */
static void set_at_least(struct redis_history *history,
                         struct position position)
{
    history->position = position;
    history->unverified = history->may_have_more = true;
}

static void set_unknown(struct redis_history *history)
{
    set_at_least(history, (struct position){.count = 0});
}

/*
 * Marks data that the agent cannot account for. Before the first promotion,
 * they keep their replication ID, so that the RDB files of former replicas can
 * be compared. After it, they get an author of their own, because an old ID
 * would make a restored backup look like a lagging standby.
 */
static void set_foreign(struct redis_history *history,
                        const struct redis_info *info,
                        const struct redis_restart *found)
{
    bool unused = history->state == REDIS_UNKNOWN || history->unused;

    *history = (struct redis_history){.foreign = info->keys > 0,
                                      .unused = unused,
                                      .unverified = info->keys == 0};
    if (history->foreign)
        position_add(&history->position,
                     found->first ? info->replid.id : info->run_id,
                     info->replid.offset);
}

/* --- loaded from an AOF --- */

static bool has_all_its_writes(const struct redis_history *history)
{
    return history->state == REDIS_PRIMARY && history->fsync_always &&
           history->durable.count > 0 && history->position.count > 0 &&
           strcmp(history->durable.parts[0].author,
                  history->position.parts[0].author) == 0;
}

/*
 * Whether the AOF holds exactly the position at which the server was isolated.
 * A rewritten AOF counts if it has all keys, because an isolated server may
 * still rewrite it, unless the agent has stopped it.
 */
static bool is_final(const struct redis_history *history,
                     const struct redis_info *info, enum redis_aof_change aof)
{
    return history->state == REDIS_ISOLATED &&
           is_same(&history->durable, &history->position) &&
           (aof == REDIS_AOF_SAME ||
            (aof == REDIS_AOF_REWRITTEN && has_all_keys(history, info)));
}

static void evaluate_aof(struct redis_history *history,
                         const struct redis_info *info,
                         const struct redis_restart *found)
{
    enum redis_aof_change aof = found->aof;

    if (aof == REDIS_AOF_REPLACED ||
        (history->stopped && aof != REDIS_AOF_SAME)) {
        set_foreign(history, info, found);
    } else if (is_final(history, info, aof)) {
        history->damaged = !has_all_keys(history, info);
    } else if (aof == REDIS_AOF_SHORTER || (aof == REDIS_AOF_REWRITTEN &&
                                            history->state == REDIS_COPYING)) {
        set_unknown(history);
    } else if (has_all_its_writes(history)) {
        history->position.parts[0].last = REDIS_POSITION_ALL;
        history->unverified = strcmp(history->boot_id, found->boot_id) == 0;
    } else {
        set_at_least(history, history->durable);
    }
}

/* --- loaded from an RDB file --- */

/* Cuts `position` back to `replid`. False if it does not contain that ID. */
static bool truncate_position(const struct position *position,
                              const struct redis_replid *replid,
                              struct position *shorter)
{
    *shorter = (struct position){.count = 0};
    for (size_t i = 0; i < position->count; i++) {
        if (shorter->count > 0 ||
            strcmp(position->parts[i].author, replid->id) == 0)
            shorter->parts[shorter->count++] = position->parts[i];
    }
    if (shorter->count > 0)
        shorter->parts[0].last = replid->offset;
    return shorter->count > 0;
}

static void set_exactly(struct redis_history *history,
                        const struct position *position)
{
    history->position = *position;
    history->unverified = true;
}

/*
 * Whether a changed RDB file is somebody else's. A server's own files only get
 * newer. And after the agent has stopped it, the file is either unchanged or
 * has all of its data.
 */
static bool rdb_was_replaced(const struct redis_history *history,
                             const struct redis_restart *found)
{
    return history->stopped || found->rdb.ctime < history->rdb.ctime;
}

/*
 * Whether the server changed its ID for a full copy that never came, and then
 * saved its old data under that ID.
 */
static bool saved_before_copy(const struct redis_history *history,
                              const struct redis_info *info)
{
    return history->state == REDIS_ISOLATED && has_all_keys(history, info) &&
           strcmp(info->replid.id, history->empty_id) == 0 &&
           strcmp(info->replid.id, history->last.id) == 0 &&
           info->replid.offset == history->last.offset;
}

static void evaluate_rdb(struct redis_history *history,
                         const struct redis_info *info,
                         const struct redis_restart *found)
{
    /* Older versions of the agent did not record the RDB file. */
    bool recorded = history->last.id[0] != '\0';
    bool changed = recorded && found->rdb.sum != history->rdb.sum;
    bool isolated = history->state == REDIS_ISOLATED;
    /*
     * The server had loaded an RDB file without an ID, and has not written
     * since. It then saves no ID either, and the old position still holds.
     */
    bool idle =
        isolated && has_all_keys(history, info) &&
        history->empty_id[0] != '\0' &&
        (!recorded || strcmp(history->empty_id, history->last.id) == 0) &&
        (changed || history->aof.file == 0) &&
        found->rdb.ctime >= history->rdb.ctime && info->replid.offset == 0;
    struct position dumped;

    /* An administrator who removes the AOF wants the RDB file restored. */
    changed = changed || (history->stopped && history->aof.file != 0 &&
                          !history->aof_disabled);
    if (truncate_position(&history->position, &info->replid, &dumped)) {
        if (isolated && is_same(&dumped, &history->position))
            history->damaged = !has_all_keys(history, info);
        else if (changed && rdb_was_replaced(history, found))
            set_foreign(history, info, found);
        else
            set_exactly(history, &dumped);
    } else if (idle || saved_before_copy(history, info)) {
        return;
    } else if (!changed) {
        if (recorded && history->aof.file == 0)
            set_at_least(history, history->durable);
        else
            set_unknown(history);
    } else if (history->old_id[0] != '\0' &&
               !rdb_was_replaced(history, found)) {
        /* The file is the copy that it was receiving. */
        dumped = history->source_base;
        position_add(&dumped, info->replid.id, info->replid.offset);
        redis_position_trust(history);
        set_exactly(history, &dumped);
    } else {
        set_foreign(history, info, found);
    }
}

/* --- either --- */

/* The history is saved before a node reports its final position, and after it withdraws
 * that report. If the two disagree, the history is from a backup of the whole directory. */
static bool is_outdated(const struct redis_history *history,
                        const struct redis_restart *found)
{
    return found->reported && history->has_last &&
           (history->state == REDIS_PRIMARY || history->state == REDIS_STANDBY);
}

void redis_restart_evaluate(struct redis_history *history,
                            const struct redis_info *info,
                            const struct redis_restart *found)
{
    bool was_empty = history->state == REDIS_ISOLATED && history->has_last &&
                     history->keys == 0;

    history->damaged = false;
    if (history->state == REDIS_UNKNOWN || is_outdated(history, found))
        set_foreign(history, info, found);
    else if (info->aof_enabled)
        evaluate_aof(history, info, found);
    else if (found->rdb.sum != 0)
        evaluate_rdb(history, info, found);
    else if (!was_empty)
        set_unknown(history);
    /* Keep the position: the files contain it, and a later start may load them completely. */
    if (info->errors > 0) {
        history->has_last = false;
        history->damaged = true;
    }
    history->damaged =
        history->damaged || redis_position_gap_cause(history) != NULL;
    history->gaps = 0;
    redis_position_reset_counters(history, info);
    history->may_have_more = history->may_have_more || history->damaged;
    history->empty_id[0] = '\0';
    if (history->position.count == 0 ||
        strcmp(history->position.parts[0].author, info->replid.id) != 0)
        memcpy(history->empty_id, info->replid.id, sizeof history->empty_id);
    history->state = REDIS_ISOLATED;
    history->durable = history->position;
    history->rdb = found->rdb;
    history->aof = (struct redis_aof_mark){.file = 0};
    history->source_base.count = 0;
    history->old_id[0] = history->last.id[0] = '\0';
    history->copied = history->fsync_always = history->stopped = false;
    memcpy(history->run_id, info->run_id, sizeof history->run_id);
    memcpy(history->boot_id, found->boot_id, sizeof history->boot_id);
}
