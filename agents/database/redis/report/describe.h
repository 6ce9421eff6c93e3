/* describe: the driver's `describe` (driver.h): position, settings and activity, for people. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPORT_DESCRIBE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPORT_DESCRIBE_H

#include "agents/database/redis/session.h"
#include "agents/database/report/details.h"

void redis_describe(void *context, struct details *details);

/* Finds an account of the connected server that a start would not create. False: none is known. */
bool redis_describe_unsaved_account(const struct redis_session *redis,
                                    char name[REDIS_SETTING_BYTES]);

#endif
