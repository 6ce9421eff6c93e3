/* Health as text, and what fitness.c makes of it. */
#include <stdio.h>
#include <string.h>

#include "agents/database/rules/fitness.h"
#include "agents/database/rules/members.h"
#include "agents/database/rules/override.h"
#include "tests/unit/unit.h"

enum { A, B, C };

static struct decision_policy policy;
static struct fitness_view view;

#define SERVING                                                                \
    "format 1\nterm 2\nprimary a\nacks 1\nbase 1:10\nnode a 2 - 1:10\n"

/* All three nodes are online. The first is the primary, and the others stream. */
static void given(const char *record)
{
    policy =
        (struct decision_policy){.resource = "db", .acks = 1, .expected = 3};
    view = (struct fitness_view){.now_ms = 1000000, .policy = &policy};
    assert_int_equal(record_parse(record, &view.record), 0);
    for (size_t i = A; i <= C; i++) {
        view.online[i] = true;
        view.health[i] =
            (struct health){.state = i == A ? HEALTH_PRIMARY : HEALTH_STREAMING,
                            .term = 2,
                            .promoted = i == A,
                            .fitness = HEALTH_READY};
    }
}

static struct fitness_verdict monitor(size_t node, enum health_state state,
                                      bool promoted, const char *why)
{
    struct health health = {.state = state, .promoted = promoted};
    struct fitness_verdict verdict;

    snprintf(health.why, sizeof health.why, "%s", why);
    view.self = view.record.nodes[node].name;
    verdict = fitness_judge(&view, &health);
    view.health[node] = health;
    return verdict;
}

static void read_back(void **state)
{
    const struct health health = {.state = HEALTH_STALLED,
                                  .term = 4,
                                  .gave_way = true,
                                  .fitness = HEALTH_BEHIND,
                                  .since_ms = 7,
                                  .yields_ms = 8,
                                  .reason = {HEALTH_UNREACHABLE, 5432, "a"},
                                  .why = "no route\nstate primary"};
    char text[HEALTH_TEXT_BYTES];
    struct health read;

    (void)state;
    health_print(&health, text);
    assert_string_equal(
        text, "state stalled\nterm 4\npromoted 0\nfitness 1\nsince 7\n"
              "yields 8\ngave_way 1\nwhy no route state primary\n"
              "reason unreachable a 5432\n");
    health_parse(text, &read);
    assert_true(read.state == HEALTH_STALLED && read.term == 4 &&
                read.gave_way && read.fitness == HEALTH_BEHIND &&
                read.since_ms == 7 && read.yields_ms == 8);
    assert_string_equal(read.why, "no route state primary");
    assert_true(read.reason.code == HEALTH_UNREACHABLE &&
                read.reason.port == 5432);
    assert_string_equal(read.reason.node, "a");
    health_print(&(struct health){.state = HEALTH_STALLED}, text);
    health_parse(text, &read);
    assert_false(read.uncoded);
    health_parse("state stalled\nreason cannot-receive\n", &read);
    assert_int_equal(read.reason.code, HEALTH_CANNOT_RECEIVE);
    health_parse("later 1\nstate streaming\n", &read);
    assert_int_equal(read.state, HEALTH_STREAMING);
    assert_true(read.uncoded);
    health_parse("state stream\nfitness 2\n", &read);
    assert_true(read.state == HEALTH_UNKNOWN && read.fitness == HEALTH_UNFIT);
}

static void a_stalled_standby_degrades_the_primary_and_loses_its_score(
    void **state)
{
    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10\n");
    assert_false(monitor(A, HEALTH_PRIMARY, true, "").degraded);
    assert_string_equal(view.health[A].why, "");
    assert_false(monitor(B, HEALTH_STALLED, false, "timed out").withholds);
    assert_false(monitor(A, HEALTH_PRIMARY, true, "").degraded);
    view.now_ms += FITNESS_STALL_MS;
    assert_true(monitor(B, HEALTH_STALLED, false, "timed out").withholds);
    assert_true(monitor(A, HEALTH_PRIMARY, true, "").degraded);
    assert_string_equal(view.health[A].why, "b: timed out");
    /* When both stall, the primary may be dead: one of them has to take over. */
    monitor(C, HEALTH_STALLED, false, "timed out");
    assert_true(monitor(A, HEALTH_PRIMARY, true, "").degraded);
    view.now_ms += FITNESS_STALL_MS;
    assert_false(monitor(C, HEALTH_STALLED, false, "timed out").withholds);
    assert_false(monitor(B, HEALTH_STALLED, false, "timed out").withholds);
    assert_false(monitor(A, HEALTH_PRIMARY, true, "").withholds);
    assert_string_equal(view.health[A].why,
                        "no standby replicates; c: timed out");
}

