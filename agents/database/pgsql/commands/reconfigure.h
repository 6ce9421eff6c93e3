/* reconfigure: this driver's part of `hotwarm config`. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_RECONFIGURE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_RECONFIGURE_H

#include "agents/database/order/config_task.h"

extern const struct order_task pgsql_reconfigure_tasks[];

#endif
