/* unready: a standby that replays WAL but does not accept connections yet.
 *
 * WHAT
 *   After a start, a standby accepts connections only when it has a snapshot. It cannot build
 *   one while a transaction with more than 64 subtransactions is running on its primary, or
 *   was running when both crashed. It waits in the same way for WAL that is missing or damaged.
 *
 *   Such a standby is observed through /proc and controlled through
 *   its configuration file. Its position is unknown, so it is reported as truncated.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_UNREADY_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_UNREADY_H

#include "agents/database/pgsql/server/paths.h"

/* Why it accepts no connections, as far as its files tell. */
const char *pgsql_unready_trouble(const struct pgsql_paths *paths);

/* Whether the server is starting, and its startup process is waiting for more WAL. */
bool pgsql_unready_is_waiting(const struct pgsql_paths *paths);

/* Reads primary_conninfo from the file, with its quotes still doubled; "" if it is not set. Valid
 * until the next call. */
const char *pgsql_unready_conninfo(const struct pgsql_paths *paths);

/* Appends primary_conninfo, because nobody can run ALTER SYSTEM, and signals the server. Returns
 * an enum ocf_exit, with a reason. */
int pgsql_unready_follow(const struct pgsql_paths *paths, const char *conninfo);

#endif
