/* persisted: the settings that MySQL's SET PERSIST has stored in DATADIR/mysqld-auto.cnf.
 *
 * WHAT
 *   The server applies that file after its command line, so it would defeat the agent's options
 *   (overrides.h). RESET PERSIST comes too late: relay_log_recovery discards the relay log before
 *   any statement runs. So the agent removes those entries from the file before each start.
 *
 * INVARIANTS (tests/unit/agents/database/mysql/server/test_persisted.c, tests/ocf/run-mysql-settings)
 *   All other entries stay, byte for byte.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PERSISTED_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PERSISTED_H

#include <stdbool.h>

#define MYSQL_PERSISTED_FILE "mysqld-auto.cnf"

/* Removes each variable from the file's `text` for which `unwanted` is true. Returns how many. */
unsigned mysql_persisted_remove(char *text,
                                bool (*unwanted)(const char *name,
                                                 const void *context),
                                const void *context);

#endif
