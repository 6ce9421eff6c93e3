/* restart_list: tells Pacemaker which parameters have become reloadable since an instance started.
 *
 * WHAT
 *   Pacemaker reads the metadata at a start. With each operation, it records the parameters that are
 *   not reloadable, and a digest of their values. After an upgrade of hotwarm beside a running
 *   instance, that list is too long, so monitors correct both (if probe_history_is_editable).
 *
 *      RUN_DIR/RESOURCE.described    exists if this release has started the instance
 *
 * INVARIANTS (tests/cluster/nodes)
 *   An entry is changed only if the recorded digest can be reproduced from the current values. So
 *   no change is hidden, and no wrong digest causes a restart.
 */
#ifndef HOTWARM_AGENTS_COMMON_RESTART_LIST_H
#define HOTWARM_AGENTS_COMMON_RESTART_LIST_H

#include "lib/ocf.h"

/* Before each action, while the environment is as Pacemaker has set it. */
void restart_list_tend(const struct ocf_agent *agent, const char *action);

#endif
