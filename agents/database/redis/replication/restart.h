/* restart: determines the position of a server after a restart. No I/O.
 *
 * WHAT
 *   An RDB file records its position. An AOF does not, and its length is no guide: PING,
 *   PUBLISH and WAIT advance the offset without being logged. So the position after a restart
 *   is one that the agent observed earlier, if the AOF still contains all that it did then.
 *
 *      the server loaded                              its position           verified
 *      ---------------------------------------------  ---------------------  --------
 *      the files it had when isolated, all keys       as before              yes
 *      the AOF of a primary with appendfsync always   all of that primary    (1)
 *      an AOF that has grown or was rewritten         as last seen, or more  no
 *      an older RDB file of its own                   that of the file       no
 *      a shorter AOF, or nothing                      none                   no
 *      only part of its files (damaged)               none                   no
 *      files that another server wrote (foreign)      an author of its own
 *
 *   (1) Such a primary flushes each write before it answers or replicates it, so no node has
 *   more. It counts as verified after a reboot. If only the process ended, the standbys that
 *   kept running are preferred.
 *
 * INVARIANTS (tests/unit/agents/database/redis/replication/test_redis_restart.c)
 *   A position never includes a write that the server lacks.
 *   A server that may have less than before is unverified.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_RESTART_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_RESTART_H

#include "agents/database/redis/server/position.h"

struct redis_restart {
    char boot_id[REDIS_ID_BYTES];
    enum redis_aof_change aof; /* since the mark in the history */
    struct redis_rdb rdb;

    /* From the record. */
    bool first;    /* no node was ever promoted */
    bool reported; /* this node has reported its final position */
};

/* Updates the history. `info` is from an isolated server that has just loaded its data. */
void redis_restart_evaluate(struct redis_history *history,
                            const struct redis_info *info,
                            const struct redis_restart *found);

#endif
