/* agents/database/pgsql/server/position: lineages of PostgreSQL servers. */
#include "agents/database/pgsql/server/position.h"

#include <stdio.h>
#include <string.h>

#include "tests/unit/unit.h"

#define ORIGIN "9f3c000000000001"

static const char *print(unsigned timeline, uint64_t lsn, const char *text)
{
    static char printed[POSITION_TEXT_BYTES];
    struct position position = {0};

    if (!pgsql_position_parse(ORIGIN, timeline, lsn, text, &position))
        return "malformed";
    position_print(&position, printed);
    return printed;
}

static void the_first_timeline_has_no_file(void **state)
{
    (void)state;
    assert_string_equal(print(1, 100, ""), ORIGIN "-1-0:100");
}

static void a_timeline_is_known_by_its_promotion(void **state)
{
    (void)state;
    assert_string_equal(print(3, 100,
                              "# hotwarm 5\n\n1\t0/10\tno recovery target\n"
                              "# hotwarm 6\n# hotwarm 7\n\n2\t1/20\tx\n"),
                        ORIGIN "-3-t7:100," ORIGIN "-2-t5:4294967328," ORIGIN
                               "-1-0:16");
}

static void a_manual_promotion_is_known_by_its_switch_point(void **state)
{
    (void)state;
    assert_string_equal(print(2, 100, "1\t0/1F\tx\n# hotwarm 9\n"),
                        ORIGIN "-2-1F:100," ORIGIN "-1-0:31");
}

/* The comment stays in the file of the old timeline, from which a restore goes on. */
static void a_restore_to_an_earlier_point_is_no_promotion(void **state)
{
    char comment[PGSQL_POSITION_COMMENT_BYTES], text[128];
    struct position position = {0};

    (void)state;
    pgsql_position_comment(4, 0x20, comment);
    snprintf(text, sizeof text, "%s1\t0/20\tx\n", comment);
    assert_true(pgsql_position_parse(ORIGIN, 2, 50, text, &position));
    assert_true(pgsql_position_is_promotion(&position, 0));
    assert_false(pgsql_position_is_promotion(&position, 1));
    assert_false(pgsql_position_is_promotion(&position, 2));
    snprintf(text, sizeof text, "%s1\t0/1F\tx\n", comment);
    assert_true(pgsql_position_parse(ORIGIN, 2, 50, text, &position));
    assert_false(pgsql_position_is_promotion(&position, 0));
}

static void a_malformed_history_is_refused(void **state)
{
    (void)state;
    assert_string_equal(print(2, 100, ""), "malformed");
    assert_string_equal(print(2, 100, "# hotwarm 1\n"), "malformed");
    assert_string_equal(print(2, 100, "one\t0/1F\tx\n"), "malformed");
    assert_string_equal(print(2, 100, "2\t0/1F\tx\n"), "malformed");
    assert_string_equal(print(4, 100, "2\t0/1F\tx\n2\t0/2F\tx\n"), "malformed");
}

/* Both took the number 3, after the same write. */
static void the_same_number_twice_is_two_histories(void **state)
{
    struct position one = {0}, other = {0};

    (void)state;
    assert_true(
        pgsql_position_parse(ORIGIN, 2, 50, "# hotwarm 1\n1\t0/10\tx\n", &one));
    assert_true(pgsql_position_parse(ORIGIN, 2, 50, "# hotwarm 2\n1\t0/10\tx\n",
                                     &other));
    assert_int_equal(position_compare(&one, &other), POSITION_DIVERGED);
}

static struct pgsql_position_fork fork_of(unsigned timeline, const char *old,
                                          const char *now)
{
    struct position one = {0}, other = {0};
    struct pgsql_position_fork fork;

    assert_true(pgsql_position_parse(ORIGIN, timeline, 50, old, &one));
    assert_true(pgsql_position_parse(ORIGIN, 3, UINT64_MAX, now, &other));
    if (!pgsql_position_fork(&one, &other, &fork))
        fork.lsn = UINT64_MAX;
    return fork;
}

static void the_fork_of_diverged_data_is_found(void **state)
{
    static const char now[] =
        "# hotwarm 1\n1\t0/10\tx\n# hotwarm 2\n2\t0/20\tx\n";

    (void)state;
    struct pgsql_position_fork fork =
        fork_of(2, "# hotwarm 1\n1\t0/10\tx\n", now);
    assert_int_equal(fork.timeline, 2);
    assert_int_equal(fork.lsn, 0x20);
    /* It is behind, and has nothing of its own. */
    assert_int_equal(fork_of(3, now, now).lsn, UINT64_MAX);
    /* Another promotion began its timeline. */
    assert_int_equal(fork_of(2, "# hotwarm 9\n1\t0/10\tx\n", now).timeline, 0);
}

/* Timeline N was begun in term N, and ends at 16 * N. */
static void print_history(char *text, unsigned timeline)
{
    text[0] = '\0';
    for (unsigned i = 1; i < timeline; i++)
        text += sprintf(text, "# hotwarm %u\n%u\t0/%X0\tx\n", i + 1, i, i);
}

static bool is_in_history(const char *position, unsigned timeline)
{
    struct position own;
    char text[2048];

    print_history(text, timeline);
    assert_true(position_parse(position, &own));
    return pgsql_position_is_in_history(&own, timeline, 1000, text);
}

static void a_history_reaches_further_back_than_a_position(void **state)
{
    (void)state;
    assert_true(is_in_history(ORIGIN "-1-0:16", 40));
    assert_true(is_in_history(ORIGIN "-3-t3:48", 40));
    assert_false(is_in_history(ORIGIN "-3-t3:49", 40));
    assert_false(is_in_history(ORIGIN "-3-t4:48", 40));
    assert_true(is_in_history(ORIGIN "-40-t64:1000", 64));
    assert_false(is_in_history(ORIGIN "-40-t64:1001", 64));
    assert_false(is_in_history(ORIGIN "-40-t64:1", 3));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_first_timeline_has_no_file),
        cmocka_unit_test(a_timeline_is_known_by_its_promotion),
        cmocka_unit_test(a_manual_promotion_is_known_by_its_switch_point),
        cmocka_unit_test(a_restore_to_an_earlier_point_is_no_promotion),
        cmocka_unit_test(a_malformed_history_is_refused),
        cmocka_unit_test(the_same_number_twice_is_two_histories),
        cmocka_unit_test(the_fork_of_diverged_data_is_found),
        cmocka_unit_test(a_history_reaches_further_back_than_a_position),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
