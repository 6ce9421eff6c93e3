#include "agents/database/redis/commands/handback.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <strings.h>

#include "agents/database/handback/handback_files.h"
#include "agents/database/redis/copy/old_data.h"
#include "agents/database/redis/replication/history_store.h"
#include "agents/database/redis/replication/sync.h"
#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/param.h"
#include "agents/database/redis/server/paths.h"
#include "lib/buf.h"

enum { ASK_MS = 10000 };

/* An earlier role, and what CONFIG REWRITE or ACL SAVE may have stored. */
static const char UNWANTED[] =
    "@(@(replicaof|slaveof|masteruser|masterauth|primaryuser|primaryauth) *|"
    "user hotwarm-@(agent |standby-)*|shutdown-on-sigterm *force|"
    "repl-backlog-ttl 0)";

static bool matches(const char *pattern, const char *text)
{
    return fnmatch(pattern, text, FNM_EXTMATCH) == 0;
}

static int locate(void *context, struct handback *handback)
{
    struct redis_session *redis = context;
    struct redis_history history;
    char why[REDIS_WHY_BYTES];

    if (!redis_session_read_config(redis, why))
        return OCF_FAIL(redis->ocf, 1, "%s", why);
    handback->data = redis_config_dir(&redis->config);
    redis_history_store_load(redis, &history);
    if (history.state == REDIS_PRIMARY || history.state == REDIS_STANDBY)
        handback->last_role =
            history.state == REDIS_PRIMARY ? "primary" : "standby";
    /*
     * The distribution's service is not used for other paths. Debian's units
     * may write only to the usual data directory.
     */
    if (!matches("/var/lib/@(redis|valkey)?(/*)", handback->data.path) ||
        !matches("/usr/bin/*", redis_paths_binary(redis->ocf)))
        handback->unit.names[0] = '\0';
    return 0;
}

/* --- the configuration --- */

static void take_aclfile(void *path, const char *name, const char *rest)
{
    if (strcasecmp(name, "aclfile") == 0)
        redis_config_next_argument(&rest, path, REDIS_SETTING_BYTES);
}

/*
 * Appends the settings and the account to their files. If both are NULL, it
 * only checks that it could.
 */
static int append(const struct redis_session *redis, struct buf *settings,
                  const char *user)
{
    char acl[REDIS_SETTING_BYTES] = "", path[REDIS_PATH_BYTES];
    char why[REDIS_CONFIG_WHY_BYTES];
    struct handback_file file = {.path = path,
                                 .uid = redis->config.uid,
                                 .secret = true,
                                 .unwanted = UNWANTED};

    if (redis_config_each(redis_paths_config(redis->ocf), file.uid,
                          take_aclfile, acl, why) != 0)
        return OCF_FAIL(redis->ocf, 1, "%s", why);
    snprintf(path, sizeof path, "%s/%s",
             acl[0] == '/' ? "" : redis_session_dir(redis), acl);
    if (acl[0] != '\0' && handback_files_append(redis->ocf, &file, user) != 0)
        return 1;
    if (acl[0] == '\0' && settings != NULL)
        buf_printf(settings, "%s", user);
    file.path = redis_paths_config(redis->ocf);
    file.trusted = true;
    return handback_files_append(redis->ocf, &file,
                                 settings != NULL ? buf_text(settings) : NULL);
}

static int check(void *context, struct handback *handback)
{
    const struct redis_session *redis = context;
    char fault[REDIS_CONFIG_WHY_BYTES];

    (void)handback;
    if (append(redis, NULL, NULL) != 0)
        return 1;
    return redis_accepted_judge(redis->ocf, false, fault) == LAST_GOOD_REJECTED
               ? OCF_FAIL(redis->ocf, 1, "%s", fault)
               : 0;
}

static void remove_state(const struct ocf *ocf, const char *suffix)
{
    const struct redis_state_file file = redis_paths_state_file(ocf, suffix);

    smallfile_remove(&file.dir, file.name);
}

static int convert(void *context, struct handback *handback)
{
    const struct redis_session *redis = context;
    const struct ocf *ocf = redis->ocf;
    const bool tls = redis_config_replicates_with_tls(&redis->config);
    const unsigned port = redis_paths_port(ocf, &redis->config, tls);
    char user[HANDBACK_TEXT_BYTES] = "", socket[REDIS_PATH_BYTES];
    struct buf text = {0};
    int rc;

    buf_printf(&text,
               "\n" HANDBACK_HEADING
               "bind %s\n%s %u\nmin-replicas-to-write 0\n",
               ocf_text(ocf, REDIS_BIND),
               tls ? "tls-replication yes\ntls-port" : "port", port);
    redis_paths_socket(ocf, socket, sizeof socket);
    if (ocf_given(ocf, REDIS_RUNDIR) || ocf_given(ocf, REDIS_SOCKET))
        buf_printf(&text, "unixsocket \"%s\"\n", socket);
    if (handback->source != NULL)
        buf_printf(&text,
                   "replicaof %s %u\nreplica-read-only yes\nmasteruser %s\n"
                   "masterauth %s\n",
                   database_address(redis->database, handback->source), port,
                   handback->account, handback->password);
    else
        buf_printf(&text, "replicaof no one\n");
    if (handback->account != NULL)
        snprintf(user, sizeof user,
                 "user %s on >%s +psync +sync +replconf +ping\n",
                 handback->account, handback->password);
    rc = append(redis, &text, user);
    buf_free(&text);
    remove_state(ocf, REDIS_STATE_ACCEPTED);
    remove_state(ocf, REDIS_STATE_HISTORY);
    return rc;
}

