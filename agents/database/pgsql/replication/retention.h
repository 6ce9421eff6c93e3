/* retention: raises wal_keep_size while another member needs old WAL (node/retention.h).
 *
 * WHAT
 *   The server applies that setting at each checkpoint, so the WAL is bounded even while no monitor
 *   runs. `space` is what the disk of pg_wal would have free without any WAL.
 *
 *      least   the administrator's wal_keep_size. If that is 0: 1 GB, a quarter of the space, or
 *              max_slot_wal_keep_size, whichever is less
 *      most    half of the space beyond max_wal_size and a reserve; at most max_slot_wal_keep_size
 *
 *   A member that does not replicate gets the most, until the server has removed WAL that it needs.
 *   One that lags gets a multiple of its lag. A value on the command line cannot be changed.
 *
 * INVARIANTS (tests/ocf/run-pgsql-retention)
 *   The administrator's value is never lowered, and is restored when nobody needs more.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_RETENTION_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_RETENTION_H

#include "agents/database/node/retention.h"
#include "agents/database/pgsql/session.h"

/* `retain` of driver.h. */
void pgsql_retention_tend(void *context, struct retention *retention);

/* For a hand-back: ends the override. *mb is the value that the server is to have. False: it cannot be
 * queried. */
bool pgsql_retention_end(struct pgsql_session *session, int64_t *mb);

#endif
