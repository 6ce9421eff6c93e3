/* compare: finds what the primary has, and replication has not brought to a standby.
 *
 * WHAT
 *   The settings that an application notices are traits (report/inspection.h).
 *
 *   Of its tables' names, the primary publishes at most 64 digests, and how many DDL statements it
 *   had begun by then. A standby that differs waits for the primary's position, and compares
 *   again. That counts only if the primary has begun no further DDL statement.
 *
 * INVARIANTS (tests/ocf/run-mysql-preconditions)
 *   Neither lag nor logged DDL causes a defect.
 *
 * NOT HERE
 *   Rows: the server's counters include temporary tables and rollbacks. Dumps with GTIDs: import.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_COMPARE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_COMPARE_H

#include "agents/database/mysql/session.h"

/* The session must have a connection and a status. Changes the connection's deadline. */
void mysql_compare(const struct mysql_session *session,
                   struct inspection *inspection);

#endif
