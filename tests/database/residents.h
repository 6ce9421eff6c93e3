/* residents: the resident processes of failover=fast, and their lease, for cluster.c.
 *
 * WHAT
 *   Each node runs the real resident_core.c; this module stands in for its I/O and the voters.
 *   With faults, a lease may end at any moment, as after a pause. The servers' writes ignore the
 *   filter, as if every clock were wrong: no acknowledged write may depend on it. The filter
 *   has a law of its own: a primary that was overtaken admits no client again.
 */
#ifndef HOTWARM_TESTS_DATABASE_RESIDENTS_H
#define HOTWARM_TESTS_DATABASE_RESIDENTS_H

#include "tests/database/cluster.h"

void residents_reset(void);

/* Its process has ended with the server. */
void residents_end(const struct machine *node);

/* Renews or watches the lease. True: it wants a step. */
bool residents_tend(struct machine *node);

/* A step, in the node's context; and its instruction, after it has published. */
enum failover_result residents_step(struct machine *node);
void residents_obey(struct machine *node);

/* After any action has published. */
void residents_note_role(const struct machine *node);
bool residents_has_role(const struct machine *node);

/* A node that goes ahead has begun the term after this one. */
void residents_note_overtaken(uint64_t term);

/* Sets servers_broken. */
void residents_check(void);

/* At the beginning of a demotion. True: that is complete. */
bool residents_hand_over(struct machine *node);

bool residents_admit_clients(const struct machine *node);
bool residents_has_filter(const struct machine *node);

#endif
