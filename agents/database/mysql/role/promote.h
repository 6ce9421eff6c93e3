/* promote: makes the server writable, and sets which standbys its commits wait for. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_PROMOTE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_PROMOTE_H

#include "agents/database/mysql/session.h"

/* For struct driver: `set_sync` and `promote`. */
int mysql_promote_set_sync(void *context, const struct driver_sync *members);
int mysql_promote(void *context, uint64_t term);

#endif
