#include "agents/database/redis/driver.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/redis/copy/copy.h"
#include "agents/database/redis/copy/old_data.h"
#include "agents/database/redis/replication/observe.h"
#include "agents/database/redis/replication/replication.h"
#include "agents/database/redis/replication/resync.h"
#include "agents/database/redis/replication/status.h"
#include "agents/database/redis/replication/sync.h"
#include "agents/database/redis/report/describe.h"
#include "agents/database/redis/report/inspect.h"
#include "agents/database/redis/server/clients.h"
#include "agents/database/redis/server/param.h"

enum { PAUSE_MS = 10, BACKLOG_TIMEOUT_MS = 20, PRIMARY_TIMEOUT_MS = 5000 };
enum { RENEW_TIMEOUT_MS = 1000 };

#define CLOSING_MS "1000"

/* Changes the standby's password (account.h), and returns its lag in bytes. While the
 * replication link is up, it is not an error if the primary does not answer. */
static uint64_t renew_password(struct redis_session *redis, const char *node)
{
    const uint64_t until_ms = ocf_now_ms() + RENEW_TIMEOUT_MS;
    struct redis_info *other = &redis->source_info, own;
    struct redis_login login = {.user = ""};
    struct redis_conn *remote = redis_replication_connect(
        redis, node, RENEW_TIMEOUT_MS, other, redis->source_refusal);
    uint64_t behind = 0;

    redis_conn_close(redis->source);
    redis->source = remote;
    if (remote != NULL || ocf_now_ms() >= until_ms)
        redis->source_refusal[0] = '\0';
    if (remote != NULL &&
        strcmp(other->replid.id, redis->info.replid.id) == 0) {
        /*
         * A server that gets a copy must not be able to reconnect (copy.c), so
         * it gets no new password.
         */
        if (redis->history.state != REDIS_COPYING &&
            redis_account_set_standby(remote, redis->database->self, true,
                                      &login))
            redis_replication_set_login(redis, &login);
        if (redis_conn_info(redis->conn, &own) &&
            other->replid.offset > own.replid.offset)
            behind = other->replid.offset - own.replid.offset;
    }
    explicit_bzero(&login, sizeof login);
    return behind;
}

/*
 * If somebody makes the primary a replica, its monitor normally fails
 * (status.c). But if its data are intact and no standby is known to have them,
 * they may be the only copy. The server is then isolated instead, so that it
 * can be promoted again.
 */
static int rescue_only_copy(struct redis_session *redis)
{
    const struct redis_info *info = &redis->info;

    if (redis->history.state != REDIS_PRIMARY || redis->history.stray ||
        info->master || info->link_up || redis_observe_is_isolated(redis) ||
        (redis->min_replicas > 0 && info->connected_replicas > 0))
        return 0;
    ocf_log(redis->ocf, LOG_WARNING, REDIS_STATUS_MADE_REPLICA);
    return redis_replication_stop(redis->conn)
               ? redis_observe_server(redis)
               : redis_session_fail(redis, "cannot stop replication");
}

static int upkeep_and_report(void *context, struct driver_status *status)
{
    struct redis_session *redis = context;
    const struct redis_info *info = &redis->info;
    uint64_t behind = 0;
    int rc = redis_observe_server(redis);

    if (rc == 0)
        rc = rescue_only_copy(redis);
    if (rc == 0)
        rc = redis_observe_save(redis, redis->history.state);
    if (rc != 0)
        return rc;
    if (redis->history.state != REDIS_PRIMARY && info->link_up &&
        !info->syncing && !redis_status_is_silent(redis))
        behind = renew_password(
            redis, database_node(redis->database, info->master_host));
    rc = redis_status_read(redis, behind, status);
    memcpy(status->version, info->version, sizeof status->version);
    return rc;
}

static int isolate(struct redis_session *redis)
{
    return redis_replication_stop(redis->conn)
               ? 0
               : redis_session_fail(redis, "cannot make the server read-only");
}

static bool disconnect_clients(struct redis_conn *conn)
{
    return REDIS_COMMAND(conn, "CLIENT", "KILL", "TYPE", "normal", "SKIPME",
                         "yes") &&
           REDIS_COMMAND(conn, "CLIENT", "KILL", "TYPE", "pubsub");
}

/*
 * Ends the primary's writes so that clients only see their connections close.
 * The pause keeps a write from getting the error READONLY. The first
 * disconnection keeps a blocked client from getting UNBLOCKED. The second ends
 * the connections that were opened in between.
 */
