/* errant_log: reads errant transactions (errant.h) in the binary log. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_ERRANT_LOG_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_ERRANT_LOG_H

#include "agents/database/mysql/session.h"

/* The errant transactions of one author: its numbers above `after`, up to `last`. */
struct mysql_errants {
    char author[POSITION_AUTHOR_BYTES];
    uint64_t after, last;
    bool received; /* from the source, not made here */
};

/* Whether all were read, and change no data. Logs why not, without the statement, which may have a password.
 * Marks the data if the log shows a gap (displaced.h). */
bool mysql_errant_log_is_harmless(const struct mysql_session *session,
                                  const struct mysql_errants *errants);

/* Whether that write is newer than the oldest log's beginning. True also if that log cannot be read. */
bool mysql_errant_log_may_have(struct mysql_conn *conn,
                               const struct position_part *write);

#endif
