/* describe: the driver's `describe` (driver.h): position, settings and activity, for people.
 * It also reports lost replication slots to the replica group. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_DESCRIBE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_DESCRIBE_H

#include "agents/database/report/details.h"

void pgsql_describe(void *context, struct details *details);

#endif
