/* first_monitor: the first result of a recurring monitor is never "degraded".
 *
 * WHAT
 *   Pacemaker 3 takes a first answer of 190 or 191 for an action that has not ended:
 *   `crm_resource --wait` and `pcs resource move` then never return. So the first
 *   answer after another action is "running", and the next one reports the real state.
 *
 *   RUN_DIR/RESOURCE.monitors has the intervals, in ms, of the monitors that have
 *   answered since the last probe, start, stop, promote, demote or reload-agent.
 */
#ifndef HOTWARM_AGENTS_COMMON_FIRST_MONITOR_H
#define HOTWARM_AGENTS_COMMON_FIRST_MONITOR_H

#include <stdbool.h>

/* Whether Pacemaker restarts the monitors after that action. */
bool first_monitor_follows(const char *action);

/* No monitor has answered since then, so Pacemaker's transition waits for one. */
bool first_monitor_is_awaited(void);

/* The code that Pacemaker is given for an action that ended with `code`. */
int first_monitor(const char *action, int code);

#endif
