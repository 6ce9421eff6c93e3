/* wal: where records end in a running standby's WAL files. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_WAL_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_WAL_H

#include "agents/database/driver.h"
#include "agents/database/pgsql/server/conn.h"

/* Where the last whole record ends, in WAL that was received up to `lsn`. 0: not known. */
uint64_t pgsql_wal_whole_end(struct pgsql_conn *conn, unsigned timeline,
                             uint64_t lsn);

/* Whether the next record reaches beyond its segment, which has `segment` bytes. */
bool pgsql_wal_crosses_segment(struct pgsql_conn *conn,
                               const struct position *replayed,
                               uint64_t segment);

/* Without a connection: whether a segment of any timeline has a valid page header for `lsn`. */
bool pgsql_wal_has_page(const struct pgsql_paths *paths, uint64_t lsn);

#endif
