/* handback: what PostgreSQL needs in order to run without the agent.
 *
 * WHAT
 *   Settings from the command line move to postgresql.auto.conf, unless only failover needs them.
 *   The roles are changed in single-user mode, after the cluster has stopped relying on them.
 *   The comments in timeline history files stay, because the archive has them too.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_HANDBACK_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_HANDBACK_H

#include "agents/database/handback/handback_driver.h"

extern const struct handback_driver pgsql_handback;

#endif
