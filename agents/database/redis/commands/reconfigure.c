#include "agents/database/redis/commands/reconfigure.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/runfile.h"
#include "agents/database/order/config_certificate.h"
#include "agents/database/redis/commands/append_only.h"
#include "agents/database/redis/commands/caution.h"
#include "agents/database/redis/commands/file_check.h"
#include "agents/database/redis/commands/spelling.h"
#include "agents/database/redis/report/accounts.h"
#include "agents/database/redis/report/describe.h"
#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/endpoint.h"
#include "agents/database/redis/server/param.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/session.h"
#include "agents/database/runtime/disk.h"
#include "agents/database/runtime/run_dir.h"

#define OVERRIDDEN                                                             \
    "bind|unixsocket|pidfile|replicaof|daemonize|supervised|"                  \
    "shutdown-on-sigterm|@(master|primary)@(user|auth)|"                       \
    "replica-@(ignore-*([a-z-])|read-only|announce-*([a-z]))|"                 \
    "min-replicas-to-write|repl-@(backlog-ttl|diskless-@(sync-delay|load))"

static const char AGENTS[] = "@(" OVERRIDDEN "|?(tls-)port|cluster-enabled)";

/* CONFIG REWRITE writes these lines. */
static const char UNCOPIED[] =
    "@(" OVERRIDDEN "|user hotwarm-@(agent|standby-*([! ]))) *";

/* CONFIG SET leaves a standby's link as it is, and on its old port. It cannot turn the histograms on, not even for an undo. */
static const char STARTING[] = "@(tls-replication|key-memory-histograms)";

static const char CLASSED[] = "client-output-buffer-limit";

enum { SPARE_CLIENTS = 8 };
enum { RESERVED_FILES = 32 }; /* the server's own, besides its clients */

static int locate(void *context, bool rules, struct config_file *file)
{
    const struct redis_session *redis = context;

    *file = (struct config_file){.uid = redis->config.uid, .trusted = true};
    snprintf(file->path, sizeof file->path, "%s",
             redis_paths_config(redis->ocf));
    return rules;
}

/* A server that stays full must not hold up an undo, which restarts it. */
static int connect_server(void *context)
{
    const uint64_t until_ms = ocf_now_ms() + CONFIG_LOGIN_MS;
    struct redis_session *redis = context;
    char why[REDIS_WHY_BYTES];

    while (!redis_session_try_connect(redis, why) &&
           redis->failure == REDIS_MAXCLIENTS) {
        if (ocf_now_ms() >= until_ms)
            return ORDER_TASK_FAIL("the server refuses connections: %s", why);
        poll(NULL, 0, 100);
    }
    return redis_session_connect(redis);
}

/* Each directive follows a comment with its place. */
static void list(void *context, struct argv *lines)
{
    const struct redis_session *redis = context;
    struct redis_rehearsal files = {0};

    redis_config_flatten(redis_paths_config(redis->ocf), redis->config.uid,
                         &files.config, &files.flat, files.fault);
    config_file_split(buf_text(&files.flat), lines);
    buf_free(&files.flat);
}

static const char *find_refusal(const char *name, const char *value)
{
    if (config_task_matches("@(dir|dbfilename|append@(dir|file)name)", name))
        return "is not allowed, because the existing data depend on it";
    /* CONFIG GET knows none of them, and a reset would remove all their lines. */
    if (config_task_matches("@(user|include|loadmodule|rename-command)", name))
        return "has a line for each item, and this command does not change "
               "those: edit them on every node, and restart the servers (see "
               "Configuration in docs/servers/redis.md)";
    if (value == NULL)
        return "";
    /* A start would remove them, but CONFIG SET does not. */
    if ((strcmp(name, "save") == 0 || strcmp(name, CLASSED) == 0) &&
        strpbrk(value, "\"'") != NULL)
        return "takes its value without the file's quotes; for an empty one, "
               "type nothing after the equals sign";
    if (strcmp(name, "min-replicas-max-lag") == 0 && atoi(value) == 0)
        return "must be above 0, or a primary that is cut off would go on "
               "taking writes";
    return "";
}

