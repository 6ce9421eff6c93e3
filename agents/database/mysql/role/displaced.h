/* displaced: finds a replicated transaction that MariaDB has left out, because an errant one took its number.
 *
 * WHAT
 *   With parallel replay, several transactions commit as a group. If the first one's number is taken, the
 *   server rolls that one back, commits the others, and stops. Its position is then the primary's, and
 *   replay would go on after the gap. A relay's standbys get the same gap, without any error.
 *
 *   A restart clears the error, so the GTIDs decide. A standby's GTID that later ones follow has
 *   left such a gap, unless it was adopted: the record's base has it then. One that is still the newest
 *   is a divergence as long as harmless.h does not drop it.
 *
 * INVARIANTS (tests/ocf/run-mysql-harmless)
 *   Data with a gap are reported as stray, if its author is still a node of this site.
 *   A GTID counts only if this server's log has it, replay has that error, or it is newer than the node's
 *   last report. So a donor's copy is not marked, unless asking the server fails.
 *   It is the donor that refuses to complete a copy with a gap.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_DISPLACED_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_DISPLACED_H

#include "agents/database/mysql/session.h"

/* Marks such data. Needs the row of `state`, and leaves one, unless the connection is lost. Returns 0, or fails
 * with a reason. EBUSY: it is not known yet. */
int mysql_displaced_note(const struct mysql_session *session);

#endif
