/* pgbouncer: keeps the files of this node's PgBouncer in step with the server (docs/tasks/poolers.md).
 *
 * WHAT
 *   With pooler_address, each monitor derives the pooler's rules (pgbouncer_rules.h), its TLS and its
 *   passwords from the server, and has hotwarm-pgbouncer write the files if anything has changed. They
 *   are in a directory of the server's user, which ends with a reboot. Another resource runs the pooler.
 *
 *   Both passwords come from the replication password, which cannot be computed from them. One is that of
 *   the role hotwarm_pooler (pgbouncer_logins.h), the other that of the pooler's console.
 *
 * INVARIANTS (tests/ocf/run-pgbouncer)
 *   A client gets in only with its password, and only if pg_hba.conf admits both it and the pooler.
 *   No failure here fails an action.
 *
 * NOT HERE
 *   When poolers are paused: node/pooler.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PGBOUNCER_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PGBOUNCER_H

#include <limits.h>

#include "agents/database/pgsql/session.h"

/* Returns `path`. */
const char *pgsql_pgbouncer_dir(const struct ocf *ocf, char path[PATH_MAX]);

/* Needs the session's connection. A primary also prepares its databases for logins. Without
 * pooler_address, it removes what it has made. A failure is logged, and the next call tries again. */
void pgsql_pgbouncer_tend(struct pgsql_session *session);

#endif
