/* inspect: checks the rows of preconditions.def on the running server.
 *
 * NOT HERE
 *   The option files: accepted.h. What each monitor sets back, such as sync_binlog: overrides.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_INSPECT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_INSPECT_H

#include "agents/database/driver.h"

/* For struct driver. */
bool mysql_inspect(void *context, struct inspection *inspection);

#endif
