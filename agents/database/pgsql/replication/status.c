#include "agents/database/pgsql/replication/status.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/pgsql/replication/receiver.h"
#include "agents/database/pgsql/replication/unready.h"
#include "agents/database/pgsql/server/mode.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/position.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/start.h"

int pgsql_status_position(struct pgsql_session *session,
                          struct position *position)
{
    struct pgsql_conn *conn = session->conn;
    char origin[PGSQL_POSITION_ORIGIN_BYTES], before[64];
    unsigned timeline;
    uint64_t lsn;

    if (!pgsql_conn_query(conn,
                          "SELECT CASE WHEN pg_is_in_recovery() THEN "
                          "pg_last_wal_replay_lsn() ELSE "
                          "pg_current_wal_flush_lsn() END - '0/0' AS lsn"))
        return pgsql_session_query_failed(session);
    lsn = pgsql_conn_number(conn, "lsn");
    if (!pgsql_conn_query(conn, "IDENTIFY_SYSTEM"))
        return pgsql_session_query_failed(session);
    timeline = (unsigned)pgsql_conn_number(conn, "timeline");
    if (!pgsql_conn_query(
            conn,
            "SELECT pg_read_file('pg_wal/%08X.history', 0, 1000000, "
            "true) AS history",
            timeline))
        return pgsql_session_query_failed(session);
    if (!smallfile_read(&session->paths.dir, "hotwarm.origin", origin,
                        sizeof origin) ||
        !pgsql_position_parse(
            origin, timeline, lsn,
            timeline > 1 ? pgsql_conn_text(conn, "history") : "", position))
        return OCF_FAIL(
            session->ocf, 1,
            "%s: hotwarm.origin or the history file of timeline %u is "
            "missing or invalid",
            session->paths.data, timeline);
    smallfile_read(&session->paths.dir, "hotwarm.before", before,
                   sizeof before);
    pgsql_position_add_before(position, before);
    return 0;
}

/* --- where the data came from --- */

/* The last OID that initdb assigns. A single-user server continues from there, a normal one
 * from 16384. */
#define INITDB_OID                                                             \
    "least(16383, (SELECT oid FROM pg_language WHERE lanname = 'plpgsql'))"

/*
 * Whether a database has any object that initdb did not create. pg_depend finds
 * most kinds. Prepared transactions are found in pg_twophase, because
 * pg_prepared_xacts is empty on a standby.
 */
static const char user_objects[] =
    "SELECT (EXISTS (SELECT FROM pg_depend WHERE objid > " INITDB_OID ") OR "
    "EXISTS (SELECT FROM pg_class WHERE oid > " INITDB_OID ") OR "
    "EXISTS (SELECT FROM pg_proc WHERE oid > " INITDB_OID ") OR "
    "EXISTS (SELECT FROM pg_namespace WHERE oid > " INITDB_OID
    " AND nspname !~ "
    "'^pg_') OR "
    "EXISTS (SELECT FROM pg_extension WHERE oid > " INITDB_OID ") OR "
    "EXISTS (SELECT FROM pg_largeobject_metadata) OR "
    "EXISTS (SELECT FROM pg_default_acl) OR "
    "EXISTS (SELECT FROM pg_foreign_data_wrapper) OR "
    "EXISTS (SELECT FROM pg_publication) OR "
    "EXISTS (SELECT FROM pg_ls_dir('pg_twophase')))::int AS some";

/* The data are empty if they have only what initdb created, and the agent never promoted
 * them. Returns 0, or as pgsql_session_query_failed. */
static int detect_empty(struct pgsql_session *session,
                        struct driver_status *status)
{
    struct pgsql_conn *conn = session->conn;
    char why[PGSQL_CONN_WHY_BYTES];
    bool queried;

    for (size_t i = 0; i < status->position.count; i++) {
        if (pgsql_position_is_promotion(&status->position, i))
            return 0;
    }
    if (!pgsql_conn_query(
            conn,
            "SELECT (EXISTS (SELECT FROM pg_database WHERE oid >= 16384 OR "
            "datname NOT IN ('postgres', 'template0', 'template1') OR "
            "datallowconn = (datname = 'template0')) OR "
            "(SELECT count(*) FROM pg_database) <> 3 OR "
            "EXISTS (SELECT FROM pg_roles WHERE oid > " INITDB_OID
            " AND rolname <> '%s') OR "
            "(SELECT count(*) FROM pg_tablespace) > 2 OR "
            "EXISTS (SELECT FROM pg_db_role_setting) OR "
            "EXISTS (SELECT FROM pg_subscription) OR "
            "EXISTS (SELECT FROM pg_replication_slots WHERE NOT "
            "temporary))::int AS some",
            ocf_text(session->ocf, PGSQL_REPUSER)) ||
        (pgsql_conn_number(conn, "some") == 0 &&
         !pgsql_conn_query(conn, "%s", user_objects)))
        return pgsql_session_query_failed(session);
    if (pgsql_conn_number(conn, "some") != 0)
        return 0;
    conn = pgsql_session_connect(session, "template1", why);
    queried = conn != NULL && pgsql_conn_query(conn, "%s", user_objects);
    status->empty = queried && pgsql_conn_number(conn, "some") == 0;
    if (!queried)
        database_trouble(session->database, "cannot query template1: %s",
                         conn != NULL ? pgsql_conn_error(conn) : why);
    pgsql_conn_close(conn);
    /* Any writes that this node acknowledged earlier are gone. */
    status->truncated = status->empty;
    return queried ? 0 : EBUSY;
}

