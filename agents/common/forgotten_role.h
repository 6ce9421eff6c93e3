/* forgotten_role: what agents do when Pacemaker has forgotten that an instance is promoted.
 *
 * WHAT
 *   Pacemaker records reload-agent as a start, and learns the role again from the next monitor.
 *   If the transition is aborted in between, as by a failure that is cleared, the next one
 *   finds no promoted instance. It promotes any, demotes none, and restarts what is ordered
 *   after the promotion.
 *
 *   A change of a node attribute aborts that transition too. So an instance that sees it
 *   coming can have Pacemaker decide again.
 *
 * INVARIANTS (tests/cluster/one-primary)
 *   Each wait is bounded, and without Pacemaker nothing waits.
 */
#ifndef HOTWARM_AGENTS_COMMON_FORGOTTEN_ROLE_H
#define HOTWARM_AGENTS_COMMON_FORGOTTEN_ROLE_H

#include "agents/common/nodes.h"
#include "lib/ocf.h"

/* For a program.h that is promoted: raises its score until its role is set again, and waits until
 * Pacemaker has that score. False: it was raised before, so Pacemaker means what it does. */
bool forgotten_role_claim(const struct ocf *ocf);

/* For a promotion that finds its instance promoted: aborts the transition. */
void forgotten_role_abort_transition(const struct ocf *ocf);

/* Waits while Pacemaker does not know that this node's replica of `group` is promoted. False: it
 * still does not. */
bool forgotten_role_await_replica(const struct ocf *ocf, const char *group);

/* A node that was away for a moment can delete the other nodes' attributes from the CIB. Pacemaker then
 * demotes their replicas, and stops what depends on them. True: the score of this node's replica of
 * `group` was missing, and this has waited for it to be written again, which aborts the transition. */
bool forgotten_role_restore_score(const struct ocf *ocf, const char *group);

/* The same for the score of this resource's program.h. */
bool forgotten_role_restore_own_score(const struct ocf *ocf);

/* For an agent without a replica group, at each start and reload-agent: tells the other nodes
 * whether the start that Pacemaker records hides a promotion. */
void forgotten_role_note(const struct ocf *ocf, bool promoted);

/* After forgotten_role_note: whether Pacemaker has forgotten the promotion of this node, and
 * of another one. */
bool forgotten_role_is_own(const struct ocf *ocf);
bool forgotten_role_find_other(const struct ocf *ocf,
                               char node[NODES_NAME_BYTES]);

#endif
