#include "agents/database/order/config_caution.h"
#include "tests/unit/unit.h"

static const struct config_caution table[] = {
    {.names = "@(one|other)_limit",
     .when = "<",
     .text = "fails",
     .unlimited = "-1"},
    {.names = "timeout",
     .when = "<1000",
     .text = "fails",
     .unlimited = "0",
     .fallback = "500"},
    {.names = "delay", .when = ">10", .text = "fails"},
    {.names = "checks", .when = CONFIG_CAUTION_OFF, .text = "fails"},
    {.names = "zone", .when = "*", .text = "fails"},
    {.names = "networks", .when = "?*", .text = "fails"},
    {0}};

static bool warns(const char *name, const char *old, const char *new)
{
    struct buf lines = {0};

    config_caution_judge(table, name, old, new, &lines);
    const bool does = lines.len > 0;

    buf_free(&lines);
    return does;
}

static void a_number_counts_in_one_direction(void **state)
{
    (void)state;
    assert_true(warns("other_limit", "10", "9"));
    assert_false(warns("other_limit", "10", "10"));
    assert_false(warns("other_limit", "9", "10"));
    assert_true(warns("one_limit", "-1", "10"));
    assert_false(warns("one_limit", "10", "-1"));
    assert_false(warns("one_limit", "-1", "-1"));
    assert_false(warns("one_limit", "10%", "-1"));
    assert_false(warns("third_limit", "10", "9"));
}

static void a_bound_must_be_passed(void **state)
{
    (void)state;
    assert_true(warns("timeout", "0", "999"));
    assert_false(warns("timeout", "0", "1000"));
    assert_false(warns("timeout", "10", "999"));
    assert_true(warns("delay", "0", "10.5"));
    assert_false(warns("delay", "0", "10"));
    assert_false(warns("delay", "30", "20"));
}

static void a_default_that_is_not_read_comes_from_the_row(void **state)
{
    (void)state;
    assert_true(warns("timeout", "2000", NULL));
    assert_false(warns("timeout", NULL, "600"));
    assert_true(warns("one_limit", NULL, "10"));
    assert_false(warns("one_limit", "10", NULL));
}

static void a_word_counts_when_it_is_new(void **state)
{
    (void)state;
    assert_true(warns("checks", "on", "FALSE"));
    assert_false(warns("checks", "OFF", "FALSE"));
    assert_false(warns("checks", "off", "on"));
    assert_true(warns("zone", "UTC", "CET"));
    assert_true(warns("zone", "UTC", NULL));
    assert_false(warns("zone", "UTC", "utc"));
    assert_true(warns("networks", "10.0.0.1", "*"));
    assert_false(warns("networks", "10.0.0.1", "10.0.0.1"));
    assert_false(warns("networks", "10.0.0.1", ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_number_counts_in_one_direction),
        cmocka_unit_test(a_bound_must_be_passed),
        cmocka_unit_test(a_default_that_is_not_read_comes_from_the_row),
        cmocka_unit_test(a_word_counts_when_it_is_new),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
