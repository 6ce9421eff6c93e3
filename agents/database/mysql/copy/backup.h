/* backup: prepares MariaDB's data, so that a backup of them can serve as a full copy.
 *
 * WHAT
 *   With `copy_command`, a node restores the administrator's backup. GTIDs do not show which
 *   database that is of, since every cluster numbers its terms alike. So the primary creates
 *   the empty table mysql.hotwarm_id_RANDOM, whose file hotwarm-mariadb-copy looks for.
 *
 *   The archive of `backup_repository` (repository.h) knows its database by that table too, also with MySQL.
 *   Without these two parameters and `copy_in_place`, these functions change nothing.
 *
 * INVARIANTS (tests/ocf/run-mysql-rebuild)
 *   A backup that replication could not continue is not restored again, and the data that it
 *   replaced stay.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_BACKUP_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_BACKUP_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* On the primary: creates that table. After a failure, the next monitor tries again. */
void mysql_backup_identify(const struct database *database,
                           struct mysql_conn *conn);

/* On an isolated server: makes the GTID that a backup would record exact. */
void mysql_backup_fix_gtid(const struct ocf *ocf, struct mysql_conn *conn);

/* After a copy, with its GTID. Returns 0, or fails with a reason. */
int mysql_backup_note_restore(const struct ocf *ocf, const char *gtid);

/* When the server is the primary, or a primary has accepted its position. */
void mysql_backup_note_use(const struct ocf *ocf);

/* Whether the data are a copy, from a backup or a donor, without a later write or a noted use. */
bool mysql_backup_is_unused(const struct ocf *ocf, struct mysql_conn *conn);

/* When replication has stopped for good. Returns 0, or fails with a reason. */
int mysql_backup_note_refusal(const struct ocf *ocf);

/* Whether the data are a restored backup that has not advanced, or not for good: the primary's
 * binary log may not reach back to it, or a later transaction may not apply. */
bool mysql_backup_is_stuck(const struct ocf *ocf, struct mysql_conn *conn);

#endif
