/* accepted: Redis' part of last_good.h, the last configuration that the server accepted.
 *
 * WHAT
 *   A start, and each monitor that finds changed files valid (rehearsal.h), copies redis.conf with its
 *   includes, and the ACL file, into the data directory (paths.h). While one of the
 *   administrator's files has an error, its copy stands in for it.
 *
 * INVARIANTS (tests/ocf/run-redis-configuration)
 *   The administrator's files are never written, and a valid one is never passed over.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_ACCEPTED_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_ACCEPTED_H

#include "agents/database/redis/server/rehearsal.h"

/* The files with which a server starts. */
struct redis_sources {
    char conf[REDIS_PATH_BYTES];
    char acl[REDIS_PATH_BYTES];         /* "": as `conf` has it */
    char fault[REDIS_CONFIG_WHY_BYTES]; /* why one is a copy; else "" */
    uint64_t stamp;                     /* of the administrator's files */
};

/* redis_config_read of redis.conf, or of its copy if it is unreadable or was found to have an error. */
int redis_accepted_read(const struct ocf *ocf, uid_t uid,
                        struct redis_config *config,
                        char why[REDIS_CONFIG_WHY_BYTES]);

/* Judges the administrator's files, and with `keeps` copies valid ones. Unchanged files get another
 * rehearsal only if they were not accepted, and once a minute. */
enum last_good redis_accepted_judge(const struct ocf *ocf, bool keeps,
                                    char fault[REDIS_CONFIG_WHY_BYTES]);

/* Whether the server would start with that file in place of redis.conf. It notes nothing. `fault` may
 * quote a password. */
bool redis_accepted_try(const struct ocf *ocf, const char *path,
                        uint64_t until_ms, char fault[REDIS_CONFIG_WHY_BYTES]);

/* Before a start; when the process runs; and when a new process has answered. */
void redis_accepted_choose(const struct ocf *ocf,
                           struct redis_sources *sources);
void redis_accepted_note_start(const struct ocf *ocf,
                               const struct redis_sources *sources);
void redis_accepted_keep(const struct ocf *ocf,
                         const struct redis_sources *sources);

#endif
