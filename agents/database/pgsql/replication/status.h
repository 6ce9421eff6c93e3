/* status: queries a PostgreSQL server for a struct driver_status (driver.h). It changes nothing on
 * the server: see upkeep.h. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_STATUS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_STATUS_H

#include "agents/database/driver.h"
#include "agents/database/pgsql/session.h"

/* Needs a connection, or an unready standby. Returns 0, or as pgsql_session_query_failed. */
int pgsql_status_read(struct pgsql_session *session,
                      struct driver_status *status);

/* Adds the lag of each standby, if this server is a primary. */
void pgsql_status_lag(struct pgsql_conn *conn, struct tally_lags *lags);

/* Reads the position only. A standby reports what it has replayed, which may be less than
 * it has received. */
int pgsql_status_position(struct pgsql_session *session,
                          struct position *position);

#endif
