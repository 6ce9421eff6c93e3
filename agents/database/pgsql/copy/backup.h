/* backup: a node's part of `hotwarm backup`, and its timer. hotwarm-postgresql-backup does the work.
 *
 * WHAT
 *   The repository is the only record of backups and tests. Every five minutes, a monitor has it read
 *   in the background, and the primary takes a backup if one is due. The details (report/details.h) get:
 *
 *      backup 1798246800 1798160400 86400     the last backup and test, and backup_every, in seconds
 *      backup_failure TEXT                    why that job has failed
 *      backup_warning TEXT                    pgBackRest's warnings during the last backup of the timer
 *      restored_to TIME                       this node has a restored copy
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
