/* relay_log: applies the relay log of a MariaDB standby whose replication is stopped.
 *
 * WHAT
 *   A plain START SLAVE would delete that log, and with it acknowledged writes. So a single thread
 *   applies it by file position, and the agent skips the transactions that are applied already.
 *   MySQL resumes its relay log by itself.
 *
 * INVARIANTS (tests/ocf/run-mysql-relay-log)
 *   Only transactions that the binary log has are skipped, and none is applied twice. If the log may
 *   lack the beginning of a transaction that is not applied, nothing is applied.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_RELAY_LOG_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_RELAY_LOG_H

#include "agents/database/mysql/server/conn.h"

/* The current row is that of SHOW SLAVE STATUS. Returns 0, EINPROGRESS (call again), or 1. */
int mysql_relay_log_recover(struct mysql_conn *conn, uint64_t until_ms);

#endif
