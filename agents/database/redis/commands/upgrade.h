/* upgrade: this driver's part of `hotwarm upgrade`. tools/upgrade/upgrade_rolling.h describes the tasks. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_UPGRADE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_UPGRADE_H

#include "agents/database/order/order_task.h"

extern const struct order_task redis_upgrade_tasks[];

#endif
