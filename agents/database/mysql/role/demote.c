#include "agents/database/mysql/role/demote.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/copy/myisam.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/lockout.h"
#include "agents/database/mysql/replication/relay_log.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/replication/status.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/role/backlog.h"
#include "agents/database/mysql/role/closing.h"
#include "agents/database/mysql/role/displaced.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/harmless.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/runtime/budget.h"

enum { PAUSE_MS = 5, BLOCKED_MS = 1000 };

/* Needs the row of mysql_source_query, and leaves a new one. */
static bool end_delay(struct mysql_conn *conn)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);

    return mysql_conn_number(conn, "SQL_Delay") == 0 ||
           (mysql_sync_enable(conn, dialect->standby, false) &&
            mysql_dialect_exec(conn, dialect->end_delay[0]) &&
            mysql_dialect_exec(conn, dialect->end_delay[1]) &&
            mysql_dialect_exec(conn, dialect->end_delay[2]) &&
            mysql_source_query(conn));
}

/* Stops receiving, and applies the relay log. Returns 0 when all of it is applied, EINPROGRESS
 * if that needs another call, and 1 if it cannot be applied. Progress is judged by GTIDs: with
 * parallel workers, the SQL thread's state does not show it. */
static int apply_relay_log(struct mysql_session *session)
{
    const struct mysql_dialect *dialect = session->dialect;
    struct mysql_conn *conn = session->conn;
    uint64_t until = session->database->urgent
                         ? session->database->progress_ms
                         : budget_end_ms(session->database, BUDGET_PROGRESS);
    uint64_t check_ms = ocf_now_ms() + BLOCKED_MS;

    if (!mysql_read_only_release(session->database, conn) ||
        !mysql_logging_set_format(session->ocf, conn, false) ||
        !mysql_source_query(conn) || !end_delay(conn))
        return 1;
    if (mysql_conn_is_mariadb(conn) &&
        (strcmp(mysql_conn_text(conn, "Using_Gtid"), "No") == 0 ||
         (mysql_source_is_stopped(conn, "IO") &&
          mysql_source_is_stopped(conn, "SQL"))))
        return mysql_relay_log_recover(conn, until);
    /* The error that stopped the SQL thread, such as a full disk, may be gone. */
    if ((mysql_source_is_stopped(conn, "SQL") &&
         !mysql_conn_exec(conn, "START %s SQL_THREAD", dialect->standby)) ||
        !mysql_source_stop(session->ocf, conn, "IO_THREAD"))
        return 1;
    while (mysql_source_query(conn)) {
        if (dialect->has_applied(conn,
                                 mysql_conn_text(conn, dialect->received)))
            return 0;
        if (!mysql_source_query(conn) ||
            mysql_conn_number(conn, "Last_SQL_Errno") != 0 ||
            mysql_source_is_stopped(conn, "SQL"))
            return 1;
        if (ocf_now_ms() >= until)
            return EINPROGRESS;
        if (ocf_now_ms() >= check_ms) {
            /*
             * The action does not wait for a client's lock, because Pacemaker
             * promotes no other node while it runs.
             */
            if (mysql_backlog_is_blocked(conn))
                return EINPROGRESS;
            check_ms = ocf_now_ms() + BLOCKED_MS;
        }
        poll(NULL, 0, PAUSE_MS);
    }
    return 1;
}

static void log_unapplied(const struct mysql_session *session)
{
    char own[MYSQL_ERROR_BYTES], applier[MYSQL_STATUS_ERROR_BYTES];

    snprintf(own, sizeof own, "%s", mysql_conn_error(session->conn));
    mysql_status_query_source(session->conn, applier);
    ocf_log(session->ocf, LOG_WARNING,
            "part of the relay log cannot be applied, and has to be received "
            "again: %s",
            *applier != '\0' ? applier : own);
}

int mysql_demote_stop_and_examine(struct mysql_session *session)
{
    if (!mysql_source_stop(session->ocf, session->conn, "") ||
        !mysql_dialect_state(session->conn))
        return mysql_session_fail(session, "cannot stop replication");
    const int rc = mysql_displaced_note(session);

    return rc == EBUSY ? EINPROGRESS : rc;
}

