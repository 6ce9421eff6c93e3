#include "agents/database/redis/replication/status.h"

#include <inttypes.h>
#include <stdio.h>

#include "agents/database/redis/replication/observe.h"
#include "agents/database/runtime/disk.h"
#include "agents/database/runtime/route.h"

enum {
    PING_S = 10, /* the default of repl-ping-replica-period */
    PING_LATE_S = 2,
    FAR_BEHIND_MB = 64
};

bool redis_status_is_silent(const struct redis_session *redis)
{
    uint64_t silent_s = redis->info.silent_s;

    return silent_s > PING_S + PING_LATE_S &&
           silent_s - PING_LATE_S >
               redis_conn_config_number(redis->conn,
                                        "repl-ping-replica-period");
}

static void check_standby(const struct redis_session *redis, uint64_t behind_mb,
                          struct driver_status *status)
{
    const struct redis_info *info = &redis->info;
    const size_t size = sizeof status->trouble;

    status->stopped = !info->link_up && !info->syncing;
    if (info->syncing) {
        status->trouble_code = HEALTH_RESYNCHRONIZES;
        snprintf(status->trouble, size,
                 "a full resynchronization from %s is in progress",
                 status->source);
    } else if (!info->link_up) {
        snprintf(status->trouble, size,
                 "the replication link to %s port %" PRIu64 " is down",
                 status->source, info->master_port);
    } else if (redis_status_is_silent(redis)) {
        snprintf(status->trouble, size,
                 "no data received from %s for %" PRIu64 " s", status->source,
                 info->silent_s);
    } else if (behind_mb >= FAR_BEHIND_MB) {
        snprintf(status->trouble, size, "it is %" PRIu64 " MB behind %s",
                 behind_mb, status->source);
    }
}

/* Standbys acknowledge once a second, also without writes. */
static bool are_all_overdue(const struct redis_info *info)
{
    for (unsigned i = 0; i < info->standby_count; i++) {
        if (info->standbys[i].silent_s <= 1)
            return false;
    }
    return true;
}

static int primary_status(const struct redis_session *redis,
                          struct driver_status *status)
{
    const struct redis_info *info = &redis->info;

    status->acks = (unsigned)redis->min_replicas;
    status->ackers = info->good_replicas;
    /*
     * Redis' clients never wait for a standby: their writes are refused. Before
     * the first standby connects, they are even accepted. So the status claims
     * a long wait, which makes the record show at once that the primary is
     * alone.
     */
    if (info->good_replicas < redis->min_replicas ||
        info->connected_replicas == 0)
        status->waits_ms = DRIVER_PATIENCE_MS;
    else if (are_all_overdue(info))
        status->waits_ms = DRIVER_DOUBT_MS;
    if (info->good_replicas < redis->min_replicas && info->standby_count > 0)
        status->trouble_code = HEALTH_UNACKNOWLEDGED;
    if (redis->min_replicas > 0 && info->good_replicas > 0 &&
        disk_refuse(redis->ocf, redis_session_dir(redis), redis->config.uid))
        return 1;
    return 0;
}

int redis_status_read(const struct redis_session *redis, uint64_t behind,
                      struct driver_status *status)
{
    const struct redis_history *history = &redis->history;
    const struct redis_info *info = &redis->info;
    bool standby = !info->master && !redis_observe_is_isolated(redis);

    /*
     * The primary has been made a replica of some other server, so the monitor
     * fails. If it were promoted again, the standbys would copy that server's
     * data.
     */
    if (history->state == REDIS_PRIMARY && (standby || history->stray))
        return OCF_FAIL(redis->ocf, 1, REDIS_STATUS_MADE_REPLICA);
    status->writable = redis_observe_is_primary(redis);
    status->stray = history->stray;
    status->foreign = history->foreign;
    if (!redis_observe_is_mid_copy(redis) && !history->damaged)
        status->position = history->position;
    if (status->writable)
        return primary_status(redis, status);
    status->empty =
        info->keys == 0 && status->position.count == 0 && !history->damaged;
    status->truncated = history->unverified || history->damaged ||
                        redis_observe_is_mid_copy(redis);
    status->unsaved = status->empty && !history->unused;
    status->unverified = status->truncated && !status->empty;
    status->refused = redis_position_gap_cause(history) != NULL;
    if (standby) {
        snprintf(status->source, sizeof status->source, "%s",
                 database_node(redis->database, info->master_host));
        check_standby(redis, behind >> 20, status);
        /*
         * A resynchronization that makes progress is not moved to another
         * network link, which would make it start again.
         */
        if (!info->syncing || info->silent_s > PING_LATE_S)
            route_check_source(redis->database, info->master_host, status);
    }
    return 0;
}

void redis_status_lag(void *context, bool promoted, struct tally_lags *lags)
{
    const struct redis_session *redis = context;
    const struct redis_info *info = &redis->info;

    for (unsigned i = 0; promoted && i < info->standby_count; i++) {
        const struct redis_standby *standby = &info->standbys[i];

        tally_add_lag(lags, database_node(redis->database, standby->address),
                      (int64_t)(info->replid.offset - standby->acknowledged),
                      TALLY_UNKNOWN, (int64_t)standby->silent_s * 1000);
    }
}