/* At a start, these lines replace the password that requirepass has set. */
static void judge_password(const struct redis_session *redis,
                           const struct argv *lines,
                           struct config_setting *setting)
{
    const bool has_file = ocf_given(redis->ocf, REDIS_PASSWD_FILE);

    if (setting->value == NULL && has_file)
        return;
    for (size_t i = 1; i < lines->count && setting->refusal.len == 0; i += 2) {
        const char *line = lines->words[i], *place = lines->words[i - 1] + 2;

        if (config_task_matches(
                "user+([ \t])?([\"'])default?([\"'])?([ \t\r]*)", line))
            buf_printf(
                &setting->refusal,
                "would be replaced at the next start by the user "
                "default in %s. If that line only repeats the password "
                "and grants all rights, remove it on every node; otherwise "
                "change the password in both lines by hand",
                place);
        else if (config_task_matches("aclfile+([ \t])?([\"'])[!\"' \t\r]*",
                                     line))
            buf_printf(&setting->refusal,
                       "would be replaced at the next start by the aclfile in "
                       "%s: change the password in both files on every node "
                       "by hand, and run ACL LOAD",
                       place);
    }
    if (setting->refusal.len == 0 && has_file &&
        config_task_matches("?(default)", redis->logins.admin.user) &&
        strcmp(setting->value, redis->logins.admin.password) != 0)
        buf_printf(&setting->refusal,
                   "would lock the agent out at the next start: first write "
                   "the new password to %s on every node",
                   ocf_text(redis->ocf, REDIS_PASSWD_FILE));
}

/* Standbys count too, and the agent needs a few connections. */
static void judge_room(const struct redis_session *redis,
                       struct config_setting *setting)
{
    const uint64_t open = redis->info.connected_replicas +
                          redis_conn_info_number(redis->conn, "clients",
                                                 "connected_clients"),
                   wanted = strtoull(setting->value, NULL, 10);

    if (wanted < open + SPARE_CLIENTS &&
        wanted < strtoull(buf_text(&setting->running), NULL, 10))
        buf_printf(&setting->refusal,
                   "must be at least %ju, or it would lock out new clients "
                   "and the agent",
                   (uintmax_t)(open + SPARE_CLIENTS));
}

/* A server cannot raise its hard limit of open files. A start would lower maxclients, with only a line in its log. */
static void judge_files(const struct redis_session *redis,
                        struct config_setting *setting)
{
    char path[64];
    struct buf limits = {0};
    uintmax_t most;

    snprintf(
        path, sizeof path, "/proc/%ju/limits",
        (uintmax_t)redis_conn_info_number(redis->conn, "server", "process_id"));
    const char *line = runfile_read(path, &limits) == 0
                           ? strstr(buf_text(&limits), "Max open files")
                           : NULL;

    if (line != NULL && sscanf(line, "Max open files %*s %ju", &most) == 1 &&
        strtoull(setting->value, NULL, 10) > most - RESERVED_FILES)
        buf_printf(&setting->refusal,
                   "must be at most %ju, because the server may open only %ju "
                   "files. For more, first raise LimitNOFILE of its systemd "
                   "unit on every node, and type: hotwarm restart %s",
                   most - RESERVED_FILES, most, ocf_instance(redis->ocf));
    buf_free(&limits);
}

/* The parameter sets only the port with which the standbys replicate. The packet filter takes both from the
 * file, so they must not change under a running server. */
static void refuse_agents(const struct redis_session *redis,
                          struct config_setting *setting)
{
    const bool tls = redis_config_replicates_with_tls(&redis->config);

    if (strcmp(setting->name, tls ? "port" : "tls-port") == 0)
        buf_printf(&setting->refusal,
                   "can change only while all servers are stopped: type pcs "
                   "resource disable %s --wait, edit the file on every node, "
                   "and type pcs resource enable %s",
                   ocf_instance(redis->ocf), ocf_instance(redis->ocf));
    else
        config_task_refuse_agents(
            setting,
            " bind=bind_address port=port tls-port=port "
            "unixsocket=socket_name pidfile=pidfile_name ",
            "redis");
}

