#include "agents/database/mysql/role/upkeep.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/copy/backup.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/events.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/replication/status.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/replication/tail.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/errant_primary.h"
#include "agents/database/mysql/role/harmless.h"
#include "agents/database/mysql/role/import.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/pulse.h"
#include "agents/database/mysql/server/site.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/mysql/start.h"
#include "agents/database/runtime/disk.h"
#include "agents/database/runtime/route.h"

/*
 * Runs the query `state`, and locks a server that is neither read-only nor open
 * to clients. An action that was killed may have left it so. If a running write
 * keeps it from being locked, it counts as writable.
 */
static bool read_state(struct mysql_conn *conn)
{
    if (!mysql_dialect_state(conn))
        return false;
    if (mysql_conn_number(conn, "is_unlocked") == 0)
        return true;
    mysql_dialect_exec(conn, mysql_dialect_of(conn)->lock);
    return mysql_dialect_state(conn);
}

/*
 * A standby may be connected, but have stopped acknowledging. So if commits
 * have waited for long, a probe finds out whether one still does.
 */
static void probe_acks(struct mysql_session *session,
                       struct driver_status *status)
{
    struct mysql_conn *conn = session->conn;

    if (status->waits_ms < DRIVER_PATIENCE_MS || status->ackers == 0)
        return;
    /*
     * The probe is DDL. If it were logged behind the waiting commits, crash
     * recovery could no longer cut them off (tail.h).
     */
    if (mysql_tail_must_wait(session->database, conn) != 0)
        return;
    if (mysql_sync_probe(session->database, conn)) {
        status->waits_ms = 0;
        return;
    }
    status->trouble_code = HEALTH_UNACKNOWLEDGED;
    if (status->ackers >= status->acks)
        status->ackers = status->acks - 1;
}

/*
 * Whether the privileges stay locked until the commits that wait for a standby
 * are released. The action would hang at its next query of a table. So it waits
 * out the rest of the commits' patience here, and then decides about them.
 */
static bool are_grants_held(struct mysql_session *session,
                            struct driver_status *status)
{
    const uint64_t left_ms = status->waits_ms < DRIVER_PATIENCE_MS
                                 ? DRIVER_PATIENCE_MS - status->waits_ms + 1
                                 : 0;

    if (status->acks == 0 || status->waits_ms == 0 ||
        !mysql_clients_hold_grants(session->conn, left_ms))
        return false;
    status->waits_ms = 0;
    mysql_status_acks(session, status);
    return true;
}

static int tend_primary(struct mysql_session *session,
                        struct driver_status *status)
{
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;

    mysql_status_half_lock(conn, status);
    mysql_overrides_trust(ocf, conn, true);
    mysql_backup_note_use(ocf);
    /* With a standby that can take over, a full disk is a failure. */
    if (mysql_sync_standbys(conn) > 0 &&
        disk_refuse(ocf, mysql_paths_datadir(ocf), mysql_user_id(ocf)))
        return 1;
    mysql_status_acks(session, status);
    const bool held = are_grants_held(session, status);

    probe_acks(session, status);
    if (status->ackers < status->acks &&
        status->waits_ms >= DRIVER_PATIENCE_MS &&
        ocf_number(ocf, DATABASE_STRICT) != 0)
        mysql_read_only_unblock(session->database, conn, held);
    if (mysql_conn_is_mariadb(conn) && status->acks > 0)
        mysql_pulse_note_replicas(ocf, conn);
    if (!held && mysql_errant_is_promoted(ocf, conn)) {
        /*
         * A promotion writes this note, but an earlier version of the agent may
         * have promoted the server.
         */
        mysql_tail_note(ocf, conn);
        mysql_errant_primary_tend(session, status);
        mysql_events_update(session->database, conn);
        mysql_backup_identify(session->database, conn);
        if (status->acks == 0 || status->waits_ms < DRIVER_DOUBT_MS)
            mysql_site_tend_primary(session->database, conn);
    }
    return 0;
}

/*
 * A receiver that an error has stopped is started again. It then runs until it
 * meets the same event, which takes a while if that is large. So the error
 * stands for the rest of the action, unless the standby gets further.
 */
static void keep_receiver_error(struct mysql_session *session,
                                struct driver_status *status)
{
    const unsigned error =
        (unsigned)mysql_conn_number(session->conn, "Last_IO_Errno");
    const struct driver_status *failed = &session->failed;
    const bool stands = failed->trouble[0] != '\0' &&
                        strcmp(status->source, failed->source) == 0 &&
                        position_has(&failed->position, &status->position);

    if (mysql_source_is_stopped(session->conn, "IO") && error != 0 &&
        !status->refused && !mysql_conn_is_denial(error))
        session->failed = *status;
    else if (stands && status->trouble[0] == '\0')
        memcpy(status->trouble, failed->trouble, sizeof status->trouble);
    if (stands && status->trouble_code == HEALTH_OTHER)
        status->trouble_code = HEALTH_CANNOT_RECEIVE;
}

static void tend_replication(struct mysql_session *session,
                             const char *sql_error,
                             struct driver_status *status)
{
    const struct database *database = session->database;
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;
    const char *standby = mysql_dialect_of(conn)->standby;
    char host[NODES_NAME_BYTES];
    const bool turned_away = mysql_conn_number(conn, "Last_IO_Errno") ==
                             session->dialect->diverged_errno;
    const bool served = mysql_source_runs(conn, "IO") &&
                        *mysql_source_text(conn, "", "_Log_File") != '\0';
    bool retries;

