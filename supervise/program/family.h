/* family: the program and all that came of it, by descent.
 *
 * WHAT
 *   A process may leave its group and its session, but not its parents: when one
 *   ends, its children go to the next subreaper above. That is the guard (guard.h):
 *
 *      guard (subreaper) -- hotwarm-program -- the program -- its children
 *         |                    |- Pacemaker's tools, the relay: not of the family
 *         '- orphans of any of these
 *
 *   So the family is: the program, what descends from it, and the guard's other
 *   children with theirs.
 *
 *   A database outlives its guard, and its orphans then go to process 1. They are known by the
 *   lifeline (guard.h), which they have inherited as descriptor FAMILY_LIFELINE_FD.
 *
 * INVARIANTS (tests/supervise/run-program)
 *   When hotwarm-program ends without a successor, the guard kills what is left and
 *   then ends itself. The lock that both hold is free only then.
 *   It leaves no zombie to process 1, which may reap late or never: a program that finds
 *   one in its pid file believes that it runs already.
 *   A process is signalled by a descriptor, with which in hand it was seen to be of
 *   the family.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_FAMILY_H
#define HOTWARM_SUPERVISE_PROGRAM_FAMILY_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

enum { FAMILY_LIFELINE_FD = 40 }; /* beyond those that scripts use */

struct family {
    pid_t guard;
    pid_t program;  /* 0: it does not run */
    ino_t lifeline; /* of that pipe; 0: there is none */
};

/* Signals all of the family, 0 to signal none. How many there are. */
size_t family_signal(const struct family *family, int signal);

/* Whether one of them listens on this TCP port. */
bool family_listens(const struct family *family, unsigned port);

/* Whether anybody does. */
bool family_port_is_taken(unsigned port);

#endif
