/* follow: replicates from another node, as a standby or to fetch writes before a promotion. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_FOLLOW_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_FOLLOW_H

#include "agents/database/mysql/session.h"

/* For struct driver: `follow`, `follow_delayed` and `fetch`. */
int mysql_follow(void *context, const char *node);
int mysql_follow_delayed(void *context, const char *node, unsigned delay_s);
int mysql_follow_fetch(void *context, const char *node,
                       const struct position *until);

#endif
