/* upgrade_rolling: takes MariaDB, MySQL or Redis to the installed version, one node at a time.
 *
 * WHAT
 *   It guides a restart (tools/restart/restart.h), with these tasks of the drivers:
 *
 *      server-versions   prints the lines `running` and `installed` (rules/server_version.h), and
 *                        "old_tables 1" if the running server's own tables are still to be upgraded
 *      server-check      fails if the installed version would not serve as the running one does
 *      server-finish     on a standby that runs the installed version: upgrades its tables
 *
 *   The last two may print lines `warning`.
 *   No order is stored. What is left to do follows from the versions, so a repetition needs no notes,
 *   and nothing keeps `hotwarm config` from correcting a setting in between.
 *
 * INVARIANTS (tests/cluster/server-upgrade)
 *   The primary moves only when all standbys that replicate have the new version.
 */
#ifndef HOTWARM_UPGRADE_UPGRADE_ROLLING_H
#define HOTWARM_UPGRADE_UPGRADE_ROLLING_H

#include "tools/upgrade/upgrade_state.h"

/* Returns an exit code, and has reported a failure. */
int upgrade_rolling(struct upgrade *upgrade);

#endif
