#include "agents/database/rules/override.h"

#include <string.h>

#include "agents/database/rules/decision.h"
#include "agents/database/rules/site.h"
#include "tests/unit/unit.h"

#define HEAD "format 1\nterm 4\nprimary a\nacks 1\nbase 3:10\n"
#define SERVING HEAD "node a 4 - 3:10\nnode b 4 member 3:10\n"
#define CLOSED                                                                 \
    HEAD "node a 4 closed 4:50,3:10\nnode b 4 member,closed 4:20,3:10\n"
#define RESTORED "node c 4 closed,apart 9:40,4:30,3:10\n\nforeign c 1\n"

static struct record record;

static void given(const char *text)
{
    assert_int_equal(record_parse(text, &record), 0);
}

static void is_still(const char *text)
{
    static char before[RECORD_TEXT_BYTES], after[RECORD_TEXT_BYTES];

    record_print(&record, after);
    given(text);
    record_print(&record, before);
    assert_string_equal(before, after);
}

static void adopt_refuses(const char *text, const char *node, bool stopped,
                          enum override_result result)
{
    given(text);
    assert_int_equal(override_adopt(&record, node, stopped), result);
    is_still(text);
}

static void reinit_refuses(const char *text, const char *node,
                           enum override_result result)
{
    given(text);
    assert_int_equal(override_reinit(&record, node), result);
    is_still(text);
}

/* What the agent does if Pacemaker promotes that node. */
static enum verdict promoted(const char *node)
{
    static struct decision decision;
    const struct record_node *own = record_get(&record, node);
    struct provenance_data data = {.position = own->position,
                                   .empty = own->empty};

    decision_report(&record, node, &data);
    decision_promote(&record, node,
                     &(struct decision_policy){.acks = 1, .expected = 3},
                     &decision);
    return decision.verdict;
}

static void test_a_refused_adoption_changes_nothing(void **state)
{
    (void)state;
    adopt_refuses(SERVING RESTORED, "c", false, OVERRIDE_SERVING);
    adopt_refuses(SERVING, "b", true, OVERRIDE_UNREPORTED);
    adopt_refuses(CLOSED, "c", true, OVERRIDE_UNREPORTED);
    adopt_refuses(CLOSED "node c 4 closed -\ncopies c 4\n", "c", true,
                  OVERRIDE_NO_DATA);
}

static void test_adoption_makes_a_first_copy_begin_again(void **state)
{
    (void)state;
    for (int unlogged = 0; unlogged < 2; unlogged++) {
        given(CLOSED "node c 4 closed,blank -\ncopies c 4\ncopy c - begun\n");
        record.unlogged = unlogged;
        assert_int_equal(override_adopt(&record, "b", true), OVERRIDE_DONE);
        assert_int_equal(record_get(&record, "c")->copies, unlogged ? 5 : 0);
        assert_string_equal(record_get(&record, "c")->ticket, "");
        assert_int_equal(override_adopt(&record, "b", true), OVERRIDE_DONE);
        assert_int_equal(record_get(&record, "c")->copies, unlogged ? 6 : 0);
    }
}

static void test_adoption_replaces_only_what_is_not_an_older_state(void **state)
{
    (void)state;
    given(CLOSED RESTORED);
    assert_int_equal(override_adopt(&record, "c", false), OVERRIDE_DONE);
    assert_true(record_get(&record, "a")->copies > 0);
    assert_int_equal(record_get(&record, "b")->copies, 0);
    assert_int_equal(record_get(&record, "c")->copies, 0);
    assert_false(record_get(&record, "c")->foreign);
    assert_int_equal(promoted("c"), VERDICT_GO);
}

static void test_after_adoption_other_nodes_open_only_with_these_data(
    void **state)
{
    (void)state;
    given(CLOSED RESTORED);
    assert_int_equal(override_adopt(&record, "c", false), OVERRIDE_DONE);
    assert_int_not_equal(promoted("a"), VERDICT_GO);
    assert_int_not_equal(promoted("b"), VERDICT_GO);
}

