#include "daemon/core/membership.h"

#include "daemon/core/replicate.h"
#include "daemon/core/upgrade.h"
#include "tests/unit/lead.h"
#include "tests/unit/sample.h"
#include "tests/unit/unit.h"

/* ---- one voter alone becomes two ---- */

/* A learner of another node has all of its log. */
static void one_voter_has_a_learner(struct lead *lead)
{
    static const uint32_t nodes[] = {LEAD_SELF, LEAD_OTHER};
    struct uuid other = sample_uuid(LEAD_OTHER), gone = sample_uuid(LEAD_GONE);

    config_remove(&lead->core.config, &other);
    config_remove(&lead->core.config, &gone);
    lead->core.committed = lead->core.config;
    lead->core.options.expected_voters = 2;
    lead_lists(lead, 2, nodes);
    lead_acknowledges(lead, LEAD_SELF, LEAD_LAST);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST);
    lead->from_ns = lead->core.now_ns;
    lead_settles(lead);
    assert_int_equal(lead_last(lead), LEAD_LAST + 1);
    assert_int_equal(lead->core.config.count, 1);
    lead_acknowledges(lead, LEAD_SELF, LEAD_LAST + 1);
    lead_commits(lead);
    lead_settles(lead);
    assert_int_equal(lead_last(lead), LEAD_LAST + 1);
}

static void one_becomes_two_by_a_new_word(void **state)
{
    struct lead *lead = *state;

    one_voter_has_a_learner(lead);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 1);
    lead_settles(lead);
    assert_int_equal(lead->core.config.count, 2);
    assert_true(lead_votes(lead, LEAD_OTHER));
}

/* This process was stopped meanwhile. */
static void not_by_an_old_one(void **state)
{
    struct lead *lead = *state;

    one_voter_has_a_learner(lead);
    lead_passes(lead, LEAD_TIMEOUT_MS);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 1);
    lead_settles(lead);
    assert_int_equal(lead->core.config.count, 1);
    assert_false(lead->core.membership.pausing);
    assert_int_equal(lead_last(lead), LEAD_LAST + 2);
    lead_acknowledges(lead, LEAD_SELF, LEAD_LAST + 2);
    lead_commits(lead);
    lead_settles(lead);
    assert_int_equal(lead->core.config.count, 1);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 2);
    lead_settles(lead);
    assert_int_equal(lead->core.config.count, 2);
}

enum { SLOW_MS = 10000 };

/* The leader runs on, and its own disk is fast. */
static void runs_for(struct lead *lead, unsigned span_ms)
{
    for (unsigned ms = 0; ms < span_ms; ms += 250) {
        lead->core.now_ns += 250 * STATE_MS;
        lead_acknowledges(lead, LEAD_SELF, lead_last(lead));
        lead_commits(lead);
        lead_settles(lead);
    }
}

/* Its first acknowledgement comes too late, and measures its disk. */
static void a_slow_learner_is_asked_again(struct lead *lead)
{
    one_voter_has_a_learner(lead);
    runs_for(lead, SLOW_MS);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 1);
    lead_settles(lead);
    assert_false(lead_votes(lead, LEAD_OTHER));
    assert_int_equal(lead_last(lead), LEAD_LAST + 2);
    runs_for(lead, SLOW_MS);
}

static void one_becomes_two_on_a_slow_disk(void **state)
{
    struct lead *lead = *state;

    a_slow_learner_is_asked_again(lead);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 2);
    lead_settles(lead);
    assert_true(lead_votes(lead, LEAD_OTHER));
}

/* It acknowledged in time, and has been silent since. */
static void not_when_it_has_gone_silent(void **state)
{
    struct lead *lead = *state;

    a_slow_learner_is_asked_again(lead);
    lead_peer(lead, LEAD_OTHER)->ack_seq = LEAD_LAST + 2;
    lead_settles(lead);
    assert_false(lead_votes(lead, LEAD_OTHER));
}

static void not_after_the_leader_was_stopped(void **state)
{
    struct lead *lead = *state;

    a_slow_learner_is_asked_again(lead);
    lead->core.now_ns += LEAD_TIMEOUT_MS * STATE_MS;
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 2);
    lead_settles(lead);
    assert_false(lead_votes(lead, LEAD_OTHER));
}

/* It could not store the configuration either. */
static void nothing_is_said_with_a_full_disk(void **state)
{
    struct lead *lead = *state;

    one_voter_has_a_learner(lead);
    lead->core.full = "the disk is full";
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 1);
    lead_passes(lead, LEAD_TIMEOUT_MS);
    lead_settles(lead);
    assert_int_equal(lead_last(lead), LEAD_LAST + 1);
    assert_int_equal(lead->core.config.count, 1);
}

/* ---- a learner takes the place of a voter whose disk was replaced ---- */

/* Clients write on: it acknowledges what was committed when the round began. */
static bool ends_a_round_after(struct lead *lead, unsigned ms)
{
    struct entry entry = {.kind = ENTRY_NOOP};
    uint64_t seq = lead->core.commit_seq;

    replicate_propose(&lead->core, &entry);
    lead_commits(lead);
    replicate_propose(&lead->core, &entry);
    lead->core.now_ns += ms * STATE_MS;
    lead_acknowledges(lead, LEAD_SPARE, seq);
    lead_settles(lead);
    return lead->core.membership.pausing;
}

