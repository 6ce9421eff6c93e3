#include "agents/database/mysql/status.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/account.h"
#include "agents/database/mysql/adoption.h"
#include "agents/database/mysql/backup.h"
#include "agents/database/mysql/clients.h"
#include "agents/database/mysql/crash_marker.h"
#include "agents/database/mysql/errant.h"
#include "agents/database/mysql/events.h"
#include "agents/database/mysql/import.h"
#include "agents/database/mysql/overrides.h"
#include "agents/database/mysql/param.h"
#include "agents/database/mysql/paths.h"
#include "agents/database/mysql/source.h"
#include "agents/database/mysql/sync.h"
#include "agents/database/mysql/tail.h"
#include "agents/database/mysql/user.h"
#include "agents/database/support/disk.h"
#include "agents/database/support/route.h"

enum { BLOCKED_S = 10, ERROR_BYTES = 1024 };
enum { ACCESS_DENIED = 1045, DENIED_BY_PLUGIN = 1698 };

/* Whether the SQL thread's error is transient: a full disk or a lock. */
static bool is_transient(uint64_t error, const char *text)
{
    static const unsigned transient[] = {3, 20, 1021, 1026, 1114, 1205, 1213};

    for (size_t i = 0; i < sizeof transient / sizeof transient[0]; i++) {
        if (error == transient[i])
            return true;
    }
    return strstr(text, "No space left") != NULL;
}

/* A standby that is not connected to its source cannot count the transactions it lacks. */
static void add_lag(const char *self, const struct mysql_conn *conn,
                    const struct position *applied, const char *behind_s,
                    struct tally_lags *lags)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);
    int64_t transactions = TALLY_UNKNOWN;

    if (dialect->unapplied != NULL && mysql_source_runs(conn, "IO"))
        transactions = dialect->unapplied(
            mysql_conn_text(conn, dialect->received), applied);
    tally_add_lag(lags, self, TALLY_UNKNOWN, transactions,
                  *behind_s != '\0'
                      ? (int64_t)(strtoull(behind_s, NULL, 10) * 1000)
                      : TALLY_UNKNOWN);
}

static void diagnose(const struct ocf *ocf, struct mysql_conn *conn,
                     const char *sql_error, uint64_t behind_s,
                     struct driver_status *status)
{
    const char *filter = mysql_source_filter(conn),
               *error = mysql_conn_text(conn, "Last_IO_Error");
    const size_t size = sizeof status->trouble;
    const bool mariadb = mysql_conn_is_mariadb(conn);
    char *text = status->trouble;

    if (filter != NULL)
        snprintf(text, size,
                 "the replication filter %s skips writes: remove it from the "
                 "configuration, and type %s%s%s",
                 filter, mariadb ? "SET GLOBAL " : "CHANGE REPLICATION FILTER ",
                 filter, mariadb ? "=''" : "=()");
    else if (mysql_conn_number(conn, "Last_SQL_Errno") != 0)
        snprintf(text, size, "cannot apply a transaction: %.225s", sql_error);
    else if (!mysql_source_runs(conn, "IO") && *error != '\0')
        snprintf(text, size, "%s", error);
    else if (status->stopped)
        snprintf(text, size, "replication is stopped");
    else if (!mysql_source_runs(conn, "IO"))
        snprintf(text, size, "no connection to %s", status->source);
    else if (mysql_conn_number(conn, "SQL_Delay") > 0)
        snprintf(text, size,
                 "replay is delayed by %" PRIu64 " seconds, until the next "
                 "promotion. To end that now, type STOP %s there",
                 mysql_conn_number(conn, "SQL_Delay"),
                 mysql_dialect_of(conn)->standby);
    else if (behind_s > (uint64_t)ocf_number(ocf, MYSQL_MAX_LAG))
        snprintf(text, size, "this standby is %" PRIu64 " seconds behind",
                 behind_s);
    else if (behind_s > BLOCKED_S &&
             mysql_conn_exec(
                 conn,
                 "SELECT state FROM information_schema.processlist WHERE %s",
                 MYSQL_CLIENTS_BLOCKED_REPLAY) &&
             *mysql_conn_text(conn, "state") != '\0')
        snprintf(text, size, "replay is %" PRIu64 " seconds behind: %s",
                 behind_s,
                 strstr(mysql_conn_text(conn, "state"), "Waiting for") != NULL
                     ? mysql_conn_text(conn, "state")
                     : "Waiting for a client's row lock");
}

/* As mysql_source_query, with the SQL thread's error. MySQL's says only that a worker has failed, and
 * the worker's begins with a long position. */
static bool query_source(struct mysql_conn *conn, char error[ERROR_BYTES])
{
    bool ok = mysql_source_query(conn);

    snprintf(error, ERROR_BYTES, "%s", mysql_conn_text(conn, "Last_SQL_Error"));
    if (*error == '\0' || mysql_conn_is_mariadb(conn))
        return ok;
    mysql_conn_exec(
        conn,
        "SELECT REGEXP_REPLACE(last_error_message, '^Worker[^;]*; ', '') AS "
        "text FROM performance_schema.replication_applier_status_by_worker "
        "WHERE last_error_number>0 ORDER BY last_error_timestamp");
    if (*mysql_conn_text(conn, "text") != '\0')
        snprintf(error, ERROR_BYTES, "%s", mysql_conn_text(conn, "text"));
    return mysql_source_query(conn);
}

