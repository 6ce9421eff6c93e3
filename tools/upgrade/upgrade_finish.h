/* upgrade_finish: `hotwarm upgrade --finish`, which deletes the version that is not in use. */
#ifndef HOTWARM_UPGRADE_UPGRADE_FINISH_H
#define HOTWARM_UPGRADE_UPGRADE_FINISH_H

#include "tools/upgrade/upgrade_state.h"

/* After upgrade_find_versions. It deletes nothing unless the database serves with all standbys. */
int upgrade_finish(struct upgrade *upgrade);

#endif
