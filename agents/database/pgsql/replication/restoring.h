/* restoring: when a standby may read the WAL archive.
 *
 * WHAT
 *   A former primary may have archived WAL that its successor never got. PostgreSQL replays that past
 *   the fork, even if it knows the new timeline, unless the archive already has that one's first segment.
 *   So a standby begins to follow without restore_command, and a monitor sets it:
 *
 *      the standby                                        restore_command
 *      lacks the history file of its source's timeline    none, until the WAL receiver has fetched it
 *      has that file, and replays an earlier timeline     the parameter, within the wrapper
 *      replays its source's timeline                      the parameter (but see site.h)
 *
 *   The wrapper is `restore_wal` of hotwarm-postgresql. It refuses a timeline's segments from the fork on,
 *   and with a second site those for which the archive lacks the node's own history file. It gives the server no
 *   history file, so it does not stay: a recovery from the standby's backup would stop at the next failover.
 *
 * INVARIANTS (tests/ocf/run-pgsql-fork)
 *   A standby that has joined a term restores no WAL that this term's promotion has left aside.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_RESTORING_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_RESTORING_H

#include "agents/database/pgsql/session.h"

/* For a standby that streams: brings restore_command up to date. A failure is left to the next call. */
void pgsql_restoring_resume(struct pgsql_session *session,
                            const struct driver_status *status);

/* The same for one that its source refuses. True: it may yet reach the WAL that the source has kept. */
bool pgsql_restoring_may_catch_up(struct pgsql_session *session,
                                  const struct driver_status *status);

/* Restarts the time limit of pgsql_restoring_may_catch_up. Call it when the source changes. */
void pgsql_restoring_reset(const struct pgsql_session *session);

#endif
