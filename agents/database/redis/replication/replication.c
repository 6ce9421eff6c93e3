#include "agents/database/redis/replication/replication.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/redis/server/endpoint.h"
#include "agents/database/redis/start.h"
#include "agents/database/runtime/budget.h"

/*
 * The donor's min-replicas-max-lag. The administrator's value may be 0, which
 * would disable min-replicas-to-write, and let the donor take writes.
 */
#define DONOR_MAX_LAG "3"

/*
 * masteruser has this value while the agent has turned STOP_WRITES off, so that
 * any node's agent can undo that. An isolated server does not use masteruser.
 */
#define UNSAVED_MARK "hotwarm-unsaved"
#define STOP_WRITES "stop-writes-on-bgsave-error"

static bool needs_full_copy(const struct redis_info *own,
                            const struct redis_info *other)
{
    return !other->has_backlog ||
           own->replid.offset + 1 < other->backlog_begin ||
           (strcmp(own->replid.id, other->replid.id) != 0 &&
            (strcmp(own->replid.id, other->replid2.id) != 0 ||
             own->replid.offset > other->replid2.offset));
}

struct redis_conn *redis_replication_connect(struct redis_session *redis,
                                             const char *node,
                                             uint64_t timeout_ms,
                                             struct redis_info *other,
                                             char why[REDIS_WHY_BYTES])
{
    const struct redis_limits limits = {
        budget_action_ms(redis->ocf, BUDGET_LAST), timeout_ms};
    struct redis_endpoint own;
    struct redis_conn *remote = NULL;
    bool answered = false;

    if (redis_endpoint_read(redis->conn, &redis->config, &own))
        remote = redis_conn_open_tcp(database_address(redis->database, node),
                                     own.port, own.encrypted ? &own.tls : NULL,
                                     limits, why);
    else
        snprintf(why, REDIS_WHY_BYTES, "%s", redis->conn->error);
    explicit_bzero(&own, sizeof own);
    if (remote == NULL)
        return NULL;
    remote->renames[0] = &redis->config.renames;
    remote->renames[1] = &redis->renames;
    if (!redis_account_log_in(remote, &redis->logins, false) ||
        !redis_conn_info(remote, other) ||
        !redis_start_is_managed(remote, &answered))
        snprintf(why, REDIS_WHY_BYTES, "%s",
                 answered ? "its server was not started by the cluster"
                          : remote->error);
    /*
     * The agent has to refuse this itself. A replica discards its data before
     * it finds that it cannot load a copy, and then asks for the next one.
     */
    else if (!redis_info_can_load(&redis->info, other) &&
             needs_full_copy(&redis->info, other))
        snprintf(why, REDIS_WHY_BYTES,
                 "%s cannot load a copy from %s: upgrade this node",
                 redis->info.version, other->version);
    else
        return remote;
    redis_conn_close(remote);
    return NULL;
}

bool redis_replication_stop(struct redis_conn *conn)
{
    return REDIS_COMMAND(conn, "CONFIG", "SET", "replica-read-only", "yes") &&
           REDIS_COMMAND(conn, "REPLICAOF", REDIS_NO_PRIMARY_HOST,
                         REDIS_NO_PRIMARY_PORT) &&
           REDIS_COMMAND(conn, "CONFIG", "SET", "min-replicas-to-write", "0");
}

static bool refuse_writes(struct redis_conn *conn)
{
    return REDIS_COMMAND(conn, "CONFIG", "SET", "min-replicas-max-lag",
                         DONOR_MAX_LAG, "min-replicas-to-write",
                         REDIS_DONOR_MIN_REPLICAS);
}

bool redis_replication_make_donor(struct redis_conn *conn)
{
    return refuse_writes(conn) && REDIS_COMMAND(conn, "REPLICAOF", "NO", "ONE");
}

bool redis_replication_allow_unsaved(struct redis_conn *conn)
{
    return redis_conn_config_is(conn, STOP_WRITES, "yes") &&
           REDIS_COMMAND(conn, "CONFIG", "SET", STOP_WRITES, "no", "masteruser",
                         UNSAVED_MARK);
}

void redis_replication_forbid_unsaved(struct redis_conn *conn)
{
    if (redis_conn_config_is(conn, "masteruser", UNSAVED_MARK))
        REDIS_COMMAND(conn, "CONFIG", "SET", STOP_WRITES, "yes", "masteruser",
                      "");
}

/*
 * The server is isolated first, because REPLICAOF NO ONE gives a new ID only to
 * a replica. The transaction keeps clients from seeing role:master in between.
 */
bool redis_replication_change_id(struct redis_conn *conn)
{
    bool queued;

    if (!redis_replication_stop(conn) || !refuse_writes(conn) ||
        !REDIS_COMMAND(conn, "MULTI"))
        return false;
    queued = REDIS_COMMAND(conn, "REPLICAOF", "NO", "ONE") &&
             REDIS_COMMAND(conn, "REPLICAOF", REDIS_NO_PRIMARY_HOST,
                           REDIS_NO_PRIMARY_PORT);
    return REDIS_COMMAND(conn, "EXEC") && queued &&
           redis_replication_stop(conn);
}

bool redis_replication_set_login(struct redis_session *redis,
                                 const struct redis_login *login)
{
    return REDIS_COMMAND(redis->conn, "CONFIG", "SET", "masteruser",
                         login->user, "masterauth", login->password);
}

int redis_replication_start(struct redis_session *redis, const char *node,
                            struct redis_conn *remote, bool acknowledges)
{
    struct redis_endpoint own;
    struct redis_login login = {.user = ""};
    bool done;

    if (!redis_account_set_standby(remote, redis->database->self, acknowledges,
                                   &login)) {
        if (!acknowledges || (remote->failure != REDIS_FAILED &&
                              remote->failure != REDIS_DENIED))
            return database_trouble(redis->database,
                                    "cannot follow %.60s: %.160s", node,
                                    remote->error);
        login = redis->logins.admin;
    }
    redis_replication_forbid_unsaved(redis->conn);
    done = redis_endpoint_read(redis->conn, &redis->config, &own) &&
           redis_replication_set_login(redis, &login) &&
           REDIS_COMMAND(redis->conn, "REPLICAOF",
                         database_address(redis->database, node), own.port);
    explicit_bzero(&own, sizeof own);
    explicit_bzero(&login, sizeof login);
    return done ? 0 : redis_session_fail(redis, "cannot start replication");
}
