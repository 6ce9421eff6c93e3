/* phrases: the parts of the agents' sentences by which the tool, or another module, recognizes them.
 *
 * WHAT
 *   A reader decides by a code wherever one can travel (health.h). Pacemaker's exit reason has no
 *   room for one, and a driver's trouble is only a text. So the writer and the reader of such a
 *   sentence both use its phrase from here.
 *
 * INVARIANTS (tests/unit/tools/facts/test_wording.c)
 *   The sentences of earlier releases are still recognized, because their nodes run beside this one
 *   during an upgrade. If you change a phrase, add the old one to tools/facts/wording.c.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_PHRASES_H
#define HOTWARM_AGENTS_DATABASE_RULES_PHRASES_H

/* Comes before the name of any of the tool's commands within a sentence. */
#define PHRASES_COMMAND " hotwarm "

/* The resource and a node follow. */
#define PHRASES_ADOPT PHRASES_COMMAND "adopt "

/* Why a promotion waits. These come early in their sentences, whose end Pacemaker may cut off. */
#define PHRASES_MAY_HOLD_WRITES "may hold writes"
#define PHRASES_HAS_MORE_DATA "has more data"

/* Begins the sentence. A node or an address follows. */
#define PHRASES_CANNOT_CONNECT "cannot connect to "

/* In the progress of a copy, each begins the part about an earlier failure. */
#define PHRASES_LAST_ATTEMPT "the last attempt "
#define PHRASES_LAST_COPY "the last copy "

/* Begins a warning of validate-all that the server's port or socket will change. */
#define PHRASES_MOVES "its "

#endif
