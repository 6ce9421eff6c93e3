/* backup: what the actions of `hotwarm backup` share.
 *
 * WHAT
 *   The nodes do the work (agents/database/backup/backup.h). The result: schemas/api/backup.rng.
 *   Functions that return int return an exit code, and have printed the error.
 */
#ifndef HOTWARM_TOOLS_BACKUP_H
#define HOTWARM_TOOLS_BACKUP_H

#include "tools/backup/backup_time.h"
#include "tools/facts/group.h"
#include "tools/order/order.h"

enum backup_option {
    BACKUP_CHECK,
    BACKUP_REPOSITORY,
    BACKUP_STANZA,
    BACKUP_KEEP,
    BACKUP_EVERY,
    BACKUP_HOUR,
    BACKUP_TEST_EVERY,
    BACKUP_BARE,
    BACKUP_LONG,
    BACKUP_FULL,
    BACKUP_TO,
    BACKUP_REPLACE,
    BACKUP_NODE,
    BACKUP_OPTIONS
};

#define BACKUP_DIRECTORY "/var/backups/hotwarm"

enum { BACKUP_TEXT_BYTES = 600, BACKUP_LONG_S = 7 * 86400 };

struct backup {
    const char *const *given; /* by enum backup_option */
    struct order order;
    bool
        pgbackrest; /* else the repository is the parameter backup_repository */
    struct group group;              /* as the command found it */
    char primary[RECORD_NAME_BYTES]; /* "": none takes writes */
    char target[BACKUP_TIME_BYTES];
    char token[BACKUP_TIME_BYTES]; /* differs for each command */
    json_t *result;
};

/* Prints each text once, and adds it to the result. */
void backup_warn(struct backup *backup, const char *node, const char *text);

/* As ORDER_TASK, with backup_warn for the nodes' warnings. */
int backup_task(struct backup *backup, const char *nodes,
                const char *const *words);
#define BACKUP_TASK(backup, nodes, ...)                                        \
    backup_task(backup, nodes, (const char *const[]){__VA_ARGS__, NULL})

/* The line "NAME VALUE" of the last task's first answer, or "". It lasts until the next task. */
const char *backup_answer(const struct backup *backup, const char *name);

/* Warns of that, as the primary's. False: there is no such line. */
bool backup_warn_of(struct backup *backup, const char *name);

/* Puts that into the result. */
void backup_take(const struct backup *backup, const char *name);

/* Waits until a node takes writes, and sets `primary`. */
int backup_await_primary(struct backup *backup);

/* The node that takes a backup now: a standby, unless there is none, or pgBackRest needs the primary. It lasts
 * until the next call. */
const char *backup_choose_worker(struct backup *backup);

/* Has `node` take a backup, from which all earlier writes can be restored: `mode` is that of the task backup-run. */
int backup_run(struct backup *backup, const char *node, const char *mode);

/* Without pgBackRest: the repository that --repository, --stanza and the parameter name together. The caller frees it. */
char *backup_repository(const struct backup *backup);

/* The actions. The second one is also `test`, which has no --to. */
int backup_setup(struct backup *backup);
int backup_restore(struct backup *backup);
int backup_discard(struct backup *backup);

#endif
