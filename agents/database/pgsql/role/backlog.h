/* backlog: the WAL that a standby has received, and not yet replayed.
 *
 * WHAT
 *   The server starts a WAL receiver only when it has replayed all whole records. So a standby
 *   with a backlog cannot change its source, but it can send that backlog to another standby.
 *
 * INVARIANTS (tests/ocf/run-pgsql-backlog)
 *   The position that it has received is the one at which its replay ends.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_BACKLOG_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_BACKLOG_H

#include "agents/database/driver.h"

/* `await_replay`, `has_applied`, `stop_receiving` and `unblock` of driver.h. */
int pgsql_backlog_await(void *context, uint64_t until_ms);
bool pgsql_backlog_has_applied(void *context, uint64_t until_ms);
bool pgsql_backlog_stop_receiving(void *context, struct position *received);
bool pgsql_backlog_unblock(void *context);

/* Removes the sources of a connected standby, and waits until its WAL receiver has ended. */
struct pgsql_session;
bool pgsql_backlog_end_receiver(struct pgsql_session *session);

#endif
