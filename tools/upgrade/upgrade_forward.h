/* upgrade_forward: `hotwarm upgrade --to`, which checks all nodes and then converts the primary. */
#ifndef HOTWARM_UPGRADE_UPGRADE_FORWARD_H
#define HOTWARM_UPGRADE_UPGRADE_FORWARD_H

#include "tools/upgrade/upgrade_state.h"

/* After upgrade_find_versions. It also completes an upgrade that was interrupted. */
int upgrade_forward(struct upgrade *upgrade);

#endif
