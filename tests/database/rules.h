/* rules: what people and real servers do to a database, for each rule of docs/develop/design.md.
 *
 * Each function gives what went wrong, or NULL. It leaves a cluster in which all is well.
 */
#ifndef HOTWARM_TESTS_DATABASE_RULES_H
#define HOTWARM_TESTS_DATABASE_RULES_H

#include <stdint.h>

/* In a new cluster: the servers have data from before, and the newest comes late. */
const char *rules_begin_with_data(void);

/* The same with a node that can never report. */
const char *rules_begin_with_witness(void);

/* In a cluster in which all is well: the primary is left running without Pacemaker and its
 * replica. Afterwards the cluster has yet to recover. */
const char *rules_abandon_primary(void);

/* In a cluster in which all is well: the situation of that number. */
const char *rules_try(uint64_t number);

#endif
