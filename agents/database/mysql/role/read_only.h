/* read_only: switches a server between read-write and read-only, without reporting an
 * unacknowledged write as committed.
 *
 * WHAT
 *   Turning semi-sync off makes all waiting commits succeed. In MariaDB, so does a KILL: one
 *   thread waits for its whole commit group, and if it is killed, the others return OK. A
 *   killed thread also skips the wait for any group that it leads later.
 *
 *   So new writes are blocked first. Then all other clients are disconnected, while the
 *   waiting thread holds up every commit behind it. That thread is killed last.
 *
 *   False means an error: see mysql_conn_error.
 *
 * INVARIANTS (tests/ocf/run-mysql-rules)
 *   No client receives OK for a write that was still waiting for a standby.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_READ_ONLY_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_READ_ONLY_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* Makes the server read-only, sets a standby's server_id, and disconnects its clients. Commits
 * may wait for their acknowledgement until `patience_ms`. Returns 0; 1 on an error; or what
 * mysql_tail_must_wait has objected, and then the server is still read-write. */
int mysql_read_only_close(const struct database *database,
                          struct mysql_conn *conn, uint64_t patience_ms);

/* The same without patience. */
bool mysql_read_only_set(const struct database *database,
                         struct mysql_conn *conn);

/* Disconnects all clients, without waiting for their threads. No write begins until the caller
 * closes the returned connection. NULL on an error. */
struct mysql_conn *mysql_read_only_bar(const struct database *database,
                                       struct mysql_conn *conn);

/* For a read-only server without replication. MariaDB's root is exempt from read_only, so this
 * makes transactions read-only by default, and makes a forced write wait for a standby. */
bool mysql_read_only_hold(const struct database *database,
                          struct mysql_conn *conn);

/* Undoes mysql_read_only_hold, so that replicated writes do not wait. Scheduled events are
 * paused until mysql_read_only_clear. */
bool mysql_read_only_release(const struct database *database,
                             struct mysql_conn *conn);

/* Makes the server read-write. All later writes belong to `term`. */
bool mysql_read_only_clear(const struct database *database,
                           struct mysql_conn *conn, uint64_t term);

/* For a primary whose commits wait for ever, as too few standbys are connected. If they hold up a
 * copy that it sends, have locked the `grants`, or leave no connection for a standby, kills them
 * in the same way. The server stays read-write. */
void mysql_read_only_unblock(const struct database *database,
                             struct mysql_conn *conn, bool grants);

#endif
