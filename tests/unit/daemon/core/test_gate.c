#include "daemon/core/gate.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/core/forward.h"
#include "daemon/core/pending.h"
#include "tests/unit/sample.h"
#include "tests/unit/unit.h"

enum { SELF = 1, OTHER = 2, RUN = 7, TOKEN = 40 };

/* ---- a core of which only this room's facts are true ---- */

struct held {
    struct core core;
    struct effects effects;
};

static void grants(struct held *held, uint8_t number, uint64_t token)
{
    struct promotions *promotions = &held->core.machine.promotions;
    struct promotion_request request = {
        .uuid = sample_uuid(number),
        .run = RUN,
        .seen = promotions->last,
    };

    assert_true(promotions_grant(promotions, &request, token));
}

/* Our own PROMOTE was asked for, and is applied. */
static void is_promoted(struct held *held, uint64_t token)
{
    struct entry entry = {.kind = ENTRY_PROMOTE,
                          .seq = token,
                          .origin = sample_uuid(SELF),
                          .run = RUN};

    gate_promote(&held->core, 1);
    grants(held, SELF, token);
    gate_on_applied(&held->core, &entry);
    gate_on_result(&held->core, &entry, OUTCOME_OK);
    assert_int_equal(held->core.gate.token, token);
}

/* One of a warm group, promoted. */
static int begins(void **state)
{
    struct held *held = calloc(1, sizeof *held);

    assert_non_null(held);
    held->core.effects = &held->effects;
    held->core.uuid = sample_uuid(SELF);
    held->core.run = RUN;
    held->core.why = "";
    held->core.machine.promotions.exclusive = true;
    is_promoted(held, TOKEN);
    *state = held;
    return 0;
}

static int ends(void **state)
{
    struct held *held = *state;

    promotions_free(&held->core.machine.promotions);
    effects_free(&held->effects);
    free(held);
    return 0;
}

static void another_is_promoted(struct held *held)
{
    struct entry entry = {.kind = ENTRY_PROMOTE, .seq = TOKEN + 1};

    grants(held, OTHER, entry.seq);
    gate_on_applied(&held->core, &entry);
}

/* Open, or why not. */
static void gate_is(const struct held *held, bool open, bool replaced)
{
    struct core_status status;

    core_status(&held->core, &status);
    assert_int_equal(status.open, open);
    assert_int_equal(status.replaced, replaced);
}

/* ---- who was replaced ---- */

static void another_promotion_replaces_it(void **state)
{
    struct held *held = *state;

    gate_is(held, true, false);
    another_is_promoted(held);
    gate_is(held, false, true);
    assert_false(held->core.gate.wanted); /* it does not strike back */
    gate_demote(&held->core);
    gate_is(held, false, false);
    assert_int_equal(held->core.gate.revoke, 0); /* the other's is not ours */
}

static void a_snapshot_without_it_replaces_it(void **state)
{
    struct held *held = *state;

    gate_on_installed(&held->core);
    gate_is(held, true, false);
    grants(held, OTHER, TOKEN + 1);
    gate_on_installed(&held->core);
    gate_is(held, false, true);
}

/* It was promoted a second time, and what was accepted under the first promotion is
 * refused since. */
static void a_snapshot_with_another_promotion_replaces_it(void **state)
{
    struct held *held = *state;

    grants(held, SELF, TOKEN + 1);
    gate_on_installed(&held->core);
    gate_is(held, false, true);
}

/* Pacemaker has asked for it: it knows. */
static void the_demoted_was_not_replaced(void **state)
{
    struct held *held = *state;

    gate_demote(&held->core);
    another_is_promoted(held);
    gate_is(held, false, false);
}

static void nor_was_one_that_was_never_promoted(void **state)
{
    struct held *held = *state;
    struct entry own = {.kind = ENTRY_PROMOTE, .seq = TOKEN + 2};

    gate_demote(&held->core);
    gate_promote(&held->core, 2);
    another_is_promoted(held);
    gate_on_result(&held->core, &own, OUTCOME_REFUSED);
    gate_is(held, false, false);
}

/* With Corosync, Pacemaker ends as well, and begins with probes. */
static void nor_one_whose_run_has_ended(void **state)
{
    struct held *held = *state;

    another_is_promoted(held);
    gate_end(&held->core, OUTCOME_UNKNOWN,
             "-ERR the connection to Corosync was lost\r\n");
    gate_is(held, false, false);
}

/* ---- what a snapshot says of a promotion that is under way ---- */

