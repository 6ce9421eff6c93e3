/* restart_plan: which servers and replicas restart, and in which order.
 *
 * WHAT
 *   The plan is the list "steps" of the command's result. Each step has an `action` (restart, switchover
 *   or restart-replica), a `node`, and the flag `done`. A finding that is an error refuses the plan.
 */
#ifndef HOTWARM_RESTART_RESTART_PLAN_H
#define HOTWARM_RESTART_RESTART_PLAN_H

#include "tools/facts/group.h"
#include "tools/restart/restart_state.h"

/* Adds the database's steps and findings. Returns as restart_losses_note, or false if a check has
 * refused before that. */
bool restart_plan_database(const struct group *group, const struct call *call,
                           json_t *result);

/* After that, for a command that can leave a node out: notes how, if only one broken standby refuses the plan.
 * The restart may be its repair, as with a higher limit on the primary. */
void restart_plan_advise(const struct group *group, const json_t *result);

/* After that: if the replica group has to restart too, sets restart->replicas, and adds its steps and findings. */
void restart_plan_replicas(struct restart *restart, json_t *cluster);

/* Appends the step that restarts this member's server. */
void restart_plan_add_restart(json_t *result, const json_t *member);

/* These print the whole plan, the step with that index, and the findings. */
void restart_plan_print(const json_t *result);
void restart_plan_print_step(const json_t *result, size_t at);
void restart_plan_print_findings(const json_t *result);

#endif
