#include "agents/database/mysql/driver.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/copy/blank.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/copy/kept_writes.h"
#include "agents/database/mysql/copy/myisam.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/former_replica.h"
#include "agents/database/mysql/replication/lockout.h"
#include "agents/database/mysql/replication/relay_log.h"
#include "agents/database/mysql/replication/retention.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/replication/status.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/replication/tail.h"
#include "agents/database/mysql/report/describe.h"
#include "agents/database/mysql/report/inspect.h"
#include "agents/database/mysql/report/site_lag.h"
#include "agents/database/mysql/role/backlog.h"
#include "agents/database/mysql/role/closing.h"
#include "agents/database/mysql/role/displaced.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/errant_primary.h"
#include "agents/database/mysql/role/harmless.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/role/upkeep.h"
#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/activity.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/site.h"
#include "agents/database/mysql/start.h"
#include "agents/database/runtime/budget.h"

enum { PAUSE_MS = 5, BLOCKED_MS = 1000, CONNECT_MS = 2000 };

static int upkeep_and_report(void *context, struct driver_status *status)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    session->lags.count = 0;
    if (rc == EBUSY && session->conn == NULL &&
        mysql_start_reconsider(session->database) != 0)
        return 1;
    if (rc == 0)
        rc = mysql_upkeep(session, status);
    if (rc == 0 && !status->writable)
        mysql_myisam_report(session->ocf, status);
    return rc;
}

/* --- demotion --- */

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

/*
 * Stops replication, and then looks for a gap (displaced.h). Replay can leave
 * one at any time until it has stopped.
 */
static int stop_and_examine(struct mysql_session *session)
{
    if (!mysql_source_stop(session->ocf, session->conn, "") ||
        !mysql_dialect_state(session->conn))
        return mysql_session_fail(session, "cannot stop replication");
    const int rc = mysql_displaced_note(session);

    return rc == EBUSY ? EINPROGRESS : rc;
}

/*
 * Stops replication. With `applies`, the relay log is applied first; otherwise
 * it is dropped.
 */
static int stop_replication(struct mysql_session *session, bool applies)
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
    const int examined = stop_and_examine(session);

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

static int demote(void *context)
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
    rc = stop_replication(session, true);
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
static bool is_delayed(void *context)
{
    struct mysql_session *session = context;

    return mysql_crash_marker_is_following(session->ocf) &&
           (mysql_session_connect(session) != 0 ||
            mysql_crash_marker_is_truncated(session->ocf, session->conn) ||
            !mysql_source_query(session->conn) ||
            mysql_conn_number(session->conn, "SQL_Delay") > 0);
}

/* The relay log stays until there is a new source, in case all other nodes are lost. */
static int suspend(void *context, const struct position *base)
{
    struct mysql_session *session = context;
    const int rc = mysql_closing_close(session);

    if (rc != 0)
        return rc;
    if (!mysql_source_stop(session->ocf, session->conn, "") ||
        !mysql_sync_enable(session->conn, session->dialect->standby, false))
        return mysql_session_fail(session, "cannot stop replication");
    return base != NULL ? stop_replication(session, false) : 0;
}

/*
 * All clients are disconnected, because the server does not say which one holds
 * the lock.
 */
static bool unblock(void *context)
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

/* --- replication --- */

/* Makes `node` the source. On success, the current row is that of mysql_source_query. */
static int change_source(struct mysql_session *session, const char *node)
{
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;
    struct mysql_account_login login;
    const int rc =
        mysql_account_login_at(session->database, conn, node, &login);

    if (rc != 0)
        return rc;
    if (mysql_errant_follow(ocf, conn) != 0 || mysql_tail_forget(ocf) != 0 ||
        mysql_logging_end_term(ocf) != 0)
        return 1;
    /* A power cut may have corrupted the previous relay log and its info files. */
    if (mysql_source_query(conn) &&
        (*mysql_source_host(conn) == '\0' ||
         mysql_crash_marker_is_truncated(ocf, conn)))
        mysql_conn_exec(conn, "RESET %s ALL", session->dialect->standby);
    mysql_site_note_source(ocf);
    if (mysql_logging_set_format(ocf, conn, false) &&
        session->dialect->follow(conn, mysql_conn_quote(conn, login.host),
                                 login.port, login.user, login.password) &&
        mysql_source_query(conn))
        return 0;
    return mysql_session_fail(session, "cannot start replication");
}

/* The mark of a complete copy, and the files of an unfinished one. Returns 0, or 1 with a reason. */
static int drop_copy(const struct mysql_session *session)
{
    return mysql_copy_forget(session->ocf) != 0 ||
           mysql_copy_clean_up(session->ocf) != OCF_SUCCESS;
}

