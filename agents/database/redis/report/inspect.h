/* inspect: `inspect` of struct driver, for the rows of preconditions.def. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPORT_INSPECT_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPORT_INSPECT_H

#include "agents/database/report/inspection.h"

bool redis_inspect(void *context, struct inspection *inspection);

#endif
