#include "tools/backup/backup_time.h"

#include <string.h>

#include "tests/unit/unit.h"

enum { NOW = 1772366400 }; /* 2026-03-01 12:00:00 UTC */

static void a_time_with_a_zone_becomes_utc(void **state)
{
    static const char *const rows[][2] = {
        {"latest", "latest"},
        {"2026-03-01 12:00:00+00", "2026-03-01 12:00:00+00"},
        {" 2026-03-01 00:10:00.05+05:30 ", "2026-02-28 18:40:00.05+00"},
        {"2026-03-01T01:00:00,123456789-0800", "2026-03-01 09:00:00.123456+00"},
        {"2024-02-29T11:59Z", "2024-02-29 11:59:00+00"},
        {"2026-03-01 11:00:00 UTC", "2026-03-01 11:00:00+00"},
    };
    char target[BACKUP_TIME_BYTES];

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_null(backup_time_parse(rows[i][0], NOW, target));
        assert_string_equal(target, rows[i][1]);
    }
}

static void any_other_time_is_refused_with_its_fault(void **state)
{
    static const char *const rows[][2] = {
        {"2026-03-01 11:00:00", "no time zone"},
        {"2026-03-01 11:00:00.5 ", "no time zone"},
        {"2026-03-01 11:00:00 CST", "an offset"},
        {"2026-03-01 11:00:00 UTC+2", "an offset"},
        {"2026-03-01 11:00:00+99", "an offset"},
        {"2026-03-01 11:00:00+00'", "an offset"},
        {"2026-03-01 12:00:01Z", "future"},
        {"2026-02-29 11:00:00Z", "does not exist"},
        {"2026-02-01 25:00:00Z", "not a date"},
        {"2026-02-01", "not a date"},
        {"yesterday", "not a date"},
        {"", "not a date"},
    };
    char target[BACKUP_TIME_BYTES];

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const char *fault = backup_time_parse(rows[i][0], NOW, target);

        assert_non_null(fault);
        assert_non_null(strstr(fault, rows[i][1]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_time_with_a_zone_becomes_utc),
        cmocka_unit_test(any_other_time_is_refused_with_its_fault),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