static void asks_anew(struct held *held)
{
    gate_demote(&held->core);
    held->core.gate.revoke = 0;
    promotions_free(&held->core.machine.promotions);
    gate_promote(&held->core, 2);
    held->core.gate.busy = true;
    effects_reset(&held->effects);
}

static void it_was_granted_meanwhile(void **state)
{
    struct held *held = *state;

    asks_anew(held);
    gate_on_installed(&held->core);
    assert_int_equal(held->core.gate.token, 0); /* by nobody yet */
    assert_int_equal(held->effects.count, 0);
    grants(held, SELF, TOKEN + 1);
    held->core.run++; /* to an earlier run */
    gate_on_installed(&held->core);
    assert_int_equal(held->core.gate.token, 0);
    held->core.run--;
    held->core.gate.busy = true;
    pending_add(&held->core, ENTRY_PROMOTE, NULL,
                0); /* its result may still come */
    pending_add(&held->core, ENTRY_NOOP, NULL, 0);
    gate_on_installed(&held->core);
    assert_int_equal(held->core.gate.token, 0);
    pending_pop(&held->core);
    gate_on_installed(&held->core);
    pending_end(&held->core);
    assert_int_equal(held->core.gate.token, TOKEN + 1);
    assert_int_equal(held->effects.count, 1);
    assert_int_equal(held->effects.list[0].outcome, OUTCOME_OK);
}

/* It is given back. */
static void it_was_granted_and_is_not_wanted(void **state)
{
    struct held *held = *state;

    asks_anew(held);
    gate_demote(&held->core);
    grants(held, SELF, TOKEN + 1);
    gate_on_installed(&held->core);
    assert_int_equal(held->core.gate.token, 0);
    assert_int_equal(held->core.gate.revoke, TOKEN + 1);
}

/* ---- when a promotion is asked for ---- */

static bool asks(struct held *held)
{
    gate_settle(&held->core);
    return held->core.gate.busy;
}

/* A voter that has all of its leader's log, and has applied it. */
static void follows(struct held *held)
{
    struct core *core = &held->core;
    struct buf encoded = {0};

    core->quorate = true;
    core->role = CORE_ROLE_FOLLOWER;
    core->view.epoch = 5;
    core->replicate.matched_seq = core->replicate.leader_seq = 3;
    core->machine.at.seq = 3;
    config_add(&core->config, &core->uuid, SELF);
    for (uint64_t seq = 1; seq <= 3; seq++) {
        struct entry entry = {
            .epoch = seq < 3 ? 4 : 5, .seq = seq, .kind = ENTRY_NOOP};
        buf_reset(&encoded);
        entry_encode(&encoded, &entry);
        log_append(&core->log, encoded.data, encoded.len, seq);
    }
    buf_free(&encoded);
}

/* Else it would not know whom it replaces. */
static void not_before_its_state_is_current(void **state)
{
    struct held *held = *state;
    struct core *core = &held->core;

    asks_anew(held);
    core->gate.busy = false;
    follows(held);
    core->view.epoch = 6; /* nothing of it has come */
    assert_false(asks(held));
    core->view.epoch = 5;
    core->machine.at.seq = 2; /* nor is applied */
    assert_false(asks(held));
    core->machine.at.seq = 3;
    core->unapplied.office_seq = 4;
    assert_false(asks(held));
    core->unapplied.office_seq = 3;
    core->replicate.leader_seq = 4;
    assert_false(asks(held));
    core->replicate.leader_seq = 3;
    core->quorate = false;
    assert_false(asks(held));
    core->quorate = true;
    assert_true(core->gate.wanted);
    assert_int_equal(held->effects.count, 0); /* nobody was answered */
    assert_true(asks(held));
    forward_end(core);
    log_free(&core->log);
}

static void a_learner_is_refused_once_it_is(void **state)
{
    struct held *held = *state;
    struct core *core = &held->core;

    asks_anew(held);
    core->gate.busy = false;
    follows(held);
    config_remove(&core->config, &core->uuid);
    core->replicate.leader_seq = 4; /* by then it may vote */
    assert_false(asks(held));
    assert_int_equal(held->effects.count, 0);
    core->replicate.leader_seq = 3;
    assert_false(asks(held));
    assert_int_equal(held->effects.count, 1);
    assert_int_equal(held->effects.list[0].outcome, OUTCOME_REFUSED);
    assert_false(core->gate.wanted);
    log_free(&core->log);
}

/* ---- when Corosync restarts ---- */