static void a_new_disk_lacks_an_entry(struct lead *lead)
{
    static const uint32_t nodes[] = {LEAD_SELF, LEAD_OTHER, LEAD_GONE};

    lead_lists(lead, 3, nodes);
    lead_add_peer(lead, LEAD_SPARE);
    lead_peer(lead, LEAD_SPARE)->node = LEAD_GONE;
    lead_peer(lead, LEAD_SPARE)->present = true;
    lead_peer(lead, LEAD_GONE)->present = false;
    lead_acknowledges(lead, LEAD_SPARE, LEAD_LAST - 1);
    lead_settles(lead);
    assert_false(lead->core.membership.pausing);
}

static void a_learner_may_be_behind_by_its_flush(void **state)
{
    struct lead *lead = *state;

    a_new_disk_lacks_an_entry(lead);
    assert_true(ends_a_round_after(lead, 10));
    lead->core.now_ns += LEAD_TIMEOUT_MS * STATE_MS;
    lead_settles(lead); /* it has stopped there: nobody waits for it */
    assert_false(lead->core.membership.pausing);
}

static void a_slow_learner_votes_when_it_gets_no_closer(void **state)
{
    struct lead *lead = *state;

    a_new_disk_lacks_an_entry(lead);
    assert_false(ends_a_round_after(lead, 6 * SLOW_MS));
    assert_false(ends_a_round_after(lead, 2 * SLOW_MS));
    assert_false(ends_a_round_after(lead, SLOW_MS));
    assert_true(ends_a_round_after(lead, SLOW_MS));
    assert_true(ends_a_round_after(lead, SLOW_MS - 1));
    lead_commits(lead);
    lead_settles(lead);
    assert_true(lead_votes(lead, LEAD_SPARE));
}

static void a_learner_that_writes_would_wait_for_must_be_close(void **state)
{
    struct lead *lead = *state;

    a_new_disk_lacks_an_entry(lead);
    lead->core.options.ahead_bytes = 1;
    lead_acknowledges(lead, LEAD_SELF, LEAD_LAST + 100);
    lead_acknowledges(lead, LEAD_OTHER, LEAD_LAST + 100);
    assert_false(ends_a_round_after(lead, SLOW_MS));
    assert_true(ends_a_round_after(lead, 2 * SLOW_MS));
    lead_peer(lead, LEAD_OTHER)->ack_seq = LEAD_LAST; /* it lags too */
    assert_false(ends_a_round_after(lead, 4 * SLOW_MS));
    assert_true(ends_a_round_after(lead, 4 * SLOW_MS));
    lead->core.options.ahead_bytes = 100000;
    assert_true(ends_a_round_after(lead, 5 * SLOW_MS));
}

static void a_learner_that_stalled_has_to_catch_up_again(void **state)
{
    struct lead *lead = *state;

    a_new_disk_lacks_an_entry(lead);
    assert_false(ends_a_round_after(lead, LEAD_TIMEOUT_MS));
    assert_true(ends_a_round_after(lead, 10));
    assert_false(ends_a_round_after(lead, SLOW_MS));
}

/* ---- a learner takes a place ---- */

/* It follows, and has all that is committed; its node is `node`. */
static struct peer *has_a_learner(struct lead *lead, uint32_t node)
{
    static const uint32_t nodes[] = {LEAD_SELF, LEAD_OTHER, LEAD_SPARE};
    struct peer *peer;

    lead_add_peer(lead, LEAD_SPARE);
    lead_lists(lead, 3, nodes);
    peer = lead_peer(lead, LEAD_SPARE);
    peer->node = node;
    assert_true(peer->present);
    return peer;
}

static bool takes_it_in(struct lead *lead)
{
    lead_settles(lead);
    return lead_votes(lead, LEAD_SPARE);
}

static void tuning_adds_voters_and_removes_none(void **state)
{
    struct lead *lead = *state;

    has_a_learner(lead, LEAD_SPARE);
    lead->core.tuning.voters = 1;
    assert_false(takes_it_in(lead));
    assert_int_equal(lead->core.config.count, 3);
    lead->core.tuning.voters = 4;
    assert_true(takes_it_in(lead));
}

static void who_has_all_and_is_there_takes_a_free_one(void **state)
{
    struct lead *lead = *state;
    struct core *core = &lead->core;
    struct peer *peer = has_a_learner(lead, LEAD_SPARE);

    assert_false(takes_it_in(lead)); /* there are three already */
    core->options.expected_voters = 4;
    peer->present = false;
    assert_false(takes_it_in(lead));
    peer->present = true;
    peer->leaving = true;
    assert_false(takes_it_in(lead));
    peer->leaving = false;
    peer->ack_epoch--;
    assert_false(takes_it_in(lead));
    peer->ack_epoch++;
    peer->ack_seq--;
    core->now_ns += LEAD_TIMEOUT_MS * STATE_MS;
    assert_false(takes_it_in(lead));
    peer->ack_seq++;
    core->quorate = false;
    assert_false(takes_it_in(lead));
    core->quorate = true;
    core->role = CORE_ROLE_FOLLOWER;
    assert_false(takes_it_in(lead));
    core->role = CORE_ROLE_LEADER;
    core->committed.seq = 0; /* the last change is under way */
    assert_false(takes_it_in(lead));
    core->committed.seq = core->config.seq;
    assert_true(takes_it_in(lead));
    assert_int_equal(core->config.count, 4);
}

