/* session: what one action of the agent holds: its connection to the server, and settings.
 *
 * WHAT
 *   The `context` of the driver's functions. It connects on first use. The first connection
 *   after a start of the server, in whichever action, also completes that start.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SESSION_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SESSION_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/dialect.h"

struct mysql_session {
    const struct database *database;
    const struct ocf *ocf;
    struct mysql_conn *conn;
    const struct mysql_dialect *dialect; /* set once connected */
    struct tally_lags lags;              /* from the last status */
    /* The last status in which an error had stopped the receiver. */
    struct driver_status failed;
    /* For inspect.h. Without `has_status`, the next two may be outdated. */
    bool has_status, writable, was_reset;
    /* For closing.h: it has dealt with large statements; the server has to be started again. */
    bool drained, killed;
    bool denied; /* the server accepts no account of the agent */
};

/* For struct database_kind. */
void *mysql_session_enter(const struct database *database);
void mysql_session_leave(void *context);
bool mysql_session_answers(void *context, uint64_t until_ms);
int mysql_session_begin(void *context, bool replaced);

/* Connects, unless connected. Returns as the functions of a driver do. */
int mysql_session_connect(struct mysql_session *session);

/* The same, but waits for a server that is starting: EBUSY at progress_ms. */
int mysql_session_await(struct mysql_session *session);
int mysql_session_await_until(struct mysql_session *session, uint64_t until_ms);

/* Starts the server on a data directory that was emptied. Returns as mysql_session_connect. */
int mysql_session_start_empty(struct mysql_session *session);

/* As mysql_session_fail, for a monitor of a writable server: EBUSY also if it answers and no
 * replica is connected. Nothing could take its place. */
int mysql_session_spare(const struct mysql_session *session, const char *what);

/* Reports `what` with the connection's last error. Returns 1, or EBUSY if a table is locked or missing. */
int mysql_session_fail(const struct mysql_session *session, const char *what);

#endif