int mysql_demote_stop_replication(struct mysql_session *session, bool applies)
{
    struct mysql_conn *conn = session->conn;
    const struct ocf *ocf = session->ocf;
    const char *standby = session->dialect->standby;
    const bool followed = mysql_crash_marker_exists(ocf);
    bool recovering, resumed;
    int rc = 0;

    /*
     * MariaDB applies nothing after an errant transaction, so harmless ones
     * have to be dropped before the relay log is applied.
     */
    if (followed && mysql_conn_is_mariadb(conn) && mysql_dialect_state(conn) &&
        mysql_harmless_drop(session) != 0)
        return mysql_source_stop(ocf, conn, "IO_THREAD")
                   ? EINPROGRESS
                   : mysql_session_fail(session, "cannot stop replication");
    if (!mysql_source_query(conn))
        return mysql_session_fail(session, "cannot query the server");
    if (*mysql_source_host(conn) == '\0')
        return 0;
    if (mysql_errant_note_filter(ocf, conn) != 0)
        return 1;
    /*
     * Once the relay log is being recovered, gtid_slave_pos may have gone back.
     * It is then not compared with the binary log, where replicated writes
     * would look errant.
     */
    recovering = strcmp(mysql_conn_text(conn, "Using_Gtid"), "No") == 0 &&
                 mysql_source_is_stopped(conn, "IO");
    resumed = mysql_conn_is_mariadb(conn) && followed &&
              (recovering || mysql_source_is_stopped(conn, "SQL"));
    if (resumed && !recovering && mysql_errant_resume(ocf, conn) != 0)
        return mysql_session_fail(
            session, "cannot compare gtid_binlog_pos with gtid_slave_pos");
    if (followed && applies && !mysql_errant_has_gap(ocf))
        rc = apply_relay_log(session);
    if (rc == EINPROGRESS)
        return rc;
    const int examined = mysql_demote_stop_and_examine(session);

    if (examined != 0)
        return examined;
    /*
     * After a gap, the relay log is not reset, because it may have the only
     * copy of the missing transaction.
     */
    if (mysql_errant_has_gap(ocf))
        rc = 1;
    /* The crash marker then stays, so that no promotion relies on this node's position. */
    if (rc != 0)
        log_unapplied(session);
    if (followed && !resumed && mysql_errant_stop(ocf, conn) != 0)
        return mysql_session_fail(session,
                                  "cannot look for errant transactions");
    if (followed && mysql_crash_marker_end(ocf, conn, rc == 0) != 0)
        return 1;
    if (rc == 0 && !mysql_conn_exec(conn, "RESET %s ALL", standby))
        return mysql_session_fail(session, "cannot reset replication");
    return 0;
}

int mysql_demote(void *context)
{
    struct mysql_session *session = context;
    int rc = mysql_closing_close(session);

    if (rc != 0)
        return rc;
    if (!mysql_dialect_exec(session->conn, session->dialect->set_online))
        return mysql_session_fail(session, "cannot make the server read-only");
    /* Any node may now have to fetch writes from this one. */
    if (!mysql_lockout_lift(session->conn))
        return mysql_session_fail(session,
                                  "cannot unlock the replication accounts");
    rc = mysql_demote_stop_replication(session, true);
    if (rc != 0)
        return rc;
    if (!mysql_errant_end_filtered(session->database, session->conn) ||
        !mysql_read_only_hold(session->database, session->conn))
        return mysql_session_fail(session, "cannot make the server read-only");
    mysql_errant_demote(session->ocf, session->conn);
    return mysql_myisam_bar_promotion(session->database);
}

/*
 * A standby that cannot be asked, or has crashed, may be delayed: a power cut
 * may have damaged the file that stores its delay.
 */
bool mysql_demote_is_delayed(void *context)
{
    struct mysql_session *session = context;

    return mysql_crash_marker_is_following(session->ocf) &&
           (mysql_session_connect(session) != 0 ||
            mysql_crash_marker_is_truncated(session->ocf, session->conn) ||
            !mysql_source_query(session->conn) ||
            mysql_conn_number(session->conn, "SQL_Delay") > 0);
}

/* The relay log stays until there is a new source, in case all other nodes are lost. */
int mysql_demote_suspend(void *context, const struct position *base)
{
    struct mysql_session *session = context;
    const int rc = mysql_closing_close(session);

    if (rc != 0)
        return rc;
    if (!mysql_source_stop(session->ocf, session->conn, "") ||
        !mysql_sync_enable(session->conn, session->dialect->standby, false))
        return mysql_session_fail(session, "cannot stop replication");
    return base != NULL ? mysql_demote_stop_replication(session, false) : 0;
}

/*
 * All clients are disconnected, because the server does not say which one holds
 * the lock.
 */
bool mysql_demote_unblock(void *context)
{
    struct mysql_session *session = context;

    if (mysql_session_connect(session) != 0 ||
        !mysql_backlog_stays_blocked(session->conn))
        return false;
    ocf_log(session->ocf, LOG_WARNING,
            "a lock keeps this standby from applying writes that a failover "
            "waits for: disconnecting its clients");
    return mysql_clients_kill(session->conn, MYSQL_CLIENTS_ALL);
}
