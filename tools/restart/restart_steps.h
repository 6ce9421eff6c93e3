/* restart_steps: carries out the plan of restart_plan.h.
 *
 * WHAT
 *   It repeats the checks before each step, and afterwards waits until all servers replicate again.
 *   It stops at the first step that fails. Each function prints its progress and errors, and returns an exit code.
 */
#ifndef HOTWARM_RESTART_RESTART_STEPS_H
#define HOTWARM_RESTART_RESTART_STEPS_H

#include "tools/facts/group.h"
#include "tools/restart/restart_state.h"

/* Runs the steps. Then restarts each standby again that still has pending settings. */
int restart_steps_run(const struct restart *restart);

/* The same for `hotwarm restart` itself: it also checks a login after each step, and sets the verdict. */
int restart_steps_run_and_report(const struct restart *restart,
                                 const struct group *group);

/* Waits until restart_check_servers has no objection, and the server on `node` is sound.
 * Without a plan, the faults of other nodes do not count. */
int restart_steps_await(const struct restart *restart, const char *node);

#endif
