/* inventory: what a server has that the cluster does not run yet. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_INVENTORY_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_INVENTORY_H

#include "agents/database/driver.h"

/* Implements database_kind.examine. */
void pgsql_inventory_take(const struct database *database,
                          struct inventory *inventory);

#endif
