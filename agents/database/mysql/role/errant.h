/* errant: detects errant transactions, which no primary wrote.
 *
 * WHAT
 *   An administrator can write to a standby, or start the server by hand. Such writes must
 *   not count as the newest history. At a demotion, DATADIR/hotwarm.closed records the
 *   baseline, and anything beyond it is errant:
 *
 *      MariaDB   the position. The file is removed before replication or a promotion. A
 *                write on a running standby is recognized by its server_id (position.h)
 *      MySQL     UUID:NUMBER, the last write under the server's own UUID, plus how many it
 *                has with a tag. The file is removed before a promotion
 *
 *   A standby that has replicated with a filter lacks writes that its position includes.
 *   DATADIR/hotwarm.filtered marks its data until they are replaced or adopted. It counts as
 *   stray, and each demotion makes sure that its newest write is its own. The same applies to a
 *   MySQL standby on which somebody has written with gtid_next, as a replayed log does.
 *
 *   The functions that return an int return 0, or fail with a reason.
 *
 * INVARIANTS (tests/ocf/run-mysql-rules, tests/ocf/run-mysql-standby)
 *   A primary's write is never reported as errant, whichever agent version promoted it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_ERRANT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_ERRANT_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* For a read-only server, with the dialect's `state` as the current row and the position in
 * `status`: sets stray or foreign, and makes an errant write the newest in the position. */
void mysql_errant_detect(const struct ocf *ocf, const struct mysql_conn *conn,
                         struct driver_status *status);

/* Whether the agent has promoted this server, so that a write on it is not errant. False on an
 * error. */
bool mysql_errant_is_promoted(const struct ocf *ocf, struct mysql_conn *conn);

/* Marks the data if a filter may have skipped writes. Needs the row of mysql_source_query. */
int mysql_errant_note_filter(const struct ocf *ocf,
                             const struct mysql_conn *conn);

/* MySQL: marks the data if a standby has logged a write of another UUID that it did not receive. */
int mysql_errant_note_replay(const struct ocf *ocf, struct mysql_conn *conn);

/* Marks the data, because replication has made a change that it could not log. */
int mysql_errant_note_unlogged(const struct ocf *ocf);
bool mysql_errant_is_marked(const struct ocf *ocf);

/* Marks the data, because that write has left a gap in them (displaced.h); whether they have that mark. */
int mysql_errant_note_gap(const struct ocf *ocf, const char *author,
                          uint64_t number);
bool mysql_errant_has_gap(const struct ocf *ocf);

/* MySQL, with the row of `state`: whether the baseline's UUID has written more. */
bool mysql_errant_is_beyond(const struct ocf *ocf,
                            const struct mysql_conn *conn,
                            struct position_part *baseline);

/* Before and after errant GTIDs are dropped (harmless.h). MySQL would use their numbers again, and a
 * replica that has them would skip those writes. So a promotion gives them to empty transactions. */
int mysql_errant_retire(const struct ocf *ocf, const struct mysql_conn *conn,
                        const char *author, uint64_t last);
void mysql_errant_after_drop(const struct ocf *ocf, struct mysql_conn *conn);

/* After mysql_errant_detect: reports marked data as stray, with a position of their own. */
void mysql_errant_add_filtered(const struct ocf *ocf,
                               struct driver_status *status);

/* With replication stopped: appends an empty write to the binary log of marked data, so that
 * their position stays valid if they are adopted. False: see mysql_conn_error. */
bool mysql_errant_end_filtered(const struct database *database,
                               struct mysql_conn *conn);

/* Records the baseline. A failure to write it, on a full disk for example, is only logged. */
void mysql_errant_demote(const struct ocf *ocf, struct mysql_conn *conn);

/* MariaDB: call before a stopped standby applies its relay log. If someone has started it by hand
 * and written to it, records the baseline from before. On failure, see mysql_conn_error. */
int mysql_errant_resume(const struct ocf *ocf, struct mysql_conn *conn);

/* Call when replication has stopped, before it is reset: finds writes that it has not brought,
 * whichever author they claim. On failure, see mysql_conn_error. */
int mysql_errant_stop(const struct ocf *ocf, struct mysql_conn *conn);

/* Call before replication starts, and before a promotion. */
int mysql_errant_follow(const struct ocf *ocf, struct mysql_conn *conn);
int mysql_errant_promote(const struct ocf *ocf, struct mysql_conn *conn,
                         uint64_t term);

#endif
