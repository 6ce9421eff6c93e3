#include "agents/database/mysql/role/follow.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/former_replica.h"
#include "agents/database/mysql/replication/lockout.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/replication/tail.h"
#include "agents/database/mysql/role/backlog.h"
#include "agents/database/mysql/role/demote.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/role/rebuild.h"
#include "agents/database/mysql/role/upkeep.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/site.h"

enum { PAUSE_MS = 5, CONNECT_MS = 2000 };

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
    const int examined = mysql_demote_stop_and_examine(session);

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

int mysql_follow_fetch(void *context, const char *node,
                       const struct position *until)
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
    const int rc = mysql_demote_stop_replication(session, true);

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

int mysql_follow_delayed(void *context, const char *node, unsigned delay_s)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);
    uint64_t until;

    if (rc != 0)
        return rc;
    if (delay_s == 0 && mysql_backlog_can_resume(session, node))
        return resume(session, node);
    rc = delay_s == 0 ? stop_for_new_source(session)
                      : mysql_demote_stop_replication(session, false);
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
    if (mysql_rebuild_drop_copy(session) != 0)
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

int mysql_follow(void *context, const char *node)
{
    return mysql_follow_delayed(context, node, 0);
}
