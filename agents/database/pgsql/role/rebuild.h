/* rebuild: chooses how a node's data are replaced, and starts the server on the new ones.
 *
 * WHAT
 *   A diverged node is rewound if that is possible (rewind.h). Any other node takes a base backup.
 *   copy.h does both.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_REBUILD_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_REBUILD_H

#include "agents/database/driver.h"

/* `allow_rewind`, `hold_copy`, `forget_copy` and `rebuild` of driver.h. `context` is a struct pgsql_session. */
void pgsql_rebuild_allow_rewind(void *context, bool allowed);
void pgsql_rebuild_hold_copy(void *context);
int pgsql_rebuild_forget_copy(void *context);
int pgsql_rebuild(void *context, const char *node,
                  char ticket[RECORD_TICKET_BYTES]);

/* As `set_aside` of driver.h. */
int pgsql_rebuild_set_aside(void *context);

#endif
