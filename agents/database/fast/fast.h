/* fast: failover=fast, as Pacemaker's actions see it.
 *
 * WHAT
 *   Each node has a resident process (hotwarm_lease.h). It renews or watches the primary's lease,
 *   and on each event starts a step (step.h): an internal action, which runs the same flow as
 *   a monitor (failover.h). docs/reference/fast-failover.md describes the whole.
 *
 *   The resident process ends by itself once the parameter is no longer set, and the record
 *   no longer relies on it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_FAST_H
#define HOTWARM_AGENTS_DATABASE_FAST_FAST_H

#include "lib/ocf.h"

bool fast_is_wanted(const struct ocf *ocf);

/* After an action on a running server: passes the parameters on, and starts the resident
 * process if necessary. It takes a step if `changed`, or if the parameters have changed. */
void fast_tend(const struct ocf *ocf, bool changed);

/* Before a planned move: waits briefly for the simulation that the
 * change of the configuration has started, and that would take processor time from the move. */
void fast_await_assessment(const struct ocf *ocf);

/* Before the server starts: removes a filter that was loaded with a saved ruleset. */
void fast_drop_saved_filter(const struct ocf *ocf);

/* After the server has ended: ends the resident process, and removes its filter. */
void fast_end(const struct ocf *ocf);

#endif
