/* overview: `hotwarm status` without a group: all that hotwarm runs in the cluster. */
#ifndef HOTWARM_COMMANDS_OVERVIEW_H
#define HOTWARM_COMMANDS_OVERVIEW_H

#include "tools/facts/group.h"

/* Once, if `interval_s` is 0; else repeatedly, until a signal ends the process. */
int overview_show(const struct call *call, unsigned interval_s);

/* Sets "state" of the group's tree: ok, degraded, DOWN, disabled, unmanaged or unknown. */
void overview_add_state(const struct group *group);

#endif
