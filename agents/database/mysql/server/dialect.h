/* dialect: the differences between MariaDB and MySQL.
 *
 * WHAT
 *   One table for each. Most statements, variables and columns differ only in MASTER and
 *   SLAVE (MariaDB) versus SOURCE and REPLICA (MySQL). The strings are SQL; a NULL statement
 *   is not needed for that server. False means an error: see mysql_conn_error.
 *
 * NOT HERE
 *   Command-line options: overrides.h. Full copies: copy.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_DIALECT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_DIALECT_H

#include "agents/database/mysql/server/conn.h"
#include "agents/database/rules/position.h"

/* A statement that changes nothing, but is logged. */
#define MYSQL_EMPTY_WRITE "DROP TABLE IF EXISTS mysql.hotwarm_nothing"

/* A standby considers its connection lost after this long without a heartbeat. */
enum { MYSQL_NET_TIMEOUT_S = 10 };

struct mysql_dialect {
    const char *primary, *standby;
    const char *host, *behind_s; /* columns of SHOW SLAVE STATUS */

    const char *time_limit; /* the variable that limits a statement's time */
    const char *standbys;   /* lists the connected replicas: Host */
    const char *waits_ms;   /* processlist: time in the state */

    /* Selects is_read_only, acks, id (server_id or server_uuid), and the GTIDs `newest` and
     * `all_gtids`, which mysql_dialect_position parses. MySQL: also is_unlocked, and `purged`, a
     * digest of gtid_purged. */
    const char *state;
    const char *position_error; /* the message if that fails */

    const char *received;      /* column of SHOW SLAVE STATUS */
    unsigned diverged_errno;   /* error number of the IO thread */
    unsigned unreadable_errno; /* of the SQL thread: a damaged relay log */

    /* Whether the GTIDs of the column `received` are applied. */
    bool (*has_applied)(struct mysql_conn *conn, const char *received);

    /* How many of them are not applied. Negative, or a NULL function: unknown. */
    int64_t (*unapplied)(const char *received, const struct position *applied);

    /* Run in this order, they remove MASTER_DELAY and keep the relay log, or leave that to
     * relay_log.h. */
    const char *end_delay[3];

    const char *set_read_only;
    /* Start and stop blocking the writes of accounts that are exempt from read_only. */
    const char *hold, *unhold;
    const char *wait_forever; /* for an acknowledgement */
    /* `set_offline` runs before clients that wait in vain for an acknowledgement are killed,
     * `end_waits` afterwards, and `set_online` at every demotion. */
    const char *set_offline, *end_waits, *set_online;
    /* Before and after a change of accounts on a read-only server. */
    const char *unlock, *lock;

    /* `follow` sets the source, to replicate from this server's own position; its strings are
     * quoted. `fetch` starts replication up to `until`. */
    bool (*follow)(struct mysql_conn *conn, const char *address, int64_t port,
                   const char *user, const char *password);
    bool (*fetch)(struct mysql_conn *conn, const struct position *until);

    /* Makes the GTIDs of all later writes identify this term. */
    bool (*begin_term)(struct mysql_conn *conn, uint64_t term);

    /* Sets an account's password as a hash. Only `password` is not quoted. */
    bool (*set_hash)(struct mysql_conn *conn, const char *user,
                     const char *host, const char *password);

    const char *no_login;     /* for IDENTIFIED WITH: admits no replica */
    const char *clone_grants; /* for CLONE; NULL: no account needed */
};

extern const struct mysql_dialect mysql_dialect_mariadb, mysql_dialect_mysql;

const struct mysql_dialect *mysql_dialect_of(const struct mysql_conn *conn);

/* Runs the query `state`; parses the position in its row (false: `position_error`). */
bool mysql_dialect_state(struct mysql_conn *conn);
bool mysql_dialect_position(const struct mysql_conn *conn,
                            struct position *position);

/* Selects `domain`, for new writes. The history stays in its GTID domain, even if each node is
 * configured with another one. */
bool mysql_dialect_mariadb_domain(struct mysql_conn *conn);

/* Logs an empty transaction, unless the server has that GTID. */
bool mysql_dialect_mysql_log_empty(struct mysql_conn *conn, const char *gtid);

/* Logs the empty transaction that assigns a UUID to a term (gtid_set.h). */
bool mysql_dialect_mysql_mark(struct mysql_conn *conn, const char *uuid,
                              uint64_t term);

/* Runs a statement of the table. NULL succeeds. */
bool mysql_dialect_exec(struct mysql_conn *conn, const char *statement);

#endif
