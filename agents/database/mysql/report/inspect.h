/* inspect: checks the rows of preconditions.def on the running server.
 *
 * NOT HERE
 *   The option files: accepted.h. What each monitor sets back, such as sync_binlog: overrides.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_INSPECT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_INSPECT_H

#include "agents/database/driver.h"

/* Follows SELECT: the columns whose history binlog_row_image=NOBLOB keeps from the standbys. */
#define MYSQL_INSPECT_VERSIONED_BLOBS                                          \
    "FROM information_schema.tables JOIN information_schema.columns USING "    \
    "(table_schema, table_name) WHERE table_type='SYSTEM VERSIONED' AND "      \
    "data_type REGEXP 'text|blob|geo|point|line|polygon'"

/* For struct driver. */
bool mysql_inspect(void *context, struct inspection *inspection);

#endif