/* EINPROGRESS: the server has not reached `until` yet. */
static int await_position(struct mysql_session *session,
                          const struct position *until)
{
    const uint64_t connected = ocf_now_ms() + CONNECT_MS;

    do {
        struct driver_status status = {.writable = false};

        if (mysql_upkeep(session, &status) != 0)
            return 1;
        if (position_has(&status.position, until))
            return 0;
        if (status.refused)
            return ENODATA;
        poll(NULL, 0, PAUSE_MS);
    } while (ocf_now_ms() < session->database->progress_ms ||
             ocf_now_ms() < connected);
    return EINPROGRESS;
}

static int fetch_from(struct mysql_session *session, const char *node,
                      const struct position *until)
{
    bool truncated;
    int rc = change_source(session, node);

    if (rc != 0)
        return rc;
    if (mysql_source_filter(session->conn) != NULL)
        return OCF_FAIL(
            session->ocf, 1,
            "the replication filter %s skips writes: remove it from the "
            "configuration",
            mysql_source_filter(session->conn));
    truncated = mysql_crash_marker_exists(session->ocf);
    if (!truncated && mysql_crash_marker_fetch(session->ocf) != 0)
        return 1;
    if (!mysql_read_only_release(session->database, session->conn) ||
        !mysql_sync_enable(session->conn, session->dialect->standby, false) ||
        !session->dialect->fetch(session->conn, until))
        return mysql_session_fail(
            session, "cannot fetch the missing writes from another node");
    rc = await_position(session, until);
    /* The next demote applies what has arrived by then. But if the IO thread is still trying
     * to connect, give up: another node may have the same writes. */
    if (rc == EINPROGRESS && !truncated && mysql_source_query(session->conn) &&
        (mysql_source_runs(session->conn, "IO") ||
         mysql_source_is_stopped(session->conn, "IO")))
        return rc;
    const int examined = stop_and_examine(session);

    if (examined != 0)
        return examined;
    mysql_conn_exec(session->conn, "RESET %s ALL", session->dialect->standby);
    if (!truncated && mysql_crash_marker_remove(session->ocf) != 0)
        return 1;
    return rc == EINPROGRESS || mysql_errant_has_gap(session->ocf) ? 1 : rc;
}

/*
 * Gives the data a position that no other node has. The baseline (errant.h) is
 * recorded before that write, so they are reported as foreign. ENODATA: this
 * has succeeded, and the claim is settled.
 */
static int set_apart(struct mysql_session *session)
{
    const struct database *database = session->database;

    mysql_errant_demote(session->ocf, session->conn);
    if (!mysql_read_only_release(database, session->conn) ||
        !mysql_adoption_set_apart(database, session->conn) ||
        !mysql_read_only_hold(database, session->conn))
        return mysql_session_fail(session, "cannot write to the binary log");
    return mysql_former_replica_forget(session->ocf) != 0 ? 1 : ENODATA;
}

/* Before a former replica first replicates, from `node`. Returns as `fetch` does; ENODATA: it
 * must not replicate, and its position now says so. */
static int settle_claim(struct mysql_session *session, const char *node,
                        bool patient)
{
    char source[RECORD_NAME_BYTES];
    struct position until;
    int rc;

    if (!mysql_former_replica_has_claim(session->ocf))
        return 0;
    rc = mysql_former_replica_verify(session->database, session->conn, node,
                                     patient, source, &until);
    if (rc != 0)
        return rc == ENODATA ? set_apart(session) : rc;
    if (until.count > 0)
        rc = fetch_from(session, source, &until);
    if (rc == 0)
        return mysql_former_replica_forget(session->ocf);
    return rc == EINPROGRESS
               ? rc
               : database_trouble(session->database,
                                  "cannot catch up from its former source %s",
                                  source);
}

static int fetch(void *context, const char *node, const struct position *until)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc == 0)
        rc = settle_claim(session, node, false);
    return rc != 0 ? rc : fetch_from(session, node, until);
}

static int announce(const struct mysql_session *session, const char *node)
{
    return (mysql_param_is_semi(session->ocf) ||
            database_param_mode_is_pending()) &&
                   strcmp(node, SITE_NODE) != 0
               ? mysql_lockout_announce(session->database, session->conn, node)
               : 0;
}

static int resume(struct mysql_session *session, const char *node)
{
    int rc = announce(session, node);

    if (rc == 0 && !mysql_conn_exec(session->conn, "START %s IO_THREAD",
                                    session->dialect->standby))
        return mysql_session_fail(session, "cannot start replication");
    return rc;
}

/*
 * Changing the source removes the relay log and the crash marker. If this call
 * finds that acknowledged writes may be lost, it returns EINPROGRESS, so that a
 * status reports the loss before the marker goes.
 */
