/* backups: the age of a database's last backup and tested restore (agents/database/backup/backup.h). */
#ifndef HOTWARM_FACTS_BACKUPS_H
#define HOTWARM_FACTS_BACKUPS_H

#include "tools/output/tree.h"

/* Adds backup_at_ms, backup_tested_ms (0: never) and backup_every_ms to the tree of group.h, from a
 * node's line "backup". The latest of all nodes count. */
void backups_take(json_t *tree, const char *line);

/* Adds restorable_from_ms and restorable_until_ms, from a node's line "restorable". The latest one counts. */
void backups_take_range(json_t *tree, const char *line);

void backups_print(const json_t *tree);

#endif
