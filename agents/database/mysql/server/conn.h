/* conn: one connection to this node's MariaDB or MySQL server.
 *
 * WHAT
 *   Statements run through libmariadb, which is loaded on first use. So nodes without a
 *   database need not install it, and the other agents start faster.
 *
 *   Every call returns by the deadline. A statement that times out may still be executed:
 *   its connection is closed, and the next connection sees the outcome.
 *
 *   MariaDB needs a file in its tmpdir for each table of information_schema that has a TEXT column. If a
 *   SELECT from information_schema.processlist fails, it is repeated on the rows of SHOW PROCESSLIST, which
 *   needs none. Then `time_ms` has only whole seconds, and `info` at most 499 bytes, or 32 if the list is
 *   very long. No monitor, demotion or promotion may depend on the other such tables
 *   (tests/ocf/run-mysql-needs).
 *
 * OWNERSHIP
 *   A string from mysql_conn_text is valid until the next statement. One from
 *   mysql_conn_quote is valid until mysql_conn_close, which wipes it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_CONN_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_CONN_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "agents/database/rules/server_version.h"

enum {
    MYSQL_ERROR_BYTES = 512,
    MYSQL_NO_TABLE = 1146,     /* ER_NO_SUCH_TABLE */
    MYSQL_LOCK_TIMEOUT = 1205, /* ER_LOCK_WAIT_TIMEOUT */
    MYSQL_INVALID_VIEW = 1356, /* ER_VIEW_INVALID */
    MYSQL_OUT_OF_ORDER = 1950  /* ER_GTID_STRICT_OUT_OF_ORDER */
};

struct mysql_conn;

struct mysql_conn_target {
    const char *socket; /* NULL: TCP, from the loopback address */
    uid_t uid;          /* the user that must own the socket */
    gid_t gid;
    bool remote; /* TCP to another node, from any address */
    const char *host;
    unsigned port;
    bool tls;
    const char *user, *password; /* the password may be "" */
    uint64_t deadline_ms;        /* on the clock of ocf_now_ms */
};

/* What the agent reports for error 1040, whatever the server's lc_messages. A standby's report with it
 * asks the primary for room: see group.h. */
#define MYSQL_SERVER_FULL "Too many connections"

/* Whether that error of a client, or of a standby's replication, is the server's 1040. */
bool mysql_conn_is_full(uint64_t error, const char *text);

struct mysql_conn_failure {
    unsigned refusal; /* the server's error number; 0: it did not answer */
    bool hopeless;    /* the client library is missing */
    char why[MYSQL_ERROR_BYTES];
};

/* On failure, returns NULL and fills in `failure`. */
struct mysql_conn *mysql_conn_open(const struct mysql_conn_target *target,
                                   struct mysql_conn_failure *failure);

void mysql_conn_set_deadline(struct mysql_conn *conn, uint64_t deadline_ms);
void mysql_conn_close(struct mysql_conn *conn); /* NULL is allowed */

/* Sends a statement without waiting. The connection can then only be closed. */
void mysql_conn_send(struct mysql_conn *conn, const char *statement);

/* Runs a statement, formatted as by printf; quote strings with mysql_conn_quote. The first row
 * of its result, if any, becomes the current row. */
bool mysql_conn_exec(struct mysql_conn *conn, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* The same, but returns the first column as a number: 0 if there is none, or on an error. */
uint64_t mysql_conn_count(struct mysql_conn *conn, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* A column of the current row. "" for NULL, and if there is no such column or row. */
const char *mysql_conn_text(const struct mysql_conn *conn, const char *column);
uint64_t mysql_conn_number(const struct mysql_conn *conn, const char *column);

/* Moves to the next row. False if there is none. */
bool mysql_conn_next(struct mysql_conn *conn);

/* Escapes `text`, or that column, and puts it in quotes. */
const char *mysql_conn_quote(struct mysql_conn *conn, const char *text);
const char *mysql_conn_quoted(struct mysql_conn *conn, const char *column);

/* The error of the last statement that failed. */
unsigned mysql_conn_errno(const struct mysql_conn *conn);
const char *mysql_conn_error(const struct mysql_conn *conn);

/* Whether that error came from the server, rather than from a lost connection. */
bool mysql_conn_is_refusal(const struct mysql_conn *conn);

/* Whether that error number means that an account is missing, locked or expired, or has another password. */
bool mysql_conn_is_denial(unsigned error);

/* Sets the error text for a failure outside any statement, such as a timed-out wait. */
void mysql_conn_set_error(struct mysql_conn *conn, const char *why);

/* False for MySQL. */
bool mysql_conn_is_mariadb(const struct mysql_conn *conn);

void mysql_conn_version(const struct mysql_conn *conn,
                        char version[SERVER_VERSION_BYTES]);

#endif
