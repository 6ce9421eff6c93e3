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
 *
 * INVARIANTS (tests/cluster/config)
 *   The primary's file changes only when the standbys work with the change.
 *
 * NOT HERE
 *   The checks before the first change: config_plan.h. Those after the last: config_verify.h.
 */
#ifndef HOTWARM_TOOLS_CONFIG_CHANGE_H
#define HOTWARM_TOOLS_CONFIG_CHANGE_H

#include "tools/config/config_state.h"

/* Both return an exit code. Without `words`, they take the unfinished change. */
int config_change_run(struct config_change *change);
int config_change_undo(struct config_change *change);

/* For another command's order: does what `hotwarm config set` does. `settings` has NAME=VALUE, or NAME
 * for a reset, and ends with NULL. Unless it `only_checks`, the order must have begun. */
int config_change_settings(struct order *order, const char *const *settings,
                           bool only_checks);

#endif