static bool replaces_b(const char *text, const char *adopted)
{
    static struct record old;

    given(text);
    old = record;
    assert_int_equal(override_adopt(&record, adopted, true), OVERRIDE_DONE);
    override_distrust_log(&record, &old);
    assert_int_equal(record.unlogged, record_get(&record, "b")->copies > 0);
    assert_int_equal(promoted(adopted), VERDICT_GO);
    return record.unlogged;
}

#define OLDER HEAD "node b 4 member,closed 4:50\n"
#define WITH_OWN " 4 closed,apart 4:50,9:1,&1:51\n"

static void test_older_nodes_cannot_repeat_a_standbys_write(void **state)
{
    (void)state;
    assert_true(replaces_b(
        OLDER "node a 4 closed 4:50\nnode c 4 closed,apart 9:51,4:50\n", "c"));
    assert_true(replaces_b(
        OLDER "node a 4 closed 4:50\nnode c" WITH_OWN "\nforeign c 0\n", "c"));
    assert_false(replaces_b(OLDER "node a" WITH_OWN "\nforeign a 1\n", "a"));
}

static void test_an_adopted_standby_outlasts_a_failed_promotion(void **state)
{
    static struct decision decision;
    static const char text[] =
        "format 1\nterm 6\nprimary c\nbase 9:51,4:50\nnode b 4 closed,apart "
        "4:50\ncopies b 6\nnode c 6 closed 9:51,4:50\n\nunlogged 6\n";

    (void)state;
    assert_true(replaces_b(text, "c"));
    given(text);
    record_find(&record, "c")->truncated = true;
    decision_promote(&record, "c", &(struct decision_policy){.acks = 1},
                     &decision);
    assert_int_equal(decision.verdict, VERDICT_GO);
}

static void adopt_at_site(enum site_role role, const char *text,
                          const char *adopted)
{
    static struct record old;

    given(text);
    record.site = (struct record_site){.role = role, .epoch = 2};
    old = record;
    assert_int_equal(override_adopt(&record, adopted, true), OVERRIDE_DONE);
    override_distrust_log(&record, &old);
}

static void test_a_relay_that_was_written_to_counts_as_a_standby(void **state)
{
    (void)state;
    adopt_at_site(SITE_TAKING, OLDER "node a 4 closed,apart 9:51,4:50\n", "a");
    assert_true(record.unlogged);
    assert_int_not_equal(record_get(&record, "b")->copies, 0);
    adopt_at_site(SITE_TAKING, OLDER "node a 4 closed 4:50\n", "a");
    assert_false(record.unlogged);
    assert_int_equal(record_get(&record, "b")->copies, 0);
}

/* It may be promoted again before its relay has been copied. */
static void test_a_site_that_follows_keeps_an_unopened_adoption(void **state)
{
    (void)state;
    adopt_at_site(
        SITE_DEPOSED,
        OLDER "node a 4 closed 4:50\nnode c 4 closed,apart 9:51,4:50\n", "c");
    assert_int_equal(site_order(&record, SITE_ORDER_FOLLOW, NULL, 0),
                     SITE_DONE);
    assert_int_equal(site_order(&record, SITE_ORDER_PROMOTE, NULL, 0),
                     SITE_DONE);
    assert_true(record.unlogged);
}

static void test_a_kept_trial_keeps_its_adoption(void **state)
{
    (void)state;
    adopt_at_site(
        SITE_TRIAL,
        OLDER "node a 4 closed 4:50\nnode c 4 closed,apart 9:51,4:50\n", "c");
    assert_int_equal(site_order(&record, SITE_ORDER_PROMOTE, NULL, 0),
                     SITE_DONE);
    assert_true(record.unlogged);
}

static void test_a_stopped_primary_does_not_prevent_adoption(void **state)
{
    (void)state;
    given(SERVING RESTORED);
    assert_int_equal(override_adopt(&record, "c", true), OVERRIDE_DONE);
    assert_int_equal(promoted("c"), VERDICT_GO);
}

