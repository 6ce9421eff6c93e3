#include "tools/facts/failovers.h"

#include <inttypes.h>

#include "tests/unit/unit.h"

#define LOST                                                                   \
    "failover cause=node-lost from=1 to=2 seq=21 noticed_ms=300 left_ms=2200 " \
    "view_ms=310 "
#define BY_TAKER                                                               \
    "10000 " LOST                                                              \
    "asked_ms=9000 promoted_ms=9005 write_ms=9020 gap_ms=9005 node=2 : x\n"
#define BY_OTHER "9999 " LOST "promoted_ms=9007 gap_ms=9007 node=3 : x\n"

static json_t *history_of(const char *text)
{
    json_t *cluster = json_object();
    struct buf lines = {0};

    buf_printf(&lines, "%s", text);
    json_t *history = failovers_of_lines(cluster, "ours", &lines);
    buf_free(&lines);
    json_decref(cluster);
    return history;
}

static void has_phases(const char *lines, const char *wanted)
{
    json_t *history = history_of(lines);
    const json_t *failover =
        json_array_get(json_object_get(history, "failovers"), 0);
    struct buf text = {0};
    uint64_t sum = 0;

    assert_int_equal(tree_size(history, "failovers"), 1);
    TREE_EACH (phase, failover, "phases") {
        buf_printf(&text, "%s/%s=%" PRIu64 " ", tree_get_text(phase, "name"),
                   tree_get_text(phase, "owner"),
                   tree_get_number(phase, "took_ms"));
        sum += tree_is(phase, "owner", "clients")
                   ? 0
                   : tree_get_number(phase, "took_ms");
    }
    buf_u8(&text, 0);
    assert_string_equal((const char *)text.data, wanted);
    assert_int_equal(sum, tree_get_number(failover, "gap_ms"));
    buf_free(&text);
    json_decref(history);
}

static void a_slow_fence_device_is_named(void **state)
{
    (void)state;
    has_phases(
        BY_TAKER BY_OTHER BY_TAKER
        "13000 fenced target=node-3 : x\n18900 fenced target=node-1 : x\n",
        "detected/corosync=2200 fenced/fencing=6700 view/hotwarm=0 "
        "decided/pacemaker=100 promoted/hotwarm=5 first-write/clients=15 ");
}

static void fencings_before_and_after_do_not_count(void **state)
{
    (void)state;
    has_phases(
        "5000 fenced target=node-1 : x\n" BY_OTHER
        "60000 fenced target=node-1 : x\n",
        "detected/corosync=2200 view/hotwarm=0 promoted/pacemaker=6807 ");
}

static void a_late_election_is_ours(void **state)
{
    (void)state;
    has_phases(
        "1 failover cause=daemon-ended from=1 to=2 seq=5 left_ms=10 "
        "view_ms=900 asked_ms=200 promoted_ms=910 gap_ms=910 node=2 : x\n",
        "detected/hotwarm=10 decided/pacemaker=190 view/hotwarm=700 "
        "promoted/hotwarm=10 ");
}

static void a_hot_group_waits_for_nobody_else(void **state)
{
    (void)state;
    has_phases("1 failover cause=silent from=1 to=2 seq=5 noticed_ms=300 "
               "view_ms=304 gap_ms=304 node=2 : x\n",
               "detected/hotwarm=300 view/hotwarm=4 ");
}

static void events_are_in_order_once_and_of_this_resource(void **state)
{
    json_t *history =
        history_of("9 stopped node=1 : x\n5 started node=1 : x\n5 started "
                   "node=2 : x\n5 started node=1 : x\n"
                   "1 node-joined target=a : x\n6 action resource=other : x\n7 "
                   "action resource=ours : x\n");

    (void)state;
    assert_int_equal(tree_size(history, "events"), 4);
    assert_int_equal(tree_get_number(history, "since_ms"), 5);
    assert_true(tree_is(json_array_get(json_object_get(history, "events"), 3),
                        "kind", "stopped"));
    json_decref(history);
}

static void the_usual_gap_is_a_median(void **state)
{
    json_t *history =
        history_of(BY_TAKER "1 failover cause=planned seq=1 gap_ms=90 : x\n2 "
                            "failover cause=planned seq=2 gap_ms=60000 : x\n3 "
                            "failover cause=planned seq=3 gap_ms=70 : x\n");
    uint64_t gap_ms;

    (void)state;
    assert_true(failovers_usual_gap(history, "planned", &gap_ms));
    assert_int_equal(gap_ms, 90);
    assert_false(failovers_usual_gap(history, "silent", &gap_ms));
    json_decref(history);
}

