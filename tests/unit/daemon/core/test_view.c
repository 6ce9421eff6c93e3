#include "daemon/core/view.h"

#include "tests/unit/follow.h"
#include "tests/unit/sample.h"
#include "tests/unit/unit.h"

/* ---- who may lead ---- */

/* Two groups that share a voter could both be created: only one of them can have
 * all of its voters (create.h). */
static void a_groups_first_leader_needs_all_voters(void **state)
{
    struct handmade disk;

    (void)state;
    handmade_begin(&disk, 1);
    struct core *core = follow_open(&disk);
    follow_lists_all(core);
    follow_waits_too(core, 1);
    follow_waits_too(core, 2);
    assert_int_equal(follow_role(core), CORE_ROLE_WAITING);
    follow_waits_too(core, 3);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    struct message ready = {.type = WIRE_READY,
                            .epoch = core->promise.epoch,
                            .to = sample_uuid(1),
                            .to_run = core->run};
    follow_hears(core, 2, ready);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    ready.to_run--; /* it has voted for another run */
    follow_hears(core, 3, ready);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    ready.to_run++;
    follow_hears(core, 3, ready);
    assert_int_equal(follow_role(core), CORE_ROLE_LEADER);
    core_close(core);
}

/* ---- who gets a vote ---- */

static bool votes_for(struct core *core, uint64_t epoch, struct log_point last)
{
    follow_hears(
        core, 3,
        (struct message){.type = WIRE_VIEW, .epoch = epoch, .point = last});
    return follow_said(WIRE_READY);
}

/* Of two logs that end at one place, but are not one history, neither may cut what
 * the other has acknowledged. */
static void another_history_gets_no_vote(void **state)
{
    struct core *core = *state;
    struct log_point last = log_last(&core->log);

    last.hash ^= 1;
    assert_false(votes_for(core, 20, last));
    assert_int_equal(core->promise.epoch, 17);
    last.hash ^= 1;
    last.seq--;
    assert_false(votes_for(core, 20, last));
    last.seq++;
    assert_true(votes_for(core, 20, last));
    last.epoch++;
    last.hash ^= 1;
    last.seq = 2;
    assert_true(votes_for(core, 21, last));
}

/* A vote is said once the promise is on disk, and only with quorum. */
static void a_vote_waits_for_disk_and_quorum(void **state)
{
    struct core *core = *state;
    struct core_event stored = {.kind = CORE_STORED};

    follow.disk_stands = true;
    assert_false(votes_for(core, 20, log_last(&core->log)));
    assert_int_equal(follow_role(core), CORE_ROLE_VOTED);
    stored.u.stored.op = follow.last_op;
    follow_quorum(core, false);
    follow_step(core, stored);
    assert_false(follow_said(WIRE_READY));
    follow_quorum(core, true);
    assert_true(follow_said(WIRE_READY));
}

static void so_does_asking_for_the_lead(void **state)
{
    struct core *core = *state;
    struct core_event stored = {.kind = CORE_STORED};

    follow_lists_all(core);
    follow_waits_too(core, 1);
    follow.disk_stands = true;
    follow_waits_too(core, 3);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    assert_false(follow_said(WIRE_VIEW));
    stored.u.stored.op = follow.last_op;
    follow_quorum(core, false);
    follow_step(core, stored);
    assert_false(follow_said(WIRE_VIEW));
    follow_quorum(core, true);
    assert_true(follow_said(WIRE_VIEW));
}

static void without_quorum_nobody_gets_a_vote(void **state)
{
    struct core *core = *state;

    follow_quorum(core, false);
    assert_false(votes_for(core, 20, log_last(&core->log)));
    assert_int_equal(core->promise.epoch, 17);
}

/* ---- who is given the lead ---- */

static void hands_over(struct core *core, uint8_t from, uint64_t to_run)
{
    follow_hears(core, from,
                 (struct message){.type = WIRE_HANDOVER,
                                  .epoch = 20,
                                  .to = sample_uuid(1),
                                  .to_run = to_run});
}

static void the_lead_is_taken_from_its_leader_only(void **state)
{
    struct core *core = *state;

    follow_append(core, 20, core->log.base, 1);
    hands_over(core, 3, core->run);
    hands_over(core, FOLLOW_LEADER, core->run - 1);
    follow_quorum(core, false);
    hands_over(core, FOLLOW_LEADER, core->run);
    follow_quorum(core, true);
    core->full = "the disk is full";
    hands_over(core, FOLLOW_LEADER, core->run);
    core->full = NULL;
    struct uuid self = core->uuid;
    config_remove(&core->config, &self); /* a learner */
    hands_over(core, FOLLOW_LEADER, core->run);
    assert_int_equal(config_add(&core->config, &self, 1), 0);
    assert_int_equal(follow_role(core), CORE_ROLE_FOLLOWER);
    hands_over(core, FOLLOW_LEADER, core->run);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
}

