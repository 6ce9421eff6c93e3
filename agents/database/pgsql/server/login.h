/* login: the agent's own way into the server, which comes before the rules of pg_hba.conf.
 *
 * WHAT
 *   Normally that is a `peer` rule for the server's user, as in a stock pg_hba.conf. If the
 *   administrator restricts that user, the rule would let people in too. The agent then changes to
 *   the role hotwarm_agent, whose password is in DATADIR/hotwarm.agent. A database that an older
 *   agent has taken over lacks that file, and keeps the rule, on which its scripts may depend.
 *
 * INVARIANTS (tests/ocf/run-pgsql-access)
 *   No change of that role locks the agent out. The role cannot log in over the network.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_LOGIN_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_LOGIN_H

#include "agents/database/pgsql/server/conn.h"

/* Changes to the role, which a primary creates. False: the agent still needs the `peer` rule. */
bool pgsql_login_restrict(const struct pgsql_paths *paths,
                          struct pgsql_conn *conn);

/* With the `why` of a failed pgsql_conn_open: goes back to the `peer` rule if the role was refused. */
void pgsql_login_recover(const struct pgsql_paths *paths, const char *why);

#endif