static void standbys_with_an_older_agent_count_by_the_record(void **state)
{
    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member,closed 2:11,1:10\n");
    view.health[B] = view.health[C] = (struct health){.state = HEALTH_UNKNOWN};
    monitor(A, HEALTH_PRIMARY, true, "");
    assert_string_equal(view.health[A].why, "");
    /* Its server has crashed, and does not start. */
    view.health[B].withdrawn = true;
    monitor(A, HEALTH_PRIMARY, true, "");
    assert_string_equal(view.health[A].why, "no standby replicates");
}

static void a_node_without_data_gives_way_but_not_for_ever(void **state)
{
    (void)state;
    given(SERVING
          "node b 2 closed,apart 9:1\nnode c 2 member,closed 2:20,1:10\n");
    view.health[A] = (struct health){.withdrawn = true};
    view.self = "b";
    assert_true(fitness_gives_way(&view));
    assert_true(monitor(B, HEALTH_WAITING, true, "needs a copy").withholds);
    assert_true(monitor(B, HEALTH_WAITING, false, "").withholds);
    /* A constraint keeps c from being promoted. */
    view.now_ms += FITNESS_YIELD_MS;
    assert_false(monitor(B, HEALTH_WAITING, false, "").withholds);
    assert_false(fitness_gives_way(&view));
    assert_false(monitor(B, HEALTH_COPYING, true, "copies").withholds);
}

static void a_former_primary_waits_for_the_adopted_node_to_start(void **state)
{
    (void)state;
    given(SERVING "node b 2 member,closed 1:10\nnode c 2 member 1:10\n");
    view.record.nodes[A].diverged = true;
    assert_true(position_parse("2:20,1:10", &view.record.nodes[A].position));
    assert_int_equal(override_adopt(&view.record, "b", true), OVERRIDE_DONE);
    view.health[B].state = HEALTH_BUSY;
    view.health[C] = (struct health){.withdrawn = true};
    assert_true(monitor(A, HEALTH_WAITING, true, "needs a copy").withholds);
    view.now_ms += FITNESS_YIELD_MS;
    assert_true(monitor(A, HEALTH_WAITING, false, "").withholds);
    assert_true(fitness_gives_way(&view));
    /* A constraint keeps b from being promoted. */
    view.now_ms += FITNESS_ADOPTION_MS;
    assert_false(monitor(A, HEALTH_WAITING, false, "").withholds);
}

static void the_wait_for_an_adopted_node_runs_once(void **state)
{
    (void)state;
    given(SERVING "node b 2 member,closed 1:10\nnode c 2 member 1:10\n");
    view.record.nodes[A].diverged = true;
    assert_true(position_parse("2:20,1:10", &view.record.nodes[A].position));
    view.health[A] = (struct health){.state = HEALTH_WAITING,
                                     .term = view.record.term,
                                     .yields_ms = view.now_ms};
    view.now_ms += FITNESS_ADOPTION_MS;
    assert_int_equal(override_adopt(&view.record, "b", true), OVERRIDE_DONE);
    assert_true(monitor(A, HEALTH_WAITING, false, "").withholds);
    /* A constraint keeps b from being promoted. */
    view.now_ms += FITNESS_ADOPTION_MS;
    assert_false(monitor(A, HEALTH_WAITING, false, "").withholds);
    assert_false(monitor(A, HEALTH_WAITING, true, "needs a copy").withholds);
    assert_false(fitness_gives_way(&view));
}

static void a_node_stays_if_no_other_can_open(void **state)
{
    (void)state;
    given(SERVING "node b 2 member,closed,lossy 2:20,1:10\nnode c 2 "
                  "member,closed 2:20,1:10\n");
    view.health[A] = (struct health){.withdrawn = true};
    assert_false(monitor(B, HEALTH_WAITING, true, "waits for a").withholds);
    assert_string_equal(view.health[B].why, "waits for a");
}

static void a_nofailover_standby_neither_offers_nor_outranks(void **state)
{
    (void)state;
    given(SERVING "node b 2 member -\nnode c 2 member -\n");
    policy.nofailover = "a b";
    assert_false(monitor(A, HEALTH_PRIMARY, true, "").withholds);
    assert_string_equal(view.health[A].why, "");
    assert_true(monitor(B, HEALTH_STREAMING, false, "").withholds);
    view.health[C].fitness = HEALTH_BEHIND;
    assert_false(monitor(C, HEALTH_STALLED, false, "no route").withholds);
    monitor(A, HEALTH_PRIMARY, true, "");
    assert_non_null(strstr(view.health[A].why, "no standby can take over"));
    view.health[A] = view.health[C] = (struct health){.withdrawn = true};
    assert_true(monitor(B, HEALTH_WAITING, false, "").withholds);
    assert_non_null(strstr(view.health[B].why, "update db nofailover="));
}

