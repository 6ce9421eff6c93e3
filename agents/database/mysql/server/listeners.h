/* listeners: the TCP ports on which the server takes clients, besides `replication_port`.
 *
 * WHAT
 *   The lease must silence them too (fast/packet_filter.h). They are kept in the run directory, because
 *   the filter is also needed while the server does not answer.
 *
 * INVARIANTS (tests/ocf/run-mysql-settings)
 *   The agent can still reach the reserved port (login.h) from this node.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_LISTENERS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_LISTENERS_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* Asks the server if it has just `started`, or if they are not known. Returns 0, or fails with a
 * reason. */
int mysql_listeners_note(const struct ocf *ocf, struct mysql_conn *conn,
                         bool started);

/* For struct database_kind. */
void mysql_listeners_scope(const struct ocf *ocf,
                           char words[DATABASE_PORTS_BYTES]);

#endif
