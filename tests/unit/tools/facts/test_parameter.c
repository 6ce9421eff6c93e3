#include "tools/facts/parameter.h"

#include "tests/unit/unit.h"

static json_t *resource(const char *agent, const char *name, const char *value)
{
    return json_pack("{sss{ss}}", "agent", agent, "parameters", name, value);
}

static void an_unset_or_empty_parameter_has_the_agents_default(void **state)
{
    json_t *database = resource("pgsql", "pooler_port", "");

    (void)state;
    assert_string_equal(parameter_text(database, "pooler_port"), "6432");
    assert_int_equal(parameter_number(database, "failover_timeout"), 400);
    assert_string_equal(parameter_default("mysql", "copy_port"), "4444");
    json_decref(database);
}

static void a_value_is_read_with_its_unit(void **state)
{
    json_t *database = resource("redis", "failover_timeout", "2s");

    (void)state;
    assert_string_equal(parameter_text(database, "failover_timeout"), "2s");
    assert_int_equal(parameter_number(database, "failover_timeout"), 2000);
    json_decref(database);
}

static void a_bad_number_counts_as_the_default(void **state)
{
    json_t *database = resource("mysql", "failover_timeout", "soon");

    (void)state;
    assert_int_equal(parameter_number(database, "failover_timeout"), 400);
    json_decref(database);
}

static void another_agents_parameter_has_no_value(void **state)
{
    json_t *address = resource("vip", "ip", "10.0.0.1");

    (void)state;
    assert_string_equal(parameter_text(address, "pgport"), "");
    assert_int_equal(parameter_number(address, "pgport"), 0);
    assert_int_equal(parameter_number(NULL, "pgport"), 0);
    json_decref(address);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_unset_or_empty_parameter_has_the_agents_default),
        cmocka_unit_test(a_value_is_read_with_its_unit),
        cmocka_unit_test(a_bad_number_counts_as_the_default),
        cmocka_unit_test(another_agents_parameter_has_no_value)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