static void handed_over_to_b(void)
{
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10\n");
    view.self = "a";
    view.record.ending = true;
    view.record.ahead_term = 3;
    strcpy(view.record.ahead, "b");
    assert_true(fitness_opens_unaided(&view, "b"));
}

static void an_old_primary_does_not_wait_for_a_successor_that_needs_it(
    void **state)
{
    (void)state;
    handed_over_to_b();
    view.record.acks = 0;
    assert_false(fitness_opens_unaided(&view, "b"));
    handed_over_to_b();
    view.record.acks = 2;
    assert_false(fitness_opens_unaided(&view, "b"));
    handed_over_to_b();
    view.health[C] = (struct health){.withdrawn = true};
    assert_false(fitness_opens_unaided(&view, "b"));
    handed_over_to_b();
    policy.nosync = "c";
    assert_false(fitness_opens_unaided(&view, "b"));
    handed_over_to_b();
    view.health[C].state = HEALTH_BUSY;
    assert_false(fitness_opens_unaided(&view, "b"));
    handed_over_to_b();
    view.record.nodes[C].unconfirmed = true;
    assert_false(fitness_opens_unaided(&view, "b"));
}

static void a_leaving_primary_is_not_needed_as_a_standby(void **state)
{
    (void)state;
    handed_over_to_b();
    policy.leaving = "a";
    assert_int_equal(members_after_move(&view.record, &policy, "b"), 1);
    view.record.nodes[C].member = false;
    assert_int_equal(members_after_move(&view.record, &policy, "b"), 0);
    assert_true(fitness_opens_unaided(&view, "b"));
    policy.strict = true;
    assert_false(fitness_opens_unaided(&view, "b"));
}

static void an_old_primary_waits_until_its_successor_opens_or_declines(
    void **state)
{
    (void)state;
    handed_over_to_b();
    view.record.nodes[C].final = true;
    view.health[C].state = HEALTH_WAITING;
    assert_true(fitness_opens_unaided(&view, "b"));
    view.health[B].state = HEALTH_PRIMARY;
    assert_false(fitness_opens_unaided(&view, "b"));
    handed_over_to_b();
    view.record.ahead_term = 0;
    assert_false(fitness_opens_unaided(&view, "b"));
}

/* The position of b is an older agent's: it streams, and never begins a copy. */
static void a_standby_without_an_import_is_no_redundancy(void **state)
{
    char why[HEALTH_WHY_BYTES];

    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10,*x:10\n"
                  "\nnoted 2 2:5,1:10,+i:2,*y:515\n");
    monitor(A, HEALTH_PRIMARY, true, "");
    assert_string_equal(view.health[A].why, "no standby replicates");
    monitor(C, HEALTH_STALLED, false, "it lacks data");
    assert_int_equal(view.health[C].fitness, HEALTH_BEHIND);
    assert_true(fitness_may_copy_import(&view, why, sizeof why));
    view.record.nodes[B].position = view.record.nodes[C].position;
    assert_false(fitness_may_copy_import(&view, why, sizeof why));
    view.health[B].withdrawn = true;
    assert_true(fitness_may_copy_import(&view, why, sizeof why));
}

static struct fitness_verdict with_defects(size_t node,
                                           struct health_defects defects)
{
    struct health health = {.state = HEALTH_STREAMING, .defects = defects};

    view.self = view.record.nodes[node].name;
    const struct fitness_verdict verdict = fitness_judge(&view, &health);

    view.health[node] = health;
    return verdict;
}

static void of_two_defective_standbys_the_one_that_would_serve_offers(
    void **state)
{
    const struct health_defects mild = {.unready = {true}},
                                grave = {.unready = {false, true},
                                         .unserving = true};

    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10\n");
    assert_true(with_defects(B, mild).withholds);
    assert_true(with_defects(C, grave).withholds);
    assert_false(with_defects(B, mild).withholds);
    assert_true(fitness_may_succeed(&view, B));
    assert_false(fitness_may_succeed(&view, C));
    assert_false(monitor(A, HEALTH_PRIMARY, true, "").replaceable);
}

static void a_primary_resigns_when_all_ready_standbys_have_answered(
    void **state)
{
    struct health own = {
        .state = HEALTH_PRIMARY, .promoted = true, .defects.alarm = 7};

    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10\n");
    view.self = "a";
    view.health[B].defects.alarm = 7;
    view.health[C].defects.alarm = 8;
    assert_false(fitness_judge(&view, &own).replaceable);
    view.health[C].defects.alarm = 7;
    assert_true(fitness_judge(&view, &own).replaceable);
    view.health[C].defects.unserving = true;
    assert_false(fitness_judge(&view, &own).replaceable);
    view.health[C].fitness = HEALTH_BEHIND;
    assert_true(fitness_judge(&view, &own).replaceable);
}

