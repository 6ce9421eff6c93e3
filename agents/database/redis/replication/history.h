/* history: hotwarm.history, the agent's file in the data directory.
 *
 * WHAT
 *   The server reports only its last two replication IDs, and an AOF records none. This file
 *   holds the older IDs and all that restart.h needs:
 *
 *      format 1
 *      state open                  enum redis_state; "open" is REDIS_PRIMARY
 *      run 4b…                     run_id of the server process
 *      position 08…:247,a7…:180    as last observed
 *      stored 08…:247,a7…:180      the part that is on disk: in the AOF before the mark, or,
 *                                  without an AOF, in the RDB file that the server loaded
 *      log 3 147 2 91… 5e…         the AOF mark
 *
 *   Unknown lines are skipped. A missing line means "unknown".
 *
 * NOT HERE
 *   How the members change: position.h, restart.h, observe.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_HISTORY_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_HISTORY_H

#include "agents/database/redis/server/info.h"
#include "agents/database/redis/server/persistence.h"
#include "agents/database/rules/position.h"

/* driver.h describes the states. */
enum redis_state {
    REDIS_UNKNOWN = 0, /* there is no history file yet */
    REDIS_ISOLATED,
    REDIS_STANDBY,
    REDIS_PRIMARY,
    REDIS_COPYING /* from a donor (copy.h) */
};

struct redis_history {
    enum redis_state state;
    char run_id[REDIS_ID_BYTES];
    char boot_id[REDIS_ID_BYTES];
    char empty_id[REDIS_ID_BYTES]; /* a replication ID without any write */
    struct position position;
    bool unused; /* the directory is new, and nothing was written yet */

    /* Cleared when the server gets another server's data or is promoted. */
    bool unverified, stray, foreign; /* as in struct driver_status */
    bool may_have_more;              /* writes beyond `position` */
    bool kept;                       /* the data were set aside (old_data.h) */
    bool damaged; /* it loaded only part of its files, or has a gap */

    /* A gap: the standby lacks writes that its offset includes, because it evicted keys or
     * rejected commands. Unlike other damage, a gap is in the files too and survives a
     * restart. */
    bool evicted, rejected;
    uint64_t gaps;     /* since the server started */
    bool has_counters; /* the next two were observed */
    uint64_t evictions, errors;

    /* While it waits for the data of a new source. */
    struct position source_base; /* where the source's own writes begin */
    char old_id[REDIS_ID_BYTES]; /* its replication ID until they arrive */
    bool copied; /* a copy has arrived, and is not reported yet */

    /* As last observed. */
    bool has_last; /* `last` and `keys` are valid */
    struct redis_replid last;
    uint64_t keys;
    struct position durable; /* the part of `position` that is on disk */
    struct redis_aof_mark aof;
    struct redis_rdb rdb;
    bool aof_disabled; /* so `aof` is from before appendonly was turned off */
    bool fsync_always; /* before it answers or replicates a write */
    bool stopped;      /* by the agent, so its AOF must not change */
};

/* A missing or malformed file results in REDIS_UNKNOWN. */
void redis_history_load(struct redis_history *history,
                        const struct redis_config *config);

/* Writes the file durably if it has changed. Works on a full disk. Returns 0 or errno. */
int redis_history_save(const struct redis_history *history,
                       const struct redis_config *config);

/* The same for a copy in another place. False: there is none. `flags` are those of durable.h. */
bool redis_history_read(struct redis_history *history,
                        const struct smallfile_dir *dir, const char *name);
int redis_history_write(const struct redis_history *history,
                        const struct smallfile_dir *dir, const char *name,
                        unsigned flags);

#endif
