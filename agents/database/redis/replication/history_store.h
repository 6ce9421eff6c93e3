/* history_store: keeps the history (history.h) while the data directory fails.
 *
 * WHAT
 *   The server's memory may then hold the only copy of the data. So the history moves to
 *   hotwarm's state directory until the data directory takes it again. A copy in the run-time
 *   directory serves if neither takes it, or if the file disappears under a running server.
 *
 * INVARIANTS (tests/ocf/run-redis-preconditions)
 *   No action fails because of the history. A server begins to follow or to take writes only when
 *   a disk knows that.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_HISTORY_STORE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_HISTORY_STORE_H

#include "agents/database/redis/session.h"

void redis_history_store_load(const struct redis_session *redis,
                              struct redis_history *history);

/* Saves it with `state` as the new state, and sets `history_error`. 0, or EBUSY as in session.h. */
int redis_history_store_save(struct redis_session *redis,
                             enum redis_state state);

#endif
