/* setback: a node that keeps failing as the primary pauses before its next promotion.
 *
 * WHAT
 *   Pacemaker restarts a server whose promotion has failed, and may promote it again at once. If the cause
 *   is on all nodes, that would begin a term every second, and no server would run for long enough to be
 *   repaired. So from the second failure in a row, the node withholds its score: for 10 s, and twice as long
 *   after each further one, up to a minute. Meanwhile it has the defect promotion-fails, with the cause.
 *
 * INVARIANTS (tests/ocf/run-promotion-fails)
 *   A single failure delays nothing, and each pause ends. The safety of a write depends on nothing here.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_SETBACK_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_SETBACK_H

#include "agents/database/runtime/run_dir.h"

struct setback {
    unsigned failures;
    char cause[RUN_DIR_NOTE_BYTES]; /* of the last one */
};

/* A promotion, or a monitor of the primary, has failed with this action's reason. */
void setback_note(const struct ocf *ocf);

/* Pacemaker kills a promotion at its time-out. So a failure is noted in advance, and taken back if it ends by itself. */
void setback_begin(const struct ocf *ocf, char before[RUN_DIR_NOTE_BYTES]);
void setback_end(const struct ocf *ocf, const char *before);

/* A monitor has found that the server takes writes. */
void setback_forget(const struct ocf *ocf);

/* Whether the node pauses now. Fills in `setback` either way. */
bool setback_pauses(const struct ocf *ocf, struct setback *setback);

#endif
