#include "agents/database/pgsql/report/inspect.h"

#include "agents/database/pgsql/report/check_config.h"
#include "agents/database/pgsql/report/check_databases.h"
#include "agents/database/pgsql/report/check_node.h"
#include "agents/database/pgsql/report/check_pooler.h"
#include "agents/database/pgsql/report/check_server.h"
#include "agents/database/report/inspection.h"

bool pgsql_inspect(void *context, struct inspection *inspection)
{
    struct pgsql_session *session = context;

    pgsql_check_config(session, inspection);
    if (session->conn == NULL)
        return false;
    pgsql_check_watch(session, inspection);
    pgsql_check_node(session, inspection);
    pgsql_check_server(session, inspection);
    if (PGSQL_CONN_HOLDS(session->conn, "current_database() <> 'postgres'"))
        inspection_add(inspection, PRECONDITION_PGSQL_ACCOUNT,
                       "the database postgres is missing or closed, and a "
                       "rewind or a crash recovery needs it");
    else if (PGSQL_CONN_HOLDS(session->conn,
                              "SELECT datconnlimit = 0 FROM pg_database WHERE "
                              "datname = 'postgres'"))
        inspection_add(inspection, PRECONDITION_PGSQL_COPY,
                       "no rewind can connect, unless you run on the primary: "
                       "ALTER DATABASE postgres CONNECTION LIMIT -1");
    pgsql_check_databases(session, inspection);
    pgsql_check_pooler(session, inspection);
    pgsql_conn_set_deadline(session->conn, session->database->deadline_ms);
    return true;
}
