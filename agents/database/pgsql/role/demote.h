/* demote: makes the server a standby without a source, which has replayed all that it has.
 *
 * WHAT
 *   primary_conninfo is empty afterwards. So is restore_command, because an archive has the old
 *   primary's writes. A primary has to restart for this, which takes under a second and
 *   disconnects its clients.
 *
 * NOT HERE
 *   How a primary ends its clients' work before that restart: shutdown.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_DEMOTE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_DEMOTE_H

#include "agents/database/driver.h"

/* `demote` of driver.h. `context` is a struct pgsql_session, which may be unready after 0. */
int pgsql_demote(void *context);

/* `is_delayed` and `suspend`, likewise. */
bool pgsql_demote_is_delayed(void *context);
int pgsql_demote_suspend(void *context, const struct position *base);

#endif
