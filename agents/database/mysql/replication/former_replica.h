/* former_replica: takes over a MariaDB replica from before the cluster, without a copy.
 *
 * WHAT
 *   A server that replicated everything from another node keeps its position, and gets no
 *   write of its own (adoption.h). But GTIDs from before the cluster are not unique, so that
 *   position is only a claim. Before the server replicates again, its former source has to
 *   confirm it:
 *
 *     - at the file and offset where replication stopped, the source's binary log has that
 *       GTID;
 *     - the source has every write in this server's binary log.
 *
 * INVARIANTS (tests/ocf/run-mysql-takeover)
 *   A server whose claim is not confirmed receives no writes, and is not replaced unasked.
 *
 * NOT HERE
 *   Rows are not compared. A filter that was removed earlier leaves no trace.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_FORMER_REPLICA_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_FORMER_REPLICA_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* At the first start: records the claim if this is such a replica, and sets *claimed. Logs why
 * any other replica is not accepted. False: see mysql_conn_error. */
bool mysql_former_replica_claim(const struct database *database,
                                struct mysql_conn *conn, bool *claimed);

/* Once the claim is recorded for good: removes a named connection, which would conflict with the
 * agent's. Returns 0, or fails with a reason. */
int mysql_former_replica_drop_name(const struct ocf *ocf,
                                   struct mysql_conn *conn);

bool mysql_former_replica_has_claim(const struct ocf *ocf);

/* Asks whether this server may continue from `node`. If `node` is not its former source, the
 * log there may begin too late: the server must then first fetch up to `until` from `source`.
 * Otherwise `until` is empty. `patient`: a source that is a former replica itself may still
 * catch up. 0: confirmed. ENODATA: refuted, and the reason is logged. EBUSY: as in driver.h. */
int mysql_former_replica_verify(const struct database *database,
                                struct mysql_conn *conn, const char *node,
                                bool patient, char source[RECORD_NAME_BYTES],
                                struct position *until);

/* The claim is settled. Returns 0, or fails with a reason. */
int mysql_former_replica_forget(const struct ocf *ocf);

#endif