static void read_replication(const struct database *database,
                             struct mysql_conn *conn, const char *sql_error,
                             struct driver_status *status,
                             struct tally_lags *lags)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);
    const char *behind = mysql_conn_text(conn, dialect->behind_s);
    const uint64_t sql_errno = mysql_conn_number(conn, "Last_SQL_Errno");
    const uint64_t io_errno = mysql_conn_number(conn, "Last_IO_Errno");
    const bool io_stopped = mysql_source_is_stopped(conn, "IO");
    char host[NODES_NAME_BYTES];

    if (*mysql_source_host(conn) == '\0')
        return;
    snprintf(host, sizeof host, "%s", mysql_source_host(conn));
    snprintf(status->source, sizeof status->source, "%s",
             database_node(database, host));
    /* A transaction that can never be applied also means that the histories have diverged. */
    status->refused = io_errno == dialect->diverged_errno ||
                      (sql_errno != 0 && !is_transient(sql_errno, sql_error));
    /* Starting again also gives the server the current password. */
    status->stopped =
        !status->refused &&
        (io_stopped || io_errno == ACCESS_DENIED ||
         io_errno == DENIED_BY_PLUGIN ||
         (sql_errno == 0 && mysql_source_is_stopped(conn, "SQL")));
    add_lag(database->self, conn, &status->position, behind, lags);
    diagnose(database->ocf, conn, sql_error, strtoull(behind, NULL, 10),
             status);
    if (status->refused &&
        !mysql_paths_has(database->ocf, MYSQL_IN_RUN, MYSQL_REFUSAL)) {
        ocf_log(database->ocf, LOG_WARNING, "replication cannot continue: %s",
                status->trouble);
        mysql_paths_write(database->ocf, MYSQL_IN_RUN, MYSQL_REFUSAL,
                          status->trouble);
    }
    if (status->trouble[0] == '\0')
        mysql_paths_remove(database->ocf, MYSQL_IN_RUN, MYSQL_REFUSAL);
    route_check_source(database, host, status);
    /* If the IO thread is stopped too, MariaDB would delete the relay log. */
    if (sql_errno != 0 && !status->refused && !io_stopped)
        mysql_conn_exec(conn, "START %s SQL_THREAD", dialect->standby);
    /* A change of nosync takes effect with a new connection. */
    if (status->trouble[0] == '\0')
        status->stopped = mysql_conn_count(
            conn, "SELECT @@rpl_semi_sync_%s_enabled<>%d", dialect->standby,
            mysql_param_acknowledges(database->ocf, database->self));
}

/* Counts the standbys that acknowledge, and finds the longest wait of a client. */
static void read_acks(struct mysql_session *session,
                      struct driver_status *status)
{
    struct mysql_conn *conn = session->conn;

    /* Semi-sync is off: see set_sync in driver.c. */
    if (status->acks == 0) {
        status->waits_ms = DRIVER_PATIENCE_MS;
        return;
    }
    if (!mysql_conn_exec(conn,
                         "SHOW STATUS WHERE Variable_name IN "
                         "('Rpl_semi_sync_%s_clients', "
                         "'Rpl_semi_sync_%s_wait_sessions')",
                         session->dialect->primary, session->dialect->primary))
        return;
    status->ackers = (unsigned)mysql_conn_number(conn, "Value");
    if (mysql_conn_next(conn) && mysql_conn_number(conn, "Value") > 0)
        status->waits_ms = mysql_conn_count(
            conn, "SELECT MAX(%s) FROM information_schema.processlist WHERE %s",
            session->dialect->waits_ms, MYSQL_CLIENTS_WAITING);
    if (status->waits_ms < DRIVER_PATIENCE_MS || status->ackers == 0)
        return;
    /* The probe is DDL, after which the server could not cut off the waiting commits. */
    if (mysql_tail_is_cut_off(session->database, conn))
        return;
    if (mysql_sync_probe(session->database, conn))
        status->waits_ms = 0;
    else if (status->ackers >= status->acks)
        status->ackers = status->acks - 1;
}

/* After RESET MASTER on a MariaDB primary, its standbys stay connected but receive nothing.
 * Once disconnected, they ask for a full copy. A copy would resume from the old gtid_slave_pos
 * and be refused, so that is corrected first. After a failure, the next status tries again. */
