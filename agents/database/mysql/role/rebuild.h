/* rebuild: replaces the server's data with a full copy, and sends such a copy to another node. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_REBUILD_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_REBUILD_H

#include "agents/database/mysql/session.h"

/* For struct driver: `rebuild`, `forget_copy` and `send_copy`. */
int mysql_rebuild(void *context, const char *node,
                  char ticket[RECORD_TICKET_BYTES]);
int mysql_rebuild_forget_copy(void *context);
int mysql_rebuild_send_copy(void *context, const char *node,
                            const char *ticket);

/* Removes the mark of a complete copy, and the files of an unfinished one. Returns 0, or 1 with a reason. */
int mysql_rebuild_drop_copy(const struct mysql_session *session);

#endif