/* The setting counts only when a user is created, so nothing shows its effect before the next start. */
static void judge_channels(const struct redis_session *redis,
                           struct config_setting *setting)
{
    struct buf users = {0};

    if (strcmp(buf_text(&setting->running), "allchannels") == 0 &&
        (setting->value == NULL ||
         strcasecmp(setting->value, "allchannels") != 0))
        redis_accounts_list_without_channels(redis, &users);
    if (users.len > 0)
        buf_printf(&setting->refusal,
                   "would take all channels from these users at the next "
                   "start: %s. First add &* or resetchannels to their lines on "
                   "every node",
                   buf_text(&users));
    buf_free(&users);
}

/* By default, the server has save rules. */
static bool begins_saving(const struct config_setting *setting)
{
    const char *value = setting->value;

    if (strcmp(setting->name, "save") == 0)
        return setting->running.len == 0 && (value == NULL || *value != '\0');
    return strcmp(setting->name, "appendonly") == 0 && value != NULL &&
           strcasecmp(value, "yes") == 0;
}

/* Turning the AOF off renames its manifest, and an undo writes a new one. */
static void judge_aof(const struct redis_session *redis,
                      struct config_setting *setting)
{
    const int error = redis_persistence_aof_dir_error(&redis->config);

    if (error != 0 && (redis->info.aof_enabled || begins_saving(setting)))
        buf_printf(&setting->refusal, "needs to write to %s/%s: %s",
                   redis->config.values[REDIS_SET_DIR],
                   redis->config.values[REDIS_SET_APPENDDIRNAME],
                   strerror(error));
}

/* No server tells whether a module can write its data as commands. The two exceptions are built in. */
static void warn_of_modules(const struct redis_session *redis,
                            struct config_setting *setting)
{
    const struct redisReply *reply =
        REDIS_COMMAND(redis->conn, "INFO", "modules");

    if (reply != NULL && reply->str != NULL &&
        config_task_matches("*\nmodule:name=!(lua,*|vectorset,*)", reply->str))
        buf_printf(&setting->warning,
                   "Without aof-use-rdb-preamble, a rewrite of the append-only "
                   "file fails or loses data if a loaded module cannot write "
                   "its data as commands. RediSearch cannot.");
}

static void warn(const struct redis_session *redis,
                 struct config_setting *setting)
{
    const char *name = setting->name,
               *value = setting->value != NULL ? setting->value : "";

    if (strcmp(name, "aof-use-rdb-preamble") == 0 &&
        strcasecmp(value, "no") == 0)
        warn_of_modules(redis, setting);
    if (begins_saving(setting) &&
        disk_lacks(redis->config.values[REDIS_SET_DIR],
                   redis->info.dataset_bytes))
        buf_printf(&setting->warning,
                   "On %s, %s may fill the disk, which stops writes: the data "
                   "take more memory than %s has room.",
                   redis->database->self, name,
                   redis->config.values[REDIS_SET_DIR]);
    if (strcmp(name, "proto-max-bulk-len") == 0 && setting->value != NULL &&
        redis->info.keys > 0 &&
        redis_config_bytes(value) < redis->info.dataset_bytes &&
        redis_config_bytes(value) <
            redis_config_bytes(buf_text(&setting->running)))
        buf_printf(&setting->warning,
                   "With a lower proto-max-bulk-len, commands such as GETBIT, "
                   "SETBIT and APPEND fail on stored strings that are longer. "
                   "redis-cli --bigkeys finds the longest.");
    if (strcmp(name, "tcp-backlog") == 0 && setting->value != NULL)
        config_task_judge_backlog(setting, redis->database->self);
    if (config_task_matches("tls-?(client-)cert-file", name))
        config_certificate_warn(redis->config.values[REDIS_SET_DIR], value,
                                redis->config.uid, &setting->warning);
    if (strcmp(name, "tls-cert-file") == 0)
        config_certificate_warn_successor(redis->config.values[REDIS_SET_DIR],
                                          buf_text(&setting->running), value,
                                          redis->config.uid, &setting->warning);
    if (strcmp(name, "tls-ca-cert-file") == 0 && *value != '\0')
        config_certificate_warn_authorities(
            redis->config.values[REDIS_SET_DIR], buf_text(&setting->running),
            value, redis->config.uid, &setting->warning);
    if (strcmp(name, "requirepass") == 0)
        buf_printf(&setting->warning,
                   *value != '\0'
                       ? "New connections of the user default need the new "
                         "password at once."
                       : "The user default will need no password.");
}