/* ---- when a view ends ---- */

static const struct core_event tick = {.kind = CORE_TICK};

/* Another process of that node is another replica's, or a new run. */
static void a_leader_whose_process_left_is_not_waited_for(void **state)
{
    static const struct core_member members[] = {{1, 100}, {2, 201}, {3, 300}};
    struct core *core = *state;
    struct core_event event = {.kind = CORE_MEMBERS};

    follow_append(core, 20, core->log.base, 1);
    follow_lists_all(core);
    assert_int_equal(follow_role(core), CORE_ROLE_FOLLOWER);
    event.u.members.list = members;
    event.u.members.count = 3;
    follow_step(core, event);
    assert_int_equal(follow_role(core), CORE_ROLE_WAITING);
}

static void a_silent_leader_is_waited_for_leader_timeout(void **state)
{
    struct core *core = *state;
    uint64_t timeout_ms = core->options.leader_timeout_ns / STATE_MS;

    follow_append(core, 20, core->log.base, 1);
    follow.now_ms += timeout_ms - 1;
    follow_step(core, tick);
    assert_int_equal(follow_role(core), CORE_ROLE_FOLLOWER);
    follow.now_ms++;
    follow_step(core, tick);
    assert_int_equal(follow_role(core), CORE_ROLE_WAITING);
    assert_true(votes_for(core, 21, log_last(&core->log)));
    follow.now_ms += timeout_ms - 1;
    follow_step(core, tick);
    assert_int_equal(follow_role(core), CORE_ROLE_VOTED);
    follow.now_ms++;
    follow_step(core, tick);
    assert_int_equal(follow_role(core), CORE_ROLE_WAITING);
}

/* Whoever has promised more cannot hear this leader. */
static void a_leader_leads_above_what_others_have_promised(void **state)
{
    struct core *core = *state;

    follow_leads(core);
    uint64_t epoch = core->view.epoch;
    struct message hello = {.type = WIRE_HELLO,
                            .epoch = epoch,
                            .point = log_last(&core->log),
                            .config = core->config};
    follow_hears(core, 3, hello);
    assert_int_equal(follow_role(core), CORE_ROLE_LEADER);
    assert_true(follow_said(WIRE_APPEND)); /* it hears of its leader at once */
    hello.epoch = epoch + 5;
    follow_quorum(core, false);
    follow_hears(core, 3, hello);
    assert_int_equal(follow_role(core), CORE_ROLE_LEADER);
    follow_quorum(core, true);
    follow_hears(core, 3, hello);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    assert_int_equal(core->promise.epoch, epoch + 6);
}

/* It could lead above that only by an epoch that is 0. */
static void an_epoch_that_no_group_reaches_is_ignored(void **state)
{
    struct core *core = *state;

    follow_leads(core);
    follow_hears(core, 3,
                 (struct message){.type = WIRE_HELLO,
                                  .epoch = UINT64_MAX,
                                  .point = log_last(&core->log),
                                  .config = core->config});
    assert_int_equal(follow_role(core), CORE_ROLE_LEADER);
}

/* ---- slow disks ---- */

enum {
    TIMEOUT_MS = 1000,
    ASKED = 18
}; /* ASKED: the epoch after follow_start's */

static void passes(struct core *core, uint64_t ms)
{
    follow.now_ms += ms;
    follow_step(core, tick);
}

static void stores_after(struct core *core, uint64_t ms)
{
    struct core_event stored = {.kind = CORE_STORED};

    passes(core, ms);
    stored.u.stored.op = follow.last_op;
    follow_step(core, stored);
}

/* A candidate for ASKED, whose promise is not stored yet. */
static struct core *slow_candidate(void)
{
    struct core *core = follow_start();

    follow_lists_all(core);
    follow_waits_too(core, 1);
    follow.disk_stands = true;
    follow_waits_too(core, 3);
    assert_int_equal(core->promise.epoch, ASKED);
    return core;
}

/* That voter asks for the epoch, with a log that is so much longer than ours. */
static void asks(struct core *core, uint8_t node, uint64_t epoch, int longer)
{
    struct message view = {
        .type = WIRE_VIEW, .epoch = epoch, .point = log_last(&core->log)};

    view.point.seq = (uint64_t)((int64_t)view.point.seq + longer);
    follow_hears(core, node, view);
}

