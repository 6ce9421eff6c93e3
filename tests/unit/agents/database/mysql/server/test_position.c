#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/position.h"
#include "tests/unit/unit.h"

static void positions(void **state)
{
    char text[POSITION_TEXT_BYTES], gtid[MYSQL_GTID_BYTES];
    struct position position;

    (void)state;
    /* The server lists them in any order; the position has the newest first. */
    assert_true(
        mysql_position_parse("0-2-1048", "0-1-977,0-2-1048,0-3-12", &position));
    position_print(&position, text);
    assert_string_equal(text, "0-2:1048,0-1:977,0-3:12");
    mysql_position_newest(&position, gtid);
    assert_string_equal(gtid, "0-2-1048");
    mysql_position_state(&position, text);
    assert_string_equal(text, "0-3-12,0-1-977,0-2-1048");
    assert_true(mysql_position_parse("", "", &position));
    assert_int_equal(position.count, 0);
    mysql_position_newest(&position, gtid);
    assert_string_equal(gtid, "");
}

static struct position state_of(const char *gtids)
{
    struct position position;

    assert_true(mysql_position_parse("", gtids, &position));
    return position;
}

static enum position_relation compare_states(const char *a, const char *b)
{
    const struct position first = state_of(a), second = state_of(b);

    return position_compare(&first, &second);
}

static void domains(void **state)
{
    char text[POSITION_TEXT_BYTES];
    struct position position = state_of("10-2-7,2-1-3,2-2-5"),
                    other = state_of("2-1-2,2-3-6");

    (void)state;
    mysql_position_newest(&position, text);
    assert_string_equal(text, "2-2-5,10-2-7");
    assert_int_equal(mysql_position_writes(&position), 12);
    assert_true(mysql_position_merge(&position, &other));
    mysql_position_state(&position, text);
    assert_string_equal(text, "2-1-3,2-2-5,10-2-7,2-3-6");
    assert_int_equal(compare_states("0-1-5,1-1-7", "1-1-7,0-1-5"),
                     POSITION_SAME);
    assert_int_equal(compare_states("0-1-5,1-1-7", "0-1-5"), POSITION_AHEAD);
    assert_int_equal(compare_states("0-1-5,1-1-7", "0-1-5,1-1-8"),
                     POSITION_BEHIND);
    assert_int_equal(compare_states("0-1-5,1-1-7", "0-1-9"), POSITION_DIVERGED);
    assert_int_equal(compare_states("0-1-5,1-1-7", "0-1-9,1-1-6"),
                     POSITION_DIVERGED);
    position = state_of("0-3000000001-9,7-2000000002-1");
    assert_true(mysql_position_is_stray(&position));
}

static void refused(void **state)
{
    struct position position;

    (void)state;
    assert_false(mysql_position_parse(
        "",
        "0-1-1,1-1-1,2-1-1,3-1-1,4-1-1,5-1-1,6-1-1,7-1-1,8-1-1,9-1-1,10-1-1,"
        "11-1-1,12-1-1",
        &position));
    assert_false(mysql_position_parse("0-1", "", &position));
    assert_false(mysql_position_parse("0-1-5", "0-1-5;0-2-6", &position));
}

#define A "3e11fa47-71ca-11e1-9e33-c80aa9429562"
#define A_TERMS "3e11fa47-71ca-f1e1-9e33-c80aa9429562"
#define B "9c2b1f00-71ca-11e1-9e33-c80aa9429562"
#define B_TERMS "9c2b1f00-71ca-f1e1-9e33-c80aa9429562"

#define X "a0000000-71ca-11e1-9e33-c80aa9429562"
#define X_TERMS "a0000000-71ca-f1e1-9e33-c80aa9429562"
#define IMPORT "686f7477-6172-f001-0000-00000000000a"
/* B is the primary. */
#define SERVING(writes) B ":1-" #writes ",\n" B_TERMS ":1"

static struct position set_of(const char *set)
{
    char text[POSITION_TEXT_BYTES];
    struct position position;

    assert_true(mysql_gtid_set_position(set, &position));
    assert_in_range(position.count, 0, POSITION_FULL);
    position_print(&position, text);
    assert_true(position_parse(text, &position));
    return position;
}

static enum position_relation compare_sets(const char *a, const char *b)
{
    const struct position first = set_of(a), second = set_of(b);

    return position_compare(&first, &second);
}

/* The second column is what an agent without whole sets reports. */
static void sets_of_older_agents(void **state)
{
    static const char *const cases[][2] = {
        {"", "-"},
        {A ":1-5", A ":5"},
        /* No write since the promotion. */
        {A_TERMS ":1", "-"},
        /* The last one promoted is the newest, whatever the order. */
        {A ":1-5,\n" A_TERMS ":1:3,\n" B ":1-90,\n" B_TERMS ":2",
         A ":5," B ":90"},
        {A ":1-5,\n" A_TERMS ":1:3,\n" B ":1-90,\n" B_TERMS ":2:4",
         B ":90," A ":5"},
        /* Data from before the first promotion are the oldest. */
        {A ":1-5,\n" SERVING(90), B ":90," A ":5"},
        {A ":1-5,\n" B ":1-90", "set-344a3eaf22a2d5b4:2"}};
    struct position position, older;

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        position = set_of(cases[i][0]);
        assert_true(position_parse(cases[i][1], &older));
        assert_int_equal(position_compare(&position, &older), POSITION_SAME);
        for (size_t k = 0; k < older.count; k++) {
            assert_string_equal(position.parts[k].author,
                                older.parts[k].author);
            assert_int_equal(position.parts[k].last, older.parts[k].last);
        }
    }
}

