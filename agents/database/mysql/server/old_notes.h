/* old_notes: the agent's files that an earlier version has left to root.
 *
 * WHAT
 *   That version gave its files to the owner of the data directory. If that is root, the server's
 *   user cannot read them, and they would count as missing.
 *
 * INVARIANTS (tests/ocf/run-mysql-user)
 *   The user gets only a file whose content is that of a note, since it can rename root's files.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_OLD_NOTES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_OLD_NOTES_H

#include "lib/ocf.h"

/* Gives them to the server's user. A failure is only logged. */
void mysql_old_notes_hand_over(const struct ocf *ocf, const char *datadir);

#endif
