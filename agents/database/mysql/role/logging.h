/* logging: whether the binary log carries every write to the standbys, and how long it is kept.
 *
 * WHAT
 *   A MariaDB primary logs rows, unless its configuration names a format. A standby always has
 *   MIXED: with ROW, it would log no GTID for a replicated statement that changes no row, and so
 *   never reach its primary's position.
 *
 *   After a filter or a reset of the log, equal positions do not mean equal data. The status
 *   reports that as `unlogged` (agents/database/rules/record.h).
 *
 *   Each int is 0, or a failure with a reason. False: see mysql_conn_error.
 *
 * INVARIANTS (tests/ocf/run-mysql-logging)
 *   A reset is reported until the record has it.
 *   Data from the time of a filter cannot replicate beyond its end.
 *   Logs that a server had before it joined the cluster get no default expiry.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_LOGGING_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_LOGGING_H

#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/session.h"

/* In the run directory: MariaDB's format as a primary; what keeps writes out of the log, or "". */
#define MYSQL_LOGGING_FORMAT "binlog-format"
#define MYSQL_LOGGING_FILTER "binlog-filter"

/* Turns the log on, and gives it an expiry, unless those are configured. */
void mysql_logging_add_options(const struct ocf *ocf, bool mysql,
                               const char *datadir, struct argv *argv);

/* What the agent gives MariaDB for that setting if no line has it; or NULL. It lasts until the next call. */
const char *mysql_logging_default(const struct ocf *ocf, const char *name);

/* `note` writes those two files if they are missing. `forget` removes them, before a start. */
void mysql_logging_note(const struct ocf *ocf, struct mysql_conn *conn);
int mysql_logging_forget(const struct ocf *ocf);

/* Before a promotion, and before replication. It applies to new connections and threads. */
bool mysql_logging_set_format(const struct ocf *ocf, struct mysql_conn *conn,
                              bool primary);

/* Sets `unlogged`, given `writable`, the position, and the row of mysql_dialect_state. Only on a
 * writable server does it replace that row. */
void mysql_logging_check(struct mysql_session *session,
                         struct driver_status *status);

/* For a primary whose rows replication cannot reproduce: its next status bars older data. */
int mysql_logging_note_gap(const struct ocf *ocf);

/* Before a promotion, and before the server gets another node's writes. */
int mysql_logging_end_term(const struct ocf *ocf);

#endif
