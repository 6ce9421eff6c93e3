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

/* Every element that matches. */
void cib_delete(const char *xpath, uint64_t until_ms);

/* Whether Pacemaker has no transition in progress. False on an error. */
bool cib_is_settled(uint64_t until_ms);

#endif
