/* The lists of nofailover, nosync and delayed. */
#include "agents/database/rules/node_list.h"
#include "tests/unit/unit.h"

static void only_whole_names_match(void **state)
{
    (void)state;
    assert_true(node_list_has("node1", "node1"));
    assert_true(node_list_has(" a,, NODE1 b", "node1"));
    assert_true(node_list_has("a,b", "b"));
    assert_false(node_list_has("node10 xnode1 node", "node1"));
    assert_false(node_list_has(" , ", ""));
    assert_false(node_list_has("", "a"));
    assert_false(node_list_has(NULL, "a"));
}

static void other_separators_are_refused(void **state)
{
    (void)state;
    assert_true(node_list_is_list("db-1.example.org, db_2 fd00::1"));
    assert_false(node_list_is_list("a;b"));
    assert_false(node_list_is_list("a\tb"));
    assert_false(node_list_is_list("node*"));
}

static void delays_need_a_name_and_a_unit(void **state)
{
    static const char *const wrong[] = {
        "a",         "a=",    "=1h",   "1h",
        "a=60",      "a=0s",  "a=-1s", "a=1.5h",
        "a=1 h",     "a=25d", "a=1ms", "a=1h=2",
        "a=1h A=2h", "a:1h",  "a;=1h", "a=18446744073709551617s"};
    const char *list = " a=90s,B=2min c=24d";

    (void)state;
    assert_true(node_list_are_delays(list) && node_list_are_delays(""));
    assert_true(node_list_has(list, "a") && !node_list_has(list, "90s"));
    assert_int_equal(node_list_delay_s(list, "b"), 120);
    assert_int_equal(node_list_delay_s(list, "c"), 24 * 86400);
    assert_int_equal(node_list_delay_s(list, "d"), 0);
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
        assert_false(node_list_are_delays(wrong[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_whole_names_match),
        cmocka_unit_test(other_separators_are_refused),
        cmocka_unit_test(delays_need_a_name_and_a_unit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
