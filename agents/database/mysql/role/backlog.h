/* backlog: the transactions that a replica has received, and not yet applied. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_BACKLOG_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_BACKLOG_H

#include "agents/database/mysql/session.h"

/* Whether replay waits for a client's lock, such as a backup's. That can take hours. */
bool mysql_backlog_is_blocked(struct mysql_conn *conn);

/* The same now and a moment later, so that a brief wait does not count. */
bool mysql_backlog_stays_blocked(struct mysql_conn *conn);

/* `await_replay`, `has_applied` and `stop_receiving` of driver.h. */
int mysql_backlog_await(void *context, uint64_t until_ms);
bool mysql_backlog_has_applied(void *context, uint64_t until_ms);
bool mysql_backlog_stop_receiving(void *context, struct position *received);

/* Whether it has stopped receiving from `node`, and still applies its backlog. Starting the IO
 * thread then keeps the relay log. */
bool mysql_backlog_can_resume(const struct mysql_session *session,
                              const char *node);

#endif
