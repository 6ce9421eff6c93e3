/* handback: what MariaDB or MySQL needs in order to run without the agent.
 *
 * WHAT
 *   The options that replication needs are appended to an option file. Each node changes its own
 *   accounts, outside the binary log.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_HANDBACK_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_HANDBACK_H

#include "agents/database/handback/handback_driver.h"

extern const struct handback_driver mysql_handback;

#endif
