/* priority: lets the processes that renew a lease run before others, so that a busy machine does
 * not cost the lease. Where the kernel refuses, nothing changes. */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_PRIORITY_H
#define HOTWARM_AGENTS_DATABASE_FAST_PRIORITY_H

#include <sys/types.h>

/* For this process, which must lead its session. Its memory is also kept from swap. */
void priority_take(void);

/* For a child of such a process: it goes on in a session of its own, with this nice value. */
void priority_leave(int nice);

/* For the main thread of the process that answers on a Unix socket, which need not be the one that
 * has made it. Call priority_offer before the request. priority_read is read(2), and gives
 * priority to the writer of the first answer. */
void priority_offer(int socket);
ssize_t priority_read(int socket, void *bytes, size_t size);

#endif
