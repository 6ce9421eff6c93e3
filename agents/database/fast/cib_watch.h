/* cib_watch: a child process, hotwarm-cib, that tells when Pacemaker's configuration changes.
 *
 * WHAT
 *   It subscribes to the CIB manager's notifications with libcib. That library waits for
 *   Pacemaker, so it must not run in the process that renews the lease. The child writes to a
 *   pipe when it has connected, and when it has news. It ends with its connection,
 *   with its parent, and if it hangs.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_CIB_WATCH_H
#define HOTWARM_AGENTS_DATABASE_FAST_CIB_WATCH_H

#include <stdbool.h>
#include <stddef.h>

enum { CIB_WATCH_PERIOD_MS = 30000 };

enum cib_watch_news {
    CIB_WATCH_ENDED,  /* the child */
    CIB_WATCH_CHANGE, /* of the configuration, or a node has joined */
    /* At most once in a period: the status has changed, or the CIB has rules with a date. */
    CIB_WATCH_DRIFT
};

/* Returns the pipe, or -1. Unless `why` is NULL, it waits until the child has its libraries, and
 * fills `why` on failure. */
int cib_watch_start(char *why, size_t why_size);

/* Once the pipe is readable. */
enum cib_watch_news cib_watch_read(int fd);

#endif
