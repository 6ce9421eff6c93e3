#include <string.h>

#include "agents/database/rules/server_version.h"
#include "tests/unit/unit.h"

static void a_version_ends_with_its_numbers(void **state)
{
    char version[SERVER_VERSION_BYTES];

    (void)state;
    server_version_print("MariaDB", "10.11.6-MariaDB-0+deb12u1-log", version);
    assert_string_equal(version, "MariaDB 10.11.6");
}

static void series_are_compared_as_numbers(void **state)
{
    static const char *const rising[][2] = {
        {"MariaDB 10.6.21", "MariaDB 10.11.1"},
        {"MariaDB 10.11.14", "MariaDB 11.8.3"},
        {"MySQL 8.0.33", "MySQL 8.4.2"},
        {"Redis 7.0.15", "Valkey 7.2.5"},
        {"Redis 7.2.11", "Valkey 9.0.3"},
        {"Valkey 8.1.1", "Valkey 9.1.0"},
        {"Valkey 8.1.1", "Redis 7.4.0"}};

    (void)state;
    for (size_t i = 0; i < sizeof rising / sizeof rising[0]; i++) {
        assert_true(server_version_compare(rising[i][0], rising[i][1]) < 0);
        assert_true(server_version_compare(rising[i][1], rising[i][0]) > 0);
        assert_null(server_version_obstacle(rising[i][0], rising[i][1]));
        assert_int_equal(server_version_compare(rising[i][0], ""), 0);
        assert_int_equal(server_version_compare("Other 1.2", rising[i][1]), 0);
    }
    assert_int_equal(server_version_compare("MySQL 8.4.0", "MySQL 8.4.2"), 0);
}

static void some_pairs_are_refused(void **state)
{
    static const char *const pairs[][3] = {
        {"MariaDB 11.8.3", "MariaDB 10.11.14", "older"},
        {"MySQL 8.0.33", "MariaDB 11.8.3", "GTIDs"},
        {"MySQL 8.0.33", "MySQL 9.6.0", "skip"},
        {"MySQL 8.4.2", "MySQL 10.0.0", "skip"},
        {"MySQL 8.4.2", "MySQL 9.6.0", NULL},
        {"MySQL 9.0.1", "MySQL 9.6.0", NULL},
        {"Redis 8.8.0", "Redis 7.0.15", "older"},
        {"Redis 7.4.0", "Valkey 9.1.0", "7.4"},
        {"Valkey 9.0.3", "Redis 8.8.0", "Valkey 9"},
        {"Valkey 9.0.3", "Valkey 8.1.1", "older"},
        {"Valkey 8.1.1", "Redis 7.0.15", "older"},
        {"Valkey 9.1.0", "Valkey 9.0.3", NULL},
        {"Valkey 8.1.1", "Redis 7.2.4", NULL},
        {"", "Redis 7.0.15", NULL}};

    (void)state;
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        const char *why = server_version_obstacle(pairs[i][0], pairs[i][1]);

        if (pairs[i][2] == NULL)
            assert_null(why);
        else
            assert_true(why != NULL && strstr(why, pairs[i][2]) != NULL);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_version_ends_with_its_numbers),
        cmocka_unit_test(series_are_compared_as_numbers),
        cmocka_unit_test(some_pairs_are_refused),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
