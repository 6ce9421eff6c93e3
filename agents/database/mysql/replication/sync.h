/* sync: semi-synchronous replication.
 *
 * WHAT
 *   The primary waits for an acknowledgement without a timeout, even if it has no standby.
 *   It accepts one from any connected replica that is not locked out (lockout.h).
 *
 *   Unless stated otherwise, false means an error: see mysql_conn_error.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_SYNC_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_SYNC_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* Sets rpl_semi_sync_ROLE_enabled. `role` is the dialect's `primary` or `standby`. */
bool mysql_sync_enable(struct mysql_conn *conn, const char *role, bool on);

/* Makes each commit wait for that many standbys. 0 turns the waiting off. */
bool mysql_sync_set_acks(struct mysql_conn *conn, unsigned acks);

/* The number of connected semi-synchronous replicas; 0 on an error. */
uint64_t mysql_sync_standbys(struct mysql_conn *conn);

/* Tries an empty write on the primary. False if it gets no acknowledgement; true if it gets
 * one, or if the probe is inconclusive. */
bool mysql_sync_probe(const struct database *database, struct mysql_conn *conn);

/* Runs `statement` on a second connection with these session settings, and waits briefly.
 * False: it still waits for a standby. */
bool mysql_sync_write(const struct database *database, struct mysql_conn *conn,
                      const char *settings, const char *statement);

#endif
