/* skipped: finds transactions that an administrator has made a standby skip.
 *
 * WHAT
 *   MariaDB: sql_slave_skip_counter, and a gtid_slave_pos that was set forwards, leave a gap in the GTIDs
 *   of the standby's binary log. So do gtid_seq_no on the primary, and some statements that change
 *   no row. But skipping needs a START SLAVE. So the log is read only after one that was not part
 *   of `follow`, for two monitors that see new writes, and only with binlog_format=ROW.
 *
 *   The server's counters, such as Slave_Transactional_Groups, cannot replace this: they do not
 *   tell a skipped number from one that the primary has left out either, and name no GTID.
 *
 *   MySQL skips a GTID that a session has committed with gtid_next, and logs that under its own
 *   server_id. Its log is read while the SQL thread is stopped, and after any START REPLICA.
 *
 * INVARIANTS (tests/ocf/run-mysql-skipped)
 *   A gap is reported until the data are replaced. It is no proof, so it never causes a copy.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_SKIPPED_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_SKIPPED_H

#include "agents/database/mysql/session.h"
#include "agents/database/report/inspection.h"

/* Checks PRECONDITION_MYSQL_SKIPPED. What it cannot read in time stays unseen. */
void mysql_skipped_inspect(const struct mysql_session *session,
                           struct inspection *inspection);

/* MariaDB: call before the agent starts or resets replication. MySQL: before a promotion, and after
 * a copy. Returns 0, or fails with a reason. */
int mysql_skipped_rebase(const struct ocf *ocf);

#endif
