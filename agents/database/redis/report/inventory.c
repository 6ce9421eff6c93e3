#include "agents/database/redis/report/inventory.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/session.h"
#include "agents/database/report/inventory.h"

/* A server that the agent has not started usually has no socket, but a port: as packaged, only a local one. */
static struct redis_conn *connect_to(const struct redis_session *redis,
                                     char why[REDIS_WHY_BYTES])
{
    const struct database *database = redis->database;
    const struct redis_limits limits = {.deadline_ms = database->deadline_ms};
    const char *port = redis->config.values[REDIS_SET_PORT];
    struct redis_conn *conn = redis_session_open(redis, limits, why);

    if (conn == NULL && strcmp(port, "0") != 0)
        conn = redis_conn_open_tcp("127.0.0.1", port, NULL, limits, why);
    if (conn == NULL && strcmp(port, "0") != 0)
        conn = redis_conn_open_tcp(database_address(database, database->self),
                                   port, NULL, limits, why);
    if (conn != NULL)
        conn->renames[0] = conn->renames[1] = &redis->config.renames;
    return conn;
}

static void describe(const struct redis_session *redis,
                     struct inventory *inventory)
{
    const struct redis_info *info = &redis->info;

    inventory_set(inventory->role, !info->master     ? "standby"
                                   : info->keys == 0 ? "empty"
                                                     : "primary");
    inventory_set(inventory->identity, info->replid.id);
    snprintf(inventory->position, sizeof inventory->position, "%" PRIu64,
             info->replid.offset);
    if (info->master)
        return;
    inventory_set(inventory->source,
                  database_node(redis->database, info->master_host));
    inventory_warn(inventory, "After its restart, Redis may resynchronize it "
                              "in full.");
}

/* The settings with a fixed value (docs/servers/redis.md). CONFIG may be renamed or denied. */
static void read_overrides(struct redis_conn *conn, struct inventory *inventory)
{
    static const char *const settings[][2] = {
        {"replica-read-only", "yes"},
        {"replica-ignore-maxmemory", "yes"},
        {"replica-ignore-disk-write-errors", "yes"},
        {"repl-backlog-ttl", "0"},
        {"repl-diskless-sync-delay", "0"},
        {"repl-diskless-load", "disabled"}};
    char value[64];

    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        if (!redis_conn_config_get(conn, settings[i][0], value, sizeof value) ||
            strcmp(value, settings[i][1]) == 0)
            continue;
        snprintf(value, sizeof value, "%s=%s", settings[i][0], settings[i][1]);
        inventory_add_override(inventory, value);
    }
}

void redis_inventory_take(const struct database *database,
                          struct inventory *inventory)
{
    char why[REDIS_WHY_BYTES];
    struct redis_session *redis;
    struct redis_conn *conn = NULL;

    if (redis_paths_is_too_old(database->ocf, why))
        inventory_warn(inventory, "%s.", why);
    if (!inventory->running)
        return;
    redis = redis_session_enter(database);
    if (redis_session_read_config(redis, why))
        conn = connect_to(redis, why);
    if (conn != NULL && redis_account_log_in(conn, &redis->logins, false) &&
        redis_conn_info(conn, &redis->info)) {
        describe(redis, inventory);
        read_overrides(conn, inventory);
    } else {
        inventory_warn(inventory, "The server cannot be queried: %s.",
                       conn != NULL ? conn->error : why);
    }
    redis_conn_close(conn);
    redis_session_leave(redis);
}

/* `save ""` removes all earlier rules. */
static void note_save(void *has_rule, const char *name, const char *rest)
{
    if (strcasecmp(name, "save") == 0)
        *(bool *)has_rule = strpbrk(rest, "0123456789") != NULL;
}

static bool is_persistent(const struct redis_session *redis)
{
    char why[REDIS_CONFIG_WHY_BYTES];
    bool has_rule = true;

    redis_config_each(redis_paths_config(redis->ocf), redis->config.uid,
                      note_save, &has_rule, why);
    return has_rule || redis_persistence_has_aof(&redis->config);
}

/*
 * The next start reads the files that redis.conf names, whatever CONFIG SET has
 * changed. Unless that is an append-only file, it needs a dump.
 */
static bool will_save(struct redis_session *redis)
{
    char why[REDIS_WHY_BYTES];

    if (redis_persistence_has_aof(&redis->config))
        return true;
    struct redis_conn *conn = connect_to(redis, why);
    const bool saves =
        conn != NULL && redis_conn_auth(conn, &redis->logins.admin) &&
        REDIS_COMMAND(conn, "CONFIG", "SET", "shutdown-on-sigterm", "save");

    redis_conn_close(conn);
    return saves || is_persistent(redis) ||
           OCF_FAIL(redis->ocf, false,
                    "the running server saves no data, and refuses the agent: "
                    "send it SHUTDOWN SAVE");
}

bool redis_inventory_take_over(void *context)
{
    struct redis_session *redis = context;
    char why[REDIS_WHY_BYTES], fault[REDIS_CONFIG_WHY_BYTES];
    const bool has_login = redis_session_read_accepted(redis, why);
    const struct smallfile_dir data = redis_config_dir(&redis->config);

    if (smallfile_exists(&data, REDIS_FILE_HISTORY))
        return true;
    if (!has_login)
        return OCF_FAIL(redis->ocf, false, "%s", why);
    if (redis_paths_check(redis->ocf) != OCF_SUCCESS)
        return false;
    if (redis_accepted_judge(redis->ocf, false, fault) == LAST_GOOD_REJECTED)
        return OCF_FAIL(redis->ocf, false, "%s", fault);
    return will_save(redis);
}
