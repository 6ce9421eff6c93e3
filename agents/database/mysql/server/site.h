/* site: what MariaDB and MySQL do differently with a second site (rules/site.h).
 *
 * WHAT
 *   The relay is an ordinary replica without semi-synchronous replication. It logs what it applies,
 *   so that its standbys, and after a move the other site, continue from its binary log.
 *
 *   Both sites may have the same node ids. A source disconnects a replica when another one has its
 *   server_id, and a replica skips writes and log headers with its own. So one site uses the upper half of the ids.
 *   The GTID domain is that of the history, and terms have different names.
 *
 * INVARIANTS (tests/ocf/run-mysql-sites)
 *   The other site does not keep binary logs beyond the server's limits for their age and size.
 *
 * NOT HERE
 *   Its account: account.h. Its lag: site_lag.h. Writes that only this site has: kept_writes.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_SITE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_SITE_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* `note_site` of driver.h. */
void mysql_site_note(void *context, const struct record_site *site);

/* This node's server_id; with MariaDB, only while it is read-only. */
unsigned mysql_site_server_id(const struct database *database);

/* Whether a node of this site has that id while it is read-only. */
bool mysql_site_has_server_id(const struct database *database, uint64_t id);

/*
 * Gives MySQL the server_id of its site, which may not have been known when it
 * started. False: see mysql_conn_error.
 */
bool mysql_site_correct_id(const struct database *database,
                           struct mysql_conn *conn);

/* When the server is told to replicate. */
void mysql_site_note_source(const struct ocf *ocf);

/*
 * After mysql_status_replication, if the source has accepted or refused this
 * server's position. A refusal leads to a copy. So one that may be temporary
 * counts only once the agent has started replication again, and was refused
 * too.
 */
void mysql_site_weigh_refusal(const struct ocf *ocf, bool turned_away,
                              struct driver_status *status);

/* A failure is repaired by a later call. */
void mysql_site_tend_primary(const struct database *database,
                             struct mysql_conn *conn);

#endif