static bool is_resuming(const struct held *held)
{
    struct core_status status;

    core_status(&held->core, &status);
    return status.resuming;
}

static void resumes_unasked(struct held *held)
{
    gate_suspend(&held->core);
    gate_suspend(&held->core); /* twice */
    held->core.run++;
    gate_is(held, false, false);
    assert_false(asks(held));
    assert_true(is_resuming(held));
    follows(held);
}

static void has_result(struct held *held, enum outcome outcome)
{
    struct entry own = {.kind = ENTRY_PROMOTE,
                        .seq = TOKEN + 2,
                        .origin = sample_uuid(SELF),
                        .run = RUN + 1};

    gate_on_result(&held->core, &own, outcome);
    assert_false(is_resuming(held));
    forward_end(&held->core);
    log_free(&held->core.log);
}

static void the_next_run_renews_the_promotion(void **state)
{
    resumes_unasked(*state);
    assert_true(asks(*state));
    has_result(*state, OUTCOME_OK);
    gate_is(*state, true, false);
}

static void a_renewal_that_comes_second_is_replaced(void **state)
{
    resumes_unasked(*state);
    assert_true(asks(*state));
    has_result(*state, OUTCOME_REFUSED);
    gate_is(*state, false, true);
}

static void a_successor_is_left_alone(void **state)
{
    struct held *held = *state;

    resumes_unasked(held);
    another_is_promoted(held);
    assert_false(asks(held));
    assert_false(is_resuming(held));
    gate_is(held, false, true);
    log_free(&held->core.log);
}

static void a_demotion_ends_the_renewal(void **state)
{
    struct held *held = *state;

    resumes_unasked(held);
    gate_demote(&held->core);
    gate_suspend(&held->core);
    assert_false(asks(held));
    assert_false(is_resuming(held));
    log_free(&held->core.log);
}

/* ---- when a hot group has missed it ---- */

static void is_revoked(struct held *held, bool by_snapshot)
{
    struct entry entry = {.kind = ENTRY_DEMOTE, .seq = TOKEN + 1};

    held->core.machine.promotions.exclusive = false;
    promotions_revoke(&held->core.machine.promotions, TOKEN);
    if (by_snapshot)
        gate_on_installed(&held->core);
    else
        gate_on_applied(&held->core, &entry);
    gate_is(held, false, false);
    assert_true(is_resuming(held));
    held->core.run++; /* as has_result expects */
    follows(held);
}

static void a_revoked_promotion_is_renewed(void **state)
{
    is_revoked(*state, false);
    assert_true(asks(*state));
    has_result(*state, OUTCOME_OK);
    gate_is(*state, true, false);
}

static void also_after_a_snapshot(void **state)
{
    is_revoked(*state, true);
    assert_true(asks(*state));
    has_result(*state, OUTCOME_OK);
    gate_is(*state, true, false);
}

static void a_renewal_that_is_refused_is_replaced(void **state)
{
    struct held *held = *state;

    is_revoked(held, false);
    config_remove(&held->core.config, &held->core.uuid);
    assert_false(asks(held));
    gate_is(held, false, true);
    log_free(&held->core.log);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(another_promotion_replaces_it, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(a_snapshot_without_it_replaces_it,
                                        begins, ends),
        cmocka_unit_test_setup_teardown(
            a_snapshot_with_another_promotion_replaces_it, begins, ends),
        cmocka_unit_test_setup_teardown(the_demoted_was_not_replaced, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(nor_was_one_that_was_never_promoted,
                                        begins, ends),
        cmocka_unit_test_setup_teardown(nor_one_whose_run_has_ended, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(it_was_granted_meanwhile, begins, ends),
        cmocka_unit_test_setup_teardown(not_before_its_state_is_current, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(a_learner_is_refused_once_it_is, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(it_was_granted_and_is_not_wanted,
                                        begins, ends),
        cmocka_unit_test_setup_teardown(the_next_run_renews_the_promotion,
                                        begins, ends),
        cmocka_unit_test_setup_teardown(a_renewal_that_comes_second_is_replaced,
                                        begins, ends),
        cmocka_unit_test_setup_teardown(a_successor_is_left_alone, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(a_demotion_ends_the_renewal, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(a_revoked_promotion_is_renewed, begins,
                                        ends),
        cmocka_unit_test_setup_teardown(also_after_a_snapshot, begins, ends),
        cmocka_unit_test_setup_teardown(a_renewal_that_is_refused_is_replaced,
                                        begins, ends),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
