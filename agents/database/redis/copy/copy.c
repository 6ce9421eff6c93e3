#include "agents/database/redis/copy/copy.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/database/copy/copy_cause.h"
#include "agents/database/param.h"
#include "agents/database/redis/copy/old_data.h"
#include "agents/database/redis/replication/observe.h"
#include "agents/database/redis/replication/replication.h"
#include "agents/database/runtime/budget.h"

/* A donor does not answer while it forks for a large copy. */
enum { PAUSE_MS = 5, LONG_PAUSE_MS = 50, DONOR_TIMEOUT_MS = 8000 };

/* How many copies a server gets to repair gaps (history.h) before it must be restarted. */
enum { GAP_COPIES = 2 };

/* A copy from one node. The flags describe that node. */
struct copy {
    struct redis_session *redis;
    const char *node;
    struct redis_conn *remote;
    struct redis_info other;
    bool reported;       /* its position is final: it may become a donor */
    bool donor_isolated; /* else it is the primary or a standby */
    bool unacknowledged; /* it refuses acknowledgements (account.h) */
    uint64_t until_ms;
};

/* Returns 1: the local server has not failed, and another donor may work. */
static int donor_failed(const struct copy *copy, const char *why)
{
    const struct redis_session *redis = copy->redis;

    ocf_log(redis->ocf, LOG_WARNING, "cannot copy from %s: %s", copy->node,
            why);
    database_trouble(redis->database, "cannot copy from %.60s: %.160s",
                     copy->node, why);
    return 1;
}

/* --- replicating from the donor --- */

/* Makes an isolated server a donor. A primary or a standby can be copied as it is. */
static int prepare_donor(struct copy *copy)
{
    const struct redis_info *other = &copy->other;
    char min_replicas[24];

    if (!redis_conn_config_get(copy->remote, "min-replicas-to-write",
                               min_replicas, sizeof min_replicas))
        return donor_failed(copy, copy->remote->error);
    copy->donor_isolated =
        other->master ? strcmp(min_replicas, REDIS_DONOR_MIN_REPLICAS) == 0
                      : !other->link_up;
    /*
     * That node is about to be promoted or to follow, and making it a donor
     * would undo that.
     */
    if (copy->donor_isolated && !copy->reported)
        return donor_failed(copy, "it is not replicating yet");
    if (other->master || other->link_up)
        return 0;
    if (strcmp(other->master_host, REDIS_NO_PRIMARY_HOST) != 0)
        return donor_failed(copy, "its link to the primary is down");
    return redis_replication_make_donor(copy->remote)
               ? 0
               : donor_failed(copy, copy->remote->error);
}

/* Waits until the local server has reached the donor's current offset, or EINPROGRESS. */
static int catch_up(struct copy *copy)
{
    struct redis_session *redis = copy->redis;
    const struct redis_info *info = &redis->info;
    struct redis_info *other = &copy->other;
    bool barred = false;

    if (!redis_conn_info(copy->remote, other))
        return donor_failed(copy, copy->remote->error);
    while (redis_conn_info(redis->conn, &redis->info)) {
        bool same = strcmp(info->replid.id, other->replid.id) == 0;
        bool connected = info->link_up || info->syncing;
        bool late = ocf_now_ms() >= copy->until_ms ||
                    budget_is_spent(redis->database, BUDGET_WAIT);

        if (same && !info->loading &&
            (copy->unacknowledged ? !info->syncing
                                  : info->link_up && info->replid.offset >=
                                                         other->replid.offset))
            return 0;
        if (barred && !connected && !info->loading)
            return donor_failed(copy, "the connection has ended");
        /* Unless the donor is isolated, the local server must not reconnect: a primary
         * disconnects non-members on purpose (sync.c). A wrong password prevents it. */
        if (!barred && (connected || late) && !copy->donor_isolated)
            barred = REDIS_COMMAND(redis->conn, "CONFIG", "SET", "masterauth",
                                   "connects once");
        /*
         * The donor's replicas count too: it may hold this server's connection,
         * and not have sent anything on it yet.
         */
        if (late)
            return connected || info->loading || other->connected_replicas > 0
                       ? EINPROGRESS
                       : donor_failed(copy,
                                      copy->unacknowledged && other->save_failed
                                          ? "it cannot save a dump: free some "
                                            "space there"
                                          : "the local server has not "
                                            "connected: see its log");
        poll(NULL, 0, info->syncing ? LONG_PAUSE_MS : PAUSE_MS);
        /* The donor's replication ID may have changed since the last INFO. */
        if (!same && !info->loading && !redis_conn_info(copy->remote, other))
            return donor_failed(copy, copy->remote->error);
    }
    return donor_failed(copy, redis->conn->error);
}

/* Forces a full resynchronization: with the old ID, the donor might send only the newest
 * writes. */
