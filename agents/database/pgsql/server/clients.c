#include "agents/database/pgsql/server/clients.h"

#include "agents/database/pgsql/session.h"

/* A backend has no state until its login is complete. Without track_activities nothing is known of it,
 * and an aborted transaction has nothing to finish. */
static bool list(struct pgsql_conn *conn, struct sessions *sessions)
{
    if (!pgsql_conn_query(
            conn,
            "SELECT client_port, CASE WHEN backend_type <> 'client backend' OR "
            "xact_start < clock_timestamp() - interval '%d ms' OR state = "
            "'idle in transaction (aborted)' OR state = 'disabled' THEN %d "
            "WHEN state = 'idle' THEN %d ELSE %d END AS state, "
            "(extract(epoch FROM xact_start) * 1e6)::int8 AS transaction "
            "FROM pg_stat_get_activity(NULL) WHERE client_port > 0 AND "
            "state <> 'starting'",
            SESSIONS_SHORT_MS, SESSION_LASTING, SESSION_IDLE, SESSION_BUSY))
        return false;
    for (; *pgsql_conn_text(conn, "state") != '\0'; pgsql_conn_next(conn))
        sessions_note(
            sessions,
            &(struct session){
                .port = (uint16_t)pgsql_conn_number(conn, "client_port"),
                .state = (enum session_state)pgsql_conn_number(conn, "state"),
                .transaction = pgsql_conn_number(conn, "transaction")});
    return true;
}

bool pgsql_clients_list(void *context, struct sessions *sessions,
                        uint64_t until_ms)
{
    struct pgsql_session *session = context;

    if (session->conn == NULL)
        return false;
    pgsql_conn_set_deadline(session->conn, until_ms);
    const bool listed = list(session->conn, sessions);

    pgsql_conn_set_deadline(session->conn, session->database->deadline_ms);
    if (!listed)
        pgsql_session_disconnect(session);
    return listed;
}
