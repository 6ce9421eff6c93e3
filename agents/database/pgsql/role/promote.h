/* promote: makes a demoted standby the primary, on a new timeline that names the term (position.h).
 *
 * WHAT
 *   The server is promoted while it runs. It restarts instead if it has unlogged tables or
 *   replication slots to restore, or runs with higher limits than are configured.
 *
 * NOT HERE
 *   Which standbys its commits wait for: sync.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_PROMOTE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_PROMOTE_H

#include "agents/database/driver.h"

/* `take_over` and `promote` of driver.h. `context` is a struct pgsql_session. */
int pgsql_promote_take_over(void *context, const char *node);
int pgsql_promote(void *context, uint64_t term);

#endif
