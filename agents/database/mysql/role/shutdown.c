#include "agents/database/mysql/role/shutdown.h"

#include <syslog.h>

#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/session.h"

enum { ROLLBACK_MS = 1000 };

void mysql_shutdown_prepare(void *context)
{
    const struct mysql_session *session = context;
    struct mysql_conn *conn = session->conn;

    if (conn == NULL)
        return;
    if (!mysql_clients_await_rollbacks(conn, ocf_now_ms() + ROLLBACK_MS) &&
        mysql_conn_exec(conn, "FLUSH LOCAL TABLES") &&
        mysql_conn_exec(conn, "FLUSH LOCAL BINARY LOGS, ENGINE LOGS")) {
        ocf_log(session->ocf, LOG_WARNING,
                "a shutdown would wait for a rollback: the server is killed, "
                "and continues that after its next start");
        program_kill(session->ocf);
        return;
    }
    if (mysql_conn_is_mariadb(conn) ||
        mysql_conn_count(conn,
                         "SELECT NOT EXISTS (SELECT 1 FROM "
                         "information_schema.processlist WHERE command LIKE "
                         "'Binlog Dump%%' AND IFNULL(state, '') NOT LIKE "
                         "'%% has sent all binlog %%')") == 0)
        return;
    /* This disconnects all but administrators, and keeps them out until the next start. */
    if (mysql_dialect_exec(conn, session->dialect->set_offline))
        mysql_clients_kill(conn, MYSQL_CLIENTS_ALL);
}