static int change_replid(struct redis_session *redis)
{
    struct redis_history *history = &redis->history;
    char old_id[sizeof redis->info.replid.id];

    memcpy(old_id, redis->info.replid.id, sizeof old_id);
    if (!redis_replication_change_id(redis->conn) ||
        !redis_conn_info(redis->conn, &redis->info) ||
        memcmp(old_id, redis->info.replid.id, sizeof old_id) == 0)
        return redis_session_fail(redis,
                                  "cannot prepare the server for a copy");
    memcpy(history->empty_id, redis->info.replid.id, sizeof history->empty_id);
    history->copied = false;
    /*
     * The server may have evicted keys while it had role:master. That must not
     * count as a gap (history.h).
     */
    redis_position_reset_counters(history, &redis->info);
    return redis_observe_save(redis, REDIS_COPYING);
}

static int transfer(struct copy *copy, const struct position *position)
{
    struct redis_session *redis = copy->redis;
    int rc = prepare_donor(copy);

    /*
     * Without REPLCONF, the server would continue an earlier copy, and not
     * learn the donor's new replication ID. A new ID of its own forces a full
     * copy.
     */
    if (rc == 0 && copy->unacknowledged && redis->history.copied &&
        !redis->info.syncing &&
        strcmp(redis->info.replid.id, copy->other.replid.id) != 0)
        rc = change_replid(redis);
    if (rc != 0)
        return rc;
    redis_position_expect(&redis->history, &redis->info, position);
    if (redis_observe_save(redis, REDIS_COPYING) != 0 ||
        redis_replication_start(redis, copy->node, copy->remote,
                                !copy->unacknowledged) != 0)
        return 1;
    rc = catch_up(copy);
    /*
     * The donor is isolated again, which makes its offset final. The local
     * server then gets what it has sent meanwhile, such as a PING.
     */
    if (rc == 0 && copy->donor_isolated)
        rc = redis_replication_stop(copy->remote)
                 ? catch_up(copy)
                 : donor_failed(copy, copy->remote->error);
    return rc;
}

/*
 * A replica begins with a PING, which a donor without a password refuses while
 * it cannot save. So stop-writes-on-bgsave-error is turned off there during the
 * copy.
 */
static int transfer_unsaved(struct copy *copy, const struct position *position)
{
    const bool lifted = copy->reported && copy->other.save_failed &&
                        !copy->other.link_up &&
                        redis_replication_allow_unsaved(copy->remote);
    const int rc = transfer(copy, position);

    if (lifted)
        redis_replication_forbid_unsaved(copy->remote);
    return rc;
}

/* A transfer that still makes progress continues, even if the donor does not answer. Any
 * other is aborted, or the server would wait until repl-timeout. */
static int abort_copy(struct redis_session *redis, const char *node)
{
    const struct redis_info *info = &redis->info;

    if (!redis_conn_info(redis->conn, &redis->info) ||
        strcasecmp(database_node(redis->database, info->master_host), node) !=
            0)
        return 1;
    if (info->loading ||
        (info->syncing && info->silent_s < DONOR_TIMEOUT_MS / 1000))
        return EINPROGRESS;
    redis_replication_stop(redis->conn);
    return 1;
}

/* Copies the data of a node that is known to have `position`, and isolates. Returns 1 if
 * that node cannot provide them. */
static int copy_from(struct copy copy, const struct position *position)
{
    struct redis_session *redis = copy.redis;
    const char *node = copy.node;
    char why[REDIS_WHY_BYTES] = "";
    int rc;

    copy.remote = redis_replication_connect(redis, node, DONOR_TIMEOUT_MS,
                                            &copy.other, why);
    rc = copy.remote != NULL ? transfer_unsaved(&copy, position)
                             : donor_failed(&copy, why);
    redis_conn_close(copy.remote);
    if (rc == 1)
        rc = abort_copy(redis, node);
    if (rc != 0)
        return rc;
    rc = redis_observe_server(redis);
    if (rc == 0 && !redis_replication_stop(redis->conn))
        rc = redis_session_fail(redis, "cannot stop replication");
    if (rc == 0)
        rc = redis_observe_server(redis);
    if (rc != 0)
        return rc;
    redis->history.copied = false;
    return redis_observe_save(redis, REDIS_ISOLATED);
}

/* Sets the data aside, unless a server at `position` has all their writes. */
static int set_aside_if_diverged(struct redis_session *redis,
                                 const struct position *position)
{
    const struct redis_history *history = &redis->history;

    return history->state == REDIS_COPYING || history->copied ||
                   redis_position_is_within(history, position)
               ? 0
               : redis_old_data_set_aside(redis);
}

