#include "agents/database/pgsql/role/backlog.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/replication/status.h"
#include "agents/database/pgsql/replication/wal.h"
#include "agents/database/pgsql/server/installation.h"
#include "agents/database/pgsql/server/standby_settings.h"
#include "agents/database/pgsql/session.h"
#include "agents/database/pgsql/start.h"

enum {
    PAUSE_MS = 5,
    BLOCKED_MS = 1000,
    ANSWER_MS = 2000,
    /* The flushed WAL may end within a record, which is replayed only after the next flush. */
    RECORD_BYTES = 256 << 10
};

#define IS_BLOCKED                                                             \
    "EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE backend_type = "     \
    "'startup' AND (wait_event_type IN ('Lock', 'BufferPin') OR wait_event ~ " \
    "'^(RecoveryConflict|BufferCleanup)'))"
#define RECEIVER                                                               \
    "SELECT pid FROM pg_stat_get_activity(NULL) WHERE backend_type = "         \
    "'walreceiver'"

/* --- waiting for replay --- */

/*
 * Queries how far replay has come, and leaves the result as the connection's
 * current row. False if the query fails, or if the standby does not stream.
 */
static bool query_replay(struct pgsql_conn *conn)
{
    pgsql_conn_set_deadline(conn, ocf_now_ms() + ANSWER_MS);
    return pgsql_conn_query(
               conn,
               "SELECT (status = 'streaming')::int AS streams, "
               "greatest(latest_end_lsn, pg_last_wal_receive_lsn()) - '0/0' AS "
               "known, pg_last_wal_replay_lsn() - '0/0' AS replayed, "
               "(pg_is_wal_replay_paused() OR " IS_BLOCKED
               ")::int AS blocked FROM "
               "pg_stat_get_wal_receiver()") &&
           pgsql_conn_number(conn, "streams") == 1;
}

static int await_replayed(struct pgsql_conn *conn, uint64_t lsn,
                          uint64_t until_ms)
{
    uint64_t moved_ms = ocf_now_ms();

    while (pgsql_conn_number(conn, "replayed") + RECORD_BYTES < lsn) {
        if (pgsql_conn_number(conn, "blocked") == 0)
            moved_ms = ocf_now_ms();
        else if (ocf_now_ms() - moved_ms >= BLOCKED_MS)
            return 1;
        if (ocf_now_ms() >= until_ms)
            return EINPROGRESS;
        poll(NULL, 0, PAUSE_MS);
        if (!query_replay(conn))
            return 1;
    }
    return 0;
}

int pgsql_backlog_await(void *context, uint64_t until_ms)
{
    bool refused;
    struct pgsql_conn *conn =
        pgsql_session_peek(context, ocf_now_ms() + ANSWER_MS, &refused);
    int rc = 1;

    if (conn != NULL && query_replay(conn))
        rc = await_replayed(conn, pgsql_conn_number(conn, "known"), until_ms);
    pgsql_conn_close(conn);
    return rc;
}

/*
 * A process that has been woken still shows its wait event until it runs again.
 * So the agent asks the kernel whether the process really sleeps.
 */
static bool is_asleep(uint64_t pid)
{
    char name[32], text[1024];

    snprintf(name, sizeof name, "%" PRIu64 "/stat", pid);
    smallfile_read(&(struct smallfile_dir){.path = "/proc"}, name, text,
                   sizeof text);
    return strstr(text, ") S ") != NULL;
}

/*
 * Waits until the standby has replayed the WAL that it has received. If that
 * WAL ends within a record, the replay LSN never reaches the received one. So a
 * startup process that waits for more WAL also counts as finished. Returns 0,
 * EINPROGRESS at `until_ms`, or 1 if a query has failed.
 */
static int replay_received(struct pgsql_conn *conn, uint64_t until_ms)
{
    uint64_t received = 0;

    while (pgsql_conn_query(
        conn, "SELECT pg_last_wal_receive_lsn() - '0/0' AS received, "
              "pg_last_wal_replay_lsn() - '0/0' AS replayed, (SELECT pid FROM "
              "pg_stat_get_activity(NULL) WHERE backend_type = 'startup' AND "
              "wait_event IN ('RecoveryWalStream', "
              "'RecoveryRetrieveRetryInterval')) AS idle")) {
        if (received == 0)
            received = pgsql_conn_number(conn, "received");
        if ((received > 0 && pgsql_conn_number(conn, "replayed") >= received) ||
            is_asleep(pgsql_conn_number(conn, "idle")))
            return 0;
        if (ocf_now_ms() + PAUSE_MS >= until_ms)
            return EINPROGRESS;
        poll(NULL, 0, PAUSE_MS);
    }
    return 1;
}

