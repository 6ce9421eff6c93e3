/* restart_check: what forbids a restart, and which standby takes over during it.
 *
 * WHAT
 *   Each check adds its findings to `result`. They run for the plan, and again before each step.
 */
#ifndef HOTWARM_RESTART_RESTART_CHECK_H
#define HOTWARM_RESTART_RESTART_CHECK_H

#include "tools/facts/group.h"
#include "tools/restart/restart_state.h"

/* Whether any finding is an error. */
bool restart_check_is_refused(const json_t *result);

/* Whether a long statement on the primary forbids the restart (--long-statements). */
bool restart_check_refuses_statements(const struct call *call);

/*
 * Whether the other standby is a delayed one. The administrator has then chosen
 * a database that can never spare a standby, so a restart gets a note and is
 * not refused. The exception is sync_strict, with which writes would wait.
 */
bool restart_check_has_delayed_spare(const struct group *group);

/* Whether the member does not replicate, and runs an older series than the primary. Its restart
 * with the newer one is the remedy, so it comes first. */
bool restart_check_is_left_behind(const struct group *group,
                                  const json_t *member);

/* Whether the member runs a newer series than the primary, and its copy waits for the primary's upgrade. */
bool restart_check_awaits_primary(const struct group *group,
                                  const json_t *member);

/* Checks that all servers are managed and sound, and that one can be spared. A node on which the
 * database is not meant to run is no obstacle. Nor is one that is left behind, or one whose copy
 * waits for the upgrade of the primary. */
void restart_check_servers(const struct group *group, const struct call *call,
                           json_t *result);

/* Checks the preconditions that forbid a restart, except those that restart_check_servers names. */
void restart_check_defects(const struct group *group, json_t *result);

/* Checks that the replica group `group`, and the other databases that use it, can spare a node. */
void restart_check_replicas(const struct restart *restart,
                            const struct group *group, json_t *result);

/* The standby that a constraint prefers; else the first one that may be promoted. NULL: there is none. */
const json_t *restart_check_choose_successor(const struct group *group);

#endif
