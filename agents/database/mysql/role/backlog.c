#include "agents/database/mysql/role/backlog.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/harmless.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/position.h"
#include "lib/buf.h"

enum {
    PAUSE_MS = 5,
    /*
     * InnoDB does not refresh its lists of locks if they are read more often.
     */
    LOCKS_MS = 200,
    BLOCKED_MS = 1000,
    ANSWER_MS = 2000
};

bool mysql_backlog_is_blocked(struct mysql_conn *conn)
{
    return mysql_clients_count(conn, MYSQL_CLIENTS_BLOCKED_REPLAY) > 0;
}

bool mysql_backlog_stays_blocked(struct mysql_conn *conn)
{
    if (!mysql_backlog_is_blocked(conn))
        return false;
    poll(NULL, 0, LOCKS_MS);
    return mysql_backlog_is_blocked(conn);
}

/* Leaves the row of mysql_source_query. */
static bool replicates(struct mysql_conn *conn)
{
    return mysql_source_query(conn) && mysql_source_runs(conn, "IO") &&
           mysql_source_runs(conn, "SQL") &&
           mysql_conn_number(conn, "SQL_Delay") == 0;
}

static int await_applied(struct mysql_conn *conn, const char *received,
                         uint64_t until_ms)
{
    uint64_t moved_ms = ocf_now_ms(), asked_ms = moved_ms;

    while (!mysql_dialect_of(conn)->has_applied(conn, received)) {
        if (!replicates(conn))
            return 1;
        if (ocf_now_ms() - asked_ms >= LOCKS_MS) {
            if (!mysql_backlog_is_blocked(conn))
                moved_ms = ocf_now_ms();
            else if (ocf_now_ms() - moved_ms >= BLOCKED_MS)
                return 1;
            asked_ms = ocf_now_ms();
        }
        if (ocf_now_ms() >= until_ms)
            return EINPROGRESS;
        poll(NULL, 0, PAUSE_MS);
        mysql_conn_set_deadline(conn, ocf_now_ms() + ANSWER_MS);
    }
    return 0;
}

int mysql_backlog_await(void *context, uint64_t until_ms)
{
    const struct mysql_session *session = context;
    struct mysql_conn *conn =
        mysql_login_peek(session->ocf, ocf_now_ms() + ANSWER_MS);
    struct buf received = {0};
    int rc = 1;

    if (conn != NULL && replicates(conn)) {
        buf_printf(&received, "%s",
                   mysql_conn_text(conn, mysql_dialect_of(conn)->received));
        rc = await_applied(conn, buf_text(&received), until_ms);
    }
    buf_free(&received);
    mysql_conn_close(conn);
    return rc;
}

/*
 * Waits until the server has applied what it has received. That excludes a
 * transaction which is only partly there: the server counts one as received
 * when it has its last event.
 */
static bool applies_by(struct mysql_conn *conn, uint64_t until_ms)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);
    struct buf received = {0};
    bool applied;

    if (!mysql_source_query(conn))
        return false;
    buf_printf(&received, "%s", mysql_conn_text(conn, dialect->received));
    while (!(applied = dialect->has_applied(conn, buf_text(&received))) &&
           mysql_conn_errno(conn) == 0 && ocf_now_ms() + PAUSE_MS < until_ms)
        poll(NULL, 0, PAUSE_MS);
    buf_free(&received);
    return applied;
}

bool mysql_backlog_has_applied(void *context, uint64_t until_ms)
{
    struct mysql_session *session = context;
    struct mysql_conn_failure failure;
    bool applied;

    if (session->conn == NULL)
        session->conn = mysql_login_open(session->ocf, until_ms, &failure);
    if (session->conn == NULL)
        return false;
    session->dialect = mysql_dialect_of(session->conn);
    mysql_conn_set_deadline(session->conn, until_ms);
    applied = applies_by(session->conn, until_ms);
    mysql_conn_set_deadline(session->conn, session->database->deadline_ms);
    if (mysql_conn_errno(session->conn) != 0) {
        mysql_conn_close(session->conn);
        session->conn = NULL;
    }
    return applied;
}

/* Whether the relay log has all that the server has acknowledged, and is applied without the
 * agent's help. Leaves the row of mysql_source_query. */
static bool applies_unaided(const struct mysql_session *session)
{
    struct mysql_conn *conn = session->conn;

    return mysql_crash_marker_exists(session->ocf) &&
           !mysql_crash_marker_is_truncated(session->ocf, conn) &&
           mysql_source_query(conn) && mysql_source_runs(conn, "SQL") &&
           mysql_source_filter(conn) == NULL &&
           mysql_conn_number(conn, "SQL_Delay") == 0 &&
           strcmp(mysql_conn_text(conn, "Using_Gtid"), "No") != 0;
}

/* Needs the row of mysql_source_query. */
static bool read_received(struct mysql_conn *conn, struct position *received)
{
    const char *column = mysql_dialect_of(conn)->received;
    struct position relayed;

    if (mysql_conn_is_mariadb(conn))
        return mysql_position_parse(mysql_conn_text(conn, column), "",
                                    &relayed) &&
               mysql_dialect_state(conn) &&
               mysql_dialect_position(conn, received) &&
               mysql_position_merge(received, &relayed);
    return mysql_conn_exec(
               conn,
               "SELECT GTID_SUBTRACT(CONCAT(@@GLOBAL.gtid_executed, ',', %s), "
               "'') AS gtids",
               mysql_conn_quoted(conn, column)) &&
           mysql_gtid_set_position(mysql_conn_text(conn, "gtids"), received);
}

bool mysql_backlog_stop_receiving(void *context, struct position *received)
{
    struct mysql_session *session = context;
    const uint64_t until_ms =
        ocf_now_ms() + DRIVER_BACKLOG_MS(session->database);
    struct mysql_conn *conn;

    if (session->database->purpose == DATABASE_TO_STOP ||
        !mysql_crash_marker_exists(session->ocf) ||
        mysql_session_connect(session) != 0 || !applies_unaided(session))
        return false;
    conn = session->conn;
    return mysql_source_stop(session->ocf, conn, "IO_THREAD") &&
           !applies_by(conn, until_ms) && mysql_dialect_state(conn) &&
           mysql_conn_number(conn, "is_read_only") != 0 &&
           !mysql_harmless_may_exist(session) && applies_unaided(session) &&
           mysql_source_is_stopped(conn, "IO") && read_received(conn, received);
}

bool mysql_backlog_can_resume(const struct mysql_session *session,
                              const char *node)
{
    struct mysql_conn *conn = session->conn;

    return mysql_crash_marker_is_following(session->ocf) &&
           applies_unaided(session) && mysql_source_is_stopped(conn, "IO") &&
           strcmp(mysql_source_host(conn),
                  database_address(session->database, node)) == 0 &&
           !mysql_source_has_old_port(session->ocf, conn) &&
           !applies_by(conn, 0);
}
