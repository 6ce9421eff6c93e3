/* takeover: how a hotwarm-program leaves a running database to its successor (guard.h).
 *
 * INVARIANTS (tests/supervise/run-program)
 *   The successor has the same program, role and score, and tells Pacemaker of no failure.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_TAKEOVER_H
#define HOTWARM_SUPERVISE_PROGRAM_TAKEOVER_H

#include <stdbool.h>

struct host;

/* Starts the beats. If the will names a program, the host is then running it, and has to watch for its
 * end. 0 or errno. */
int takeover_begin(struct host *host);

/* Call after each change of the host. */
void takeover_write_will(const struct host *host);

/* Then the loop ends, and host_free leaves the program and the relay's pipes to a successor. */
bool takeover_lacks_guard(const struct host *host);

#endif