/* A reset removes only the main file's lines, which may hide an included one. */
static void find_place(const struct redis_session *redis,
                       const struct argv *lines, struct config_setting *setting)
{
    const char *path = redis_paths_config(redis->ocf);
    char name[CONFIG_NAME_BYTES];

    for (size_t i = lines->count; i > 1; i -= 2) {
        const char *place = lines->words[i - 2] + 2;

        redis_spelling_name_of(lines->words[i - 1], name);
        if (strcmp(name, setting->name) != 0)
            continue;
        const bool hidden = setting->place.len > 0;

        if (!hidden)
            buf_printf(&setting->place, "%s", place);
        if (strstr(place, path) == place && place[strlen(path)] == ' ')
            continue;
        if (hidden && setting->value == NULL)
            buf_printf(
                &setting->notes,
                "note\t%s is also set in %s, which counts after this change.\n",
                name, place);
        return;
    }
}

static int look(void *context, struct config_setting *setting)
{
    struct redis_session *redis = context;
    const char *name = setting->name;
    const struct redisReply *reply =
        REDIS_COMMAND(redis->conn, "CONFIG", "GET", name);
    struct argv lines = {0};

    if (reply == NULL)
        return redis_session_fail(redis, "cannot read the settings");
    setting->known = reply->elements == 2;
    if (setting->known)
        buf_printf(&setting->running, "%s", reply->element[1]->str);
    setting->rereads = config_task_matches("tls-*-file", name);
    /* It refuses a name that is given twice, unless it has refused it as immutable. Only a start
     * knows a default. But a restart must not change appendonly (persistence.h). */
    REDIS_COMMAND(redis->conn, "CONFIG", "SET", name, "", name, "");
    setting->restarts =
        *name != '\0' && strcmp(name, "appendonly") != 0 &&
        (setting->value == NULL || config_task_matches(STARTING, name) ||
         strstr(redis->conn->error, "duplicate") == NULL);
    /* The new line may replace one with the other name, which would else count as pending. */
    setting->rereads |= !setting->restarts && redis_spelling_has_other(name);
    if (config_task_matches(AGENTS, name))
        refuse_agents(redis, setting);
    else
        buf_printf(&setting->refusal, "%s", find_refusal(name, setting->value));
    list(redis, &lines);
    find_place(redis, &lines, setting);
    if (strcmp(name, "requirepass") == 0)
        judge_password(redis, &lines, setting);
    if (strcmp(name, "maxclients") == 0 && setting->value != NULL) {
        judge_room(redis, setting);
        judge_files(redis, setting);
    }
    if (strcmp(name, "acl-pubsub-default") == 0)
        judge_channels(redis, setting);
    if (strcmp(name, "appendonly") == 0)
        judge_aof(redis, setting);
    warn(redis, setting);
    argv_free(&lines);
    return 0;
}

/* In one command, because a new certificate fits only its own key. appendonly follows, so that its failure
 * does not hold up the others. */
