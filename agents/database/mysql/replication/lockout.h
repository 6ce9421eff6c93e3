/* lockout: keeps replicas that must not acknowledge writes away from the primary.
 *
 * WHAT
 *   The server accepts an acknowledgement from any connected replica. So a replica is locked
 *   out, by a locked account for its address. Only the standby knows for certain which address
 *   it connects from, so it announces that in the replica group before it replicates. A lock
 *   therefore depends neither on corosync.conf nor on a name server.
 *
 *   False means an error: see mysql_conn_error.
 *
 * INVARIANTS (tests/ocf/run-mysql-lockout)
 *   A standby acknowledges only from an address that the primary can lock out.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_LOCKOUT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_LOCKOUT_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* On a standby, before it connects to `primary`. Returns 0, or EBUSY (database_trouble). */
int mysql_lockout_announce(const struct database *database,
                           struct mysql_conn *conn, const char *primary);

/* Locks out the nodes that do not count in `members`, and lets the others in. Returns 0, EBUSY
 * (database_trouble), or 1 (mysql_conn_error). */
int mysql_lockout_admit(const struct database *database,
                        struct mysql_conn *conn,
                        const struct driver_sync *members);

/* Locks out replicas that acknowledge under another account, because a failover cannot reach
 * their writes. The server does not show which replica acknowledges, so asynchronous
 * replicas under other accounts may be locked out first. */
bool mysql_lockout_expel(const struct database *database,
                         struct mysql_conn *conn);

/* Removes all of these locks. */
bool mysql_lockout_lift(struct mysql_conn *conn);

#endif
