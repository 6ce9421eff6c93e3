/* errant_primary: makes errant transactions (errant.h) on a primary part of the history.
 *
 * WHAT
 *   They get there by hotwarm adopt, just before a promotion, or from a log that somebody replays.
 *
 * INVARIANTS (tests/ocf/run-mysql-errant)
 *   With several domains, none keeps a standby's write as its newest: every standby would count as stray.
 *   Where replication would give other rows, older data cannot continue (logging.h). That covers backups
 *   and the other site, which the record does not know.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_ERRANT_PRIMARY_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_ERRANT_PRIMARY_H

#include "agents/database/mysql/session.h"

/* Before mysql_errant_promote. Returns 0, or fails with a reason. */
int mysql_errant_primary_adopt(const struct mysql_session *session,
                               uint64_t term);

/* For the monitor of a promoted server, with the position in `status`. May set `unlogged`. */
void mysql_errant_primary_tend(const struct mysql_session *session,
                               struct driver_status *status);

#endif
