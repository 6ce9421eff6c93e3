#include "tools/setup/setup_pooler.h"

#include "tests/unit/unit.h"
#include "tools/output/findings.h"

/* The errors of `setup pgsql --pooler` for a new database, beside one whose pooler has `port`. */
static size_t errors_beside(const char *port)
{
    json_t *cluster =
        json_pack("{sss[{sssss{ssss}}]}", "local", "witness", "resources",
                  "name", "first", "agent", "pgsql", "parameters",
                  "pooler_address", "10.0.0.1", "pooler_port", port);
    json_t *result = json_pack("{ss}", "name", "second");
    const struct setup_wish wish = {
        .agent = "pgsql",
        .parameters = json_object(),
        .additions = json_object(),
        .address = json_pack("{ss}", "ip", "10.0.0.2"),
        /* A witness needs no PgBouncer, so this machine is not examined. */
        .roles = json_pack("{ss}", "witness", "witness"),
        .fast = true,
        .pooler = true};

    setup_pooler_wish(&wish, cluster, NULL, result);
    const size_t errors = findings_count(result, SEVERITY_ERROR);

    json_decref(wish.parameters);
    json_decref(wish.additions);
    json_decref(wish.address);
    json_decref(wish.roles);
    json_decref(result);
    json_decref(cluster);
    return errors;
}

static void a_new_database_cannot_share_the_default_port(void **state)
{
    (void)state;
    assert_int_equal(errors_beside(""), 1);
    assert_int_equal(errors_beside("6432"), 1);
    assert_int_equal(errors_beside("6433"), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_database_cannot_share_the_default_port)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
