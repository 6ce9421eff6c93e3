/* sync: which standbys may acknowledge a write, and whether the primary needs one.
 *
 * WHAT
 *   Redis replicates asynchronously: a client gets its reply before a replica has the write.
 *   A member is only certain to have the writes for which a client has used WAIT. The record
 *   has "acks 1" while there are standbys, to protect those writes, and because the position
 *   of one member is then all that can be known.
 *
 *   Once a primary has had a standby, it refuses writes when it loses contact with all of them
 *   (min-replicas-to-write), so an isolated primary stops by itself. With sync_strict this
 *   applies from the promotion on.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_SYNC_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_SYNC_H

#include "agents/database/redis/session.h"

/* `set_sync` of struct driver. It changes only a primary. */
int redis_sync_set(void *context, const struct driver_sync *sync);

/* Sets min-replicas-to-write to 1 or 0. Returns errors as session.h describes. */
int redis_sync_set_min_replicas(struct redis_session *redis, bool standby);

/* A shutdown waits until each replica has everything. This disconnects the nodes that have stopped
 * acknowledging, and whose port is not open. */
void redis_sync_disconnect_lost(struct redis_session *redis);

#endif