static void check_binlog_reset(const struct ocf *ocf, struct mysql_conn *conn,
                               const struct position *position)
{
    char before[POSITION_TEXT_BYTES], now[POSITION_TEXT_BYTES];
    struct position previous = {0};

    position_print(position, now);
    if (mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_LAST_POSITION, before,
                         sizeof before) &&
        position_parse(before, &previous) &&
        !position_has(position, &previous)) {
        ocf_log(ocf, LOG_WARNING,
                "the binary log was reset: the standbys will be rebuilt from a "
                "full copy");
        if (!mysql_conn_exec(conn,
                             "SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos") ||
            !mysql_clients_kill(conn, "command LIKE 'Binlog Dump%'")) {
            ocf_log(ocf, LOG_WARNING, "cannot prepare that copy yet: %s",
                    mysql_conn_error(conn));
            /* No position includes this one, however far the new log grows. */
            snprintf(now, sizeof now, "reset:1");
        }
    }
    if (strcmp(before, now) != 0)
        mysql_paths_write(ocf, MYSQL_IN_RUN, MYSQL_LAST_POSITION, now);
}

/* An action that was killed may have left it unlocked: neither read-only nor open to clients.
 * If a write keeps it from being locked, it counts as writable. */
static bool read_state(struct mysql_conn *conn)
{
    if (!mysql_dialect_state(conn))
        return false;
    if (mysql_conn_number(conn, "is_unlocked") == 0)
        return true;
    mysql_dialect_exec(conn, mysql_dialect_of(conn)->lock);
    return mysql_dialect_state(conn);
}

/* For a writable server, with `state` as the current row. A request for read_only blocks new writes
 * while it waits for a running one. */
static void find_half_lock(struct mysql_conn *conn,
                           struct driver_status *status)
{
    if (mysql_conn_number(conn, "is_unlocked") != 0)
        snprintf(status->trouble, sizeof status->trouble,
                 "read_only is set, and an administrator's write is running. "
                 "Type SET GLOBAL read_only=0");
    else if (mysql_conn_exec(
                 conn, "SELECT id FROM information_schema.processlist "
                       "WHERE info RLIKE '^SET .*read_only' AND state LIKE "
                       "'Waiting for%%lock' AND time>0") &&
             mysql_conn_number(conn, "id") != 0)
        snprintf(
            status->trouble, sizeof status->trouble,
            "a request for read_only waits for a running write, and blocks "
            "all others. Type KILL %" PRIu64,
            mysql_conn_number(conn, "id"));
}

int mysql_status_read(struct mysql_session *session,
                      struct driver_status *status)
{
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;
    char sql_error[ERROR_BYTES];
    int rc;

    assert(conn != NULL);
    mysql_overrides_restore(session->database, conn);
    mysql_account_refresh(session->database, conn);
    if (!read_state(conn))
        return mysql_session_fail(session, "cannot query the server");
    rc = mysql_import_mark(session);
    if (rc != 0)
        return rc;
    status->writable = mysql_conn_number(conn, "is_read_only") == 0;
    status->acks = (unsigned)mysql_conn_number(conn, "acks");
    if (!mysql_dialect_position(conn, &status->position))
        return OCF_FAIL(ocf, 1, "%s (%.60s)", session->dialect->position_error,
                        mysql_conn_text(conn, "all_gtids"));
    if (status->writable) {
        find_half_lock(conn, status);
        mysql_overrides_trust(ocf, conn, true);
        mysql_backup_note_use(ocf);
        /* With a standby that can take over, a full disk is a failure. */
        if (mysql_sync_standbys(conn) > 0 &&
            disk_refuse(ocf, mysql_paths_datadir(ocf), mysql_user_id(ocf)))
            return 1;
        if (mysql_conn_is_mariadb(conn))
            check_binlog_reset(ocf, conn, &status->position);
        read_acks(session, status);
        if (mysql_errant_is_promoted(ocf, conn)) {
            /* An earlier version may have promoted it. */
            mysql_tail_note(ocf, conn);
            mysql_events_update(session->database, conn);
            mysql_backup_identify(session->database, conn);
        }
        return 0;
    }
    mysql_errant_detect(ocf, conn, status);
    mysql_overrides_trust(ocf, conn, false);
    status->empty =
        status->position.count == 0 && mysql_adoption_is_empty(ocf, conn);
    status->truncated = mysql_crash_marker_is_truncated(ocf, conn);
    if (!status->stray && !status->foreign &&
        mysql_errant_note_replay(ocf, conn) != 0)
        return 1;
    if (!mysql_events_pause(ocf, conn) || !query_source(conn, sql_error))
        return mysql_session_fail(session, "cannot query the server");
    /* The IO thread also runs briefly before a refusal, but is told no file then. */
    if (mysql_source_runs(conn, "IO") &&
        *mysql_conn_text(conn, "Master_Log_File") != '\0')
        mysql_backup_note_use(ocf);
    if (mysql_errant_note_filter(ocf, conn) != 0)
        return 1;
    read_replication(session->database, conn, sql_error, status,
                     &session->lags);
    mysql_errant_add_filtered(ocf, status);
    return status->refused ? mysql_backup_note_refusal(ocf) : 0;
}

void mysql_status_lag(void *context, bool promoted, struct tally_lags *lags)
{
    const struct mysql_session *session = context;

    if (!promoted)
        *lags = session->lags;
}
