#include "daemon/shell/clock.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

/* One descriptor serves all timers. libqb's own ones spin during their last millisecond. */
static struct {
    int fd;
    uint64_t armed_ns; /* when it becomes readable; UINT64_MAX: never */
    struct clock_timer *timers;
} wakeup = {.fd = -1};

uint64_t clock_monotonic_ns(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000u + (uint64_t)now.tv_nsec;
}

uint64_t clock_wall_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000u + (uint64_t)now.tv_nsec / 1000000u;
}

/* A time that moves away (every message from the leader moves one) costs
 * nothing until the old one comes. */
static void wake_by(uint64_t due_ns)
{
    if (due_ns >= wakeup.armed_ns)
        return;
    uint64_t now = clock_monotonic_ns();
    uint64_t in_ns = due_ns > now ? due_ns - now : 1;
    struct itimerspec in = {.it_value = {(time_t)(in_ns / 1000000000u),
                                         (long)(in_ns % 1000000000u)}};

    wakeup.armed_ns = due_ns;
    if (timerfd_settime(wakeup.fd, 0, &in, NULL) != 0)
        abort();
}

static int32_t on_wakeup(int32_t fd, int32_t events, void *context)
{
    struct clock_timer *timer;
    uint64_t count, next_ns = UINT64_MAX;

    (void)events, (void)context;
    if (read(fd, &count, sizeof count) != sizeof count)
        return 0;
    wakeup.armed_ns = 0; /* it is armed once, below */
    for (timer = wakeup.timers; timer != NULL; timer = timer->next) {
        if (timer->running && timer->due_ns <= clock_monotonic_ns()) {
            timer->running = false;
            timer->fire(timer->context);
        }
    }
    for (timer = wakeup.timers; timer != NULL; timer = timer->next) {
        if (timer->running && timer->due_ns < next_ns)
            next_ns = timer->due_ns;
    }
    wakeup.armed_ns = UINT64_MAX;
    wake_by(next_ns);
    return 0;
}

int clock_open(qb_loop_t *loop)
{
    if (wakeup.fd >= 0)
        close(wakeup.fd);
    wakeup.timers = NULL;
    wakeup.armed_ns = UINT64_MAX;
    wakeup.fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    if (wakeup.fd < 0)
        return errno;
    return -qb_loop_poll_add(loop, QB_LOOP_MED, wakeup.fd, POLLIN, NULL,
                             on_wakeup);
}

void clock_timer_set(struct clock_timer *timer, uint64_t due_ns)
{
    if (!timer->listed) {
        timer->listed = true;
        timer->next = wakeup.timers;
        wakeup.timers = timer;
    }
    timer->due_ns = due_ns;
    timer->running = true;
    wake_by(due_ns);
}

void clock_timer_stop(struct clock_timer *timer)
{
    timer->running = false;
}
