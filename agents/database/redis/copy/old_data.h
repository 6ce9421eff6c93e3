/* old_data: sets aside data that may exist only on this node, before a copy replaces them.
 *
 * WHAT
 *   Each set is as large as the database, so only the newest remain (paths.h).
 *
 * INVARIANTS (tests/ocf/run-redis-safety)
 *   Writes made by hand on a standby are in the files that were set aside.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COPY_OLD_DATA_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COPY_OLD_DATA_H

#include "agents/database/copy/old_data.h"
#include "agents/database/redis/session.h"

/* Returns when the files contain the whole dataset of a server that takes no writes. */
int redis_old_data_save(struct redis_session *redis);

/* Saves the dataset and sets it aside, unless that was done already. The server must have
 * been observed and be read-only. Returns errors as session.h describes. */
int redis_old_data_set_aside(struct redis_session *redis);

/* Hard-links the AOF, or else the RDB file, into a new directory, whose name is stored in
 * `kept`. A file of another user is copied. Returns 0 or errno. */
int redis_old_data_link(const struct redis_config *config, bool aof,
                        char kept[OLD_DATA_NAME_BYTES]);

/* `set_aside` of struct database_kind. The history stays, and notices that the files are gone. */
int redis_old_data_move(void *context);

#endif