static void test_adoption_opens_a_new_database_without_all_nodes(void **state)
{
    (void)state;
    given("format 1\nnode a 0 closed,blank -\nnode b 0 closed,blank -\n");
    assert_int_equal(promoted("a"), VERDICT_WAIT);
    assert_int_equal(override_adopt(&record, "a", false), OVERRIDE_DONE);
    assert_int_equal(promoted("a"), VERDICT_GO);
}

static void test_a_refused_reinit_changes_nothing(void **state)
{
    (void)state;
    reinit_refuses(SERVING, "a", OVERRIDE_SERVING);
    reinit_refuses(SERVING, "c", OVERRIDE_UNREPORTED);
    reinit_refuses(HEAD "node a 4 closed 4:50\n" RESTORED, "a",
                   OVERRIDE_NO_SOURCE);
    reinit_refuses("format 1\nnode a 0 closed 1:5\nnode b 0 closed 2:5\n", "a",
                   OVERRIDE_NO_SOURCE);
}

static void test_reinit_makes_that_node_alone_take_a_copy(void **state)
{
    static struct decision decision;

    (void)state;
    given(SERVING RESTORED);
    assert_int_equal(override_reinit(&record, "c"), OVERRIDE_DONE);
    assert_false(record_get(&record, "c")->foreign);
    assert_int_equal(record_get(&record, "b")->copies, 0);
    decision_join(&record, "c", &record_get(&record, "c")->position,
                  POSITION_BEHIND, &decision);
    assert_int_equal(decision.verdict, VERDICT_REBUILD);
}

static void test_reinit_copies_only_a_relay_that_is_alone(void **state)
{
    (void)state;
    given(SERVING);
    record.site.role = SITE_STANDBY;
    assert_int_equal(override_reinit(&record, record.primary),
                     OVERRIDE_SERVING);
    record_find(&record, "b")->final = true;
    record.site.role = SITE_TAKING;
    assert_int_equal(override_reinit(&record, record.primary),
                     OVERRIDE_SERVING);
    record.site.role = SITE_STANDBY;
    assert_int_equal(override_reinit(&record, record.primary), OVERRIDE_DONE);
    assert_int_not_equal(record_get(&record, record.primary)->copies, 0);
}

static void test_only_adoption_replaces_a_primary_with_unlogged_writes(
    void **state)
{
    static const char text[] = HEAD "node a 4 closed 4:50,3:10\nnode b 4 "
                                    "member,closed 4:50,3:10\n\nunlogged 4\n";

    (void)state;
    reinit_refuses(text, "a", OVERRIDE_NO_SOURCE);
    assert_int_equal(promoted("b"), VERDICT_WAIT);
    assert_int_equal(promoted("a"), VERDICT_GO);
    assert_int_equal(override_adopt(&record, "b", false), OVERRIDE_DONE);
    assert_int_equal(promoted("b"), VERDICT_GO);
    assert_int_not_equal(record_get(&record, "a")->copies, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(
            test_only_adoption_replaces_a_primary_with_unlogged_writes),
        cmocka_unit_test(test_a_refused_adoption_changes_nothing),
        cmocka_unit_test(test_adoption_makes_a_first_copy_begin_again),
        cmocka_unit_test(
            test_adoption_replaces_only_what_is_not_an_older_state),
        cmocka_unit_test(
            test_after_adoption_other_nodes_open_only_with_these_data),
        cmocka_unit_test(test_older_nodes_cannot_repeat_a_standbys_write),
        cmocka_unit_test(test_an_adopted_standby_outlasts_a_failed_promotion),
        cmocka_unit_test(test_a_relay_that_was_written_to_counts_as_a_standby),
        cmocka_unit_test(test_a_site_that_follows_keeps_an_unopened_adoption),
        cmocka_unit_test(test_a_kept_trial_keeps_its_adoption),
        cmocka_unit_test(test_a_stopped_primary_does_not_prevent_adoption),
        cmocka_unit_test(test_adoption_opens_a_new_database_without_all_nodes),
        cmocka_unit_test(test_a_refused_reinit_changes_nothing),
        cmocka_unit_test(test_reinit_makes_that_node_alone_take_a_copy),
        cmocka_unit_test(test_reinit_copies_only_a_relay_that_is_alone),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
