/* import: finds data that were loaded into MySQL past its binary log, and marks them.
 *
 * WHAT
 *   A dump from a server with GTIDs turns its session's binary log off, and adds that server's
 *   GTIDs to gtid_purged. Connected standbys get nothing of it, and report no error.
 *
 *   Such GTIDs are purged, but do not precede the oldest binary log. DATADIR/hotwarm.purged has
 *   those that are accounted for; after a copy, that is all of them. For any others, the agent adds
 *   a mark to gtid_purged (gtid_set.h), which becomes an import in the position
 *   (agents/database/rules/position.h).
 *
 *   Without that file, a primary asks its standbys which they have. If somebody deletes all logs of
 *   a stopped server, all its GTIDs look like imported ones. So DATADIR/hotwarm.executed has those
 *   that it had before the restart.
 *
 *   The GTIDs come first in a dump, so a copy that has them may still lack its rows. While a session
 *   may be loading, the mark has an odd number. An even one follows when that has ended.
 *
 * INVARIANTS (tests/ocf/run-mysql-import)
 *   A server with the even mark has all rows that the load had written.
 *   Purging or deleting binary logs is no import.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_IMPORT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_IMPORT_H

#include "agents/database/mysql/session.h"

/* Needs the dialect's `state` as the current row, and leaves a new one. Does nothing on MariaDB.
 * Returns as the functions of a driver do. */
int mysql_import_mark(struct mysql_session *session);

#endif
