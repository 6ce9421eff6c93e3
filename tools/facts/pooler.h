/* pooler: the PgBouncer that `hotwarm setup --pooler` has given a database (agents/database/pgsql/server/pgbouncer.h).
 *
 * WHAT
 *   It is a clone of ocf:hotwarm:service, and is known by the directory in its cmdline_options.
 */
#ifndef HOTWARM_FACTS_POOLER_H
#define HOTWARM_FACTS_POOLER_H

#include "tools/output/tree.h"

/* The database's name follows each. */
#define POOLER_DIRECTORY "/run/hotwarm-pooler/"
#define POOLER_OPTIONS "run " POOLER_DIRECTORY

/* Both are resources of cluster.h. NULL: it has none. */
const json_t *pooler_find(const json_t *cluster, const json_t *database);

/* `database` is NULL for one that does not exist yet. */
const char *pooler_port(const json_t *database);

#endif
