/* error_log: why the server has ended.
 *
 * INVARIANTS (tests/ocf/run-mysql-settings)
 *   Errors of earlier starts are never reported. The file is read as the server's user.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_ERROR_LOG_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_ERROR_LOG_H

#include "lib/ocf.h"

/* Before a start: notes where the log ends. Returns 0, or fails with a reason. */
int mysql_error_log_mark(const struct ocf *ocf);

/* If it has ended during a start, the first error in its log file since then becomes the action's reason. */
void mysql_error_log_explain(const struct ocf *ocf);

/* `last_error` of driver.h. */
bool mysql_error_log_last(const struct ocf *ocf, const char *output,
                          char *text);

#endif
