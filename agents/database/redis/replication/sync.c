#include "agents/database/redis/replication/sync.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agents/database/redis/replication/observe.h"
#include "agents/database/redis/server/endpoint.h"
#include "lib/knock.h"

/* Default min-replicas-max-lag: for how many seconds a primary accepts writes without
 * contact to a standby. Redis needs up to two more to notice. */
#define MAX_LAG "3"

/* Whether a line of CLIENT LIST describes a connection from `node`. */
static bool is_from(const struct redis_session *redis, const char *line,
                    const char *node)
{
    char address[REDIS_HOST_BYTES];

    return redis_info_client_host(line, address) &&
           strcasecmp(database_node(redis->database, address), node) == 0;
}

static bool may_acknowledge(const char *line, const char *node)
{
    char user[REDIS_USER_BYTES + 8];

    snprintf(user, sizeof user, " user=" REDIS_ACCOUNT_COPY " ", node);
    return strstr(line, user) == NULL;
}

/* WAIT must not count a node that no promotion will consult. Such a node is connected if
 * it copied from the primary while there were no members. */
static void disconnect_non_members(struct redis_session *redis,
                                   const struct driver_sync *sync)
{
    char *list = NULL, *rest, *line, id[24];
    unsigned count = 0;

    for (size_t i = 0; i < sync->count; i++)
        count += sync->list[i].counts;
    if (sync->acks > 0 && redis->info.connected_replicas > count)
        list = redis_conn_query(
            redis->conn, REDIS_ARGV("CLIENT", "LIST", "TYPE", "replica"));
    rest = list;
    while ((line = strsep(&rest, "\n")) != NULL) {
        for (size_t i = 0; i < sync->count; i++) {
            const char *node = sync->list[i].name;

            if (!sync->list[i].counts &&
                strcmp(node, redis->database->self) != 0 &&
                is_from(redis, line, node) && may_acknowledge(line, node) &&
                sscanf(line, "id=%23[0-9]", id) == 1)
                REDIS_COMMAND(redis->conn, "CLIENT", "KILL", "ID", id);
        }
    }
    free(list);
}

/*
 * Whether the replica in that line of CLIENT LIST has sent nothing for a while.
 * One that is online acknowledges every second. Its idle time does not tell
 * that it has stopped, because the server's own pings and writes reset it.
 */
static bool is_silent(const struct redis_info *info, const char *line,
                      const char *address)
{
    enum { SILENT_S = 5 };
    const char *idle = strstr(line, " idle=");
    bool online = false, heard = false;

    for (unsigned i = 0; i < info->standby_count; i++) {
        if (strcasecmp(info->standbys[i].address, address) == 0) {
            online = true;
            heard |= info->standbys[i].silent_s < SILENT_S;
        }
    }
    return (online && !heard) ||
           (idle != NULL && atoi(idle + strlen(" idle=")) >= SILENT_S);
}

/* Whether that replica is a node that is silent, and whose port is not open. */
static bool is_lost(struct redis_session *redis, const char *line)
{
    enum { KNOCKS_MS = 5000 };
    char address[REDIS_HOST_BYTES];
    struct knock knock = {.port = 0};
    struct redis_endpoint own;

    if (ocf_now_ms() + KNOCKS_MS >= redis->database->deadline_ms ||
        !redis_info_client_host(line, address) ||
        !is_silent(&redis->info, line, address))
        return false;
    const char *node = database_node(redis->database, address);

    if (node != address &&
        redis_endpoint_read(redis->conn, &redis->config, &own))
        knock.port = (unsigned)atoi(own.port);
    explicit_bzero(&own, sizeof own);
    if (knock.port == 0)
        return false;
    knock.host = database_address(redis->database, node);
    knock_all(&knock, 1);
    return knock.error == ETIMEDOUT || knock.error == ECONNREFUSED ||
           knock.error == EHOSTUNREACH || knock.error == ENETUNREACH;
}

void redis_sync_disconnect_lost(struct redis_session *redis)
{
    char *list = NULL, *rest, *line, id[24];

    if (redis->info.connected_replicas > 0)
        list = redis_conn_query(
            redis->conn, REDIS_ARGV("CLIENT", "LIST", "TYPE", "replica"));
    rest = list;
    while ((line = strsep(&rest, "\n")) != NULL) {
        if (sscanf(line, "id=%23[0-9]", id) == 1 && is_lost(redis, line))
            REDIS_COMMAND(redis->conn, "CLIENT", "KILL", "ID", id);
    }
    free(list);
}

int redis_sync_set_min_replicas(struct redis_session *redis, bool standby)
{
    const char *lag = redis->config.values[REDIS_SET_MAX_LAG];

    if (!REDIS_COMMAND(redis->conn, "CONFIG", "SET", "min-replicas-max-lag",
                       atoi(lag) > 0 ? lag : MAX_LAG, "min-replicas-to-write",
                       standby ? "1" : "0"))
        return redis_session_fail(redis, "cannot set min-replicas-to-write");
    return 0;
}

/* Without sync_strict, a standby is required only once one is online: until then, all
 * writes would be refused. */
int redis_sync_set(void *context, const struct driver_sync *sync)
{
    struct redis_session *redis = context;
    bool standby = sync->acks > 0 || sync->strict;
    /* If there is a connection, the caller has just read the status. */
    int rc = redis->conn == NULL ? redis_observe_server(redis) : 0;

    if (rc != 0 || !redis_observe_is_primary(redis))
        return rc;
    disconnect_non_members(redis, sync);
    if (redis->min_replicas == (standby ? 1 : 0) ||
        (standby && !sync->strict && redis->info.good_replicas == 0))
        return 0;
    return redis_sync_set_min_replicas(redis, standby);
}
