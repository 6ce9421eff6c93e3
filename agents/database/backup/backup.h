/* backup: a node's part of `hotwarm backup`, and its timer. Scripts do the work.
 *
 * WHAT
 *   The repository is the only record of backups and tests. A monitor starts a script in the background, which
 *   reads the repository, does what is due, and leaves notes. From those, the details (report/details.h) get:
 *
 *      backup 1798246800 1798160400 86400     the last backup and test, and backup_every, in seconds
 *      restorable 1797642000 1798250000       the first and the last moment of an unbroken archive
 *      backup_failure TEXT                    why a job has failed
 *      backup_warning TEXT                    of the timer's last backup, or of the archive
 *      restored_to TIME                       this node has a restored copy
 *
 *   PostgreSQL has its own scripts (pgsql/copy/backup.h). The other servers use hotwarm-backup, whose first lines
 *   describe the repository and the notes.
 *
 * INVARIANTS (tests/cluster/backups)
 *   No monitor waits for the repository, and root never opens a file in it.
 *   A restored copy changes neither the node's data nor the repository, until it replaces them.
 */
#ifndef HOTWARM_AGENTS_DATABASE_BACKUP_BACKUP_H
#define HOTWARM_AGENTS_DATABASE_BACKUP_BACKUP_H

#include "agents/database/order/order_task.h"
#include "agents/database/report/details.h"
#include "agents/database/runtime/smallfile.h"

/* In the data directory: the restored copy. */
#define BACKUP_COPY ".hotwarm-restore"

/* In the run directory: the notes of hotwarm-backup. */
#define BACKUP_NOTES "backups"

/* Whether backups are set up, and this is the primary of the active site. */
bool backup_is_primary(const struct details *details);

/* Whether this node does the timer's work: the record's first standby, or without one the primary. */
bool backup_is_worker(const struct details *details);

/* Adds the lines above, except for the last one. The notes' names begin with `prefix`. */
void backup_describe(struct details *details, const struct smallfile_dir *dir,
                     const char *prefix);

/* A call of hotwarm-backup. The functions below free `facts`. */
struct backup_call {
    const struct ocf *ocf;
    const char *server; /* mariadb, mysql or redis */
    const char *repository;
    struct smallfile_dir data;
    struct buf facts;
};

/* Adds the line "NAME VALUE". A line end in the value is left out. */
void backup_fact(struct backup_call *call, const char *name, const char *value);

/* In a recurring monitor. `add_facts` is called only if backups are set up. */
void backup_tend(struct backup_call *call, struct details *details,
                 void (*add_facts)(struct backup_call *call, void *context),
                 void *context);

bool backup_is_replace(const struct order_call *task);

/* Before any task: creates the run directory, and refuses to replace the data of a server that runs. Returns 0, or
 * fails as a task. */
int backup_begin_task(const struct order_call *task);

/* Runs the verb of the task backup-VERB. */
int backup_perform(struct backup_call *call, const struct order_call *task);

#endif
