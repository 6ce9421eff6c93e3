/* config_change: changes a configuration file on all nodes of a database, and puts it into force.
 *
 * WHAT
 *   With the tasks of agents/database/order/config_task.h:
 *
 *      all nodes check, and keep their files --> each standby applies, and restarts --> the primary
 *
 *   A new client logs in after each of these tasks (config_login.h). At the end, the next monitors must
 *   find a primary that serves and standbys that stream.
 *
 *   If a server fails with the change, it is undone. After any other failure, it stays unfinished.
 *   The order's notes config-* have the change, and how far each node has come.
 *
 * INVARIANTS (tests/cluster/config)
 *   The primary's file changes only when the standbys work with the change.
 */
#ifndef HOTWARM_TOOLS_CONFIG_CHANGE_H
#define HOTWARM_TOOLS_CONFIG_CHANGE_H

#include "tools/config/config_login.h"

struct config_change {
    struct order *order;
    json_t *result; /* schemas/api/config.rng */
    /* The action, such as "set", and then its arguments. Ends with NULL. */
    const char *words[CONFIG_WORDS + 2];
    bool only_checks, no_restart, running_only, alone;

    struct buf
        nodes; /* to be freed. With blanks between them, and the primary last */
    char primary[RECORD_NAME_BYTES], suspect[RECORD_NAME_BYTES];
    bool rejected, left;
};

/* All return an exit code. The first sets `nodes` and `primary`. */
int config_change_find_nodes(struct config_change *change);
int config_change_task(struct config_change *change, const char *nodes,
                       const char *task);

/* Without `words`, these two take the unfinished change. */
int config_change_run(struct config_change *change);
int config_change_undo(struct config_change *change);

/* Gives a standby the primary's files. Until that ends, this note names it, and others have its old files. */
#define CONFIG_COPY "config-copy"
int config_change_copy(struct config_change *change, const char *node);
int config_change_undo_copy(struct config_change *change);

/* For another command's order: does what `hotwarm config set` does. `settings` has NAME=VALUE, or NAME
 * for a reset, and ends with NULL. Unless it `only_checks`, the order must have begun. */
int config_change_settings(struct order *order, const char *const *settings,
                           bool only_checks);

#endif