bool pgsql_backlog_has_applied(void *context, uint64_t until_ms)
{
    struct pgsql_session *session = context;
    bool refused;
    int rc;

    if (session->conn == NULL && !session->unready)
        session->conn = pgsql_session_peek(session, until_ms, &refused);
    if (session->conn == NULL)
        return false;
    pgsql_conn_set_deadline(session->conn, until_ms);
    rc = replay_received(session->conn, until_ms);
    pgsql_conn_set_deadline(session->conn, session->database->deadline_ms);
    if (rc == 1)
        pgsql_session_disconnect(session);
    return rc == 0;
}

bool pgsql_backlog_unblock(void *context)
{
    struct pgsql_session *session = context;

    if (session->conn == NULL || !PGSQL_CONN_HOLDS(session->conn, IS_BLOCKED))
        return false;
    ocf_log(session->ocf, LOG_WARNING,
            "a query keeps this standby from applying writes that a failover "
            "waits for: disconnecting its clients");
    return pgsql_conn_query(
        session->conn,
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE "
        "backend_type = 'client backend' AND xact_start IS NOT NULL");
}

/* --- the first part of a demotion --- */

bool pgsql_backlog_end_receiver(struct pgsql_session *session)
{
    struct pgsql_conn *conn = session->conn;
    uint64_t until_ms;

    if (!pgsql_session_set(session, "primary_conninfo", "") ||
        !pgsql_session_set(session, "restore_command", "") ||
        !pgsql_session_reload(session))
        return false;
    until_ms = ocf_now_ms() + ANSWER_MS;
    while (ocf_now_ms() < until_ms && pgsql_conn_query(conn, RECEIVER)) {
        int pid = (int)pgsql_conn_number(conn, "pid");

        if (pid <= 1)
            return true;
        as_user_kill(session->paths.dir.uid, pid, SIGTERM);
        poll(NULL, 0, 1);
    }
    return false;
}

/*
 * Finds the position at which replay will end, once the WAL receiver has
 * exited. The last query makes sure that this position is final:
 *
 * No new WAL receiver may be about to start. That holds while a whole record is
 * left to replay, because the startup process reads its new settings before
 * that record. No later timeline may be known, because the received LSN could
 * belong to it. And no restore_command may be running, because only `demote`
 * ends one that hangs.
 */
static bool read_received(struct pgsql_session *session,
                          struct position *received)
{
    struct pgsql_conn *conn = session->conn;
    unsigned timeline = 0;
    uint64_t lsn;

    if (pgsql_status_position(session, received) != 0 ||
        sscanf(received->parts[0].author, "%*[^-]-%x", &timeline) != 1 ||
        !pgsql_conn_query(conn,
                          "SELECT pg_last_wal_receive_lsn() - '0/0' AS lsn"))
        return false;
    lsn = pgsql_conn_number(conn, "lsn");
    received->parts[0].last = pgsql_wal_whole_end(conn, timeline, lsn);
    return PGSQL_CONN_HOLDS(
        conn,
        "pg_is_in_recovery() AND NOT EXISTS (" RECEIVER
        " OR wait_event = 'RestoreCommand') AND "
        "pg_last_wal_receive_lsn() - '0/0' = %" PRIu64
        " AND pg_last_wal_replay_lsn() - '0/0' < %" PRIu64
        " AND NOT EXISTS (SELECT FROM pg_ls_dir('pg_wal') name WHERE name ~ "
        "'[.]history$' AND name > '%08X.history')",
        lsn, received->parts[0].last, timeline);
}

/*
 * Resumes a paused replay, unless the standby's limits are lower than its
 * primary's. Resuming would then shut the server down, so the agent leaves it
 * to `demote`, which restarts it.
 */
static bool is_replaying(struct pgsql_session *session)
{
    return PGSQL_CONN_HOLDS(session->conn, "NOT pg_is_wal_replay_paused()") ||
           (!pgsql_standby_settings_are_outgrown(session) &&
            pgsql_conn_query(session->conn, "SELECT pg_wal_replay_resume()"));
}

bool pgsql_backlog_stop_receiving(void *context, struct position *received)
{
    struct pgsql_session *session = context;

    if (session->database->purpose == DATABASE_TO_STOP || session->drained ||
        !pgsql_session_find_paths(session) ||
        pgsql_start_is_primary(&session->paths) ||
        pgsql_session_attach(session) != 0 || session->unready)
        return false;
    return PGSQL_CONN_HOLDS(
               session->conn,
               "pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()") &&
           pgsql_installation_is_tested(&session->paths) &&
           is_replaying(session) &&
           replay_received(session->conn,
                           ocf_now_ms() +
                               DRIVER_BACKLOG_MS(session->database)) ==
               EINPROGRESS &&
           pgsql_backlog_end_receiver(session) &&
           read_received(session, received);
}
