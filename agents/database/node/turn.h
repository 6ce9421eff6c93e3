/* turn: which process works on a node's server and record, with failover=fast or a second site.
 *
 * WHAT
 *   One action or step has the turn, until it ends. Any of them may be ended at any point, because
 *   the next one continues from the record and the server. So there is one rule: a claimant waits,
 *   and ends a holder that its rank allows.
 *
 *   What only takes service away does not depend on the turn: a stop, and giving up the role.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_TURN_H
#define HOTWARM_AGENTS_DATABASE_NODE_TURN_H

#include "lib/ocf.h"

enum turn_rank {
    TURN_ROUTINE, /* a monitor, notification or step: it ends no holder */
    TURN_AWAITED, /* a step that clients wait for: it ends a holder that yields */
    TURN_CHANGE /* any other action, or a monitor whose server has failed: it ends any */
};

/* From now until the next boot, actions take turns with any kind of failover. */
void turn_require(const struct ocf *ocf);

/* False: the holder still has it at `until_ms`. */
bool turn_take(const struct ocf *ocf, enum turn_rank rank, uint64_t until_ms);

/* For an action: waits as TURN_ROUTINE for BUDGET_QUICK, and then claims its rank. For TURN_CHANGE,
 * false comes with a reason: the holder cannot be killed, as while it waits for a disk. */
bool turn_await(const struct ocf *ocf, enum turn_rank rank);

/* The same as TURN_ROUTINE, but false as soon as this node's server or disk stalls. */
bool turn_await_unless_stalled(const struct ocf *ocf);

/*
 * Whether a step that clients wait for may end this process, which then exits
 * with success. A standby's monitor or step allows that, because it may be
 * waiting for a silent primary.
 */
void turn_yield(bool yields);

/*
 * The same for a relay's monitor or step, which then reports that it runs
 * promoted.
 */
void turn_yield_promoted(void);

/*
 * After turn_yield_monitor, turn_interrupt_monitor ends the monitor in either
 * role, also while it waits for the turn. That frees Pacemaker's notifications
 * for this node, which queue behind it. turn_yield(false) revokes this too.
 */
void turn_yield_monitor(const struct ocf *ocf, bool promoted);
void turn_interrupt_monitor(const struct ocf *ocf);

#endif
