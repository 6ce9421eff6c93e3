/* mode: the options of a delayed standby, of a server in a site's trial, and of one without data.
 *
 * WHAT
 *   `hotwarm-postgresql run` takes them from the files `delay`, `drill` and `blank` (paths.h). On the command
 *   line, they override every setting, and reach no copy or backup.
 *
 *   A blank server listens only on its socket. libpq tries the next host of a list if a connection is refused,
 *   but not if the server lacks the role or the database, or pg_hba.conf rejects it.
 *
 * INVARIANTS (tests/ocf/run-delayed, tests/ocf/run-site-trial, tests/ocf/run-blank)
 *   The files change only while the server is stopped, so they describe the one that runs.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_MODE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_MODE_H

#include "agents/database/pgsql/session.h"

unsigned pgsql_mode_delay_s(const struct pgsql_paths *paths);

/* Whether a trial has begun or ended since the server got its options. */
bool pgsql_mode_is_outdated(const struct pgsql_session *session);

/* Corrects that, for a stopped server. Returns an enum ocf_exit, with a reason. */
int pgsql_mode_update(const struct pgsql_session *session);

bool pgsql_mode_is_blank(const struct pgsql_paths *paths);

/* Makes a stopped server listen from its next start on. Returns an enum ocf_exit, with a reason. */
int pgsql_mode_end_blank(const struct pgsql_paths *paths);

/* Restarts a standby if it has another delay, or if it is outdated and about to follow. Returns as
 * pgsql_session_await. */
int pgsql_mode_apply(struct pgsql_session *session, unsigned delay_s,
                     bool follows);

#endif
