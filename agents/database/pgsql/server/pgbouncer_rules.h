/* pgbouncer_rules: pg_hba.conf in the dialect of PgBouncer.
 *
 * WHAT
 *   The server sees only the pooler's address, so the pooler has to apply the rules to the client's. It skips a
 *   line that it does not understand, even one that rejects. So it gets only plain names and networks:
 *
 *      in pg_hba.conf                          for the pooler
 *      groups, samerole, patterns, files       the names that match now
 *      all, samehost, samenet                  networks
 *      trust, password, md5, scram-sha-256     scram-sha-256
 *      any other method, or clientcert         reject
 *      local, hostgssenc, replication          nothing
 *
 *   Some rules cannot be resolved: a host name, a keyword in quotes, and the groups of a delayed standby.
 *   Such a rule admits nobody, and rejects whomever it might mean.
 *
 * INVARIANTS (tests/ocf/run-pgbouncer)
 *   The result admits no client that the server would refuse.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PGBOUNCER_RULES_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PGBOUNCER_RULES_H

#include "agents/database/pgsql/server/conn.h"
#include "lib/buf.h"

/* Appends the lines. `moving` is an address that does not count as this node's, so that a move changes nothing.
 * Returns 0; EINVAL if pg_hba.conf has an error; or EIO if the connection has one. */
int pgsql_pgbouncer_rules_add(struct pgsql_conn *conn, const char *moving,
                              bool delayed, struct buf *text);

#endif