static void sets_are_compared_whole(void **state)
{
    static const struct {
        const char *a, *b;
        enum position_relation relation;
    } cases[] = {
        /* Before the first promotion. */
        {A ":1-5,\n" B ":1-90", A ":1-5," B ":1-90", POSITION_SAME},
        {A ":1-5,\n" B ":1-90", A ":1-5,\n" B ":1-91", POSITION_BEHIND},
        {A ":1-5", A ":1-5,\n" B ":1", POSITION_BEHIND},
        {A ":1-5,\n" B ":1", A ":1-90", POSITION_DIVERGED},
        {A ":1-5:7", A ":1-5:7", POSITION_SAME},
        {A ":1-5:12", A ":1-9", POSITION_DIVERGED},
        {A ":5-90", A ":1-7", POSITION_DIVERGED},
        {A ":1-5:t:1", A ":1-5", POSITION_AHEAD},
        {A ":1-5:t:1", A ":1-5:u:1-2", POSITION_DIVERGED},
        /* The primary logs writes under other UUIDs, and with tags. */
        {SERVING(9) ",\n" X ":1", SERVING(9), POSITION_AHEAD},
        {SERVING(9) ",\n" X ":3:7", SERVING(9) ",\n" X ":3", POSITION_AHEAD},
        {B ":1-9:t:1-2,\n" B_TERMS ":1", B ":1-9:t:1,\n" B_TERMS ":1",
         POSITION_AHEAD},
        {SERVING(9) ",\n" X ":1", SERVING(90), POSITION_DIVERGED},
        /* A dump of another cluster brings a later term. */
        {SERVING(9) ",\n" X ":1-5,\n" X_TERMS ":57",
         SERVING(8) ",\n" X ":1-5,\n" X_TERMS ":57", POSITION_AHEAD},
        {IMPORT ":2,\n" SERVING(9), SERVING(9), POSITION_AHEAD},
        {IMPORT ":1,\n" SERVING(9), IMPORT ":1-2,\n" SERVING(9),
         POSITION_BEHIND},
        {IMPORT ":2,\n" SERVING(9), SERVING(10), POSITION_DIVERGED}};

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        if (compare_sets(cases[i].a, cases[i].b) != cases[i].relation)
            fail_msg("%s and %s", cases[i].a, cases[i].b);
    }
}

/* 100 old servers, of which the last one has `last` writes; then `more`. */
static const char *long_set(char *text, size_t size, int last, const char *more)
{
    size_t len = 0;

    for (int i = 100; i < 200; i++)
        len += (size_t)snprintf(text + len, size - len,
                                "%s00000%d-71ca-11e1-9e33-c80aa9429562:1-%d",
                                len > 0 ? ",\n" : "", i, i == 199 ? last : 5);
    snprintf(text + len, size - len, "%s", more);
    return text;
}

static void sets_too_long_for_a_position(void **state)
{
    char a[8192], b[8192], mark[MYSQL_GTID_SET_MARK_BYTES], more[512];

    (void)state;
    long_set(a, sizeof a, 5, "");
    assert_int_equal(compare_sets(a, a), POSITION_SAME);
    assert_int_equal(compare_sets(a, long_set(b, sizeof b, 4, ",\n" X ":1-9")),
                     POSITION_DIVERGED);
    /* The first term continues it, whatever is added. */
    assert_true(mysql_gtid_set_origin_mark(a, mark));
    snprintf(more, sizeof more, ",\n%s,\n" SERVING(9) ",\n" X ":1-9", mark);
    assert_int_equal(compare_sets(a, long_set(b, sizeof b, 5, more)),
                     POSITION_BEHIND);
    assert_false(mysql_gtid_set_origin_mark(b, mark));
    /* A write of an author that is not listed counts. */
    assert_int_equal(compare_sets(long_set(a, sizeof a, 6, more), b),
                     POSITION_AHEAD);
}

static void imports(void **state)
{
    char mark[MYSQL_GTID_SET_MARK_BYTES];

    (void)state;
    mysql_gtid_set_import_mark(B, 2, mark);
    assert_true(mysql_gtid_set_has_unpromoted(X ":1", SERVING(9) ",\n" X ":1"));
    assert_false(mysql_gtid_set_has_unpromoted(SERVING(9), SERVING(9)));
    assert_false(mysql_gtid_set_is_foreign("", SERVING(9)));
    assert_false(mysql_gtid_set_is_foreign(mark, SERVING(9)));
    assert_false(mysql_gtid_set_is_foreign(B ":8-9", SERVING(9)));
    assert_true(mysql_gtid_set_is_foreign(X ":1", SERVING(9) ",\n" X ":1"));
    assert_true(mysql_gtid_set_is_foreign(X ":1,\n" X_TERMS ":5",
                                          X ":1,\n" X_TERMS ":5"));
}