/* A standby of this database that is promoted manually while the agent runs it is stray. A
 * restored backup that an administrator promotes stays foreign. */
static void classify_author(const struct pgsql_session *session,
                            struct driver_status *status)
{
    const char *author = status->position.parts[0].author;

    if (pgsql_position_is_promotion(&status->position, 0))
        return;
    status->stray =
        pgsql_paths_is(&session->paths, PGSQL_FILE("stray"), author) ||
        (status->writable && pgsql_position_is_promotion(&status->position, 1));
    status->foreign = !status->stray;
}

static int read_unready(const struct pgsql_session *session,
                        struct driver_status *status)
{
    const char *conninfo = pgsql_unready_conninfo(&session->paths);

    status->truncated = true;
    if (*conninfo != '\0')
        pgsql_session_source_node(session, conninfo, status->source);
    status->refused = pgsql_receiver_admit(session, status->source, NULL) !=
                      PGSQL_RECEIVER_NO_CONFLICT;
    snprintf(status->trouble, sizeof status->trouble, "%s",
             session->why_unready);
    return 0;
}

/* --- a primary --- */

/* Leaves out subscribers, which are connected to a database, and backups, which replay
 * nothing. replay_lag keeps its last value for a while after a standby has caught up. */
void pgsql_status_lag(struct pgsql_conn *conn, struct tally_lags *lags)
{
    bool more = pgsql_conn_query(
        conn, "SELECT application_name AS node, pg_current_wal_flush_lsn() - "
              "replay_lsn AS bytes, date_part('epoch', replay_lag) AS seconds "
              "FROM pg_stat_get_wal_senders() w, pg_stat_get_activity(w.pid) "
              "WHERE NOT pg_is_in_recovery() AND datid IS NULL AND replay_lsn "
              "IS NOT NULL AND application_name <> '" PGSQL_SITE_NAME "'");

    for (; more; more = pgsql_conn_next(conn)) {
        const char *seconds = pgsql_conn_text(conn, "seconds");
        int64_t bytes = strtoll(pgsql_conn_text(conn, "bytes"), NULL, 10);
        int64_t ms = *seconds != '\0' ? (int64_t)(strtod(seconds, NULL) * 1000)
                                      : TALLY_UNKNOWN;

        if (bytes <= 0)
            bytes = ms = 0;
        tally_add_lag(lags, pgsql_conn_text(conn, "node"), bytes, TALLY_UNKNOWN,
                      ms);
    }
}

/* Queries the statistics functions, because their views are much slower in a new backend.
 * pg_receivewal and subscribers count neither as ackers nor as streams. While PGSQL_START_NOBODY is set,
 * every streaming WAL sender counts. */
int pgsql_status_read(struct pgsql_session *session,
                      struct driver_status *status)
{
    struct pgsql_conn *conn = session->conn;
    int rc;

    status->delay_s = pgsql_mode_delay_s(&session->paths);
    if (session->unready)
        return read_unready(session, status);
    rc = pgsql_status_position(session, &status->position);
    if (rc != 0)
        return rc;
    if (!pgsql_conn_query(
            conn,
            "SELECT (NOT pg_is_in_recovery())::int AS writable, "
            "substring(current_setting('synchronous_standby_names') "
            "from 'ANY (\\d+)') AS acks, (SELECT count(*) "
            "FROM " PGSQL_SITE_LOCAL_SENDERS " WHERE state = 'streaming' AND "
            "(sync_priority > 0 OR "
            "(strpos(current_setting('synchronous_standby_names'), "
            "'%s') > 0))) AS ackers, (SELECT count(*) "
            "FROM " PGSQL_SITE_LOCAL_SENDERS
            " WHERE state = 'streaming' AND replay_lsn IS NOT NULL AND "
            "(SELECT datid FROM pg_stat_get_activity(w.pid)) IS NULL) "
            "AS streams, "
            "(SELECT 1000 * extract(epoch FROM clock_timestamp() - "
            "min(query_start)) FROM pg_stat_get_activity(NULL) WHERE "
            "wait_event = "
            "'SyncRep') AS waits",
            PGSQL_START_NO_NAME))
        return pgsql_session_query_failed(session);
    status->writable = pgsql_conn_number(conn, "writable") == 1;
    status->author_per_term = true;
    classify_author(session, status);
    if (status->writable) {
        status->acks = (unsigned)pgsql_conn_number(conn, "acks");
        status->ackers = (unsigned)pgsql_conn_number(conn, "ackers");
        status->waits_ms = pgsql_conn_number(conn, "waits");
        status->alone = pgsql_conn_number(conn, "streams") == 0;
        return 0;
    }
    rc = detect_empty(session, status);
    status->foreign = status->foreign && !status->empty;
    return rc == 0 ? pgsql_receiver_status(session, status) : rc;
}
