/* backup_time: the target of a restore. */
#ifndef HOTWARM_TOOLS_BACKUP_TIME_H
#define HOTWARM_TOOLS_BACKUP_TIME_H

#include <time.h>

enum { BACKUP_TIME_BYTES = 48 };

/* Takes "latest", or a time as PostgreSQL or ISO 8601 write it, and gives the same time in UTC.
 * Returns NULL, or what is wrong with it, such as "is in the future". */
const char *backup_time_parse(const char *text, time_t now,
                              char target[BACKUP_TIME_BYTES]);

#endif
