#include "agents/database/mysql/server/persisted.h"

#include <stdio.h>
#include <string.h>

#include "tests/unit/unit.h"

#define ENTRY(NAME, VALUE)                                                     \
    "\"" NAME "\": {\"Value\": \"" VALUE "\", \"Metadata\": {\"Host\": \"\", " \
    "\"User\": \"root\", \"Timestamp\": 1}}"
#define FILE_OF(ENTRIES)                                                       \
    "{\"Version\": 2, \"mysql_static_variables\": {" ENTRIES "}}"

#define OURS ENTRY("server_id", "1")
#define THEIRS ENTRY("max_connections", "77")

static bool is_named(const char *name, const void *context)
{
    return strcmp(name, context) == 0;
}

static void expect(const char *before, unsigned removed, const char *after)
{
    char text[1024];

    snprintf(text, sizeof text, "%s", before);
    assert_int_equal(mysql_persisted_remove(text, is_named, "server_id"),
                     removed);
    assert_string_equal(text, after);
}

static void an_entry_is_removed_at_any_place(void **state)
{
    (void)state;
    expect(FILE_OF(OURS), 1, FILE_OF(""));
    expect(FILE_OF(OURS ", " THEIRS), 1, FILE_OF(THEIRS));
    expect(FILE_OF(THEIRS ", " OURS), 1, FILE_OF(THEIRS));
    expect(FILE_OF(THEIRS ", " OURS ", " OURS), 2, FILE_OF(THEIRS));
    expect(FILE_OF(THEIRS ", " OURS ", " THEIRS), 1,
           FILE_OF(THEIRS ", " THEIRS));
}

static void the_first_format_and_line_ends_are_understood(void **state)
{
    (void)state;
    expect("{ \"Version\" : 1 , \"mysql_server\" : { " THEIRS " ,\r\n"
           "\"server_id\" : { \"Value\" : \"1\" }\r\n} }",
           1, "{ \"Version\" : 1 , \"mysql_server\" : { " THEIRS " \r\n} }");
}

static void values_are_only_text(void **state)
{
    const char *text = FILE_OF(ENTRY(
        "init_connect", "\\\"server_id\\\": {}") ", " ENTRY("a", "server_id"));

    (void)state;
    expect(text, 0, text);
    expect(FILE_OF(ENTRY("server_id", "}\\\"}\\\\") ", " THEIRS), 1,
           FILE_OF(THEIRS));
}

static void a_truncated_file_stays(void **state)
{
    char text[sizeof OURS];

    (void)state;
    for (int len = 0; len < (int)strlen(OURS); len++) {
        snprintf(text, sizeof text, "%.*s", len, OURS);
        expect(text, 0, text);
    }
    expect("{\"a\\", 0, "{\"a\\");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_entry_is_removed_at_any_place),
        cmocka_unit_test(the_first_format_and_line_ends_are_understood),
        cmocka_unit_test(values_are_only_text),
        cmocka_unit_test(a_truncated_file_stays)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
