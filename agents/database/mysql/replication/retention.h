/* retention: how much of the binary log an absent member needs, and when that expires (node/retention.h).
 *
 * WHAT
 *   It only measures, in whole files. The expiry is the administrator's.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_RETENTION_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_RETENTION_H

#include "agents/database/node/retention.h"

/* `retain` of driver.h. */
void mysql_retention_measure(void *context, struct retention *retention);

#endif