int redis_copy_fetch(void *context, const char *node,
                     const struct position *until)
{
    struct redis_session *redis = context;
    int rc = redis_observe_server(redis);

    if (rc != 0)
        return rc;
    if (redis_position_gap_cause(&redis->history) != NULL)
        return ENODATA;
    rc = set_aside_if_diverged(redis, until);
    const struct copy copy = {.redis = redis,
                              .node = node,
                              .reported = true,
                              .until_ms = redis->database->progress_ms};

    return rc != 0 ? rc : copy_from(copy, until);
}

/* --- full copies --- */

/* The action that finds a gap reports it, and the next one begins the copy. */
static int report_gap(const struct redis_session *redis)
{
    const char *gap = redis_position_gap_cause(&redis->history);

    if (gap != NULL && redis->history.gaps > GAP_COPIES)
        return database_trouble(
            redis->database,
            "%s, even after %d full copies: see the server's log, "
            "fix the cause, and restart it",
            gap, GAP_COPIES);
    if (gap != NULL && redis->found_gap)
        return database_trouble(redis->database, "%s: it will get a full copy",
                                gap);
    return 0;
}

/* The order in which donors are tried. */
enum rank { RANK_CURRENT, RANK_USUAL, RANK_UNACKNOWLEDGED, RANK_NEVER };

/*
 * WAIT counts every replica of the primary, including one that no promotion
 * will consult. So while the primary's writes rely on members, one of them is
 * the donor instead: WAIT does not count the replicas of a standby. With
 * sync_strict there may be no member. The primary is then the last resort, with
 * an account that cannot acknowledge (account.h).
 */
static enum rank rank_of(const struct database *database,
                         const struct record *record, const char *node,
                         const struct record_node *other)
{
    const bool strict = ocf_number(database->ocf, DATABASE_STRICT) != 0;
    const bool named = strcmp(other->name, node) == 0;

    if (strcmp(node, record->primary) != 0 ||
        record_is_final(record, record_get(record, node)) ||
        (record->acks == 0 && !record->changing && !strict))
        return named ? RANK_USUAL : RANK_NEVER;
    if (named)
        return strict ? RANK_UNACKNOWLEDGED : RANK_NEVER;
    return other->member && !other->final && other->term == record->term &&
                   strcmp(other->name, database->self) != 0
               ? RANK_USUAL
               : RANK_NEVER;
}

/*
 * Each donor gets only a short time, because a promotion may be waiting for
 * this action. The copy itself continues after the action.
 */
static int try_donors(struct redis_session *redis, const struct record *record,
                      const char *node, const char *source, enum rank wanted)
{
    const struct database *database = redis->database;
    const struct record_node *donor = record_get(record, node);
    int rc = 1;

    assert(donor != NULL);
    /* A failed attempt may have lost the connection to the local server. */
    for (size_t i = 0; i < record->count && rc == 1 && redis->conn != NULL;
         i++) {
        const struct record_node *other = &record->nodes[i];
        const enum rank rank = rank_of(database, record, node, other);
        const bool current =
            rank != RANK_NEVER &&
            strcasecmp(database_node(database, source), other->name) == 0;
        const struct copy copy = {.redis = redis,
                                  .node = other->name,
                                  .reported = record_is_final(record, other),
                                  .unacknowledged = rank == RANK_UNACKNOWLEDGED,
                                  .until_ms = ocf_now_ms() + DONOR_TIMEOUT_MS};

        if ((current ? RANK_CURRENT : rank) == wanted)
            rc = copy_from(copy, &donor->position);
    }
    return rc;
}

int redis_copy_rebuild(void *context, const char *node,
                       char ticket[RECORD_TICKET_BYTES])
{
    struct redis_session *redis = context;
    char source[REDIS_HOST_BYTES];
    const struct record_node *donor;
    struct record *record;
    int rc = redis_observe_server(redis);

    (void)ticket; /* no agent has to act on the donor's node */
    if (rc == 0)
        rc = report_gap(redis);
    if (rc != 0)
        return rc;
    record = redis_session_record(redis);
    donor = record != NULL ? record_get(record, node) : NULL;
    rc = donor != NULL ? set_aside_if_diverged(redis, &donor->position)
                       : EINPROGRESS;
    if (rc == 0 && redis->history.state != REDIS_COPYING &&
        !redis->history.copied)
        rc = change_replid(redis);
    if (rc == 0) {
        copy_cause_report(redis->ocf, EVENT_COPY, NULL);
        memcpy(source, redis->info.master_host, sizeof source);
        rc = 1;
        for (enum rank rank = 0; rc == 1 && rank < RANK_NEVER; rank++)
            rc = try_donors(redis, record, node, source, rank);
        /*
         * A failure is reported as EINPROGRESS: either a donor becomes
         * available soon, or the next decision picks another node.
         */
        rc = rc == 0 ? 0 : EINPROGRESS;
    }
    free(record);
    return rc;
}
