/* copy: gets the missing writes, or all data, from another node (the donor).
 *
 * WHAT
 *   `fetch` and `rebuild` of struct driver. The local server replicates from the donor until
 *   it has reached the donor's offset. Redis refuses to replicate from a replica without a
 *   primary, so an isolated server changes to the donor role meanwhile (driver.h).
 *
 *      remote:  isolated --- donor ------------------------> isolated
 *      local:   isolated ------- replica of the donor -----> isolated
 *
 * INVARIANTS (tests/ocf/run-redis-safety)
 *   Data with writes that the donor lacks are set aside before they are replaced.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COPY_COPY_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COPY_COPY_H

#include "agents/database/redis/session.h"

int redis_copy_fetch(void *context, const char *node,
                     const struct position *until);
int redis_copy_rebuild(void *context, const char *node,
                       char ticket[RECORD_TICKET_BYTES]);

#endif
