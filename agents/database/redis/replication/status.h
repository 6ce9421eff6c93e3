/* status: reports the role, position, replication state and lag of the local server. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_STATUS_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_STATUS_H

#include "agents/database/redis/session.h"

#define REDIS_STATUS_MADE_REPLICA                                              \
    "the promoted server was made a replica by hand or by Sentinel "           \
    "(REPLICAOF): stop every Sentinel that monitors it"

/* Whether a standby has missed its primary's PING. */
bool redis_status_is_silent(const struct redis_session *redis);

/* After redis_observe_server. Changes nothing. `behind` is a standby's lag in bytes. */
int redis_status_read(const struct redis_session *redis, uint64_t behind,
                      struct driver_status *status);

/* `lag` of struct database_kind. */
void redis_status_lag(void *context, bool promoted, struct tally_lags *lags);

#endif
