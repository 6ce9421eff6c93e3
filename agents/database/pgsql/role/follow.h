/* follow: gives a standby a source of WAL.
 *
 * WHAT
 *   A standby follows only a server with the same hotwarm.origin (position.h). An adopted one
 *   first compares its WAL with that of the source.
 *
 * NOT HERE
 *   Whether the WAL then arrives: receiver.h. When it gets restore_command: restoring.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_FOLLOW_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_FOLLOW_H

#include "agents/database/driver.h"

/* `follow`, `follow_delayed`, `follow_successor` and `fetch` of driver.h. `context` is a struct pgsql_session. */
int pgsql_follow(void *context, const char *node);
int pgsql_follow_delayed(void *context, const char *node, unsigned delay_s);
int pgsql_follow_successor(void *context, const char *node);
int pgsql_follow_fetch(void *context, const char *node,
                       const struct position *until);

#endif
