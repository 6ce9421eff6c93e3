/* disk_space: a full copy of MariaDB for which the disk has too little space.
 *
 * WHAT
 *   The donor announces the size of its data. If they do not fit, hotwarm-mariadb-copy fails
 *   before it writes anything, and leaves the numbers. The node then waits for space. With
 *   `copy_in_place`, it deletes its data instead, and takes the copy as an empty node.
 *
 * INVARIANTS (tests/ocf/run-mysql-rebuild)
 *   Data are deleted only if the donor has just reported a running primary, the copy will then
 *   fit, they have the donor's identity (backup.h), and each write is either on the donor or in
 *   a binary log that is kept.
 *
 * NOT HERE
 *   Deleting the data: copy.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_DISK_SPACE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_DISK_SPACE_H

#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/session.h"

enum { MYSQL_DISK_SPACE_DELETE = -2 }; /* no error may be mistaken for it */

/* `source` is the node that has the database, `dir` the script's directory. 0: start or continue
 * the copy. EINPROGRESS: wait; database_trouble says what to do. MYSQL_DISK_SPACE_DELETE: delete
 * the data, but keep the binary logs from `keep` on; "": none. */
int mysql_disk_space_check(const struct mysql_session *session,
                           const char *source, const struct smallfile_dir *dir,
                           char keep[MYSQL_PATH_BYTES]);

#endif