#define DATABASE "10000 failover old=a seq=5 host=b "

/* Corosync's default token and consensus take 6600 ms. */
static void a_database_counts_from_the_loss_of_its_node(void **state)
{
    (void)state;
    has_phases(DATABASE "cause=node-lost left_ms=9000 fenced_ms=9500 "
                        "asked_ms=9700 gap_ms=10000 : x\n",
               "detected/corosync=6600 fenced/fencing=500 "
               "decided/pacemaker=200 promoted/hotwarm=300 ");
    has_phases(DATABASE "cause=node-lost left_ms=9000 fenced_ms=9500 "
                        "asked_ms=80000 gap_ms=81000 : x\n"
                        "70000 started host=b : x\n",
               "restarted/nodes=80000 promoted/hotwarm=1000 ");
    has_phases(DATABASE "cause=silent left_ms=34000 demoted_ms=36000 "
                        "asked_ms=36500 gap_ms=37000 : x\n",
               "detected/hotwarm=34000 demoted/hotwarm=2000 "
               "decided/pacemaker=500 promoted/hotwarm=500 ");
}

#define TAKEOVER                                                               \
    "500 promoted host=a : x\n" DATABASE                                       \
    "cause=silent lease=1 left_ms=0 gap_ms=1700 : x\n"

static void a_database_counts_from_when_its_primary_stopped_serving(
    void **state)
{
    (void)state;
    has_phases(TAKEOVER "10500 closed blocked_ms=7500 host=a : x\n",
               "detected/hotwarm=7000 promoted/hotwarm=1700 ");
    has_phases("7000 closed blocked_ms=0 host=a : x\n" DATABASE
               "cause=server-failed left_ms=0 demoted_ms=0 gap_ms=900 : x\n",
               "detected/hotwarm=0 demoted/hotwarm=3000 promoted/hotwarm=900 ");
    /* An earlier term, a lapse that has ended, another node, and an outdated note. */
    has_phases(TAKEOVER "400 closed blocked_ms=0 host=a : x\n"
                        "3000 closed host=a : x\n"
                        "4000 closed blocked_ms=0 host=c : x\n"
                        "10500 closed blocked_ms=10400 host=a : x\n",
               "detected/hotwarm=0 promoted/hotwarm=1700 ");
}

#define MOVE                                                                   \
    DATABASE "cause=planned demoted_ms=50 asked_ms=200 gap_ms=300 : x\n"

static void a_database_that_was_stopped_and_started_has_not_moved(void **state)
{
    json_t *history = history_of(MOVE "10100 started host=b : x\n");

    (void)state;
    assert_int_equal(tree_size(history, "failovers"), 0);
    json_decref(history);
    has_phases(
        MOVE "10100 started host=c : x\n10400 started host=b : x\n",
        "demoted/hotwarm=50 decided/pacemaker=150 promoted/hotwarm=100 ");
}

static void stored_false_alarms_are_left_out(void **state)
{
    json_t *history = history_of(
        "1 action-failed resource=ours code=8 : it has failed: Cancelled\n"
        "2 action-failed resource=ours code=191 : it has failed: degraded\n"
        "3 action-failed resource=ours code=1 : it has failed: error\n");

    (void)state;
    assert_int_equal(tree_size(history, "events"), 1);
    assert_int_equal(tree_get_number(history, "since_ms"), 3);
    json_decref(history);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_slow_fence_device_is_named),
        cmocka_unit_test(fencings_before_and_after_do_not_count),
        cmocka_unit_test(a_late_election_is_ours),
        cmocka_unit_test(a_hot_group_waits_for_nobody_else),
        cmocka_unit_test(events_are_in_order_once_and_of_this_resource),
        cmocka_unit_test(the_usual_gap_is_a_median),
        cmocka_unit_test(a_database_counts_from_the_loss_of_its_node),
        cmocka_unit_test(
            a_database_counts_from_when_its_primary_stopped_serving),
        cmocka_unit_test(a_database_that_was_stopped_and_started_has_not_moved),
        cmocka_unit_test(stored_false_alarms_are_left_out),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