static int set(void *context, const struct argv *words)
{
    struct redis_session *redis = context;
    const char *aof = NULL;
    char name[CONFIG_NAME_BYTES];
    struct argv command = {0};
    struct buf classes = {0};

    ARGV_ADD(&command, "CONFIG", "SET");
    for (size_t i = 0; i < words->count; i++) {
        redis_spelling_name_of(words->words[i], name);
        if (strcmp(name, "appendonly") == 0)
            aof = words->words[i];
        else if (strcmp(name, CLASSED) == 0)
            buf_printf(&classes, " %s", config_task_value_of(words->words[i]));
        else
            ARGV_ADD(&command, name, config_task_value_of(words->words[i]));
    }
    if (classes.len > 0)
        ARGV_ADD(&command, CLASSED, buf_text(&classes) + 1);
    buf_free(&classes);
    const bool done =
        command.count == 2 ||
        redis_conn_ask(redis->conn, (const char *const *)command.words) != NULL;

    for (size_t i = 2; done && i < command.count; i += 2)
        redis_spelling_note_applied(redis->ocf, command.words[i]);
    argv_free(&command);
    if (!done)
        return config_task_fail("", redis->conn->error);
    return aof != NULL ? redis_append_only_switch(redis, aof) : 0;
}

static int try_file(void *context, const char *path, const char *const *words)
{
    char name[CONFIG_NAME_BYTES];

    for (const char *const *word = words; word != NULL && *word != NULL;
         word++) {
        redis_spelling_name_of(*word, name);
        /* No line changes if a reset concerns a value from CONFIG SET, but only a start ends that. */
        if (config_task_value_of(*word) == NULL &&
            strcmp(name, "appendonly") != 0 &&
            redis_describe_is_unsaved(context, name))
            printf("restart\t%s\n", name);
        if (config_task_value_of(*word) != NULL)
            redis_caution_note_unused(context, path, name);
    }
    return redis_file_check_try(context, path, words);
}

static int confirm(void *context, const char *const *words)
{
    const struct redis_session *redis = context;
    char text[RUN_DIR_NOTE_BYTES], fault[REDIS_CONFIG_WHY_BYTES];

    (void)words;
    if (*run_dir_read_note(redis->ocf, REDIS_NOTE_COPY, text) == '\0')
        return 0;
    redis_accepted_judge(redis->ocf, false, fault);
    return config_task_fail(REDIS_FILE_CHECK_NO_START,
                            *fault != '\0' ? fault : "see its log");
}

/* It connects as a standby would. With XX, the write is checked as any other, but changes nothing. */
static void log_in(void *context, const char *const *words)
{
    struct redis_session *redis = context;
    const struct database *database = redis->database;
    char why[REDIS_WHY_BYTES];
    struct redis_endpoint own;
    struct redis_conn *conn = NULL;

    (void)words;
    if (redis_endpoint_read(redis->conn, &redis->config, &own))
        conn = redis_conn_open_tcp(
            database_address(database, database->self), own.port,
            own.encrypted ? &own.tls : NULL,
            (struct redis_limits){ocf_now_ms() + CONFIG_LOGIN_MS, 0}, why);
    else
        snprintf(why, sizeof why, "%s", redis->conn->error);
    explicit_bzero(&own, sizeof own);
    if (conn == NULL) {
        config_task_report("client", why);
        return;
    }
    conn->renames[0] = &redis->renames;
    const bool answers = redis_account_log_in(conn, &redis->logins, false) &&
                         REDIS_COMMAND(conn, "PING");

    config_task_report("client", answers ? "" : conn->error);
    if (answers)
        config_task_report(
            "write",
            !redis->info.master ||
                    REDIS_COMMAND(conn, "SET", "hotwarm:none", "", "XX")
                ? ""
                : conn->error);
    redis_conn_close(conn);
}

static int run(const struct order_call *call)
{
    static const struct config_driver driver = {
        .equals = " ",
        .quote = '"',
        .cumulative = "save",
        .classed = CLASSED,
        .uncopied = UNCOPIED,
        .name_of = redis_spelling_name_of,
        .locate = locate,
        .connect = connect_server,
        .list = list,
        .look = look,
        .try_file = try_file,
        .foresee = redis_file_check_foresee,
        .cautions = redis_caution_rows,
        .judge = redis_caution_judge,
        .log_in = log_in,
        .prepare = redis_append_only_prepare,
        .set = set,
        .confirm = confirm};

    return config_task_run(call, &driver);
}

const struct order_task redis_reconfigure_tasks[] = {{"config-*", 2, run}, {0}};
