/* repository: this driver's part of `hotwarm backup` (agents/database/backup/backup.h).
 *
 * WHAT
 *   hotwarm-backup gets these facts, besides those of every server:
 *
 *      binary, socket, user, password, answers         how to reach the server, and whether it answers
 *      cluster                                         a secret of all nodes; "" if Corosync has no key
 *      dbfilename, appendfilename, appenddirname       its files
 *      option LINE                                     the node's directives that a restored copy needs too
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COPY_REPOSITORY_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COPY_REPOSITORY_H

#include "agents/database/backup/backup.h"
#include "agents/database/redis/session.h"

/* In a recurring monitor. */
void redis_repository_tend(struct redis_session *redis,
                           struct details *details);

/* backup-VERB, for the verbs of hotwarm-backup. */
extern const struct order_task redis_repository_tasks[];

#endif
