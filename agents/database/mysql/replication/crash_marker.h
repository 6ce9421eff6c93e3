/* crash_marker: detects that a standby may have lost writes that it acknowledged.
 *
 * WHAT
 *   A standby acknowledges a write before its relay log is flushed. While it replicates,
 *   DATADIR/hotwarm.following holds the kernel's boot id. A different boot id later means
 *   that the node crashed, and may have lost the end of the relay log.
 *
 *   The functions that return an int return 0, or fail with a reason.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_CRASH_MARKER_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_CRASH_MARKER_H

#include "agents/database/mysql/server/conn.h"
#include "lib/ocf.h"

/* `follow`: replication is about to start. `end`: it has stopped, with the relay log applied
 * or not. The marker stays if anything may be lost. */
int mysql_crash_marker_follow(const struct ocf *ocf);
int mysql_crash_marker_end(const struct ocf *ocf, struct mysql_conn *conn,
                           bool applied);

/* A fetch is about to start. A crash then loses nothing, since the source keeps its writes. */
int mysql_crash_marker_fetch(const struct ocf *ocf);

/* The data were replaced or promoted, so earlier losses no longer matter. */
int mysql_crash_marker_remove(const struct ocf *ocf);

bool mysql_crash_marker_exists(const struct ocf *ocf);

/* Whether replication was started to follow, and not for a fetch, which acknowledges nothing. */
bool mysql_crash_marker_is_following(const struct ocf *ocf);

/* Whether a crash may have lost part of the relay log, or part of it could not be applied. */
bool mysql_crash_marker_is_truncated(const struct ocf *ocf,
                                     struct mysql_conn *conn);

#endif
