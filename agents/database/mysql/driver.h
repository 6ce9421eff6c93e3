/* driver: the functions of agents/database/driver.h for MariaDB and MySQL.
 *
 * WHAT
 *   The agent owns the settings and accounts that its guarantees depend on:
 *
 *      server_id     on a MariaDB primary, the term; otherwise see position.h
 *      semi-sync     sync.h. It stays on in a demoted server, so that a write that is
 *                    forced there is never reported as committed
 *      accounts      account.h, login.h. They are local to each node, and not logged
 *
 *   driver.c has the table of the calls. Those that change the server's role are in role/: demote.h,
 *   follow.h, rebuild.h and promote.h.
 *   The steps are the same for MariaDB and MySQL; dialect.h has the differences.
 *   In this folder, "fails with a reason" means: calls ocf_reason and returns non-zero.
 *
 * INVARIANTS (tests/cluster/databases)
 *   The relay log is applied before both replication threads are stopped, because MariaDB
 *   deletes it when it starts both threads again.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_DRIVER_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_DRIVER_H

#include "agents/database/driver.h"

extern const struct driver mysql_driver;
extern const struct drill_driver mysql_drill;

#endif
