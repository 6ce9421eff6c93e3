/* copy: a full copy of another node's data.
 *
 * WHAT
 *   The script hotwarm-mariadb-copy does the work in the background, as the server's user.
 *   With MariaDB:
 *
 *      this node                        the ticket, PORT:KEY      the donor
 *      receive: listens           ---- by the replica group ----> send: mariabackup
 *      receive: EINPROGRESS       <--- the data, by TLS ----------'
 *      receive: 0                 the server is stopped, and the copy replaces its data
 *      continue                   the restarted server gets the donor's GTID state
 *
 *   Between two sites, the ticket and the data pass through the link (site/link.h). The donor
 *   spools what the backup writes under its locks, so that no commit waits for that link.
 *
 *   Before the data, the donor sends their size (disk_space.h) and identity (backup.h). With
 *   `copy_command`, it sends only those, and the command supplies the data.
 *
 *   A MySQL donor sends its data itself (CLONE INSTANCE). The recipient cannot be the server
 *   whose data directory holds the copy, so `receive` starts a second, empty server without
 *   networking for that (copy_input.h).
 *
 *   An interrupted copy starts over. An interrupted swap is completed by the next start.
 *
 * INVARIANTS (tests/ocf/run-mysql-copy)
 *   Logs in other directories are replaced too. The node's certificates, keys and persisted
 *   settings stay.
 *   The new data are on disk before the old data are moved.
 *   A copy holds no transaction that the donor's replication threads had only prepared.
 *   If the donor dies or stops sending, the copy fails and starts over.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_COPY_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_COPY_H

#include "agents/database/mysql/session.h"

#define MYSQL_COPY_DIRECTORY ".hotwarm-copy"
#define MYSQL_COPY_KEPT ".hotwarm-kept"

/* Starts or checks the copy. Returns EINPROGRESS while it runs, and 0 when it has replaced the
 * data: the server is then stopped. ENOSPC: the server is stopped, and its data were deleted to
 * make room; start it empty, and call again. Otherwise fails with a reason. */
int mysql_copy_receive(struct mysql_session *session, const char *donor,
                       char ticket[RECORD_TICKET_BYTES]);

/* Whether the data are a copy on which mysql_copy_continue has not succeeded yet. */
bool mysql_copy_is_new(const struct ocf *ocf);

/* Makes the binary log continue from the donor's position. Returns 0, or fails with a
 * reason. */
int mysql_copy_continue(const struct database *database,
                        struct mysql_conn *conn);

/* Whether mysql_copy_continue has succeeded since mysql_copy_forget, which returns 0, or 1 with a reason. */
bool mysql_copy_is_complete(const struct ocf *ocf);
int mysql_copy_forget(const struct ocf *ocf);

/* Moves the contents of MYSQL_COPY_DIRECTORY/new to their places. Returns an enum ocf_exit. */
int mysql_copy_swap(const struct ocf *ocf);

/* Moves the data of the stopped server to MYSQL_COPY_KEPT, where they stay for good. Needs no
 * hotwarm-program. Returns an enum ocf_exit. */
int mysql_copy_set_aside(const struct ocf *ocf);

/* Starts sending to the node that issued the ticket. Returns 0 if that has started. */
int mysql_copy_send(const struct database *database, struct mysql_conn *conn,
                    const char *node, const char *ticket);

/* Completes an interrupted swap or deletion, for which the server must be stopped, or else
 * removes an unfinished copy. Needs hotwarm-program. Returns an enum ocf_exit. */
int mysql_copy_clean_up(const struct ocf *ocf);

#endif
