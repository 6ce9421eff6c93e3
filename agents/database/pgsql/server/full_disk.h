/* full_disk: names a full disk of the data or of the WAL, and what fills it.
 *
 * WHAT
 *   It reads only files, because such a server is often stopped. What an administrator can free
 *   comes first: the WAL and what retains it, or the agent's own directories. Otherwise it names
 *   the largest entry of the data directory.
 *
 *   A server ends when it cannot create a WAL segment, and removes the part that it has written.
 *   So that disk is reported as full with less than a segment free. Only disk.h's smaller limit
 *   prevents a start, because a running server can remove WAL.
 *
 * INVARIANTS (tests/ocf/run-pgsql-full-disk)
 *   A slot or the archive is named only if it retains the oldest WAL.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_FULL_DISK_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_FULL_DISK_H

#include "agents/database/pgsql/server/paths.h"
#include "agents/database/runtime/disk.h"

struct pgsql_full_disk_wal {
    uint64_t oldest;                /* the LSN at which its segments begin */
    int64_t bytes;                  /* of all segments, also spare ones */
    int64_t free_bytes, disk_bytes; /* of its file system */
};

/* False: pg_wal cannot be read. */
bool pgsql_full_disk_measure(const struct pgsql_paths *paths,
                             struct pgsql_full_disk_wal *result);

/* False, with "", if neither disk is full. */
bool pgsql_full_disk_describe(const struct pgsql_paths *paths,
                              char text[DISK_TEXT_BYTES]);

/* After a failure: makes that text the reason, if there is one. Returns whether there is. */
bool pgsql_full_disk_explain(const struct pgsql_paths *paths);

/* As disk_refuse, for both disks. */
bool pgsql_full_disk_refuse(const struct pgsql_paths *paths);

#endif
