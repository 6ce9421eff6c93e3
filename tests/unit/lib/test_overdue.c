#include <errno.h>
#include <poll.h>
#include <stdatomic.h>

#include "lib/now.h"
#include "lib/overdue.h"
#include "tests/unit/unit.h"

enum { SLOW_START_MS = 100, HOUR_MS = 3600000 };

/* NOLINTNEXTLINE(bugprone-reserved-identifier): the linker chooses these names */
typeof(pthread_create) __real_pthread_create, __wrap_pthread_create;

static void *(*routine)(void *);
static atomic_bool started;
static int refusal;

static void *start_slowly(void *context)
{
    poll(NULL, 0, SLOW_START_MS);
    started = true;
    return routine(context);
}

int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes,
                          void *(*start)(void *), void *context)
{
    routine = start;
    started = false;
    if (refusal != 0)
        return refusal;
    return __real_pthread_create(thread, attributes, start_slowly, context);
}

static void count_call(void *calls)
{
    ++*(int *)calls;
}

static void the_thread_has_started_before_the_caller_can_fork(void **state)
{
    struct overdue overdue;
    int calls = 0;

    (void)state;
    refusal = 0;
    overdue_begin(&overdue, now_ms() + HOUR_MS, count_call, &calls);
    bool had_started = started;
    assert_false(overdue_end(&overdue));
    assert_true(had_started);
    assert_int_equal(calls, 0);
}

static void without_a_thread_there_is_no_wait_and_no_call(void **state)
{
    struct overdue overdue;
    int calls = 0;

    (void)state;
    refusal = EAGAIN;
    overdue_begin(&overdue, 0, count_call, &calls);
    assert_false(overdue_end(&overdue));
    assert_int_equal(calls, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_thread_has_started_before_the_caller_can_fork),
        cmocka_unit_test(without_a_thread_there_is_no_wait_and_no_call),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