static int close_primary(struct redis_session *redis)
{
    struct redis_conn *conn = redis->conn;
    const bool paused =
        REDIS_COMMAND(conn, "CLIENT", "PAUSE", CLOSING_MS, "WRITE");

    if (paused)
        disconnect_clients(conn);
    const int rc = isolate(redis);

    if (rc != 0)
        return rc;
    if (!disconnect_clients(conn))
        return redis_session_fail(redis, "cannot disconnect the clients");
    if (paused)
        REDIS_COMMAND(conn, "CLIENT", "UNPAUSE");
    return 0;
}

static int demote(void *context)
{
    struct redis_session *redis = context;

    /*
     * A demotion may reset connections to get through to the server
     * (session.h). A stop does not: it has other means to end the server, and
     * must not cut off a standby.
     */
    redis->insists = redis->database->purpose != DATABASE_TO_STOP;
    int rc = redis_observe_server(redis);

    redis->insists = false;
    /*
     * A copy in progress is left alone, or each demotion would interrupt it,
     * and it would never finish. That is safe because its donor is isolated
     * too.
     */
    if (rc != 0 || redis_observe_is_mid_copy(redis))
        return rc;
    if (redis_observe_is_primary(redis))
        rc = close_primary(redis);
    else if (!redis_observe_is_isolated(redis))
        rc = isolate(redis);
    if (rc != 0)
        return rc;
    /* No rewrite may begin now: an AOF that changes after a stop counts as foreign. */
    if (redis->database->purpose == DATABASE_TO_STOP &&
        !REDIS_COMMAND(redis->conn, "CONFIG", "SET",
                       "auto-aof-rewrite-percentage", "0"))
        return redis_session_fail(redis, "cannot disable AOF rewrites");
    if (redis->database->purpose == DATABASE_TO_STOP)
        redis_sync_disconnect_lost(redis);
    rc = redis_observe_server(redis);
    return rc != 0 ? rc : redis_observe_save(redis, REDIS_ISOLATED);
}

/* Whether its newest writes belong to the current term. */
static bool has_followed(const struct redis_history *history,
                         const struct position *base)
{
    return history->position.count > 0 && !history->damaged &&
           position_find(base, history->position.parts[0].author) == NULL;
}

/*
 * Whether the other server's history includes `own`. Each of its IDs is tried,
 * because the newest may be that of a donor, which wrote nothing under it.
 */
static bool continues_history(const struct redis_info *other,
                              const struct position *own)
{
    for (size_t i = 0; i < own->count; i++) {
        if (strcmp(other->replid.id, own->parts[i].author) == 0)
            return other->replid.offset >= own->parts[i].last;
    }
    return strcmp(other->replid2.id, own->parts[0].author) == 0 &&
           other->replid2.offset >= own->parts[0].last;
}

static int follow_checked(struct redis_session *redis, const char *node,
                          struct redis_conn *remote,
                          const struct redis_info *other,
                          const struct position *base)
{
    struct redis_history *history = &redis->history;
    bool followed = has_followed(history, base);
    int rc = 0;

    /* A partial resynchronization would not fill the gap. */
    if (redis_position_gap_cause(history) != NULL)
        return database_trouble(redis->database, "%s: it needs a full copy",
                                redis_position_gap_cause(history));
    if (followed && !continues_history(other, &history->position))
        return database_trouble(
            redis->database,
            "cannot follow %.60s: its server was restarted, or has "
            "different data",
            node);
    if (history->may_have_more && !followed &&
        !redis_position_is_within(history, base))
        rc = redis_old_data_set_aside(redis);
    if (rc != 0)
        return rc;
    redis_resync_foresee(redis, node, other);
    history->copied = false;
    redis_position_expect(history, &redis->info, base);
    rc = redis_observe_save(redis, REDIS_STANDBY);
    return rc != 0 ? rc : redis_replication_start(redis, node, remote, true);
}

