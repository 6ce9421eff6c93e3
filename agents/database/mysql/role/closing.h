/* closing: ends a primary's writes, without a later copy and without waiting for a rollback.
 *
 * WHAT
 *   Usually the server is made read-only (read_only.h). In two cases it is killed and started again:
 *
 *   - Its commits wait, and another node has been promoted. Ending the waits would commit writes
 *     that only a copy removes. Crash recovery rolls them back (tail.h).
 *   - A killed statement takes long to roll back, and read_only would wait for that. After a
 *     crash, InnoDB rolls back in the background.
 *
 * INVARIANTS (tests/ocf/run-mysql-rejoin)
 *   A server is killed for a rollback only when its clients are disconnected, and the standbys have
 *   applied all of its writes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_CLOSING_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_CLOSING_H

#include "agents/database/mysql/session.h"

/* For struct driver. It acts only while a large statement runs. */
bool mysql_closing_drain(void *context, const char *node);

/* Connects, and makes the server read-only. Returns as `demote` does. */
int mysql_closing_close(struct mysql_session *session);

#endif