static void votes(struct core *core, uint8_t node, uint8_t to)
{
    follow_hears(core, node,
                 (struct message){.type = WIRE_READY,
                                  .epoch = ASKED,
                                  .to = sample_uuid(to),
                                  .to_run = to == 1 ? core->run : 1});
}

static bool has_voted_for(uint8_t node)
{
    struct uuid uuid = sample_uuid(node);

    return follow_said(WIRE_READY) && uuid_equal(&follow.voted, &uuid);
}

static void stays_candidate_for(struct core *core, uint64_t ms)
{
    passes(core, ms - 1);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    passes(core, 1);
    assert_int_equal(follow_role(core), CORE_ROLE_WAITING);
}

static void the_deadline_grows_with_the_flush_and_the_attempts(void **state)
{
    static const unsigned timeouts[] = {2, 4, 8, 8};
    struct core *core = slow_candidate();

    (void)state;
    stores_after(core, 2500);
    assert_true(follow_said(WIRE_VIEW));
    stays_candidate_for(core, TIMEOUT_MS + 2500);
    follow.disk_stands = false;
    for (unsigned i = 0; i < 4; i++) {
        for (unsigned n = 0; n < 100 && core->role == CORE_ROLE_WAITING; n++) {
            follow_waits_too(core, 1);
            follow_waits_too(core, 3);
            passes(core, 100);
        }
        stays_candidate_for(core, (uint64_t)timeouts[i] * TIMEOUT_MS);
    }
    core_close(core);
}

static void a_vote_after_the_deadline_counts(void **state)
{
    struct core *core = slow_candidate();

    (void)state;
    stores_after(core, 0);
    stays_candidate_for(core, TIMEOUT_MS);
    passes(core, 600000);
    votes(core, 3, 1);
    assert_int_equal(follow_role(core), CORE_ROLE_LEADER);
    assert_int_equal(core->view.epoch, ASKED);
    core_close(core);
}

static void a_candidate_that_withdraws_votes_and_never_leads(void **state)
{
    struct core *core = slow_candidate();
    uint64_t op = follow.last_op;

    (void)state;
    asks(core, 3, ASKED, 0);
    assert_false(follow_said(WIRE_READY));
    stores_after(core, 500);
    assert_true(has_voted_for(3));
    assert_false(follow_said(WIRE_VIEW));
    assert_int_equal(follow.last_op, op);
    votes(core, 2, 1);
    assert_int_equal(follow_role(core), CORE_ROLE_VOTED);
    passes(core, 600000);
    votes(core, 2, 1);
    asks(core, 2, ASKED, 1);
    assert_int_equal(follow_role(core), CORE_ROLE_WAITING);
    core_close(core);
}

static void of_two_that_have_asked_the_longer_log_remains(void **state)
{
    struct core *core = slow_candidate();

    (void)state;
    stores_after(core, 500);
    asks(core, 3, ASKED, 0); /* a higher node */
    asks(core, 3, ASKED, -1);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    asks(core, 2, ASKED, 1);
    assert_true(has_voted_for(2));
    core_close(core);
}

/* Older builds do not withdraw. */
static void a_tie_that_lasts_is_followed_by_the_next_epoch(void **state)
{
    struct core *core = slow_candidate();

    (void)state;
    stores_after(core, 500);
    asks(core, 3, ASKED, 0);
    passes(core, 500);
    assert_int_equal(core->promise.epoch, ASKED);
    passes(core, 200);
    assert_int_equal(follow_role(core), CORE_ROLE_CANDIDATE);
    assert_int_equal(core->promise.epoch, ASKED + 1);
    core_close(core);
}

static void a_vote_moves_only_when_its_candidate_withdraws(void **state)
{
    struct core *core = *state;

    follow_lists_all(core);
    asks(core, 3, ASKED, 0);
    assert_true(has_voted_for(3));
    asks(core, 2, ASKED, 1);
    assert_false(follow_said(WIRE_READY));
    votes(core, 4, 2);
    assert_false(follow_said(WIRE_READY));
    passes(core, TIMEOUT_MS);
    votes(core, 3, 2);
    assert_true(has_voted_for(2));
}

/* Voter 3 heard of the withdrawal while it had no vote to move. */
static void a_candidate_that_has_withdrawn_tells_a_late_voter(void **state)
{
    struct core *core = slow_candidate();

    (void)state;
    stores_after(core, 500);
    asks(core, 2, ASKED, 1);
    votes(core, 3, 2);
    assert_false(follow_said(WIRE_READY));
    votes(core, 3, 1);
    assert_true(has_voted_for(2));
    core_close(core);
}

