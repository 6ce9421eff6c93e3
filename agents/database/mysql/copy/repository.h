/* repository: this driver's part of `hotwarm backup` (agents/database/backup/backup.h).
 *
 * WHAT
 *   hotwarm-backup gets these facts, besides those of every server:
 *
 *      binary, socket, login, config, port     how to run the server's tools. The port is the reserved one
 *      option NAME="VALUE"                     the node's options that a restored copy needs too
 *      has_options                             1 if its option files could be read; `late` after a time-out
 *
 *   And these if the server answers. All that it had committed at `until` is within `gtids` and `end`:
 *
 *      until 1798246800123456       in microseconds
 *      gtids TEXT                   gtid_binlog_state, or gtid_executed
 *      purged TEXT                  MySQL's gtid_purged
 *      end binlog.000007 4711       MariaDB: where the commits end that no longer wait for a standby
 *      index PATH                   of the binary log
 *      tables NAME...               the database's identity (backup.h), and its barriers (role/logging.h)
 *      writable 1
 *      series 10.11                 of the running server; if none answers, of the installed one
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_REPOSITORY_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_REPOSITORY_H

#include "agents/database/backup/backup.h"
#include "agents/database/mysql/session.h"

/* In a recurring monitor. */
void mysql_repository_tend(struct mysql_session *session,
                           struct details *details);

/* backup-VERB, for the verbs of hotwarm-backup. */
extern const struct order_task mysql_repository_tasks[];

#endif