    snprintf(host, sizeof host, "%s", mysql_source_host(conn));
    retries = mysql_status_replication(database, conn, sql_error, status,
                                       &session->lags);
    keep_receiver_error(session, status);
    if (turned_away || served)
        mysql_site_weigh_refusal(ocf, turned_away, status);
    if (status->refused && !mysql_paths_has(ocf, MYSQL_IN_RUN, MYSQL_REFUSAL)) {
        ocf_log(ocf, LOG_WARNING, "replication cannot continue: %s",
                status->trouble);
        mysql_paths_write(ocf, MYSQL_IN_RUN, MYSQL_REFUSAL, status->trouble);
    }
    if (status->trouble[0] == '\0')
        mysql_paths_remove(ocf, MYSQL_IN_RUN, MYSQL_REFUSAL);
    route_check_source(database, host, status);
    if (retries)
        mysql_conn_exec(conn, "START %s SQL_THREAD", standby);
    /*
     * A change of nosync takes effect only with a new connection. `stopped`
     * leads to another `follow`, which makes one.
     */
    if (status->trouble[0] == '\0' || strcmp(status->source, SITE_NODE) == 0)
        status->stopped =
            status->stopped ||
            mysql_conn_count(conn, "SELECT @@rpl_semi_sync_%s_enabled<>%d",
                             standby,
                             status->delay_s == 0 &&
                                 mysql_param_acknowledges(ocf, database->self,
                                                          status->source));
}

static int tend_standby(struct mysql_session *session,
                        struct driver_status *status)
{
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;
    char sql_error[MYSQL_STATUS_ERROR_BYTES];

    mysql_errant_detect(ocf, conn, status);
    mysql_adoption_add_source(ocf, &status->position);
    mysql_overrides_trust(ocf, conn, false);
    status->empty =
        status->position.count == 0 && mysql_adoption_is_empty(ocf, conn);
    status->truncated = mysql_crash_marker_is_truncated(ocf, conn);
    if (!status->stray && !status->foreign &&
        mysql_errant_note_replay(ocf, conn) != 0)
        return 1;
    if (!mysql_events_pause(ocf, conn) ||
        !mysql_status_query_source(conn, sql_error))
        return mysql_session_fail(session, "cannot query the server");
    /*
     * A copy counts as used once a source has accepted its position. The IO
     * thread also runs briefly before a refusal, but has no file name of the
     * source then.
     */
    if (mysql_source_runs(conn, "IO") &&
        *mysql_conn_text(conn, "Master_Log_File") != '\0')
        mysql_backup_note_use(ocf);
    if (mysql_errant_note_filter(ocf, conn) != 0)
        return 1;
    if (*mysql_source_host(conn) != '\0')
        tend_replication(session, sql_error, status);
    mysql_errant_add_filtered(ocf, status);
    /*
     * An errant statement has stopped replication after the position was read.
     * It may be harmless, so the next call examines it before the refusal can
     * cause a copy.
     */
    if (status->refused && !status->stray && !status->foreign &&
        mysql_harmless_may_exist(session))
        return database_trouble(session->database,
                                "a statement on this standby has just stopped "
                                "replication");
    return status->refused ? mysql_backup_note_refusal(ocf) : 0;
}

/*
 * MariaDB can crash if it lists its processes just when an event ends. Events
 * begin at whole seconds, and frequent ones are short. So a primary's monitor
 * waits out the time from 150 ms before a second to 200 ms after it. The server
 * does the waiting, so that its end is noticed at once.
 */
static void avoid_events(const struct mysql_session *session)
{
    if (mysql_conn_is_mariadb(session->conn) &&
        strcmp(ocf_action_name(session->ocf), "monitor") == 0 &&
        ocf_now_ms() + 1000 < session->database->deadline_ms)
        mysql_conn_exec(
            session->conn,
            "DO IF(@@event_scheduler='ON' AND "
            "CONCAT(@@read_only) IN ('0', 'OFF'), SLEEP(GREATEST(0, "
            "0.35 - (MICROSECOND(NOW(6)) / 1e6 + 0.15) MOD 1)), 0)");
}

int mysql_upkeep(struct mysql_session *session, struct driver_status *status)
{
    struct mysql_conn *conn = session->conn;
    int rc;

    assert(conn != NULL);
    avoid_events(session);
    mysql_overrides_restore(session->database, conn);
    mysql_account_refresh(session->database, conn);
    if (!read_state(conn))
        return mysql_session_fail(session, "cannot query the server");
    rc = mysql_harmless_drop(session);
    if (rc == 0)
        rc = mysql_import_mark(session);
    if (rc != 0)
        return rc;
    status->writable = mysql_conn_number(conn, "is_read_only") == 0;
    status->acks = (unsigned)mysql_conn_number(conn, "acks");
    session->writable = status->writable;
    /*
     * Too many GTID domains are no failure of this node. All nodes get the same
     * position, so none could be promoted in its place, and standbys must go on
     * acknowledging.
     */
    if (!mysql_dialect_position(conn, &status->position))
        return database_trouble(session->database, "%s",
                                session->dialect->position_error);
    session->has_status = true;
    mysql_logging_check(session, status);
    status->copies_in_place =
        ocf_number(session->ocf, MYSQL_COPY_IN_PLACE) != 0;
    if (mysql_start_is_blank(session->ocf) &&
        (status->writable || status->position.count > 0))
        return OCF_FAIL(session->ocf, 1,
                        "the server has no networking, because it was taking a "
                        "copy: it needs a restart");
    if (status->writable)
        return tend_primary(session, status);
    rc = tend_standby(session, status);
    if (rc == 0 && *status->source != '\0')
        mysql_account_restore(session->database, conn);
    return rc;
}
