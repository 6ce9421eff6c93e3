/* reinit: `hotwarm reinit` of a node whose server does not work.
 *
 * WHAT
 *   A copy needs a running server. If that does not start on its data, or cannot be queried, the
 *   data are moved aside. The node then starts empty, and is copied like a new one.
 *
 *   The record also names copies that the agent has begun by itself, and a server is busy while it
 *   replays a good copy. So this takes the administrator's order, REINIT_KEY, and uses it up.
 *
 * INVARIANTS (tests/ocf/run-pgsql-reinit)
 *   The data are kept, and are moved only while another node serves.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_REINIT_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_REINIT_H

#include "agents/database/node/action.h"

/* Whether there is an order that may be carried out now. */
bool reinit_is_due(struct action *action);

/* Drops the order. If the server works, an ordinary copy replaces its data. */
void reinit_dismiss(struct action *action);

/* Stops the server, moves its data aside, and starts it. An enum ocf_exit, with a reason. */
int reinit_start_empty(struct action *action);

#endif
