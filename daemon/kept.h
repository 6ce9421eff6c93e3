/* kept: what outlives the process of a hot replica, so that a crash costs no more than a restart.
 *
 * WHAT
 *   Pacemaker's orders and the promises for leases are in a mapped file of the run directory. The
 *   supervisor hands it to the next daemon after a crash, and begins a new one at every start.
 *
 * INVARIANTS
 *   An order is in it before it is answered, and a promise before it is sent.
 *   A file with another layout counts as a new one.
 *
 * NOT HERE
 *   When a daemon is started again: supervise/life.h.
 */
#ifndef HOTWARM_DAEMON_KEPT_H
#define HOTWARM_DAEMON_KEPT_H

#include "daemon/core/core.h"
#include "daemon/lease/lease.h"

/* Raise it with any change of these fields, or of their own fields. */
enum { KEPT_LAYOUT = 2 };

struct kept {
    uint32_t layout, bytes;
    bool promoted, tuned;
    struct core_tuning tuning;
    uint64_t
        helper_due_ns; /* no restart for a lost hotwarm-lanes before then */
    struct lease lease;
};

/* Closes `fd`. Never NULL: if `fd` is -1 or unusable, the result is zeroed, and ends with the process. */
struct kept *kept_open(int fd);

#endif
