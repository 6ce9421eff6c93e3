/* session: what one action holds: the settings, the connection to the local server, and what
 * was last observed of that server.
 *
 * WHAT
 *   A function that takes a session and returns int follows agents/database/driver.h: 0;
 *   EBUSY after database_trouble; or another value after ocf_reason.
 *
 * OWNERSHIP
 *   The other modules of this agent use the struct directly. After changing `history`, they
 *   call redis_observe_save.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SESSION_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SESSION_H

#include "agents/database/driver.h"
#include "agents/database/redis/replication/history.h"
#include "agents/database/redis/server/account.h"
#include "agents/database/redis/server/conn.h"
#include "agents/database/runtime/smallfile.h"

/* The primary of an isolated server. Nothing listens there. */
#define REDIS_NO_PRIMARY_HOST "127.0.0.1"
#define REDIS_NO_PRIMARY_PORT "1"

/* min-replicas-to-write of a donor. It is never met, so all writes are refused. */
#define REDIS_DONOR_MIN_REPLICAS "1000000"

struct redis_session {
    const struct database *database;
    const struct ocf *ocf;
    char run_path[PROGRAM_PATH_MAX];
    struct smallfile_dir run_dir; /* the agent's, not the parameter rundir */
    struct redis_config config;   /* file names: as the server reports them */
    struct redis_renames renames; /* with which the server was started */
    struct redis_logins logins;
    struct redis_conn *conn;    /* NULL: not connected */
    enum redis_failure failure; /* of the last attempt to connect */
    struct redis_info info;
    uint64_t min_replicas; /* min-replicas-to-write */
    bool found_gap;        /* during this action */
    bool insists;          /* on a connection: redis_session_connect */
    bool history_loaded;
    int history_error; /* errno of its last write to the data directory */
    struct redis_history history;

    /* Of a standby's `monitor`: its connection to the primary, or why that was refused. */
    struct redis_conn *source;
    struct redis_info source_info;
    char source_refusal[REDIS_WHY_BYTES];
};

/* For struct database_kind. */
void *redis_session_enter(const struct database *database);
void redis_session_leave(void *context);
bool redis_session_answers(void *context, uint64_t until_ms);

/* Reads redis.conf and the administrator's password. False: a message is in `why`. */
bool redis_session_read_config(struct redis_session *redis,
                               char why[REDIS_WHY_BYTES]);

/* The same, but from the accepted copy while redis.conf has an error (accepted.h). */
bool redis_session_read_accepted(struct redis_session *redis,
                                 char why[REDIS_WHY_BYTES]);

/* Only the password. */
bool redis_session_load_login(struct redis_session *redis,
                              char why[REDIS_WHY_BYTES]);

bool redis_session_lacks_socket(const struct redis_session *redis);

/* A separate connection to the local server, not logged in; over TCP if its socket was removed.
 * NULL: see `why`. */
struct redis_conn *redis_session_open(const struct redis_session *redis,
                                      struct redis_limits limits,
                                      char why[REDIS_WHY_BYTES]);

/* Connects and logs in if necessary, and refreshes `info`. False: see `failure` and `why`. */
bool redis_session_try_connect(struct redis_session *redis,
                               char why[REDIS_WHY_BYTES]);

/* The same, but retries until progress_ms while the server is BUSY or at maxclients. With `insists`, it
 * meanwhile ends a script that has not written, or resets a few connections of clients. */
int redis_session_connect(struct redis_session *redis);

#define REDIS_SERVE_STALE "replica-serve-stale-data"

/* Sets that back to no, if this or a killed action has changed it. Needs a connection. */
int redis_session_restore_stale_data(struct redis_session *redis);

/* Reads the record, which the caller frees. Returns NULL after database_trouble. */
struct record *redis_session_record(const struct redis_session *redis);

/* Reports `what` with the error of the last command. Never returns 0. */
int redis_session_fail(const struct redis_session *redis, const char *what);

/* The data directory. */
const char *redis_session_dir(const struct redis_session *redis);

#endif
