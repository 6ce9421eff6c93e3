/* status: what the server reports about its clients and its replication. It changes nothing. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_STATUS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_STATUS_H

#include "agents/database/mysql/session.h"

enum { MYSQL_STATUS_ERROR_BYTES = 1024 };

/* Of a writable server. The first needs the row of mysql_dialect_state, and sets `trouble`. The
 * second counts the standbys that acknowledge, and finds the longest wait of a client. */
void mysql_status_half_lock(struct mysql_conn *conn,
                            struct driver_status *status);
void mysql_status_acks(struct mysql_session *session,
                       struct driver_status *status);

/* As mysql_source_query, with the SQL thread's error. */
bool mysql_status_query_source(struct mysql_conn *conn,
                               char error[MYSQL_STATUS_ERROR_BYTES]);

/* After that, if the server has a source. True: the SQL thread should try again. */
bool mysql_status_replication(const struct database *database,
                              struct mysql_conn *conn, const char *sql_error,
                              struct driver_status *status,
                              struct tally_lags *lags);

/* For struct database_kind. */
void mysql_status_lag(void *context, bool promoted, struct tally_lags *lags);

/* Whether the record has this node as a delayed standby. */
bool mysql_status_may_delay(const struct database *database);

#endif
