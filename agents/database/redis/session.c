#include "agents/database/redis/session.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/endpoint.h"
#include "agents/database/redis/server/param.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/runtime/budget.h"
#include "agents/vip/connections.h"
#include "lib/mem.h"
#include "lib/secret.h"

enum { LOADING_TIMEOUT_MS = 2000, PAUSE_MS = 100 };
enum { ROOM_CLIENTS = 8 };

/*
 * While the server starts, a timeout counts as LOADING, because it answers only
 * between large chunks of its data.
 */
static bool is_starting(const struct redis_session *redis)
{
    return smallfile_exists(&redis->run_dir, REDIS_FILE_LOADING);
}

static int report_failure(const struct redis_session *redis,
                          enum redis_failure failure, const char *what,
                          const char *why)
{
    const struct database *database = redis->database;

    switch (failure) {
    case REDIS_LOADING:
        return database_trouble(database, "the server is loading its data");
    case REDIS_SCRIPT:
        return database_trouble(
            database, "the server is running a long script (BUSY): wait, or "
                      "end it with SCRIPT KILL or FUNCTION KILL");
    case REDIS_MAXCLIENTS:
        return database_trouble(
            database,
            "the server refuses connections (%.60s): raise maxclients", why);
    case REDIS_DENIED:
        return database_trouble(
            database,
            "the server rejects the agent's login: check requirepass "
            "or passwd_file (%.120s)",
            why);
    case REDIS_TIMEOUT:
    case REDIS_FAILED:
        break;
    }
    return OCF_FAIL(redis->ocf, 1, "%s: %s", what, why);
}

int redis_session_fail(const struct redis_session *redis, const char *what)
{
    return report_failure(redis, redis->conn->failure, what,
                          redis->conn->error);
}

const char *redis_session_dir(const struct redis_session *redis)
{
    return redis->config.values[REDIS_SET_DIR];
}

/* The password comes from passwd_file, else from requirepass. */
bool redis_session_load_login(struct redis_session *redis,
                              char why[REDIS_WHY_BYTES])
{
    struct secret secret = {.len = 0};
    int fd, rc;

    snprintf(redis->logins.admin.user, sizeof redis->logins.admin.user, "%s",
             ocf_text(redis->ocf, REDIS_USERNAME));
    if (!ocf_given(redis->ocf, REDIS_PASSWD_FILE)) {
        memcpy(redis->logins.admin.password,
               redis->config.values[REDIS_SET_REQUIREPASS],
               sizeof redis->logins.admin.password);
        return true;
    }
    rc = secret_open(ocf_text(redis->ocf, REDIS_PASSWD_FILE), &fd, why,
                     REDIS_WHY_BYTES);
    if (rc == 0) {
        rc = secret_read(fd, &secret, why, REDIS_WHY_BYTES);
        close(fd);
    }
    memcpy(redis->logins.admin.password, secret.bytes, secret.len);
    redis->logins.admin.password[secret.len] = '\0';
    secret_wipe(&secret);
    return rc == 0;
}

bool redis_session_read_config(struct redis_session *redis,
                               char why[REDIS_WHY_BYTES])
{
    return redis_config_read(redis_paths_config(redis->ocf), redis->config.uid,
                             &redis->config, why) == 0 &&
           redis_session_load_login(redis, why);
}

bool redis_session_read_accepted(struct redis_session *redis,
                                 char why[REDIS_WHY_BYTES])
{
    return redis_accepted_read(redis->ocf, redis->config.uid, &redis->config,
                               why) == 0 &&
           redis_session_load_login(redis, why);
}

bool redis_session_lacks_socket(const struct redis_session *redis)
{
    const struct smallfile_dir dir = {.path =
                                          ocf_text(redis->ocf, REDIS_RUNDIR),
                                      .uid = redis->config.uid,
                                      .gid = AS_USER_GROUP};

    return !smallfile_exists(&dir, ocf_text(redis->ocf, REDIS_SOCKET)) &&
           errno == ENOENT;
}

/*
 * Connects over TCP if the socket is gone. systemd removes the socket's
 * directory when the distribution's unit of the server stops.
 */
static struct redis_conn *open_port(const struct redis_session *redis,
                                    struct redis_limits limits)
{
    const struct database *database = redis->database;
    struct program_seen program;

