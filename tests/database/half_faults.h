/* half_faults: nodes that live and cannot serve, with failover=fast, for model.c. */
#ifndef HOTWARM_TESTS_DATABASE_HALF_FAULTS_H
#define HOTWARM_TESTS_DATABASE_HALF_FAULTS_H

#include <stdint.h>

/* Plays one situation on a cluster that is well and has a lease, while Pacemaker promotes nobody.
 * Returns what went wrong, or NULL. The caller ends the faults. */
const char *half_faults_try(uint64_t number);

#endif
