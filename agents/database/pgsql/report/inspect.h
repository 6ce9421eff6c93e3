/* inspect: `inspect` of driver.h. It calls the modules that check the rows of preconditions.def. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_INSPECT_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_INSPECT_H

#include "agents/database/report/inspection.h"

bool pgsql_inspect(void *context, struct inspection *inspection);

#endif