static int follow(void *context, const char *node)
{
    struct redis_session *redis = context;
    char why[REDIS_WHY_BYTES];
    struct redis_conn *remote;
    struct redis_info other = {.replid.id = ""};
    struct record *record;
    int rc = redis_observe_server(redis);

    if (rc != 0)
        return rc;
    record = redis_session_record(redis);
    if (record == NULL)
        return EBUSY;
    remote =
        redis_replication_connect(redis, node, PRIMARY_TIMEOUT_MS, &other, why);
    rc = remote != NULL
             ? follow_checked(redis, node, remote, &other, &record->base)
             : database_trouble(redis->database, "cannot follow %.60s: %.160s",
                                node, why);
    if (other.replid.id[0] == '\0' &&
        strcmp(database_node(redis->database, redis->info.master_host), node) ==
            0)
        rc = ENOTCONN;
    redis_conn_close(remote);
    free(record);
    return rc;
}

/*
 * After a full copy, the server writes a new AOF. A promotion waits for that,
 * because until then no write would survive a restart.
 */
static int await_aof(struct redis_session *redis)
{
    int rc;

    while ((rc = redis_observe_server(redis)) == 0 &&
           redis_observe_lacks_aof(redis)) {
        if (ocf_now_ms() >= redis->database->progress_ms)
            return database_trouble(
                redis->database,
                "the server is writing a new append-only file");
        poll(NULL, 0, PAUSE_MS);
    }
    return rc;
}

/* A primary that never had a replica does not advance its offset, saves no ID in its RDB
 * files, and changes its ID when the first replica connects. So the agent briefly acts as
 * that replica. Disconnecting cancels the transfer. */
static int create_backlog(struct redis_session *redis)
{
    struct redis_limits limits = {.deadline_ms = redis->database->deadline_ms};
    char why[REDIS_WHY_BYTES];
    struct redis_conn *conn;
    bool answered;

    if (redis->info.has_backlog)
        return 0;
    conn = redis_session_open(redis, limits, why);
    if (conn == NULL)
        return database_trouble(redis->database, "%.250s", why);
    if (redis_account_log_in(conn, &redis->logins, false) &&
        REDIS_COMMAND(conn, "REPLCONF", "capa", "eof")) {
        conn->limits.timeout_ms = BACKLOG_TIMEOUT_MS;
        REDIS_COMMAND(conn, "PSYNC", "?", "-1");
    }
    /*
     * Once this INFO is answered, the server will read the PSYNC before any
     * further command. So the backlog exists when the promotion goes on.
     */
    answered = redis_conn_info(redis->conn, &redis->info);
    redis_conn_close(conn);
    return answered ? 0 : redis_session_fail(redis, "cannot create a backlog");
}

/* The new replication ID is saved in the history before the first write is accepted. */
static int promote(void *context, uint64_t term)
{
    struct redis_session *redis = context;
    bool despite_loss =
        strcmp(ocf_text(redis->ocf, DATABASE_LOSS), "promote") == 0;
    const char *gap;
    int rc = await_aof(redis);

    (void)term; /* each promotion gets a new replication ID */
    if (rc != 0)
        return rc;
    gap = redis_position_gap_cause(&redis->history);
    if (gap != NULL && !despite_loss)
        return database_trouble(
            redis->database,
            "%s: start another node, or set on_possible_loss=promote", gap);
    if (redis->history.damaged && !despite_loss)
        return database_trouble(
            redis->database,
            "the server loaded only part of its data: see its log, "
            "fix the cause and restart it, or set "
            "on_possible_loss=promote");
    if (redis->history.damaged && (rc = redis_old_data_set_aside(redis)) != 0)
        return rc;
    redis_replication_forbid_unsaved(redis->conn);
    /* A donor has role:master, and refuses writes until min-replicas-to-write is lowered. */
    if (!redis_replication_make_donor(redis->conn))
        return redis_session_fail(redis, "cannot promote the server");
    redis_position_trust(&redis->history);
    rc = create_backlog(redis);
    if (rc == 0)
        rc = redis_observe_server(redis);
    if (rc == 0)
        rc = redis_observe_save(redis, REDIS_PRIMARY);
    if (rc == 0)
        rc = redis_sync_set_min_replicas(
            redis, ocf_number(redis->ocf, DATABASE_STRICT) != 0);
    return rc != 0 ? rc : redis_observe_server(redis);
}

const struct driver redis_driver = {.monitor = upkeep_and_report,
                                    .inspect = redis_inspect,
                                    .describe = redis_describe,
                                    .list_sessions = redis_clients_list,
                                    .demote = demote,
                                    .follow = follow,
                                    .fetch = redis_copy_fetch,
                                    .rebuild = redis_copy_rebuild,
                                    .set_sync = redis_sync_set,
                                    .promote = promote};
