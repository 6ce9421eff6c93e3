/* config_copy: gives a standby the primary's configuration files, and restarts it.
 *
 * WHAT
 *   Until the copy ends, the note CONFIG_COPY names the standby, and other notes have its old files.
 *   Those are put back if the standby does not work with the new ones.
 */
#ifndef HOTWARM_TOOLS_CONFIG_COPY_H
#define HOTWARM_TOOLS_CONFIG_COPY_H

#include "tools/config/config_state.h"

/* Both return an exit code. The first also continues an unfinished copy. */
int config_copy_run(struct config_change *change, const char *node);
int config_copy_undo(struct config_change *change);

#endif
