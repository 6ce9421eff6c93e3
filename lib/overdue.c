#include "lib/overdue.h"

#include <time.h>

static void *sleep_and_call(void *context)
{
    struct overdue *overdue = context;
    const struct timespec at = {.tv_sec = (time_t)(overdue->at_ms / 1000),
                                .tv_nsec =
                                    (long)(overdue->at_ms % 1000) * 1000000};
    int rc = 0;

    pthread_mutex_lock(&overdue->lock);
    overdue->runs = true;
    pthread_cond_signal(&overdue->wake);
    while (!overdue->ended && rc == 0)
        rc = pthread_cond_timedwait(&overdue->wake, &overdue->lock, &at);
    overdue->called = !overdue->ended;
    pthread_mutex_unlock(&overdue->lock);
    if (overdue->called)
        overdue->call(overdue->context);
    return NULL;
}

void overdue_begin(struct overdue *overdue, uint64_t at_ms,
                   void (*call)(void *context), void *context)
{
    pthread_condattr_t monotonic;

    *overdue =
        (struct overdue){.at_ms = at_ms, .call = call, .context = context};
    pthread_mutex_init(&overdue->lock, NULL);
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&overdue->wake, &monotonic);
    pthread_condattr_destroy(&monotonic);
    if (pthread_create(&overdue->thread, NULL, sleep_and_call, overdue) != 0)
        return;
    pthread_mutex_lock(&overdue->lock);
    while (!overdue->runs)
        pthread_cond_wait(&overdue->wake, &overdue->lock);
    pthread_mutex_unlock(&overdue->lock);
}

bool overdue_end(struct overdue *overdue)
{
    pthread_mutex_lock(&overdue->lock);
    overdue->ended = true;
    pthread_mutex_unlock(&overdue->lock);
    pthread_cond_signal(&overdue->wake);
    if (overdue->runs)
        pthread_join(overdue->thread, NULL);
    pthread_cond_destroy(&overdue->wake);
    pthread_mutex_destroy(&overdue->lock);
    return overdue->called;
}