static void an_older_agent_does_not_count_as_free_of_defects(void **state)
{
    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10\n");
    view.health[A].defects.unknown = view.health[C].defects.unknown = true;
    assert_false(
        with_defects(B, (struct health_defects){.unready = {true}}).withholds);
    assert_int_equal(view.health[B].fitness, HEALTH_READY);
    assert_false(monitor(A, HEALTH_PRIMARY, true, "").replaceable);
}

static void a_busy_primary_stays_unless_standbys_have_its_writes(void **state)
{
    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 member 1:10\n");
    assert_true(monitor(A, HEALTH_BUSY, true, "").replaceable);
    view.record.nodes[C].truncated = true;
    assert_false(monitor(A, HEALTH_BUSY, true, "").replaceable);
    view.record.nodes[C].truncated = false;
    view.health[C] = (struct health){.withdrawn = true};
    assert_false(monitor(A, HEALTH_BUSY, true, "").replaceable);
}

static void only_a_ready_standby_is_a_donor(void **state)
{
    (void)state;
    given(SERVING "node b 2 member 1:10\nnode c 2 closed,blank -\n");
    view.self = "c";
    assert_string_equal(fitness_choose_donor(&view, "a", "t"), "b");
    view.record.nodes[C].donor[0] = 'b';
    view.record.nodes[C].ticket[0] = 't';
    assert_null(fitness_choose_donor(&view, "a", "t"));
    view.health[B].fitness = HEALTH_BEHIND;
    assert_string_equal(fitness_choose_donor(&view, "a", "t"), "a");
}

static struct fitness_verdict with_version(size_t node, const char *version)
{
    struct health health = {.state =
                                node == A ? HEALTH_PRIMARY : HEALTH_STREAMING,
                            .promoted = node == A};
    char text[HEALTH_TEXT_BYTES];

    snprintf(health.version, sizeof health.version, "%s", version);
    view.self = view.record.nodes[node].name;
    const struct fitness_verdict verdict = fitness_judge(&view, &health);

    health_print(&health, text);
    health_parse(text, &view.health[node]);
    return verdict;
}

static void a_newer_standby_comes_last_and_is_no_donor(void **state)
{
    (void)state;
    given(SERVING "node b 2 member 1:20\nnode c 2 member 1:10\n");
    with_version(A, "MariaDB 10.11.6");
    /* The other standby's agent tells no version yet. */
    assert_false(with_version(B, "MariaDB 11.8.3").is_newer);
    assert_false(with_version(C, "MariaDB 10.11.9").is_newer);
    assert_true(with_version(B, "MariaDB 11.8.3").is_newer);
    /* A busy server keeps its version. */
    assert_true(with_version(B, "").is_newer);
    assert_false(with_version(B, "").withholds);
    view.self = "c";
    assert_string_equal(fitness_choose_donor(&view, "a", "t"), "a");
    with_version(B, "MariaDB 10.11.14");
    view.self = "c";
    assert_string_equal(fitness_choose_donor(&view, "a", "t"), "b");
    with_version(B, "MariaDB 11.8.3");
    assert_false(with_version(C, "MariaDB 11.8.3").is_newer);
    assert_false(with_version(B, "MariaDB 11.8.3").is_newer);
    assert_false(with_version(A, "MariaDB 12.0.2").is_newer);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(read_back),
        cmocka_unit_test(a_newer_standby_comes_last_and_is_no_donor),
        cmocka_unit_test(a_busy_primary_stays_unless_standbys_have_its_writes),
        cmocka_unit_test(only_a_ready_standby_is_a_donor),
        cmocka_unit_test(
            of_two_defective_standbys_the_one_that_would_serve_offers),
        cmocka_unit_test(
            a_primary_resigns_when_all_ready_standbys_have_answered),
        cmocka_unit_test(an_older_agent_does_not_count_as_free_of_defects),
        cmocka_unit_test(a_standby_without_an_import_is_no_redundancy),
        cmocka_unit_test(
            a_stalled_standby_degrades_the_primary_and_loses_its_score),
        cmocka_unit_test(standbys_with_an_older_agent_count_by_the_record),
        cmocka_unit_test(a_node_without_data_gives_way_but_not_for_ever),
        cmocka_unit_test(a_former_primary_waits_for_the_adopted_node_to_start),
        cmocka_unit_test(the_wait_for_an_adopted_node_runs_once),
        cmocka_unit_test(a_node_stays_if_no_other_can_open),
        cmocka_unit_test(a_nofailover_standby_neither_offers_nor_outranks),
        cmocka_unit_test(
            an_old_primary_does_not_wait_for_a_successor_that_needs_it),
        cmocka_unit_test(a_leaving_primary_is_not_needed_as_a_standby),
        cmocka_unit_test(
            an_old_primary_waits_until_its_successor_opens_or_declines),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
