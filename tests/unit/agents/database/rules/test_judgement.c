/* When a fault is noted, and when it makes a node unfit. */
#include "agents/database/rules/judgement.h"
#include "tests/unit/unit.h"

struct node {
    struct judgement judgement;
    uint64_t now_ms, since_ms[PULSE_FAULTS];
    struct pulse_view view;
};

static void pass(struct node *node, uint64_t ms)
{
    while (ms-- > 0)
        node->view =
            judgement_update(&node->judgement, ++node->now_ms, node->since_ms);
}

static struct node with_fault(enum pulse_fault fault, uint64_t timeout_ms)
{
    struct node node = {.judgement.timeout_ms = timeout_ms, .now_ms = 50000};

    pass(&node, 1);
    node.since_ms[fault] = node.now_ms;
    return node;
}

#define AFTER(ms, wanted, is_unfit)                                            \
    do {                                                                       \
        pass(&node, ms);                                                       \
        assert_int_equal(node.view.fault, wanted);                             \
        assert_int_equal(node.view.unfit, is_unfit);                           \
    } while (0)

static void each_fault_has_its_times(void **state)
{
    static const struct {
        enum pulse_fault fault;
        uint64_t timeout_ms, noted_ms, unfit_ms;
    } rows[] = {{PULSE_SERVER, 10000, 2000, 10000},
                {PULSE_SERVER, 1000, 500, 1000},
                {PULSE_DISK, 3000, 1500, 3000},
                {PULSE_LINK, 10000, 300, 800}};

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct node node = with_fault(rows[i].fault, rows[i].timeout_ms);

        AFTER(rows[i].noted_ms - 1, PULSE_WELL, false);
        AFTER(1, rows[i].fault, false);
        AFTER(rows[i].unfit_ms - rows[i].noted_ms - 1, rows[i].fault, false);
        AFTER(1, rows[i].fault, true);
    }
}

static void progress_restarts_the_clock(void **state)
{
    struct node node = with_fault(PULSE_DISK, 10000);

    (void)state;
    AFTER(9000, PULSE_DISK, false);
    node.since_ms[PULSE_DISK] = node.now_ms;
    AFTER(1, PULSE_WELL, false);
    AFTER(9998, PULSE_DISK, false);
}

static void a_pause_of_the_machine_does_not_count(void **state)
{
    struct node node = with_fault(PULSE_SERVER, 1000);

    (void)state;
    pass(&node, 100);
    node.now_ms += 60000;
    AFTER(1, PULSE_WELL, false);
    AFTER(900, PULSE_SERVER, true);
}

static void a_server_is_not_blamed_for_its_disk(void **state)
{
    struct node node = with_fault(PULSE_SERVER, 1000);

    (void)state;
    pass(&node, 300);
    node.since_ms[PULSE_DISK] = node.now_ms;
    AFTER(700, PULSE_DISK, false);
    AFTER(5000, PULSE_DISK, true);
    node.since_ms[PULSE_DISK] = 0;
    AFTER(1, PULSE_WELL, false);
    AFTER(999, PULSE_SERVER, true);
}

static void a_noted_stall_does_not_hide_a_lost_link(void **state)
{
    struct node node = with_fault(PULSE_DISK, 10000);

    (void)state;
    pass(&node, 3000);
    node.since_ms[PULSE_LINK] = node.now_ms;
    AFTER(800, PULSE_LINK, true);
}

static void a_node_recovers_only_from_a_noted_fault(void **state)
{
    struct node node = with_fault(PULSE_LINK, 10000);

    (void)state;
    pass(&node, 299);
    assert_false(node.view.recovering);
    pass(&node, 1);
    assert_false(node.view.recovering);
    node.since_ms[PULSE_LINK] = 0;
    AFTER(1999, PULSE_WELL, false);
    assert_true(node.view.recovering);
    pass(&node, 1);
    assert_false(node.view.recovering);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_fault_has_its_times),
        cmocka_unit_test(progress_restarts_the_clock),
        cmocka_unit_test(a_pause_of_the_machine_does_not_count),
        cmocka_unit_test(a_server_is_not_blamed_for_its_disk),
        cmocka_unit_test(a_noted_stall_does_not_hide_a_lost_link),
        cmocka_unit_test(a_node_recovers_only_from_a_noted_fault),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
