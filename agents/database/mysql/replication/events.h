/* events: scheduled events run on the primary, and only there.
 *
 * WHAT
 *   The event scheduler of a read-only server is off, because an event's definer may be exempt
 *   from read_only. MariaDB also disables the listed events there, because mariadb-upgrade turns
 *   the scheduler on.
 *
 *   A standby marks each event that it replicates as disabled, and forgets whether it is
 *   enabled on the primary. So the primary lists its events in the replicated table
 *   mysql.hotwarm_events: `enabled` is the time of the event's last change, or 0 if it is
 *   disabled. The next primary enables those that have not changed since. The table is created
 *   with the first event.
 *
 *   False means an error: see mysql_conn_error.
 *
 * INVARIANTS (tests/ocf/run-mysql-production)
 *   An event that the administrator has disabled stays disabled. Its definer never changes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_EVENTS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_EVENTS_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

#define MYSQL_EVENTS_PAUSED "events-paused"

/* Lists the events of a server that is new to the cluster, in its binary log. */
bool mysql_events_adopt(struct mysql_conn *conn);

bool mysql_events_pause(const struct ocf *ocf, struct mysql_conn *conn);

/* For a server that has become read-write. Logs the events that it cannot decide on. */
bool mysql_events_resume(const struct database *database,
                         struct mysql_conn *conn);

/* For a server that the agent has promoted: enables the listed events, and updates the list.
 * A failure is only logged, and the next call tries again. */
void mysql_events_update(const struct database *database,
                         struct mysql_conn *conn);

#endif
