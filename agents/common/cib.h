/* cib: finds and deletes elements of Pacemaker's configuration and status. */
#ifndef HOTWARM_AGENTS_COMMON_CIB_H
#define HOTWARM_AGENTS_COMMON_CIB_H

#include <stdbool.h>
#include <stdint.h>

enum cib_answer {
    CIB_UNKNOWN = 0, /* an error, or no answer by `until_ms` */
    CIB_FOUND,
    CIB_MISSING,
    CIB_NO_PACEMAKER /* it does not run, or is not installed */
};

enum cib_answer cib_find(const char *xpath, uint64_t until_ms);

/* Every element that matches. False: some may be left. */
bool cib_delete(const char *xpath, uint64_t until_ms);

/* Succeeds if Pacemaker has no transition in progress. Some versions of crmadmin print to standard error. */
#define CIB_SETTLED_SCRIPT                                                     \
    "crmadmin --status \"$(crmadmin --quiet --dc_lookup 2>&1)\" 2>&1 | "       \
    "grep -q S_IDLE"

/* Runs that. False also on an error, or without an answer in a second. */
bool cib_is_settled(void);

#endif
