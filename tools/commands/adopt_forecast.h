/* adopt_forecast: what `hotwarm adopt --check` can tell before the cluster has started the servers.
 *
 * WHAT
 *   It compares the nodes' inventories (agents/database/report/inventory.h). That is a forecast: the
 *   agents compare the data themselves when they have started the servers.
 */
#ifndef HOTWARM_COMMANDS_ADOPT_FORECAST_H
#define HOTWARM_COMMANDS_ADOPT_FORECAST_H

#include "tools/commands/record_change.h"

/* Fills in the result. False, and changes nothing, if the named node was not examined. */
bool adopt_forecast(const struct record_change *change);

/* Before the first promotion: an online node with a server that the cluster has not taken over, and that may
 * take writes. NULL: there is none. */
const char *adopt_forecast_find_running(const struct record_change *change);

#endif
