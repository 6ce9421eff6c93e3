/* resync: notices that a full resynchronization begins, or has begun again, and finds out why.
 *
 * WHAT
 *   The server repeats a failed copy by itself, and gives the cause only in the log of one of
 *   the two nodes. So while a standby has no link, each monitor notes the counters of its
 *   source, and its own connection there. If the source has begun another copy by the next
 *   monitor and that connection is gone, one has failed (copy_attempts.h). The cause is the
 *   first of these that fits the counters:
 *
 *      the source cannot fork, or cannot write its RDB file
 *      the writes meanwhile exceed the source's client-output-buffer-limit
 *      the copy was complete, and repl-backlog-size did not bridge the time since
 *      this node's disk has less room than the source has data
 *      nothing has arrived for repl-timeout
 *
 *   Several failures between two monitors count as one.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_RESYNC_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_RESYNC_H

#include "agents/database/redis/session.h"
#include "agents/database/report/details.h"

/* Before the server follows `node`, whose INFO is `source`: reports a full copy, if Redis is going to take one. */
void redis_resync_foresee(const struct redis_session *redis, const char *node,
                          const struct redis_info *source);

/* At the end of a monitor, with a connection. Changes nothing in any server. */
void redis_resync_watch(struct redis_session *redis,
                        const struct details *details);

#endif
