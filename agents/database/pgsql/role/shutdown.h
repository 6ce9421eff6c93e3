/* shutdown: how a primary stops taking writes.
 *
 * WHAT
 *   By a fast shutdown, which disconnects a client that waits for a standby with only a warning.
 *   Cancelling the wait would report the commit as successful.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_SHUTDOWN_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_SHUTDOWN_H

#include "agents/database/pgsql/session.h"

/* On a connected primary, before pgsql_session_shut_down. */
void pgsql_shutdown_prepare(struct pgsql_session *session);

/* Of driver.h. */
void pgsql_shutdown_flush(void *context);
bool pgsql_shutdown_drain(void *context, const char *node);

/* After that, before the server starts again and before the session ends. */
void pgsql_shutdown_admit_logins(struct pgsql_session *session);

/* Shuts the primary down. False, with a reason, unless all `standbys`, which end with NULL, have
 * its last WAL. */
bool pgsql_shutdown_deliver(struct pgsql_session *session,
                            const char *const *standbys);

/* `close_early` of driver.h. */
bool pgsql_shutdown_close_early(void *context, struct position *last);

#endif
