#include "agents/database/pgsql/server/site.h"

#include <inttypes.h>

void pgsql_site_note(void *context, const struct record_site *site)
{
    struct pgsql_session *session = context;

    session->site = site->role;
}

static int64_t value_of(const struct pgsql_conn *conn, const char *name)
{
    return *pgsql_conn_text(conn, name) != '\0'
               ? (int64_t)pgsql_conn_number(conn, name)
               : -1;
}

/*
 * The lag in time is the age of the newest replayed commit. But that would also
 * count the time for which the primary was idle. So a relay that has reached
 * `theirs` uses the age of the newest message from its source.
 */
void pgsql_site_measure(void *context, const struct position *theirs,
                        struct site_lag *lag)
{
    const struct pgsql_session *session = context;

    if (session->conn == NULL ||
        !pgsql_conn_query(
            session->conn,
            "SELECT floor(1000 * date_part('epoch', at))::bigint AS commit, "
            "greatest(theirs, latest_end_lsn - '0/0', own) - own AS bytes, "
            "abs(1000 * date_part('epoch', now() - greatest(at, CASE WHEN own "
            ">= theirs THEN latest_end_time END)))::bigint AS ms "
            "FROM (SELECT %" PRIu64
            " AS theirs, pg_last_wal_replay_lsn() - '0/0' AS own, "
            "pg_last_xact_replay_timestamp() AS at) s, "
            "pg_stat_get_wal_receiver()",
            theirs->parts[0].last))
        return;
    lag->commit_ms = value_of(session->conn, "commit");
    if (theirs->count == 0)
        return;
    lag->bytes = value_of(session->conn, "bytes");
    lag->ms = lag->bytes == 0 ? 0 : value_of(session->conn, "ms");
}
