/* driver: the struct driver for PostgreSQL (agents/database/driver.h).
 *
 * WHAT
 *   demote.h, follow.h, rebuild.h and promote.h change the server's role. Of the rest:
 *
 *      set_sync    synchronous_standby_names = ANY n (members). A standby's application_name
 *                  is its node name. It comes from cluster_name on the command line, so a
 *                  copy of the data directory does not inherit it
 *      position    the replay LSN, because the received WAL may end inside a record
 *
 * INVARIANTS (tests/cluster/databases)
 *   No write of the agent waits for a standby.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_DRIVER_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_DRIVER_H

#include "agents/database/driver.h"

extern const struct driver pgsql_driver;
extern const struct drill_driver pgsql_drill;

#endif
