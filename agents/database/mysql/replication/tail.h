/* tail: lets a replaced primary rejoin without a copy, by cutting off the writes that only it
 * has.
 *
 * WHAT
 *   A commit that waits for a standby is in the binary log, but InnoDB has only prepared it.
 *   Crash recovery commits such transactions if they are in the log, and rolls them back if
 *   not. Once they are committed, only a copy removes them.
 *
 *   MariaDB truncates its log by itself (init_rpl_role=SLAVE). That may include the last
 *   acknowledged commits, because InnoDB flushes a commit late. So the cut is safe only after
 *   another node was promoted with all of those. A primary notes the index of its binary log,
 *   which a stopped server cannot tell. The server refuses if DDL follows a prepared write, so
 *   the agent first cuts its own probes off the end.
 *
 *   MySQL has no such option, so the agent truncates the last file, after the last write that
 *   the new primary has. A note tells whether it may. The truncation is the only change:
 *   after a power cut, the log is as before, or as if the server had crashed a little earlier.
 *
 * INVARIANTS (tests/ocf/run-mysql-rejoin)
 *   Nothing is cut unless the record shows that another node was promoted.
 *   What the database's history lacks is first kept, in DATADIR/hotwarm.tail-*.
 *   MySQL's note is removed before the agent lets a commit end without an acknowledgement.
 *   The server's files are opened only as the server's user.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_TAIL_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_TAIL_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* On a primary. A failure costs at most a copy, and is only logged. */
void mysql_tail_note(const struct ocf *ocf, struct mysql_conn *conn);

/* Before commits may end without an acknowledgement. A failure is only logged. */
void mysql_tail_release(const struct ocf *ocf);

/* Before the server replicates. Returns 0, or fails with a reason. */
int mysql_tail_forget(const struct ocf *ocf);

enum mysql_tail {
    MYSQL_TAIL_NEEDED, /* as far as is known, no other node was promoted */
    MYSQL_TAIL_STAYS, /* there is nothing to cut, or it cannot be cut or kept */
    MYSQL_TAIL_KEPT   /* it may be cut */
};

/* For a server that has not finished its crash recovery. Changes none of its files. */
enum mysql_tail mysql_tail_keep(const struct database *database,
                                const char *datadir);

/* The same for a server that is stopped. MYSQL_TAIL_KEPT: MySQL's log is cut, and MariaDB has
 * to be told to cut its own. */
enum mysql_tail mysql_tail_cut(const struct database *database,
                               const char *datadir);

/* Ask this right before waiting commits are ended, or DDL is logged behind them: neither can be
 * undone. 0: the next primary will fetch them. ESTALE: it has been promoted without them. EBUSY:
 * it may have been, since the replica group does not answer. */
int mysql_tail_must_wait(const struct database *database,
                         struct mysql_conn *conn);

#endif
