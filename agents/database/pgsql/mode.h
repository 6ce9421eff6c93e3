/* mode: the options of a delayed standby, and of a server in a site's trial.
 *
 * WHAT
 *   `hotwarm-postgresql run` takes them from the files `delay` and `drill` (paths.h). On the command line,
 *   they override every setting, and reach no copy or backup.
 *
 * INVARIANTS (tests/ocf/run-delayed, tests/ocf/run-site-trial)
 *   The files change only while the server is stopped, so they describe the one that runs.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_MODE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_MODE_H

#include "agents/database/pgsql/session.h"

unsigned pgsql_mode_delay_s(const struct pgsql_paths *paths);

/* Whether a trial has begun or ended since the server got its options. */
bool pgsql_mode_is_outdated(const struct pgsql_session *session);

/* Corrects that, for a stopped server. Returns an enum ocf_exit, with a reason. */
int pgsql_mode_update(const struct pgsql_session *session);

/* Restarts a standby if it has another delay, or if it is outdated and about to follow. Returns as
 * pgsql_session_await. */
int pgsql_mode_apply(struct pgsql_session *session, unsigned delay_s,
                     bool follows);

#endif
