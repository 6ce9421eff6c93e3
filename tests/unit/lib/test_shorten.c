#include "lib/shorten.h"

#include <stdio.h>
#include <string.h>

#include "tests/unit/unit.h"

#define FULL                                                                   \
    "cannot write the settings of the server before its next start, so the "   \
    "old ones stay: No space left on device"

static const char *cut(const char *whole, size_t limit)
{
    static char text[256];

    snprintf(text, sizeof text, "%s", whole);
    return shorten(text, limit);
}

static void a_message_is_cut_between_words(void **state)
{
    (void)state;
    assert_string_equal(cut("one two three four", 18), "one two three four");
    assert_string_equal(cut("one two three four", 17), "one two three ...");
    assert_string_equal(cut("one two three four", 16), "one two three...");
    assert_string_equal(cut("one two three four", 15), "one two ...");
    assert_string_equal(cut("a \u20ac\u20ac\u20ac\u20ac", 12),
                        "a \u20ac\u20ac...");
}

static void the_cause_at_its_end_stays(void **state)
{
    (void)state;
    assert_string_equal(cut(FULL, 80), "cannot write the settings of the "
                                       "server before its ...: No space left "
                                       "on device");
}

static void every_limit_is_kept(void **state)
{
    (void)state;
    for (size_t limit = 0; limit <= sizeof FULL; limit++)
        assert_true(strlen(cut(FULL, limit)) <= limit);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_is_cut_between_words),
        cmocka_unit_test(the_cause_at_its_end_stays),
        cmocka_unit_test(every_limit_is_kept),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
