#include "agents/database/pgsql/backlog.h"

#include <errno.h>
#include <poll.h>

#include "agents/database/pgsql/session.h"

enum {
    PAUSE_MS = 10,
    BLOCKED_MS = 1000,
    ANSWER_MS = 2000,
    /* The flushed WAL may end within a record, which is replayed only after the next flush. */
    RECORD_BYTES = 256 << 10
};

/* Leaves the row. False also if the standby does not stream. */
static bool query_replay(struct pgsql_conn *conn)
{
    pgsql_conn_set_deadline(conn, ocf_now_ms() + ANSWER_MS);
    return pgsql_conn_query(
               conn,
               "SELECT (status = 'streaming')::int AS streams, "
               "greatest(latest_end_lsn, pg_last_wal_receive_lsn()) - '0/0' AS "
               "known, pg_last_wal_replay_lsn() - '0/0' AS replayed, "
               "(pg_is_wal_replay_paused() OR EXISTS (SELECT FROM "
               "pg_stat_get_activity(NULL) WHERE backend_type = 'startup' AND "
               "(wait_event_type IN ('Lock', 'BufferPin') OR wait_event ~ "
               "'^(RecoveryConflict|BufferCleanup)')))::int AS blocked FROM "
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
    struct pgsql_session *session = context;
    struct pgsql_conn *conn =
        pgsql_session_peek(session, ocf_now_ms() + ANSWER_MS);
    int rc = 1;

    if (conn != NULL && query_replay(conn))
        rc = await_replayed(conn, pgsql_conn_number(conn, "known"), until_ms);
    pgsql_conn_close(conn);
    return rc;
}
