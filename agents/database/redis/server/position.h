/* position: derives the position of a running server from INFO. No I/O.
 *
 * WHAT
 *   The authors of a struct position are replication IDs, and the numbers are offsets. INFO
 *   reports the last two IDs; the older ones come from the history.
 *
 *   A replica does not learn which IDs preceded its primary's. The record's base has them,
 *   and they are added once the replica has reached the primary's ID and that offset.
 *
 * INVARIANTS (tests/unit/agents/database/redis/server/test_redis_position.c)
 *   Data that were replaced or changed without the agent lose their position.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_POSITION_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_POSITION_H

#include "agents/database/redis/replication/history.h"

/* As an offset: every write that was ever made under that ID. */
#define REDIS_POSITION_ALL ((uint64_t)INT64_MAX)

void redis_position_update(struct redis_history *history,
                           const struct redis_info *info, bool isolated);

/* Records the eviction and error counters, without treating an increase as a gap. */
void redis_position_reset_counters(struct redis_history *history,
                                   const struct redis_info *info);

/* Records the counters, and returns true if they show a new gap. Call it after
 * redis_position_update. `evicts`: replica-ignore-maxmemory was found set to no. */
bool redis_position_detect_gap(struct redis_history *history,
                               const struct redis_info *info, bool evicts);

/* The cause of the gap, for a message; NULL if there is no gap. */
const char *redis_position_gap_cause(const struct redis_history *history);

/* The data were changed outside replication: adds an author that no other node has. */
void redis_position_mark_stray(struct redis_history *history,
                               const struct redis_info *info);

/* The server is about to replicate from a source whose own writes begin at `base`. */
void redis_position_expect(struct redis_history *history,
                           const struct redis_info *info,
                           const struct position *base);

/* Accepts the server's data as those of the database: clears all flags that doubt them. */
void redis_position_trust(struct redis_history *history);

/* Whether a server at `other` is known to have all writes of this one. */
bool redis_position_is_within(const struct redis_history *history,
                              const struct position *other);

#endif
