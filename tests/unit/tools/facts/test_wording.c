/* The sentences here are those of released versions. Do not adapt them to a new message. */
#include "tools/facts/wording.h"

#include <string.h>

#include "agents/database/copy/copy_attempts.h"
#include "agents/database/flow/placement.h"
#include "agents/database/pgsql/replication/slot_list.h"
#include "agents/database/rules/decision_explain.h"
#include "agents/database/server/last_error.h"
#include "agents/database/site/link_protocol.h"
#include "agents/replica/marks.h"
#include "lib/link.h"
#include "tests/unit/unit.h"

static void a_released_reason_gets_its_code(void **state)
{
    static const struct {
        const char *why;
        struct health_reason reason;
    } rows[] = {
        {"n1 may hold writes that n2 lacks. Accept the loss: hotwarm adopt db "
         "n2 (or on_possible_loss=promote)",
         {HEALTH_POSSIBLE_LOSS, 0, "n2"}},
        {"read-only: n1 may hold writes that n2 lacks: type hotwarm explain db",
         {HEALTH_POSSIBLE_LOSS, 0, ""}},
        {"n1 has more data, and does not answer. Accept the loss: hotwarm "
         "adopt db n2.example.org.",
         {HEALTH_CHOOSE_DATA, 0, "n2.example.org"}},
        {"read-only: n1 has more data, and does not answer: type hotwarm "
         "explain db",
         {HEALTH_CHOOSE_DATA, 0, ""}},
        {"restored or foreign data. Keep: hotwarm adopt db n3; discard: "
         "hotwarm reinit db n3",
         {HEALTH_CHOOSE_DATA, 0, "n3"}},
        {"cannot connect to n1 port 5432 (10.0.0.1): Connection timed out",
         {HEALTH_UNREACHABLE, 5432, "n1"}},
        {"a full resynchronization from n1 is in progress",
         {HEALTH_RESYNCHRONIZES, 0, ""}},
        {"cannot apply a transaction: Duplicate entry",
         {HEALTH_CANNOT_APPLY, 0, ""}},
        {"replay does not advance (wait event: none)",
         {HEALTH_CANNOT_APPLY, 0, ""}},
        {"replication is stopped", {HEALTH_OTHER, 0, ""}}};

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const struct health_reason found = wording_reason(rows[i].why);

        assert_int_equal(found.code, rows[i].reason.code);
        assert_int_equal(found.port, rows[i].reason.port);
        assert_string_equal(found.node, rows[i].reason.node);
    }
    assert_int_equal(
        wording_reason("cannot connect to n1: Too many connections").code,
        HEALTH_OTHER);
}

static void assert_recognized(const struct decision *decision,
                              enum health_code code)
{
    const struct health_reason found = wording_reason(decision->why);

    assert_int_equal(decision->reason.code, code);
    assert_int_equal(found.code, code);
    assert_string_equal(found.node, decision->reason.node);
}

static void todays_exit_reason_gives_the_code_of_its_decision(void **state)
{
    static const struct record record = {
        .term = 1,
        .primary = "n1",
        .count = 2,
        .nodes = {{.name = "n1"}, {.name = "n2"}}};
    const struct decision_policy policy = {.resource = "db"};
    const struct decision_obstacles obstacles = {.left = &record.nodes[1],
                                                 .missing = {true}};
    struct decision decision = {.verdict = VERDICT_WAIT};

    (void)state;
    decision_explain_wait(&record, "n2", &obstacles, &policy, &decision);
    assert_recognized(&decision, HEALTH_POSSIBLE_LOSS);
    decision_explain_silent("n1", "n2", &policy, &decision);
    assert_recognized(&decision, HEALTH_CHOOSE_DATA);
    decision_explain_importer("n1", "n2", &policy, &decision);
    assert_recognized(&decision, HEALTH_CHOOSE_DATA);
    decision_explain_unreported("n2", &decision);
    assert_recognized(&decision, HEALTH_OTHER);
}

static void a_released_copy_failure_is_found_in_the_progress(void **state)
{
    (void)state;
    assert_int_equal(wording_before_last_failure(
                         "copied 5 MB; the last copy failed: timeout"),
                     strlen("copied 5 MB; "));
    assert_int_equal(
        wording_before_last_failure("the last attempt failed: timeout"), 0);
    assert_int_equal(wording_before_last_failure("copied 5 MB"),
                     strlen("copied 5 MB"));
}

static void released_sentences_of_the_daemon_and_alerts_are_known(void **state)
{
    (void)state;
    assert_true(
        wording_asks_for_reset("the group was forced on another replica, "
                               "without this one: run hotwarm reset"));
    assert_false(wording_asks_for_reset(
        "the group was created with the other mode: set mode back"));
    assert_true(
        wording_is_unknown_request("ERR HOTWARM knows STATUS, PROMOTE"));
    assert_false(wording_is_unknown_request("CLUSTERDOWN"));
    assert_true(
        wording_is_cancelled_action("monitor of db has failed: Cancelled"));
    assert_false(
        wording_is_cancelled_action("monitor of db has failed: Timed Out"));
}

static void shared_constants_have_their_released_values(void **state)
{
    (void)state;
    assert_string_equal(
        COPY_ATTEMPTS_OUTRUN,
        "it was complete, but replication could not continue from it");
    assert_string_equal(LAST_ERROR_PREFIX, "the server has ended: ");
    assert_string_equal(LINK_OUT_OF_MEMORY, "out of memory");
    assert_string_equal(LINK_REJECTED,
                        "it has another secret, or is a node of this site");
    assert_string_equal(MARKS_PENDING, "a restart is pending for: ");
    assert_string_equal(PGSQL_SLOT_LIST_COPIES, "their copies");
    assert_string_equal(PGSQL_SLOT_LIST_UNNAMED, "those that ");
    assert_string_equal(PLACEMENT_NO_SERVER,
                        "no server is installed on this node");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_released_reason_gets_its_code),
        cmocka_unit_test(todays_exit_reason_gives_the_code_of_its_decision),
        cmocka_unit_test(a_released_copy_failure_is_found_in_the_progress),
        cmocka_unit_test(released_sentences_of_the_daemon_and_alerts_are_known),
        cmocka_unit_test(shared_constants_have_their_released_values)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