static int stop_for_new_source(struct mysql_session *session)
{
    const bool shown =
        mysql_crash_marker_is_truncated(session->ocf, session->conn);
    const int rc = stop_replication(session, true);

    if (rc != 0 || shown)
        return rc;
    return mysql_crash_marker_is_truncated(session->ocf, session->conn)
               ? EINPROGRESS
               : 0;
}

static bool set_delay(struct mysql_conn *conn, unsigned delay_s)
{
    return mysql_conn_exec(conn, "CHANGE %s_delay=%u",
                           mysql_conn_is_mariadb(conn)
                               ? "MASTER TO master"
                               : "REPLICATION SOURCE TO source",
                           delay_s) &&
           mysql_source_query(conn);
}

static int follow_delayed(void *context, const char *node, unsigned delay_s)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);
    uint64_t until;

    if (rc != 0)
        return rc;
    if (delay_s == 0 && mysql_backlog_can_resume(session, node))
        return resume(session, node);
    rc = delay_s == 0 ? stop_for_new_source(session)
                      : stop_replication(session, false);
    /* Each monitor calls this again until `node` is the source. */
    if (rc == EINPROGRESS)
        return 0;
    if (rc == 0)
        rc = settle_claim(session, node, true);
    /*
     * This must not return 0, or the server would be announced for reads
     * although it does not follow `node`.
     */
    if (rc == EINPROGRESS || rc == ENODATA)
        return database_trouble(session->database, "this former replica %s",
                                rc == ENODATA ? "is not accepted: see the log"
                                              : "catches up from its source");
    if (rc == 0)
        rc = announce(session, node);
    if (rc != 0)
        return rc;
    if (drop_copy(session) != 0)
        return 1;
    if (!mysql_read_only_release(session->database, session->conn) ||
        !mysql_sync_enable(
            session->conn, session->dialect->standby,
            delay_s == 0 && mysql_param_acknowledges(
                                session->ocf, session->database->self, node)))
        return mysql_session_fail(session, "cannot start replication");
    rc = change_source(session, node);
    if (rc != 0)
        return rc;
    if (delay_s > 0 && !set_delay(session->conn, delay_s))
        return mysql_session_fail(session, "cannot delay replication");
    /* Replication stays stopped, and the status names the filter. */
    if (mysql_source_filter(session->conn) != NULL)
        return 0;
    if (mysql_crash_marker_follow(session->ocf) != 0)
        return 1;
    if (!mysql_conn_exec(session->conn, "START %s", session->dialect->standby))
        return mysql_session_fail(session, "cannot start replication");
    /* Wait for the connection, or the next status would report a stalled standby. */
    until = ocf_now_ms() + CONNECT_MS;
    while (mysql_source_query(session->conn) &&
           !mysql_source_runs(session->conn, "IO") &&
           mysql_conn_number(session->conn, "Last_IO_Errno") == 0 &&
           ocf_now_ms() < until)
        poll(NULL, 0, PAUSE_MS);
    return 0;
}

static int follow(void *context, const char *node)
{
    return follow_delayed(context, node, 0);
}

/* --- full copies --- */

/*
 * The first connection after a swap marks that copy as complete. So the agent
 * connects before it drops the copy, or the mark would appear afterwards.
 */
static int forget_copy(void *context)
{
    struct mysql_session *session = context;
    const int rc = mysql_session_connect(session);

    return rc != 0 ? rc : drop_copy(session);
}

static int rebuild(void *context, const char *node,
                   char ticket[RECORD_TICKET_BYTES])
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    if (mysql_copy_is_complete(session->ocf))
        return 0;
    rc = mysql_blank_receive(session, node, ticket);
    if (rc == ENOSPC) {
        rc = mysql_session_start_empty(session);
        return rc == 0 ? EINPROGRESS : rc;
    }
    if (rc != 0)
        return rc;
    if (mysql_accepted_can_relaunch(session->ocf)
            ? mysql_start_launch(session->ocf) != OCF_SUCCESS
            : program_stop(session->ocf) != OCF_SUCCESS ||
                  mysql_start_server(session->database, false) != OCF_SUCCESS)
        return 1;
    mysql_conn_close(session->conn);
    session->conn = NULL;
    return mysql_session_await(session);
}

/*
 * Resets MariaDB's gtid_slave_pos if it names writes that this server lacks.
 * Loading a dump with --gtid sets it to another server's position, and a copy
 * would inherit that. A correct value is left alone, because a primary refuses
 * the change if a client commits meanwhile.
 */