    if (database->self == NULL || is_starting(redis) ||
        !redis_session_lacks_socket(redis))
        return NULL;
    /*
     * The port is used only while the agent's own server runs. Otherwise it may
     * be another server's.
     */
    program_look_until(redis->ocf, limits.deadline_ms, &program);
    return program.state == PROGRAM_RUNS
               ? redis_endpoint_open_noted(
                     &redis->run_dir, redis->config.uid,
                     database_address(database, database->self), limits)
               : NULL;
}

struct redis_conn *redis_session_open(const struct redis_session *redis,
                                      struct redis_limits limits,
                                      char why[REDIS_WHY_BYTES])
{
    char socket[REDIS_PATH_BYTES];
    struct redis_conn *conn;

    redis_paths_socket(redis->ocf, socket, sizeof socket);
    conn = redis_conn_open_unix(socket, redis->config.uid, limits, why);
    if (conn == NULL)
        conn = open_port(redis, limits);
    if (conn != NULL) {
        conn->renames[0] = &redis->renames;
        conn->renames[1] = &redis->config.renames;
    }
    return conn;
}

/* An unreadable redis.conf is only a warning: a running server does not need it. */
static bool connect_local(struct redis_session *redis,
                          char why[REDIS_WHY_BYTES])
{
    const struct redis_limits limits = {
        .deadline_ms = redis->database->deadline_ms,
        .timeout_ms = is_starting(redis) ? LOADING_TIMEOUT_MS : 0};
    char renames[REDIS_RENAME_TEXT_BYTES];

    redis->conn = redis_session_open(redis, limits, why);
    if (redis->conn == NULL)
        return false;
    if (!redis_session_read_accepted(redis, why))
        ocf_log(redis->ocf, LOG_WARNING, "%s", why);
    smallfile_read(&redis->run_dir, REDIS_FILE_RENAMES, renames,
                   sizeof renames);
    redis_rename_parse(&redis->renames, renames);
    redis_account_agent_login(&redis->run_dir, &redis->logins.agent);
    redis->history_loaded = false;
    return true;
}

bool redis_session_try_connect(struct redis_session *redis,
                               char why[REDIS_WHY_BYTES])
{
    bool connected = redis->conn != NULL;

    redis->failure = REDIS_FAILED;
    if (!connected && !connect_local(redis, why))
        return false;
    if ((connected ||
         redis_account_log_in(redis->conn, &redis->logins, true)) &&
        redis_conn_info(redis->conn, &redis->info)) {
        redis->failure = REDIS_LOADING;
        snprintf(why, REDIS_WHY_BYTES, "the server is loading its data");
        return !redis->info.loading;
    }
    redis->failure = redis->conn->failure;
    if (redis->failure == REDIS_TIMEOUT && is_starting(redis))
        redis->failure = REDIS_LOADING;
    snprintf(why, REDIS_WHY_BYTES, "%s", redis->conn->error);
    redis_conn_close(redis->conn);
    redis->conn = NULL;
    return false;
}

struct crowd {
    unsigned ports[2], count;
    uint16_t clients[ROOM_CLIENTS];
};

static bool note_client(const struct peer *peer,
                        struct connections_traffic traffic, void *data)
{
    struct crowd *crowd = data;

    (void)traffic;
    if (crowd->count < ROOM_CLIENTS && (peer->own_port == crowd->ports[0] ||
                                        peer->own_port == crowd->ports[1]))
        crowd->clients[crowd->count++] = peer->port;
    return false;
}

/*
 * Only the clients of the server's own addresses count. Another program, or
 * another Redis, may have the same port at another address.
 */
static void find_clients(const char *bind, struct crowd *crowd)
{
    char word[REDIS_HOST_BYTES];
    struct ip ip;

    while (crowd->count == 0 &&
           redis_config_next_argument(&bind, word, sizeof word))
        connections_end_chosen(ip_parse_host(word + (*word == '-'), &ip) ? &ip
                                                                         : NULL,
                               note_client, crowd, &(unsigned){0});
}

/*
 * Redis reserves no connection for an administrator, so the agent resets those
 * of a few clients. It resets only sockets of the server's user.
 */
static void make_room(struct redis_session *redis)
{
    const struct database_kind *kind = ocf_kind(redis->ocf);
    struct crowd crowd = {.count = 0};

    kind->client_ports(redis, crowd.ports);
    find_clients(ocf_text(redis->ocf, REDIS_BIND), &crowd);
    for (unsigned i = 0; i < crowd.count; i++)
        connections_abort(redis->config.uid, NULL, crowd.clients[i], true);
    if (crowd.count > 0)
        ocf_log(redis->ocf, LOG_WARNING,
                "the server is at maxclients, and has to change its role: "
                "resetting %u connections",
                crowd.count);
}

