/* reconfigure: this driver's part of `hotwarm config`. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_RECONFIGURE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_RECONFIGURE_H

#include "agents/database/order/config_task.h"

extern const struct order_task mysql_reconfigure_tasks[];

/* Lets the server's program try the configuration with this main file. Takes a session, and returns 0, or
 * fails as a task does. */
int mysql_reconfigure_try(void *context, const char *path);

#endif
