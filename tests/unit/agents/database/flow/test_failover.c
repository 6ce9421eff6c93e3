/* Moments of the flow that tests/database/model reaches too rarely. */
#include "agents/database/flow/failover.h"

#include "tests/unit/unit.h"

#define TERM_2 "format 1\nterm 2\nprimary a\nacks 1\nbase 1:10\n"

static struct record record;

static void a_step_does_not_rely_on_a_filter_that_it_removes(void **state)
{
    const struct failover failover = {.self = "a"};
    struct failover_lease lease = {.filtered = true, .backed = true};

    (void)state;
    assert_int_equal(record_parse(TERM_2 "ending 1\nnode a 2 closed 1:10\nnode "
                                         "b 2 member 1:10\n\nahead 3 b\n",
                                  &record),
                     0);
    enum failover_instruction instruction =
        failover_instruction(&failover, &record, &lease);

    assert_true(failover_urgent_instruction(&failover, &record, &lease, false,
                                            &instruction));
    assert_int_equal(instruction, FAILOVER_IDLE);
    assert_false(lease.filtered || lease.backed);
}

static void a_stall_bars_a_target_but_not_the_primary(void **state)
{
    const struct failover primary = {.self = "a"}, target = {.self = "b"};
    struct failover_lease lease = {.filtered = true};
    enum failover_instruction instruction = FAILOVER_HOLD;

    (void)state;
    assert_int_equal(
        record_parse(TERM_2
                     "node a 2 - 1:10\nnode b 2 member 1:10\n\nleased 2\n",
                     &record),
        0);
    assert_true(failover_urgent_instruction(&primary, &record, &lease, true,
                                            &instruction));
    assert_int_equal(instruction, FAILOVER_HOLD);
    assert_false(failover_urgent_instruction(&target, &record, &lease, false,
                                             &instruction));
    assert_true(failover_urgent_instruction(&target, &record, &lease, true,
                                            &instruction));
    assert_int_equal(instruction, FAILOVER_BARRED);
}

static int read_record(void *context, struct record *out)
{
    (void)context;
    *out = record;
    return 0;
}

static int all_stream(void *context, const struct record *of,
                      struct health health[RECORD_NODES])
{
    (void)context;
    for (size_t i = 0; i < of->count; i++)
        health[i] =
            (struct health){.state = HEALTH_STREAMING, .term = of->term};
    return 0;
}

static bool is_online(void *context, const char *node)
{
    (void)context, (void)node;
    return true;
}

static int has_lost_writes(void *context, struct driver_status *status)
{
    (void)context;
    status->stopped = status->truncated = true;
    status->position = record.base;
    return 0;
}

/* Its failure ends the monitor. */
static int note_demotion(void *demoted)
{
    *(bool *)demoted = true;
    return 1;
}

/* Whether b goes on to report its loss, and to follow again. */
static bool lossy_standby_reports(const char *nosync)
{
    const struct record_store store = {.read = read_record,
                                       .read_health = all_stream};
    const struct driver driver = {.monitor = has_lost_writes,
                                  .demote = note_demotion};
    bool demoted = false;
    struct failover failover = {.self = "b",
                                .policy.nosync = nosync,
                                .store = &store,
                                .is_online = is_online,
                                .driver = &driver,
                                .driver_context = &demoted};

    assert_int_equal(
        record_parse(
            TERM_2
            "change 1 2:20,1:10\nnode a 2 - 1:10\n"
            "node b 2 member,next,doubtful 1:10\nnode c 2 member,next 1:10\n",
            &record),
        0);
    failover_monitor_standby(&failover);
    return demoted;
}

static void no_change_of_members_is_left_to_a_nosync_standby(void **state)
{
    (void)state;
    assert_false(lossy_standby_reports(""));
    assert_true(lossy_standby_reports("c"));
}

static int write_record(void *context, const struct record *old,
                        const struct record *next)
{
    (void)context, (void)old;
    record = *next;
    return 0;
}

static int is_standby(void *context, struct driver_status *status)
{
    (void)context;
    status->position = record.base;
    return 0;
}

static int succeeds(void *context)
{
    (void)context;
    return 0;
}

static void does_nothing(void *context)
{
    (void)context;
}

static bool is_not_prepared(void *context, bool waits)
{
    (void)context, (void)waits;
    return false;
}

static bool old_primary_reports_in_the_last_pause(void *context)
{
    (void)context;
    record_find(&record, "a")->final = true;
    return false;
}

static void a_successor_does_not_decline_for_a_report_that_it_has_not_tried(
    void **state)
{
    const struct record_store store = {
        .read = read_record, .write = write_record, .read_health = all_stream};
    const struct driver driver = {.monitor = is_standby, .demote = succeeds};
    const struct failover_lease lease = {
        .managed = true,
        .prepare = does_nothing,
        .is_prepared = is_not_prepared,
        .pause = old_primary_reports_in_the_last_pause};
    struct failover failover = {.self = "b",
                                .policy.acks = 1,
                                .store = &store,
                                .is_online = is_online,
                                .driver = &driver};

    (void)state;
    assert_int_equal(record_parse(TERM_2
                                  "ending 1\nnode a 2 - 1:10\nnode b 2 member "
                                  "1:10\nnode c 2 member 1:10\n\nahead 3 b\n",
                                  &record),
                     0);
    const struct record before = record;

    assert_int_equal(failover_step(&failover, false, &lease, &before),
                     FAILOVER_WAITS);
    assert_true(record_find(&record, "a")->final);
    assert_string_equal(record_successor(&record), "b");
}

static int runs_newer_version(void *context, struct driver_status *status)
{
    (void)context;
    return !position_parse("7:50", &status->position);
}

static bool has_older_version(void *context, const struct position *position)
{
    (void)context;
    return strcmp(position->parts[0].author, "1") == 0;
}

/* Whether that node's report changes the record. */
static bool reports_after_adoption(const char *self)
{
    const struct record_store store = {.read = read_record,
                                       .write = write_record};
    const struct driver driver = {.monitor = runs_newer_version,
                                  .demote = succeeds,
                                  .has_aside = has_older_version};
    struct failover failover = {.self = self,
                                .store = &store,
                                .is_online = is_online,
                                .driver = &driver};

    assert_int_equal(
        record_parse(TERM_2 "ending 1\nnode a 2 closed 1:10\nnode b 1 - 1:5\n",
                     &record),
        0);
    const enum failover_result result =
        failover_isolate_and_report(&failover, false);
    const bool changed = record_get(&record, self)->position.parts[0].last > 10;

    assert_int_equal(result, changed ? FAILOVER_DONE : FAILOVER_WAITS);
    return changed;
}

static void the_adopted_node_does_not_report_its_other_version(void **state)
{
    (void)state;
    assert_false(reports_after_adoption("a"));
    assert_true(reports_after_adoption("b"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_step_does_not_rely_on_a_filter_that_it_removes),
        cmocka_unit_test(a_stall_bars_a_target_but_not_the_primary),
        cmocka_unit_test(no_change_of_members_is_left_to_a_nosync_standby),
        cmocka_unit_test(
            a_successor_does_not_decline_for_a_report_that_it_has_not_tried),
        cmocka_unit_test(the_adopted_node_does_not_report_its_other_version),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
