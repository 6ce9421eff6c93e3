#include "agents/database/redis/report/inventory.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agents/database/redis/report/accounts.h"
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
    redis = redis_session_enter(database);
    const bool has_login = redis_session_read_config(redis, why);

    if (redis_paths_find_server(database->ocf, &redis->config) != 0)
        inventory->running = true;
    if (inventory->running && has_login)
        conn = connect_to(redis, why);
    if (conn != NULL && redis_account_log_in(conn, &redis->logins, false) &&
        redis_conn_info(conn, &redis->info)) {
        describe(redis, inventory);
        read_overrides(conn, inventory);
    } else if (inventory->running) {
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

/* Whether the next start loads an append-only file, and not the dump. */
static bool loads_aof(const struct redis_config *config)
{
    return strcasecmp(config->values[REDIS_SET_APPENDONLY], "yes") == 0 &&
           redis_persistence_has_aof(config);
}

static bool is_persistent(const struct redis_session *redis)
{
    char why[REDIS_CONFIG_WHY_BYTES];
    bool has_rule = true;

    redis_config_each(redis_paths_config(redis->ocf), redis->config.uid,
                      note_save, &has_rule, why);
    return has_rule || loads_aof(&redis->config);
}

/* The next start has only what the files say, whatever CONFIG SET and ACL SETUSER have changed. */
static bool matches_files(const struct redis_session *redis)
{
    const struct redis_config *config = &redis->config;
    char value[REDIS_SETTING_BYTES];

    if (loads_aof(config) &&
        redis_conn_config_is(redis->conn, "appendonly", "no"))
        return OCF_FAIL(redis->ocf, false,
                        "the running server has appendonly no, so a start "
                        "would load old data: send it CONFIG REWRITE");
    if (redis_conn_config_get(redis->conn, "dbfilename", value, sizeof value) &&
        strcmp(value, config->values[REDIS_SET_DBFILENAME]) != 0)
        return OCF_FAIL(redis->ocf, false,
                        "the running server has another dbfilename than its "
                        "file: send it CONFIG REWRITE");
    return !redis_accounts_find_missing(redis, value) ||
           OCF_FAIL(redis->ocf, false,
                    "the running server's user %.40s is in no file: send it %s",
                    value,
                    *config->values[REDIS_SET_ACLFILE] != '\0'
                        ? "ACL SAVE"
                        : "CONFIG REWRITE");
}

static bool log_in(struct redis_session *redis)
{
    char why[REDIS_WHY_BYTES];

    redis->conn = connect_to(redis, why);
    return redis->conn != NULL &&
           redis_conn_auth(redis->conn, &redis->logins.admin);
}

static bool order_dump(struct redis_conn *conn)
{
    return REDIS_COMMAND(conn, "CONFIG", "SET", "shutdown-on-sigterm",
                         "save") != NULL;
}

static bool keeps_data(struct redis_session *redis)
{
    if (log_in(redis)) {
        if (!matches_files(redis))
            return false;
        if (loads_aof(&redis->config) || order_dump(redis->conn))
            return true;
    }
    return is_persistent(redis) ||
           OCF_FAIL(redis->ocf, false,
                    "the agent cannot make the running server save its data: "
                    "unless it is saving, send it SHUTDOWN SAVE");
}

static bool would_start(const struct ocf *ocf)
{
    char fault[REDIS_CONFIG_WHY_BYTES];

    return redis_paths_check(ocf) == OCF_SUCCESS &&
           (redis_accepted_judge(ocf, false, fault) != LAST_GOOD_REJECTED ||
            OCF_FAIL(ocf, false, "%s", fault));
}

static bool is_new(const struct redis_config *config)
{
    const struct smallfile_dir data = redis_config_dir(config);

    return !smallfile_exists(&data, REDIS_FILE_HISTORY);
}

enum database_takeover redis_inventory_take_over(void *context)
{
    struct redis_session *redis = context;
    char why[REDIS_WHY_BYTES];
    const bool has_login = redis_session_read_accepted(redis, why);

    if (!is_new(&redis->config))
        return DATABASE_TAKEOVER_PAST;
    if (!has_login)
        return OCF_FAIL(redis->ocf, DATABASE_TAKEOVER_REFUSED, "%s", why);
    return would_start(redis->ocf) && keeps_data(redis)
               ? DATABASE_TAKEOVER_READY
               : DATABASE_TAKEOVER_REFUSED;
}

void redis_inventory_save(void *context)
{
    struct redis_session *redis = context;
    char why[REDIS_WHY_BYTES];

    if (redis_session_read_accepted(redis, why) && is_new(&redis->config) &&
        log_in(redis) &&
        !redis_conn_config_is(redis->conn, "appendonly", "yes"))
        order_dump(redis->conn);
}

int redis_inventory_check(const struct ocf *ocf)
{
    char why[REDIS_CONFIG_WHY_BYTES];
    struct redis_config config;
    const int code = redis_paths_check(ocf);

    if (code == OCF_SUCCESS &&
        redis_config_read(redis_paths_config(ocf), redis_paths_uid(ocf),
                          &config, why) == 0 &&
        is_new(&config) && redis_paths_find_unmanaged(ocf, &config) != 0)
        ocf_reason(ocf, "the running server will restart: first save any "
                        "changes with CONFIG REWRITE (with an aclfile, also "
                        "ACL SAVE)");
    explicit_bzero(&config, sizeof config);
    return code;
}
