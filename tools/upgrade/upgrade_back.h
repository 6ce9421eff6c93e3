/* upgrade_back: `hotwarm upgrade --back`, which returns to the old data that a standby has kept. */
#ifndef HOTWARM_UPGRADE_UPGRADE_BACK_H
#define HOTWARM_UPGRADE_UPGRADE_BACK_H

#include "tools/upgrade/upgrade_state.h"

/* After upgrade_find_versions. It asks first, because all commits since the upgrade are lost. */
int upgrade_back(struct upgrade *upgrade);

#endif
