/* clock: the time that the core is told, and timers that fire often.
 *
 * NOT HERE
 *   The group's clock, which moves with entries: daemon/core/entry.h.
 */
#ifndef HOTWARM_SHELL_CLOCK_H
#define HOTWARM_SHELL_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

#include <qb/qbloop.h>

uint64_t clock_monotonic_ns(void);
uint64_t clock_wall_ms(void);

/* Before any timer is set. It forgets the timers of an earlier loop. Returns 0 or an errno. */
int clock_open(qb_loop_t *loop);

/* Its owner sets `fire` and `context`. Once set, it stays in place as long as the loop runs. */
struct clock_timer {
    void (*fire)(void *context);
    void *context;
    uint64_t due_ns; /* when `fire` is wanted; UINT64_MAX: never */
    bool running, listed;
    struct clock_timer *next;
};

/* Replaces the time for which `fire` is wanted. It may fire late, never early. */
void clock_timer_set(struct clock_timer *timer, uint64_t due_ns);

void clock_timer_stop(struct clock_timer *timer);

#endif
