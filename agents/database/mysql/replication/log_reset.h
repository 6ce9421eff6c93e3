/* log_reset: gives a server an empty binary log with chosen GTIDs, as a full copy would.
 *
 * WHAT
 *   Neither server has another way to forget a GTID. It takes two statements, between which the
 *   server has no GTIDs at all. So DATADIR/hotwarm.gtids has them meanwhile.
 *
 *   The old logs get second names, hotwarm.before-reset.NAME, which replace those of the last reset. The
 *   new log continues their numbers, so that a job that copies logs neither overwrites nor skips one.
 *
 *   False means an error: see mysql_conn_error.
 *
 * INVARIANTS (tests/ocf/run-mysql-harmless)
 *   The next connection finishes an interrupted reset, before anything reads the position.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_LOG_RESET_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_LOG_RESET_H

#include "agents/database/mysql/server/conn.h"
#include "lib/ocf.h"

/* `gtids`: a value for gtid_binlog_state, or for gtid_purged. Nothing may write meanwhile. The
 * server's replicas are disconnected. */
bool mysql_log_reset(const struct ocf *ocf, struct mysql_conn *conn,
                     const char *gtids);

/* Whether a reset was interrupted; finishes it, if so. */
bool mysql_log_reset_is_pending(const struct ocf *ocf);
bool mysql_log_reset_finish(const struct ocf *ocf, struct mysql_conn *conn);

#endif
