/* copy_cause: reports each rewind and full copy once, with the reason why nothing cheaper would do.
 *
 * WHAT
 *   The flow knows why replication cannot continue, and the driver why a rewind does not help. They may
 *   learn that in different actions, so the first part is kept in the run directory.
 *
 * NOT HERE
 *   Further attempts at the same copy: copy_attempts.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_COPY_COPY_CAUSE_H
#define HOTWARM_AGENTS_DATABASE_COPY_COPY_CAUSE_H

#include "agents/database/runtime/incident.h"

/* Keeps `why`, unless a cause is known already. NULL: forgets the cause, and what has been reported. */
void copy_cause_keep(const struct ocf *ocf, const char *why);

/* An attempt begins. `kind` is EVENT_REWIND or EVENT_COPY. `obstacle` is what prevents a rewind, or NULL. */
void copy_cause_report(const struct ocf *ocf, enum event_kind kind,
                       const char *obstacle);

#endif