static void a_request_or_vote_that_may_be_lost_is_repeated(void **state)
{
    const struct core_event rerouted = {.kind = CORE_REROUTED};
    struct core *core = slow_candidate();

    (void)state;
    follow_step(core, rerouted);
    assert_false(follow_said(WIRE_VIEW)); /* not stored */
    stores_after(core, 500);
    follow_step(core, rerouted);
    assert_true(follow_said(WIRE_VIEW));
    follow_waits_too(core, 2);
    assert_true(follow_said(WIRE_VIEW));
    asks(core, 2, ASKED, 1);
    follow_step(core, rerouted);
    assert_true(has_voted_for(2));
    core_close(core);
}

static void a_candidate_soon_tells_a_leader_that_is_alive(void **state)
{
    struct core *core = slow_candidate();

    (void)state;
    stores_after(core, 500);
    follow_append(core, ASKED - 1, log_last(&core->log), 0);
    stays_candidate_for(core, 700);
    assert_true(follow_said(WIRE_HELLO));
    core_close(core);
}

static enum core_role role_after_silent_lane(struct core *core, uint64_t ms)
{
    follow_append(core, 20, core->log.base, 1);
    assert_int_equal(follow_role(core), CORE_ROLE_FOLLOWER);
    core->view.by_lane = true;
    follow.now_ms += ms;
    follow_step(core, tick);
    return follow_role(core);
}

static void only_the_leaders_pause_lengthens_the_wait_for_it(void **state)
{
    struct core *core = *state;

    core->options.silence_ns = 300 * STATE_MS;
    assert_int_equal(role_after_silent_lane(core, 900), CORE_ROLE_WAITING);
    assert_int_equal(role_after_silent_lane(core, 310), CORE_ROLE_WAITING);
    assert_int_equal(role_after_silent_lane(core, 310), CORE_ROLE_FOLLOWER);
}

static void the_wait_for_a_leader_does_not_grow_with_the_token(void **state)
{
    struct core *core = *state;

    core->options.silence_ns = 300 * STATE_MS;
    core->options.leader_timeout_ns = 15000 * STATE_MS;
    assert_int_equal(role_after_silent_lane(core, 310), CORE_ROLE_WAITING);
    follow.now_ms += 5000; /* no wait would have been long enough for this */
    assert_int_equal(role_after_silent_lane(core, 310), CORE_ROLE_WAITING);
    assert_int_equal(role_after_silent_lane(core, 610), CORE_ROLE_WAITING);
    assert_int_equal(role_after_silent_lane(core, 1190), CORE_ROLE_FOLLOWER);
    for (int i = 0; i < 3; i++)
        assert_int_equal(role_after_silent_lane(core, 1200), CORE_ROLE_WAITING);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_groups_first_leader_needs_all_voters),
        FOLLOW_TEST(another_history_gets_no_vote),
        FOLLOW_TEST(a_vote_waits_for_disk_and_quorum),
        FOLLOW_TEST(so_does_asking_for_the_lead),
        FOLLOW_TEST(without_quorum_nobody_gets_a_vote),
        FOLLOW_TEST(the_lead_is_taken_from_its_leader_only),
        FOLLOW_TEST(a_leader_whose_process_left_is_not_waited_for),
        FOLLOW_TEST(a_silent_leader_is_waited_for_leader_timeout),
        FOLLOW_TEST(only_the_leaders_pause_lengthens_the_wait_for_it),
        FOLLOW_TEST(the_wait_for_a_leader_does_not_grow_with_the_token),
        FOLLOW_TEST(a_leader_leads_above_what_others_have_promised),
        FOLLOW_TEST(an_epoch_that_no_group_reaches_is_ignored),
        cmocka_unit_test(the_deadline_grows_with_the_flush_and_the_attempts),
        cmocka_unit_test(a_vote_after_the_deadline_counts),
        cmocka_unit_test(a_candidate_that_withdraws_votes_and_never_leads),
        cmocka_unit_test(of_two_that_have_asked_the_longer_log_remains),
        cmocka_unit_test(a_tie_that_lasts_is_followed_by_the_next_epoch),
        FOLLOW_TEST(a_vote_moves_only_when_its_candidate_withdraws),
        cmocka_unit_test(a_candidate_that_has_withdrawn_tells_a_late_voter),
        cmocka_unit_test(a_request_or_vote_that_may_be_lost_is_repeated),
        cmocka_unit_test(a_candidate_soon_tells_a_leader_that_is_alive),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
