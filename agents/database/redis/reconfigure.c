#include "agents/database/redis/reconfigure.h"

#include <string.h>

#include "agents/database/redis/paths.h"
#include "agents/database/redis/session.h"
#include "agents/database/redis/trial.h"
#include "agents/database/report/settings.h"

static const char AGENTS[] =
    "@(bind|unixsocket|pidfile|?(tls-)port|replicaof|daemonize|supervised|"
    "shutdown-on-sigterm|@(master|primary)@(user|auth)|"
    "replica-@(ignore-*|read-only|announce-*)|min-replicas-to-write|repl-@("
    "backlog-ttl|diskless-sync-delay|diskless-load)|cluster-enabled)";

static int locate(void *context, bool rules, struct config_file *file)
{
    const struct redis_session *redis = context;

    *file = (struct config_file){.uid = redis->config.uid, .trusted = true};
    snprintf(file->path, sizeof file->path, "%s",
             redis_paths_config(redis->ocf));
    return rules;
}

static int connect_server(void *session)
{
    return redis_session_connect(session);
}

/* Each directive follows a comment with its place. */
static void list(void *context, struct argv *lines)
{
    const struct redis_session *redis = context;
    struct redis_trial files = {0};

    redis_config_flatten(redis_paths_config(redis->ocf), redis->config.uid,
                         &files.config, &files.flat, files.fault);
    config_file_split(buf_text(&files.flat), lines);
    buf_free(&files.flat);
}

/* A standby ignores maxmemory, so trying it there shows nothing. */
static const char *find_refusal(const struct redis_session *redis,
                                const char *name, const char *value)
{
    struct redis_config wanted = {0};

    if (config_step_matches(AGENTS, name))
        return CONFIG_AGENTS;
    if (config_step_matches("@(dir|dbfilename|append@(dir|file)name)", name))
        return "is not allowed, because the existing data depend on it";
    if (value == NULL)
        return "";
    if (config_step_matches("*@(slave|ziplist)*", name))
        return "is an old name: use the one with replica or listpack";
    if (strcmp(name, "client-output-buffer-limit") == 0 &&
        !config_step_matches("normal * @(replica|slave) * pubsub *", value))
        return "needs the limits of normal, replica and pubsub, in this order";
    snprintf(wanted.values[REDIS_SET_MAXMEMORY], REDIS_SETTING_BYTES, "%s",
             value);
    const uint64_t bytes = redis_config_maxmemory(&wanted);
    return strcmp(name, "maxmemory") == 0 && bytes > 0 &&
                   bytes < redis->info.counted_bytes + (1 << 20)
               ? "is less than the data need, so the primary would evict keys "
                 "or refuse writes"
               : "";
}

static int look(void *context, struct config_setting *setting)
{
    struct redis_session *redis = context;
    const char *name = setting->name;
    const struct redisReply *reply =
        REDIS_COMMAND(redis->conn, "CONFIG", "GET", name);
    char found[CONFIG_NAME_BYTES];
    struct argv lines = {0};

    if (reply == NULL)
        return redis_session_fail(redis, "cannot read the settings");
    setting->known = reply->elements == 2;
    if (setting->known)
        buf_printf(&setting->running, "%s", reply->element[1]->str);
    /* It refuses a name that is given twice, unless it has refused it as immutable. Only a start
     * knows a default. But a restart must not change appendonly (persistence.h). */
    REDIS_COMMAND(redis->conn, "CONFIG", "SET", name, "", name, "");
    setting->restarts = *name != '\0' && strcmp(name, "appendonly") != 0 &&
                        (setting->value == NULL ||
                         strstr(redis->conn->error, "duplicate") == NULL);
    buf_printf(&setting->refusal, "%s",
               find_refusal(redis, name, setting->value));
    list(redis, &lines);
    for (size_t i = lines.count; i > 1 && setting->place.len == 0; i -= 2) {
        config_step_name_of(lines.words[i - 1], found);
        if (strcmp(found, name) == 0)
            buf_printf(&setting->place, "%s", lines.words[i - 2] + 2);
    }
    argv_free(&lines);
    return 0;
}

static int try_file(void *context, const char *path, const char *lines)
{
    const struct redis_session *redis = context;
    struct redis_trial trial = {.path = path, .acl = ""};
    const bool good =
        redis_config_flatten(path, redis->config.uid, &trial.config,
                             &trial.flat, trial.fault) == 0 &&
        redis_paths_find_refused(redis->ocf, &trial.config, trial.fault) ==
            NULL &&
        redis_trial_run(redis->ocf, &trial, redis->database->deadline_ms) ==
            REDIS_ACCEPTED;

    (void)lines;
    buf_free(&trial.flat);
    return !good &&
           ORDER_STEP_FAIL(
               "%s", *trial.fault != '\0'
                         ? trial.fault
                         : "the server does not start with these settings");
}

static int set(void *context, const struct config_setting *setting)
{
    struct redis_session *redis = context;
    const char *value = setting->value;
    struct redis_trial files = {0};

    if (value == NULL) {
        redis_config_read(redis_paths_config(redis->ocf), redis->config.uid,
                          &files.config, files.fault);
        value = files.config.values[REDIS_SET_APPENDONLY];
    }
    if (!REDIS_COMMAND(redis->conn, "CONFIG", "SET", setting->name, value))
        return ORDER_STEP_FAIL("%s", redis->conn->error);
    settings_note_applied(redis->ocf, setting->name);
    return 0;
}

static int run(const struct order_call *call)
{
    static const struct config_driver driver = {" ",      NULL,
                                                '"',      config_step_name_of,
                                                locate,   connect_server,
                                                list,     look,
                                                try_file, set,
                                                NULL,     NULL};

    return config_step_run(call, &driver);
}

const struct order_step redis_reconfigure_steps[] = {{"config-*", 2, run}, {0}};
