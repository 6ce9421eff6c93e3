/* rebuild: chooses how a node's data are replaced, and starts the server on the new ones.
 *
 * WHAT
 *   A diverged old primary is rewound, and so is a diverged node of a standby site (rewind.h).
 *   Any other node takes a base backup. copy.h does both.
 *
 * NOT HERE
 *   A rewind of a diverged standby at the active site. Its queries set hint bits for the abandoned
 *   transactions on pages that have been dirty since before the last common checkpoint, which
 *   pg_rewind does not copy. An old primary wrote that checkpoint itself, so it has no such pages.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REBUILD_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REBUILD_H

#include "agents/database/driver.h"

/* `allow_rewind`, `hold_copy`, `forget_copy` and `rebuild` of driver.h. `context` is a struct pgsql_session. */
void pgsql_rebuild_allow_rewind(void *context);
void pgsql_rebuild_hold_copy(void *context);
void pgsql_rebuild_forget_copy(void *context);
int pgsql_rebuild(void *context, const char *node,
                  char ticket[RECORD_TICKET_BYTES]);

/* As `set_aside` of driver.h. */
int pgsql_rebuild_set_aside(void *context);

#endif
