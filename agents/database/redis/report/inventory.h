/* inventory: what a server has that the cluster does not run yet. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPORT_INVENTORY_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPORT_INVENTORY_H

#include "agents/database/driver.h"

/* Implements database_kind.examine. */
void redis_inventory_take(const struct database *database,
                          struct inventory *inventory);

/* Implement database_kind.take_over, save_unmanaged and check. */
enum database_takeover redis_inventory_take_over(void *context);
void redis_inventory_save(void *context);
int redis_inventory_check(const struct ocf *ocf);

#endif
