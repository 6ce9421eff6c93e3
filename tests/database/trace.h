/* trace: one number for all that the flow has done in a run of a model.
 *
 * WHAT
 *   With --hash, a model prints a line for each seed. Its number covers the calls of the driver, the replica group
 *   and the lease, in their order, each record that was written, and each action's result. A change of flow/
 *   that is meant to keep the behaviour must keep these lines.
 */
#ifndef HOTWARM_TESTS_DATABASE_TRACE_H
#define HOTWARM_TESTS_DATABASE_TRACE_H

#include "agents/database/flow/failover.h"

/* Without it, the functions below do nothing. */
extern bool trace_is_on;

__attribute__((format(printf, 1, 2))) void trace_add(const char *format, ...);

/* All of `out` that the agent acts on. The names of the rows are left out, so that they may change. */
void trace_result(const struct failover *failover, enum failover_result result);

/* Prints the seed's line, and begins the next trace. */
void trace_end(uint64_t seed);

#endif
