/* demote: isolates the server: makes it read-only, applies its relay log, and stops replication. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_DEMOTE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_DEMOTE_H

#include "agents/database/mysql/session.h"

/* For struct driver: `demote`, `is_delayed`, `suspend` and `unblock`. */
int mysql_demote(void *context);
bool mysql_demote_is_delayed(void *context);
int mysql_demote_suspend(void *context, const struct position *base);
bool mysql_demote_unblock(void *context);

/*
 * Stops replication, and then looks for a gap (displaced.h). Replay can leave
 * one at any time until it has stopped. Returns as `demote` does.
 */
int mysql_demote_stop_and_examine(struct mysql_session *session);

/*
 * Stops replication. With `applies`, the relay log is applied first; otherwise
 * it is dropped. Returns as `demote` does.
 */
int mysql_demote_stop_replication(struct mysql_session *session, bool applies);

#endif
