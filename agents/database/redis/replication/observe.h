/* observe: keeps the history (history.h) in step with the local server and its files.
 *
 * WHAT
 *   Driver functions begin with redis_observe_server, and call redis_observe_save whenever
 *   they change the server's state. Both return errors as session.h describes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_OBSERVE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_OBSERVE_H

#include "agents/database/redis/server/position.h"
#include "agents/database/redis/session.h"

/* Connects if necessary, and refreshes `info`, `min_replicas` and `history`. Detects
 * restarts, gaps and changes made by hand, and resets replica-read-only,
 * replica-ignore-maxmemory and replica-serve-stale-data. Completes the start of a server that
 * has loaded its data. */
int redis_observe_server(struct redis_session *redis);

/* Writes the history as last observed, with `state` as the new state. */
int redis_observe_save(struct redis_session *redis, enum redis_state state);

/* As last observed. A donor is neither. */
bool redis_observe_is_primary(const struct redis_session *redis);
bool redis_observe_is_isolated(const struct redis_session *redis);

/* A full copy is in progress, so the server has no usable position. */
bool redis_observe_is_mid_copy(const struct redis_session *redis);

/* After a full copy the server writes a new AOF. Until that is complete, a restart would
 * load the old one. */
bool redis_observe_lacks_aof(const struct redis_session *redis);

#endif
