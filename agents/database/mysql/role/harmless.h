/* harmless: drops a standby's errant transactions (errant.h) if they have changed no data.
 *
 * WHAT
 *   Both servers give a GTID to FLUSH, ANALYZE TABLE and OPTIMIZE TABLE. If the binary log shows that
 *   all errant transactions are such statements, the log is reset without their GTIDs (log_reset.h).
 *   The record never learns of them, so nothing has to remember them in a later failover.
 *
 *   A relay's standbys have received its statements, and drop them in the same way.
 *
 * INVARIANTS (tests/ocf/run-mysql-harmless, tests/ocf/run-mysql-sites)
 *   A GTID is dropped only if its statement was read, and the record does not have it.
 *   At the active site, the relay log stays: it has acknowledged writes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_HARMLESS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_HARMLESS_H

#include "agents/database/mysql/session.h"

/* Needs the dialect's `state` as the current row. 0: it leaves such a row, in which any errant
 * transaction is a divergence. EBUSY: that is not known yet. Else it fails with a reason. */
int mysql_harmless_drop(struct mysql_session *session);

/* Whether that function has something to examine by now. */
bool mysql_harmless_may_exist(const struct mysql_session *session);

#endif
