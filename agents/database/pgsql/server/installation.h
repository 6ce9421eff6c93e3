/* installation: whether the agent can work with the installed PostgreSQL, and with its data.
 *
 * WHAT
 *   Some shortcuts depend on what PostgreSQL does not document. A major version that is newer
 *   than the tested ones goes without them:
 *
 *      the agent reads                    for                     instead
 *      context switches in /proc          the end of replay       the LSNs agree, or a restart
 *      pg_control                         an early switchover     the demotion ends first
 *      pg_rewind's and pg_waldump's text  rewind, copy in place   a full copy; the old data stay
 *      a slot's state file                stored slots            sync_replication_slots
 *
 *   HOTWARM_PGSQL_TESTED names another newest version, so that the test can try both ways on any.
 *
 * INVARIANTS (tests/ocf/run-pgsql-versions)
 *   The agent neither stops a server on data that are too old, nor changes those data.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_INSTALLATION_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_INSTALLATION_H

#include "agents/database/pgsql/server/paths.h"

enum { PGSQL_INSTALLATION_WHY_BYTES = 512 };

#define PGSQL_INSTALLATION_UNTESTED                                            \
    "this version of PostgreSQL is newer than the tested ones"
bool pgsql_installation_is_tested(const struct pgsql_paths *paths);

bool pgsql_installation_has_old_data(const struct pgsql_paths *paths);

/* True, with `why`, if a start would be refused. Without `paths->bin`, it checks only the data. */
bool pgsql_installation_is_unfit(const struct pgsql_paths *paths,
                                 char why[PGSQL_INSTALLATION_WHY_BYTES]);

/* The same, as an enum ocf_exit with a reason. */
int pgsql_installation_check(const struct pgsql_paths *paths);

#endif
