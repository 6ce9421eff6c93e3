/* kept_writes: the transactions that only this site has, when a copy replaces its data.
 *
 * WHAT
 *   The next copy deletes the data that this one replaces. So the binary logs with those
 *   transactions get second names, hotwarm-kept-ID-FILE, which only the administrator removes.
 *   DATADIR/hotwarm-kept-note has a line on the newest ones: their number, their offset in the first
 *   file (MariaDB) or their GTIDs (MySQL; "-": too long), and that file.
 *
 *   If the logs no longer have them all, or are encrypted, the replaced data stay for good instead, in
 *   .hotwarm-kept/hotwarm-kept-TIME, and the note names that. The script's `browse` reads them.
 *
 * INVARIANTS (tests/ocf/run-mysql-sites)
 *   The copy does not begin before these names are on the disk.
 *   The server's user can write the note, but cannot put a command into what root is told to type.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_KEPT_WRITES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_KEPT_WRITES_H

#include "agents/database/mysql/session.h"

/* `is_behind` of driver.h: whether there are none. */
int mysql_kept_writes_is_behind(void *context, const char *node,
                                const struct position *own,
                                const struct position *theirs);

/* Before a copy. Does nothing except at a standby site. Returns as a driver's functions do. */
int mysql_kept_writes_save(const struct mysql_session *session,
                           const char *donor);

/* Adds the note, while its file exists. */
void mysql_kept_writes_describe(struct details *details);

#endif