/*
 * Ends a running script. The server refuses that if the script has written, so
 * no write is left half done.
 */
static void end_script(struct redis_session *redis)
{
    char why[REDIS_WHY_BYTES];
    struct redis_conn *conn = redis_session_open(
        redis,
        (struct redis_limits){.deadline_ms = redis->database->deadline_ms},
        why);

    if (conn != NULL && redis_account_log_in(conn, &redis->logins, false) &&
        (REDIS_COMMAND(conn, "SCRIPT", "KILL") ||
         REDIS_COMMAND(conn, "FUNCTION", "KILL")))
        ocf_log(redis->ocf, LOG_WARNING,
                "a long script that has not written was ended, because the "
                "server has to change its role");
    redis_conn_close(conn);
}

int redis_session_connect(struct redis_session *redis)
{
    char why[REDIS_WHY_BYTES] = "";
    unsigned attempts = 0;

    /*
     * BUSY and maxclients are retried, because a script usually ends soon, and
     * clients disconnect.
     */
    while (!redis_session_try_connect(redis, why)) {
        if ((redis->failure != REDIS_SCRIPT &&
             redis->failure != REDIS_MAXCLIENTS) ||
            ocf_now_ms() + PAUSE_MS >= redis->database->progress_ms)
            return report_failure(redis, redis->failure,
                                  "cannot query the server", why);
        /*
         * The first failure may be that of an old connection, so the agent
         * tries once more before it uses a remedy. After a remedy it does not
         * pause, or clients that connect again would take the room.
         */
        if (!redis->insists || attempts++ % 2 == 0)
            poll(NULL, 0, PAUSE_MS);
        else if (redis->failure == REDIS_SCRIPT)
            end_script(redis);
        else
            make_room(redis);
    }
    if (is_starting(redis))
        smallfile_remove(&redis->run_dir, REDIS_FILE_LOADING);
    redis->conn->limits =
        (struct redis_limits){.deadline_ms = redis->database->deadline_ms};
    return 0;
}

int redis_session_restore_stale_data(struct redis_session *redis)
{
    char run_id[REDIS_ID_BYTES];

    if (!smallfile_read(&redis->run_dir, REDIS_FILE_STALE, run_id,
                        sizeof run_id))
        return 0;
    if (strcmp(run_id, redis->info.run_id) == 0 &&
        !REDIS_COMMAND(redis->conn, "CONFIG", "SET", REDIS_SERVE_STALE, "no"))
        return redis_session_fail(redis, "cannot set " REDIS_SERVE_STALE);
    smallfile_remove(&redis->run_dir, REDIS_FILE_STALE);
    return 0;
}

void *redis_session_enter(const struct database *database)
{
    struct redis_session *redis = mem_calloc(1, sizeof *redis);

    redis->database = database;
    redis->ocf = database->ocf;
    redis->config.uid = redis_paths_uid(redis->ocf);
    program_dir(redis->ocf, redis->run_path);
    redis->run_dir.path = redis->run_path;
    return redis;
}

void redis_session_leave(void *context)
{
    struct redis_session *redis = context;

    redis_conn_close(redis->conn);
    redis_conn_close(redis->source);
    explicit_bzero(redis, sizeof *redis);
    free(redis);
}

/* At maxclients the server disconnects, which counts as an answer. */
bool redis_session_answers(void *context, uint64_t until_ms)
{
    char why[REDIS_WHY_BYTES];
    struct redis_conn *conn = redis_session_open(
        context, (struct redis_limits){.deadline_ms = until_ms}, why);
    bool answers = conn != NULL && (REDIS_COMMAND(conn, "PING") ||
                                    conn->failure != REDIS_TIMEOUT);

    redis_conn_close(conn);
    return answers;
}

struct record *redis_session_record(const struct redis_session *redis)
{
    struct record *record = mem_calloc(1, sizeof *record);
    struct record_store_conn store;

    record_store_open(&store, ocf_text(redis->ocf, DATABASE_GROUP),
                      ocf_instance(redis->ocf),
                      budget_action_ms(redis->ocf, BUDGET_LAST));
    if (record_store_group.read(&store, record) != 0) {
        database_trouble(redis->database, "%.250s", store.why);
        free(record);
        record = NULL;
    }
    record_store_close(&store);
    return record;
}
