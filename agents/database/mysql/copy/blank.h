/* blank: keeps clients away from an empty server while it takes a copy.
 *
 * WHAT
 *   They would be told that their account does not exist. So the server restarts without networking when its
 *   copy begins. If it follows a node or is promoted instead, its monitor fails, and Pacemaker restarts it.
 *
 * INVARIANTS (tests/ocf/run-blank)
 *   Only a server without a position and without data is restarted.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_BLANK_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_BLANK_H

#include "agents/database/mysql/session.h"

/* As mysql_copy_receive. After 0, the next start has networking. */
int mysql_blank_receive(struct mysql_session *session, const char *donor,
                        char ticket[RECORD_TICKET_BYTES]);

#endif