static bool correct_slave_pos(struct mysql_conn *conn)
{
    struct position applied, logged;

    if (!mysql_conn_is_mariadb(conn))
        return true;
    if (!mysql_source_query(conn))
        return false;
    if (*mysql_source_host(conn) != '\0')
        return true;
    if (mysql_conn_exec(conn, "SELECT @@gtid_slave_pos AS applied") &&
        mysql_position_parse(mysql_conn_text(conn, "applied"), "", &applied) &&
        mysql_dialect_state(conn) && mysql_dialect_position(conn, &logged) &&
        position_has(&logged, &applied))
        return true;
    return mysql_conn_exec(conn, "SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos");
}

static int send_copy(void *context, const char *node, const char *ticket)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    if (!correct_slave_pos(session->conn))
        return mysql_session_fail(session, "cannot set gtid_slave_pos");
    return mysql_copy_send(session->database, session->conn, node, ticket);
}

/* --- promotion --- */

static int set_sync(void *context, const struct driver_sync *members)
{
    static const char what[] = "cannot configure semi-synchronous replication";
    struct mysql_session *session = context;
    const struct database *database = session->database;
    bool semi = members->acks > 0, enabling, read_only;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    if (!mysql_dialect_state(session->conn))
        return mysql_session_fail(session, "cannot query the server");
    read_only = mysql_conn_number(session->conn, "is_read_only") != 0;
    enabling =
        semi && !read_only && mysql_conn_number(session->conn, "acks") == 0;
    /* Commits that still wait on a read-only server do not belong to this term: kill them
     * before semi-sync is turned off. */
    if (read_only && !semi && !mysql_read_only_set(database, session->conn))
        return mysql_session_fail(session, what);
    if (!semi)
        mysql_tail_release(session->ocf);
    /* Commits that need no standby do not depend on the tables of accounts. */
    if (!semi && !mysql_sync_set_acks(session->conn, 0))
        return mysql_session_fail(session, what);
    if (semi && !read_only &&
        mysql_clients_hold_grants(session->conn, DRIVER_DOUBT_MS))
        return database_trouble(database,
                                "a change of an account waits for a standby");
    rc = mysql_lockout_admit(database, session->conn, members);
    if (rc == EBUSY)
        return rc;
    if (rc != 0 ||
        (semi && (!mysql_lockout_expel(database, session->conn) ||
                  !mysql_sync_set_acks(session->conn, members->acks))))
        return mysql_session_spare(session, what);
    mysql_account_restore(database, session->conn);
    /* If no standby acknowledges yet, clients would block, so turn semi-sync off again. That
     * is safe: the record does not rely on it until the status reports acks. */
    if (enabling && !members->strict &&
        !mysql_sync_probe(database, session->conn) &&
        !mysql_sync_set_acks(session->conn, 0))
        return mysql_session_fail(session, what);
    return 0;
}

static int promote(void *context, uint64_t term)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    session->has_status = false;
    /* From now on, all of this server's data belong to the term's history. */
    if (mysql_errant_primary_adopt(session, term) != 0 ||
        mysql_errant_promote(session->ocf, session->conn, term) != 0 ||
        mysql_former_replica_forget(session->ocf) != 0 ||
        mysql_myisam_forget(session->ocf) != 0 ||
        mysql_crash_marker_remove(session->ocf) != 0 ||
        mysql_logging_end_term(session->ocf) != 0)
        return 1;
    mysql_tail_note(session->ocf, session->conn);
    if (!mysql_sync_enable(session->conn, session->dialect->standby, false) ||
        !mysql_logging_set_format(session->ocf, session->conn, true) ||
        !mysql_overrides_distrust(session->ocf, session->conn) ||
        !mysql_read_only_clear(session->database, session->conn, term))
        return mysql_session_fail(session, "cannot make the server read-write");
    drop_copy(session);
    return 0;
}

const struct driver mysql_driver = {.monitor = upkeep_and_report,
                                    .inspect = mysql_inspect,
                                    .describe = mysql_describe,
                                    .retain = mysql_retention_measure,
                                    .note_site = mysql_site_note,
                                    .is_behind = mysql_kept_writes_is_behind,
                                    .measure = mysql_site_lag_measure,
                                    .demote = demote,
                                    .list_sessions = mysql_activity_list,
                                    .drain = mysql_closing_drain,
                                    .stop_receiving =
                                        mysql_backlog_stop_receiving,
                                    .unblock = unblock,
                                    .await_replay = mysql_backlog_await,
                                    .has_applied = mysql_backlog_has_applied,
                                    .follow = follow,
                                    .follow_delayed = follow_delayed,
                                    .suspend = suspend,
                                    .is_delayed = is_delayed,
                                    .fetch = fetch,
                                    .rebuild = rebuild,
                                    .forget_copy = forget_copy,
                                    .send_copy = send_copy,
                                    .set_sync = set_sync,
                                    .promote = promote};
