/* reconfigure: this driver's part of `hotwarm config`. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_RECONFIGURE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_RECONFIGURE_H

#include "agents/database/order/config_task.h"

extern const struct order_task redis_reconfigure_tasks[];

#endif
