/* copy_attempts: how many full copies have failed since this node last replicated, and why.
 *
 * WHAT
 *   Every driver begins a failed copy again, so a copy that can never succeed would look like
 *   one in progress. A copy has succeeded only when the node replicates afterwards: a complete
 *   one is of no use if the primary has removed the log that continues it.
 *
 *   The count is a file in the agent's run directory. Only details.h reads it, so an error in
 *   writing it is ignored.
 *
 * INVARIANTS (tests/ocf/run-copy-loops)
 *   A copy that begins again is counted, and has a cause. One that cannot start fails its action instead.
 *
 * NOT HERE
 *   Which setting helps against a server's error: tools/facts/remedy.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_COPY_COPY_ATTEMPTS_H
#define HOTWARM_AGENTS_DATABASE_COPY_COPY_ATTEMPTS_H

#include "lib/ocf.h"

enum { COPY_ATTEMPTS_CAUSE_BYTES = 320 };

/* The cause if a complete copy is followed by another. */
#define COPY_ATTEMPTS_OUTRUN                                                   \
    "it was complete, but replication could not continue from it"

/* A copy begins. If the last one is not known to have failed, it counts as failed now. */
void copy_attempts_begin(const struct ocf *ocf);

/* A copy has failed, and another will follow. `cause` is one line. */
void copy_attempts_fail(const struct ocf *ocf, const char *cause);

/* All data have arrived. */
void copy_attempts_complete(const struct ocf *ocf);

/* A monitor has found that the node replicates, or is the primary. The second in a row ends the
 * count: a standby may seem to replicate for a moment before its source refuses it. */
void copy_attempts_note_sound(const struct ocf *ocf);

/*
 * Ends the count, because what has just ended was no copy, but a step towards
 * one.
 */
void copy_attempts_forget(const struct ocf *ocf);

/* How many have failed, and the cause of the last. 0 also while the newest copy is complete. */
unsigned copy_attempts_failed(const struct ocf *ocf,
                              char cause[COPY_ATTEMPTS_CAUSE_BYTES]);

#endif
