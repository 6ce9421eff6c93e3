/* describe: the driver's `describe` (driver.h): position, settings and activity, for people. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPORT_DESCRIBE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPORT_DESCRIBE_H

#include "agents/database/report/details.h"

void redis_describe(void *context, struct details *details);

/* Whether only the running server has that setting's value (report/settings.h). Needs a connection. */
bool redis_describe_is_unsaved(void *context, const char *name);

#endif
