/* backup: a node's part of `hotwarm backup`, and its timer. hotwarm-postgresql-backup does the work.
 *
 * WHAT
 *   agents/database/backup/backup.h has what all servers share. Every five minutes, a monitor has the repository
 *   read in the background. The primary takes a backup if one is due, and a standby tests a restore.
 *
 * INVARIANTS (tests/ocf/run-pgsql-backup)
 *   No monitor waits for the repository.
 *   A restored copy changes neither the node's data nor the archive, until it replaces them.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_COPY_BACKUP_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_COPY_BACKUP_H

#include "agents/database/order/order_task.h"
#include "agents/database/pgsql/session.h"
#include "agents/database/report/details.h"

/* backup-VERB, for the script's verbs. backup-replace takes only TIME and SOURCE. */
extern const struct order_task pgsql_backup_tasks[];

/* In a recurring monitor. */
void pgsql_backup_tend(const struct pgsql_session *session,
                       struct details *details);

/* Reports a restore_command that hangs as a failure, until the repository has been read again. */
void pgsql_backup_note_hang(const struct pgsql_paths *paths);

#endif
