/* hba: who may connect to the server.
 *
 * WHAT
 *   pg_hba.conf needs no change. The server reads DATADIR/hotwarm.hba, which admits the agent
 *   and the standbys, and then has the rules of pg_hba.conf. Its first two lines tell what it
 *   was made from.
 *
 * INVARIANTS (tests/ocf/run-pgsql-settings)
 *   The replication role logs in only from the addresses of the cluster's nodes, and with TLS
 *   if the server has it, unless pg_hba.conf names that role. The other site logs in only as that role.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_HBA_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_HBA_H

#include "agents/database/pgsql/server/conn.h"
#include "agents/database/pgsql/server/paths.h"
#include "agents/database/report/inspection.h"

/* Before a start. Returns an enum ocf_exit, with a reason. */
int pgsql_hba_write(const struct pgsql_paths *paths);

/* Rewrites the file if pg_hba.conf, the list of nodes or the setting ssl has changed. If true,
 * the server must reload. */
bool pgsql_hba_refresh(const struct pgsql_paths *paths,
                       struct pgsql_conn *conn);

/* These two add nothing if they find nothing, and return false if the server does not answer.
 * One finds the first error in pg_hba.conf or pg_ident.conf, as "FILE line N". The other finds what
 * would keep the server's user from logging in without a password; it completes "pg_hba.conf has". */
bool pgsql_hba_find_error(const struct pgsql_paths *paths,
                          struct pgsql_conn *conn, struct buf *place);
bool pgsql_hba_find_restriction(const struct pgsql_paths *paths,
                                struct pgsql_conn *conn, struct buf *rule);

/* Lists the rules in the files, because every failover reloads them. */
void pgsql_hba_list_traits(const struct pgsql_paths *paths,
                           struct pgsql_conn *conn,
                           struct inspection *inspection);

#endif
