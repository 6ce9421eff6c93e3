#include "lib/deadman.h"

#include <signal.h>
#include <time.h>
#include <unistd.h>

void deadman_arm(unsigned ms)
{
    static timer_t timer;
    static pid_t owner;
    struct sigevent end = {.sigev_notify = SIGEV_SIGNAL,
                           .sigev_signo = SIGKILL};
    const struct itimerspec limit = {
        .it_value = {.tv_sec = (time_t)(ms / 1000),
                     .tv_nsec = (long)(ms % 1000) * 1000000}};

    if (owner != getpid() && timer_create(CLOCK_MONOTONIC, &end, &timer) != 0)
        return;
    owner = getpid();
    timer_settime(timer, 0, &limit, NULL);
}
