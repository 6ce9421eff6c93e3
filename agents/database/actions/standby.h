/* standby: the work on a server that is not promoted, which a start, a monitor and a notification share. */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_STANDBY_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_STANDBY_H

#include "agents/database/node/action.h"

/* Goes through the rows of a node that is not promoted, and publishes the result (role.h). */
enum failover_result standby_monitor(struct action *action);

/* For a server that has just started: records its position, and follows the primary unless that is away. */
enum failover_result standby_join(struct action *action);

/* Acts on a pending order of reinit.h. `result` is that of this action's work on the standby, and is
 * replaced if the server starts again without data. */
enum failover_result standby_heed_reinit(struct action *action,
                                         enum failover_result result);

#endif