static void sets_refused(void **state)
{
    static const char *const cases[] = {A,        A ":", A ":1-",
                                        A ":1:x", "1:2", A ":1;" B ":1"};
    struct position position;

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        assert_false(mysql_gtid_set_position(cases[i], &position));
}

static void writes_of_standbys(void **state)
{
    struct position position;

    (void)state;
    assert_true(mysql_position_parse("0-2000000002-9", "0-3-8", &position));
    assert_true(mysql_position_is_stray(&position));
    assert_true(mysql_position_parse("0-3-10", "0-2000000002-9", &position));
    assert_false(mysql_position_is_stray(&position));
    assert_true(mysql_position_parse("0-3000000004-9", "", &position));
    assert_false(mysql_position_is_stray(&position));
    /* A standby whose node id is 192.168.0.1 without its highest bit. */
    assert_true(mysql_position_parse("0-3084751873-9", "", &position));
    assert_true(mysql_position_is_stray(&position));
    /* A connection from before a promotion by an earlier version of the agent. */
    assert_true(mysql_position_parse("0-1000000002-9", "0-3-8", &position));
    assert_false(mysql_position_is_stray(&position));
    assert_true(mysql_position_parse("", "", &position));
    assert_false(mysql_position_is_stray(&position));
    assert_int_equal(mysql_gtid_set_highest(A ":1-5:7,\n" B ":1", A), 7);
    assert_int_equal(mysql_gtid_set_highest(A ":1-5", B), 0);
    assert_int_equal(mysql_gtid_set_tagged(A ":1-5:t:1-2:u:7", A), 3);
}

/* Author N has written up to number 10 * N. */
static void print_terms(char text[POSITION_TEXT_BYTES], int count,
                        const char *rest)
{
    for (int i = 1; i <= count; i++)
        text += sprintf(text, "0-%d-%d,", i, 10 * i);
    sprintf(text, "%s", rest);
}

static bool precedes(const char *gtids, const struct position *later)
{
    const struct position position = state_of(gtids);

    return mysql_position_precedes(&position, later);
}

static void fork_is_found_among_many_authors(void **state)
{
    char own[POSITION_TEXT_BYTES], theirs[POSITION_TEXT_BYTES],
        gtid[MYSQL_GTID_BYTES];
    struct position shared;

    (void)state;
    print_terms(own, 19, "0-20-203,0-99-207,1-1-4,2-1-1");
    print_terms(theirs, 40, "1-1-6");
    assert_true(mysql_position_share(own, theirs, &shared));
    mysql_position_newest(&shared, gtid);
    assert_string_equal(gtid, "0-20-200,1-1-4");
    assert_true(precedes("", &shared));
    assert_true(precedes("0-1-5", &shared));
    assert_true(precedes("0-20-200,1-1-4", &shared));
    assert_false(precedes("0-20-201,1-1-4", &shared));
    assert_false(precedes("0-1-5,2-1-1", &shared));
    assert_false(mysql_position_share(own, "0-1", &shared));
}

static const char *shared_head(const char *own, const char *theirs)
{
    static char gtid[MYSQL_GTID_BYTES];
    struct position shared;

    assert_true(mysql_position_share(own, theirs, &shared));
    mysql_position_newest(&shared, gtid);
    return gtid;
}

static void another_database_shares_nothing(void **state)
{
    char theirs[POSITION_TEXT_BYTES];

    (void)state;
    print_terms(theirs, 9, "1-1-6");
    assert_string_equal(shared_head("0-1-3,0-2-5,0-3-8,0-4-9", theirs), "");
    /* A clone that has had terms of its own. */
    assert_string_equal(
        shared_head("0-1-10,0-2-20,0-3-21,0-4-22,0-5-23,0-6-24,1-1-6", theirs),
        "0-2-20,1-1-6");
    /* Copies during which a term has ended. */
    assert_string_equal(shared_head("0-1-5,0-2-15,0-3-25", theirs), "0-3-25");
    assert_string_equal(
        shared_head("0-1-5,0-2-15,0-3-25,0-4-40,0-5-45", theirs), "0-5-45");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(positions),
        cmocka_unit_test(refused),
        cmocka_unit_test(domains),
        cmocka_unit_test(fork_is_found_among_many_authors),
        cmocka_unit_test(another_database_shares_nothing),
        cmocka_unit_test(sets_of_older_agents),
        cmocka_unit_test(sets_are_compared_whole),
        cmocka_unit_test(sets_too_long_for_a_position),
        cmocka_unit_test(imports),
        cmocka_unit_test(sets_refused),
        cmocka_unit_test(writes_of_standbys),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
