/* backlog: the WAL that a standby knows of, and has not yet replayed. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_BACKLOG_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_BACKLOG_H

#include <stdint.h>

/* `await_replay` of driver.h. */
int pgsql_backlog_await(void *context, uint64_t until_ms);

#endif
