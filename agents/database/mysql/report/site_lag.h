/* site_lag: how far a relay is behind the other site.
 *
 * WHAT
 *   The server knows only what it has received. So the bytes are counted in the source's list of
 *   binary logs. The newest commit is found in the relay's own binary log, unless that is encrypted.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_SITE_LAG_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_SITE_LAG_H

#include "agents/database/driver.h"

/* `measure` of driver.h. */
void mysql_site_lag_measure(void *context, const struct position *theirs,
                            struct site_lag *lag);

#endif