/* Its node's former one is gone, with its disk. */
static void or_that_of_its_nodes_former_one(void **state)
{
    struct lead *lead = *state;

    has_a_learner(lead, LEAD_GONE);
    lead_peer(lead, LEAD_GONE)->present = true;
    assert_false(takes_it_in(lead));
    lead_peer(lead, LEAD_GONE)->present = false;
    assert_true(takes_it_in(lead));
    assert_false(lead_votes(lead, LEAD_GONE));
    assert_int_equal(lead->core.config.count, 3);
}

/* The one that is gone cannot agree: pair.h. */
static void but_not_of_two(void **state)
{
    struct lead *lead = *state;
    struct uuid other = sample_uuid(LEAD_OTHER);

    has_a_learner(lead, LEAD_GONE);
    config_remove(&lead->core.config, &other);
    lead->core.committed = lead->core.config;
    lead->core.options.expected_voters = 2;
    assert_false(takes_it_in(lead));
    assert_false(lead->core.membership.pausing);
}

/* ---- of two one leaves ---- */

static bool goes_on_alone(struct lead *lead)
{
    lead_settles(lead);
    return lead->core.config.count == 1;
}

static void who_leaves_is_removed(void **state)
{
    struct lead *lead = *state;
    struct core *core = &lead->core;
    struct peer *other = lead_peer(lead, LEAD_OTHER);
    struct uuid gone = sample_uuid(LEAD_GONE);

    core->options.expected_voters = 2;
    other->leaving = true;
    lead_settles(lead);
    assert_int_equal(core->config.count, 3); /* of three: two are enough */
    config_remove(&core->config, &gone);
    core->committed = core->config;
    core->leaving = true; /* both do */
    assert_false(goes_on_alone(lead));
    core->leaving = false;
    other->present = false; /* its word is old */
    assert_false(goes_on_alone(lead));
    other->present = true;
    other->leaving = false;
    lead_peer(lead, LEAD_SELF)->leaving = true; /* a late word of its own */
    assert_false(goes_on_alone(lead));
    other->leaving = true;
    assert_true(goes_on_alone(lead));
    assert_true(lead_votes(lead, LEAD_SELF));
}

#define WITH_LEAD(test)                                                        \
    cmocka_unit_test_setup_teardown(test, lead_begins, lead_ends)

/* An older build that came just then cannot read the entry (format.h), and what it
 * acknowledges was all there was a moment ago. */
static void who_has_not_read_a_new_format_takes_none(void **state)
{
    static const uint32_t nodes[] = {LEAD_SELF, LEAD_OTHER, LEAD_GONE};
    struct lead *lead = *state;
    struct core *core = &lead->core;

    core->options.format = FORMAT_PARTS;
    for (uint8_t number = LEAD_SELF; number <= LEAD_GONE; number++)
        lead_peer(lead, number)->format = FORMAT_PARTS;
    lead_lists(lead, 3, nodes);
    upgrade_settle(core);
    assert_int_equal(lead_last(lead), LEAD_LAST + 1);
    core->options.expected_voters = 4;
    has_a_learner(lead, LEAD_SPARE);
    lead_settles(lead);
    lead_commits(lead);
    assert_false(takes_it_in(lead));
    lead_acknowledges(lead, LEAD_SPARE, LEAD_LAST + 1);
    assert_true(takes_it_in(lead));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_LEAD(one_becomes_two_by_a_new_word),
        WITH_LEAD(not_by_an_old_one),
        WITH_LEAD(one_becomes_two_on_a_slow_disk),
        WITH_LEAD(not_when_it_has_gone_silent),
        WITH_LEAD(not_after_the_leader_was_stopped),
        WITH_LEAD(nothing_is_said_with_a_full_disk),
        WITH_LEAD(a_learner_may_be_behind_by_its_flush),
        WITH_LEAD(a_slow_learner_votes_when_it_gets_no_closer),
        WITH_LEAD(a_learner_that_writes_would_wait_for_must_be_close),
        WITH_LEAD(a_learner_that_stalled_has_to_catch_up_again),
        WITH_LEAD(tuning_adds_voters_and_removes_none),
        WITH_LEAD(who_has_all_and_is_there_takes_a_free_one),
        WITH_LEAD(who_has_not_read_a_new_format_takes_none),
        WITH_LEAD(or_that_of_its_nodes_former_one),
        WITH_LEAD(but_not_of_two),
        WITH_LEAD(who_leaves_is_removed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
