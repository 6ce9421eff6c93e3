/* overdue: a call at a set time, whatever the main thread is stuck in.
 *
 * WHAT
 *   A thread that sleeps until then. A signal would not do: it does not reach a process
 *   that waits for a disk, and it makes system calls fail that would have succeeded.
 *
 * INVARIANTS (tests/ocf/run-timeouts, tests/unit/lib/test_overdue.c)
 *   The main thread is not interrupted. If no thread can be made, there is no call.
 *   The thread has started when overdue_begin returns, so the caller may fork. A starting
 *   thread can hold a lock of AddressSanitizer's allocator, which a child would inherit.
 *
 * OWNERSHIP
 *   The struct is the caller's, and stays in its place from overdue_begin to overdue_end.
 */
#ifndef HOTWARM_LIB_OVERDUE_H
#define HOTWARM_LIB_OVERDUE_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct overdue {
    uint64_t at_ms;
    void (*call)(void *context);
    void *context;
    pthread_t thread;
    pthread_mutex_t lock;
    pthread_cond_t wake;
    bool runs, ended, called;
};

/* `at_ms` is of the monotonic clock. `call` must not wait for anything. */
void overdue_begin(struct overdue *overdue, uint64_t at_ms,
                   void (*call)(void *context), void *context);

/* Whether the call was made. None is under way, and none follows. */
bool overdue_end(struct overdue *overdue);

#endif
