/* adoption: data that existed before the server joined the cluster.
 *
 * WHAT
 *   MariaDB's server_id defaults to 1, so two unrelated databases may both have the GTIDs
 *   0-1-1 to 0-1-100. Data written without a binary log have no position at all. The first
 *   start in a cluster therefore appends an empty write with an id unique to this node. If
 *   the server has no data, it resets the binary log instead.
 *
 *   A MariaDB replica of another node gets it only if its position cannot be trusted
 *   (former_replica.h).
 *
 *   MySQL gets it only if it has no GTIDs, or if a filter is known to have skipped writes.
 *
 *   DATADIR/hotwarm.joined records that this was done, and whether there were data, since
 *   someone may load data into an empty server later. Earlier versions left the file empty.
 *
 * INVARIANTS (tests/ocf/run-mysql-adoption, tests/ocf/run-mysql-production)
 *   A server that is not empty has a position.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_ADOPTION_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_ADOPTION_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* Whether the server holds only what a fresh installation creates. False on an error. */
bool mysql_adoption_is_empty(const struct ocf *ocf, struct mysql_conn *conn);

/* Whether the agent can take over these data. Returns 0, or fails with a reason. */
int mysql_adoption_check(const struct ocf *ocf, struct mysql_conn *conn);

/* Logs an empty write on a read-only server. False: see mysql_conn_error. */
bool mysql_adoption_empty_write(struct mysql_conn *conn);

/* MariaDB: logs the empty write with this node's id, which no other node's history has. False:
 * see mysql_conn_error. */
bool mysql_adoption_set_apart(const struct database *database,
                              struct mysql_conn *conn);

/* On a read-only server: `mark` appends the empty write, before the accounts are created;
 * `join` writes the file, afterwards. Each returns 0, or fails with a reason. */
int mysql_adoption_mark(const struct database *database,
                        struct mysql_conn *conn);
int mysql_adoption_join(const struct ocf *ocf, struct mysql_conn *conn);

/* MySQL: adds POSITION_SOURCE if `mark` has found a server without a source, at this position. */
void mysql_adoption_add_source(const struct ocf *ocf,
                               struct position *position);

#endif