/* --- the running server --- */

static int save(struct redis_session *redis)
{
    struct redis_aof_mark mark;
    int rc = redis_old_data_save(redis);

    /*
     * The primary refuses writes by now, so a failed save is final. Trying
     * again would keep the clients waiting.
     */
    if (rc == EBUSY)
        return OCF_FAIL(redis->ocf, 1, "%s", redis->database->trouble);
    if (rc != 0)
        return rc;
    if (redis->info.aof_enabled &&
        !redis_persistence_mark_aof(&redis->config, true, &mark))
        return OCF_FAIL(redis->ocf, 1, "cannot flush the append-only file");
    return 0;
}

/*
 * The server that the service starts must load the files that this one writes.
 * So redis.conf must name the same files as the running server.
 */
static int compare_files(struct redis_session *redis)
{
    static const char *const names[] = {
        [REDIS_SET_DBFILENAME] = "dbfilename",
        [REDIS_SET_APPENDONLY] = "appendonly",
        [REDIS_SET_APPENDDIRNAME] = "appenddirname",
        [REDIS_SET_APPENDFILENAME] = "appendfilename"};
    char value[REDIS_SETTING_BYTES], why[REDIS_WHY_BYTES];

    if (!redis_session_read_config(redis, why))
        return OCF_FAIL(redis->ocf, 1, "%s", why);
    for (size_t i = REDIS_SET_DBFILENAME; i <= REDIS_SET_APPENDFILENAME; i++) {
        if (!redis_conn_config_get(redis->conn, names[i], value, sizeof value))
            return redis_session_fail(redis, "cannot query the server");
        if (strcasecmp(value, redis->config.values[i]) != 0)
            return OCF_FAIL(redis->ocf, 1,
                            "the server runs with %s %s: set that in %s",
                            names[i], value, redis_paths_config(redis->ocf));
    }
    return 0;
}

/*
 * The agent ends the writes and saves the data before the shutdown, because a
 * shutdown would not tell it whether the save has succeeded.
 */
static int prepare(void *context, struct handback *handback)
{
    struct redis_session *redis = context;
    int rc = redis_session_connect(redis);

    (void)handback;
    if (rc == 0)
        rc = compare_files(redis);
    if (rc != 0)
        return rc;
    if (!(redis->info.master
              ? REDIS_COMMAND(redis->conn, "CONFIG", "SET",
                              "min-replicas-max-lag", "3",
                              "min-replicas-to-write", REDIS_DONOR_MIN_REPLICAS)
              : REDIS_COMMAND(redis->conn, "REPLICAOF", REDIS_NO_PRIMARY_HOST,
                              REDIS_NO_PRIMARY_PORT)))
        return redis_session_fail(redis, "cannot end the writes");
    rc = save(redis);
    if (rc != 0)
        redis_sync_set_min_replicas(redis, redis->min_replicas > 0);
    else if (
        !redis->info
             .aof_enabled) /* a step may allow writes again after an interruption */
        REDIS_COMMAND(redis->conn, "CONFIG", "SET", "shutdown-on-sigterm",
                      "save force");
    return rc;
}

/* --- under the service --- */

static int verify(void *context, struct handback *handback)
{
    struct redis_session *redis = context;
    const struct redis_info *info = &redis->info;
    char host[REDIS_HOST_BYTES] = "127.0.0.1", why[REDIS_WHY_BYTES];
    const char *port = redis->config.values[REDIS_SET_PORT];
    struct redis_conn *conn;
    int rc = 0;

    if (!redis_session_read_config(redis, why))
        return OCF_FAIL(redis->ocf, 1, "%s", why);
    if (strcmp(port, "0") == 0) {
        snprintf(handback->warning, sizeof handback->warning,
                 "the server runs, but only with TLS: check INFO replication "
                 "yourself");
        return 0;
    }
    sscanf(ocf_text(redis->ocf, REDIS_BIND), "%127[0-9a-fA-F.:]", host);
    conn = redis_conn_open_tcp(
        host, port, NULL,
        (struct redis_limits){.deadline_ms = ocf_now_ms() + ASK_MS}, why);
    if (conn == NULL)
        return database_trouble(redis->database, "%s", why);
    conn->renames[0] = &redis->config.renames;
    if (!redis_conn_auth(conn, &redis->logins.admin) ||
        !redis_conn_info(conn, &redis->info))
        rc = database_trouble(redis->database, "%s", conn->error);
    else if (info->loading ||
             !(handback->source != NULL ? info->link_up : info->master))
        rc = database_trouble(
            redis->database, "the server does not %s yet: see its log",
            handback->source != NULL ? "replicate" : "take writes");
    redis_conn_close(conn);
    return rc;
}

const struct handback_driver redis_handback = {
    .marker = REDIS_FILE_HISTORY,
    .files = "@(" REDIS_FILE_HISTORY ".new|" REDIS_FILE_OUTPUT
             "|" REDIS_FILE_CONF "|" REDIS_FILE_ACL ")",
    .has_configured_role = true,
    .locate = locate,
    .check = check,
    .prepare = prepare,
    .convert = convert,
    .verify = verify};
