#include "agents/database/redis/report/describe.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/common/program.h"
#include "agents/database/redis/copy/repository.h"
#include "agents/database/redis/replication/resync.h"
#include "agents/database/redis/report/accounts.h"
#include "agents/database/redis/report/compare.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/session.h"
#include "agents/database/runtime/budget.h"

/*
 * These settings are not compared between nodes. They belong to one node or
 * role, or are set by the agent.
 */
static const char *const own_settings[] = {"replicaof",
                                           "slaveof",
                                           "masterauth",
                                           "masteruser",
                                           "primaryauth",
                                           "primaryuser",
                                           "min-replicas-*",
                                           "min-slaves-*",
                                           "*-announce-*",
                                           "bind*",
                                           "dir",
                                           "pidfile",
                                           "logfile",
                                           "unixsocket",
                                           "tls-*cert-file",
                                           "tls-*key-file*",
                                           "availability-zone",
                                           NULL};

/*
 * The settings that hold no secret, besides those whose value is a number or a
 * flag.
 */
static const char *const plain_settings[] = {"*-policy",
                                             "append*",
                                             "dbfilename",
                                             "*file",
                                             "loglevel",
                                             "save",
                                             "syslog-*",
                                             "notify-keyspace-events",
                                             "client-output-buffer-limit",
                                             "enable-*",
                                             "repl-diskless-load",
                                             "repl-backlog-size",
                                             "shutdown-on-*",
                                             "oom-score-*",
                                             "tls-protocols",
                                             "tls-cipher*",
                                             "tls-auth-clients",
                                             "acl-pubsub-default",
                                             "proc-title-*",
                                             "latency-*",
                                             "*-behavior",
                                             "cluster-*-type",
                                             NULL};

/* Old names of other settings. */
static const char *const aliases[] = {"*slave*", "*ziplist*", "lua-time-limit",
                                      NULL};

/* A file may have either name of these. */
static const char *const families[] = {"hash-max-*-entries",
                                       "hash-max-*-value",
                                       "zset-max-*-entries",
                                       "zset-max-*-value",
                                       "list-max-*-size",
                                       "@(lua-time-limit|busy-reply-threshold)",
                                       NULL};

/* `rest` is the line after the directive's name. */
static void add_configured(void *settings, const char *name, const char *rest)
{
    char word[REDIS_SETTING_BYTES], lower[64];
    struct buf value = {0};

    snprintf(lower, sizeof lower, "%s", name);
    for (char *at = lower; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    while (redis_config_next_argument(&rest, word, sizeof word))
        buf_printf(&value, "%s%s", value.len > 0 ? " " : "", word);
    /*
     * CONFIG REWRITE adds the agent's own settings to the file, and they must
     * not count as configured.
     */
    if (!settings_match(own_settings, lower))
        settings_add_configured(settings, lower, buf_text(&value));
    explicit_bzero(word, sizeof word);
    explicit_bzero(buf_text(&value), value.len);
    buf_free(&value);
}

/* The agent changes them for a while. `accounts` are compared with the files one by one. */
#define PASSING                                                                \
    "accounts|stop-writes-on-bgsave-error|replica-@(serve-stale-data|read-"    \
    "only|ignore-*)|shutdown-on-sigterm|"

/* The agent derives it at the start from maxmemory, which may have changed since. CONFIG REWRITE
 * writes that value into the file, which leaves nothing for a restart to do. */
static const char *describe_backlog(const struct redis_session *redis,
                                    const char *value)
{
    const char *line = redis->config.values[REDIS_SET_BACKLOG];
    const uint64_t bytes = redis_config_derive_backlog(&redis->config);

    if (*line == '\0')
        return "(derived)";
    if (redis_config_bytes(line) != bytes || redis_config_bytes(value) != bytes)
        return value;
    settings_note_applied(redis->ocf, "repl-backlog-size");
    return "(derived)";
}

static void add_scripts(struct redis_conn *conn, struct settings *settings)
{
    const struct redisReply *info = REDIS_COMMAND(conn, "INFO", "all");

    if (info != NULL && info->str != NULL &&
        redis_compare_needs_scripts(info->str, 0))
        buf_printf(&settings->remarks, SETTINGS_USES_SCRIPTS "\n");
}

static void add_settings(const struct redis_session *redis,
                         struct settings *settings)
{
    const struct redisReply *all =
        REDIS_COMMAND(redis->conn, "CONFIG", "GET", "*");
    char why[REDIS_CONFIG_WHY_BYTES];

    if (all == NULL)
        return;
    for (size_t i = 0; i + 1 < all->elements; i += 2) {
        const char *name = all->element[i]->str;
        const char *value = all->element[i + 1]->str;

        if (name == NULL || value == NULL)
            continue;
        if (strcmp(name, "repl-backlog-size") == 0)
            value = describe_backlog(redis, value);
        if (!settings_match(own_settings, name) &&
            !settings_match(aliases, name))
            settings_add(settings, name, value,
                         settings_match(plain_settings, name));
    }
    redis_accounts_describe(redis, settings);
    add_scripts(redis->conn, settings);
    buf_printf(&settings->exempt, PASSING);
    settings->families = families;
    settings->has_files =
        redis_config_each(redis_paths_config(redis->ocf), redis->config.uid,
                          add_configured, settings, why) == 0;
}

bool redis_describe_is_unsaved(void *context, const char *name)
{
    const struct redis_session *redis = context;
    struct settings settings = {0};
    struct buf report = {0}, line = {0};
    struct program_seen server;

    program_look(redis->ocf, &server);
    add_settings(redis, &settings);
    if (server.state == PROGRAM_RUNS)
        settings_print(&settings, redis->ocf, server.pid, &report);
    buf_printf(&line, "\nunsaved %s\n", name);
    const bool unsaved = strstr(buf_text(&report), buf_text(&line)) != NULL;

    settings_free(&settings);
    buf_free(&report);
    buf_free(&line);
    return unsaved;
}

static void add_progress(struct redis_conn *conn, struct details *details)
{
    struct redis_info info;
    char text[80];

    if (!redis_conn_info(conn, &info))
        return;
    if (info.sync_total > 0)
        snprintf(text, sizeof text, "copied %" PRIu64 " of %" PRIu64 " MB",
                 info.sync_bytes >> 20, info.sync_total >> 20);
    else
        snprintf(text, sizeof text, "copied %" PRIu64 " MB",
                 info.sync_bytes >> 20);
    details_add(details, "progress", text);
}

void redis_describe(void *context, struct details *details)
{
    struct redis_session *redis = context;
    char offset[24];

    if (redis->conn == NULL)
        return;
    redis_repository_tend(redis, details);
    redis->conn->limits = (struct redis_limits){
        .deadline_ms =
            budget_within_ms(redis->database, BUDGET_WAIT, DETAILS_WAIT_MS)};
    snprintf(offset, sizeof offset, "%" PRIu64, redis->info.replid.offset);
    if (redis->info.syncing)
        add_progress(redis->conn, details);
    else
        details_add(details, "position", offset);
    if (details->settings != NULL)
        add_settings(redis, details->settings);
    redis_resync_watch(redis, details);
}
