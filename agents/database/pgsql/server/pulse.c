#include "agents/database/pgsql/server/pulse.h"

#include "agents/database/pgsql/session.h"

bool pgsql_pulse_greet(const struct ocf *ocf, uint64_t until_ms)
{
    struct pgsql_session session = {.ocf = ocf};
    bool refused;
    struct pgsql_conn *conn = pgsql_session_peek(&session, until_ms, &refused);

    pgsql_conn_close(conn);
    return conn != NULL;
}

uid_t pgsql_pulse_list_disks(const struct ocf *ocf, struct argv *directories)
{
    struct pgsql_paths paths;

    if (pgsql_paths_find_data(ocf, &paths) && paths.dir.uid != 0) {
        argv_add(directories, "%s", paths.data);
        argv_add(directories, "%s/pg_wal", paths.data);
    }
    return paths.dir.uid;
}
