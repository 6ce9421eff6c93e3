#include "daemon/lease/lease.h"

#include <string.h>

#include "tests/unit/unit.h"

enum { NODES = 5, MS = 400, QUEUE = 256, BEGIN_MS = 100000 };

static struct node {
    struct lease lease;
    bool cut, asking;
    uint64_t asked_ms, holds_until_ms;
    uint32_t ms;
    struct lease_answer answer;
} nodes[NODES + 1];

static struct message {
    uint32_t from, to;
    size_t len;
    uint8_t bytes[64];
} queue[QUEUE];

static size_t queued;
static unsigned voters, grants;
static uint64_t now, seed;

static unsigned chance(unsigned below)
{
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (unsigned)(seed >> 33) % below;
}

static void on_send(void *context, uint32_t to, const void *bytes, size_t len)
{
    const struct node *node = context;

    if (queued == QUEUE || node->cut || nodes[to].cut)
        return;
    queue[queued] = (struct message){node->lease.self, to, len, {0}};
    memcpy(queue[queued++].bytes, bytes, len);
}

static void on_answer(void *context, uint64_t request,
                      struct lease_answer answer)
{
    struct node *node = context;

    (void)request;
    assert_true(node->asking);
    node->asking = false;
    node->answer = answer;
    if (!answer.granted)
        return;
    grants++;
    for (unsigned i = 1; i <= voters; i++)
        assert_true(&nodes[i] == node || nodes[i].holds_until_ms <= now);
    if (node->holds_until_ms < node->asked_ms + node->ms)
        node->holds_until_ms = node->asked_ms + node->ms;
}

static void on_voters(void *context, struct config *newest,
                      struct config *committed)
{
    (void)context;
    *newest = (struct config){.count = voters};
    for (unsigned i = 0; i < voters; i++)
        newest->voters[i].node = i + 1;
    *committed = *newest;
}

static bool on_present(void *context, uint32_t node)
{
    (void)context;
    return !nodes[node].cut;
}

/* A lane ends with its process, and so do the messages in it. */
static void resume(uint32_t id)
{
    struct node *node = &nodes[id];

    node->asking = false;
    lease_begin(&node->lease, id, now);
    node->lease.calls =
        (struct lease_calls){on_send, on_answer, on_voters, on_present, node};
    for (size_t i = queued; i-- > 0;) {
        if (queue[i].from == id || queue[i].to == id)
            queue[i] = queue[--queued];
    }
}

static void restart(uint32_t id)
{
    memset(&nodes[id].lease, 0, sizeof nodes[id].lease);
    resume(id);
}

static void begin(unsigned count)
{
    memset(nodes, 0, sizeof nodes);
    voters = count;
    queued = 0;
    now = 1;
    for (uint32_t i = 1; i <= count; i++)
        restart(i);
    now = BEGIN_MS;
}

static void deliver(size_t i)
{
    struct message message = queue[i];
    struct lease *lease = &nodes[message.to].lease;

    queue[i] = queue[--queued];
    assert_true(
        lease_hear(lease, message.from, message.bytes, message.len, now));
    lease_settle(lease, now);
}

static void ask(uint32_t id, uint32_t ms)
{
    struct node *node = &nodes[id];

    node->asking = true;
    node->asked_ms = now;
    node->ms = ms;
    lease_ask(&node->lease, 1, "db", ms, now);
    lease_settle(&node->lease, now);
}

static struct lease_answer take(uint32_t id)
{
    ask(id, MS);
    for (;;) {
        while (queued > 0)
            deliver(0);
        if (!nodes[id].asking)
            return nodes[id].answer;
        lease_settle(&nodes[id].lease, ++now);
    }
}

static void a_successor_waits_for_the_promises(void **state)
{
    (void)state;
    begin(3);
    assert_true(take(1).granted);
    assert_true(take(1).backed);
    nodes[1].cut = true;
    now += 100;
    assert_int_equal(take(2).wait_ms, MS - 100);
    now += MS - 100;
    assert_true(take(2).granted);
    assert_false(take(2).backed);
    assert_false(take(1).granted);
}

static void release(uint32_t id)
{
    nodes[id].holds_until_ms = 0;
    lease_release(&nodes[id].lease, "db", now);
}

static void only_the_holder_releases_and_only_what_it_had(void **state)
{
    (void)state;
    begin(3);
    assert_true(take(1).granted);
    release(2);
    assert_false(take(2).granted);
    assert_false(take(3).granted);
    release(1);
    ask(1, MS);
    while (queued > 0)
        deliver(queued - 1);
    assert_true(nodes[1].answer.granted);
    assert_false(take(2).granted);
    release(1);
    while (queued > 0)
        deliver(0);
    assert_true(take(2).granted);
}

static void one_node_that_misses_the_holder_changes_nothing(void **state)
{
    (void)state;
    for (uint32_t holder = 1; holder <= 3; holder += 2) {
        uint32_t other = 4 - holder;

        begin(3);
        nodes[other].cut = true;
        assert_true(take(holder).granted);
        nodes[other].cut = false;
        ask(other, MS);
        while (queued > 0)
            deliver(0);
        nodes[2].cut = true;
        assert_true(take(holder).granted);
        assert_in_range(now - BEGIN_MS, 0, LEASE_MIN_MS / 4);
        assert_false(nodes[other].answer.granted);
    }
}

static void one_of_two_that_ask_at_once_is_granted(void **state)
{
    (void)state;
    begin(3);
    nodes[1].cut = true;
    ask(3, MS);
    assert_true(take(2).granted);
    assert_int_equal(now, BEGIN_MS);
    assert_int_equal(nodes[3].answer.wait_ms, MS);
}

static void a_lease_is_denied_while_restarted_voters_refuse_it(void **state)
{
    const struct lease *lease = &nodes[1].lease;

    (void)state;
    begin(3);
    assert_true(take(1).granted);
    restart(2);
    restart(3);
    assert_false(take(1).granted);
    assert_false(lease_is_denied(lease, lease->names, now));
    now += 1000;
    assert_false(take(1).granted);
    assert_true(lease_is_denied(lease, lease->names, now));
    now += LEASE_MAX_MS;
    assert_false(lease_is_denied(lease, lease->names, now));
    assert_true(take(1).granted);
    assert_false(lease_is_denied(lease, lease->names, now));
}

static void one_promise_of_five_voters_proves_no_majority(void **state)
{
    const struct lease *holder = &nodes[1].lease, *voter = &nodes[2].lease;

    (void)state;
    begin(3);
    assert_true(take(1).granted);
    assert_true(lease_is_backed(voter, voter->names, now));
    assert_false(lease_is_backed(voter, voter->names, now + MS));
    begin(5);
    assert_true(take(1).granted);
    assert_true(lease_is_backed(holder, holder->names, now));
    assert_false(lease_is_backed(voter, voter->names, now));
}

static void a_voter_is_silent_from_an_overdue_answer_to_any_message(
    void **state)
{
    struct lease *lease = &nodes[1].lease;

    (void)state;
    begin(3);
    assert_true(take(1).granted);
    /* A voter that has just started is present, and agrees to nothing. */
    restart(3);
    assert_false(lease_is_silent(lease, 3, now + LEASE_MAX_MS));
    assert_true(take(1).backed);
    now += MS;
    assert_true(take(1).backed);
    now += MS;
    assert_false(take(1).backed);
    assert_true(lease_is_silent(lease, 3, now));
    assert_false(lease_is_silent(lease, 2, now));
    assert_false(lease_hear(lease, 3, (const uint8_t *)"S", 1, now));
    assert_false(lease_is_silent(lease, 3, now));
}

static void a_holder_blames_nobody_for_its_own_pause(void **state)
{
    (void)state;
    begin(3);
    nodes[3].cut = true;
    assert_true(take(1).granted);
    now += 100;
    assert_true(take(1).granted);
    now += 1000;
    assert_true(take(1).granted);
    assert_false(lease_is_silent(&nodes[1].lease, 3, now));
}

static void a_former_holder_blames_nobody_for_its_own_cut(void **state)
{
    (void)state;
    begin(3);
    assert_true(take(1).granted);
    lease_release(&nodes[1].lease, "db", now);
    nodes[1].cut = true;
    for (int i = 0; i < 3; i++)
        assert_false(take(1).granted);
    assert_false(lease_is_silent(&nodes[1].lease, 2, now));
}

static void a_lease_that_stood_still_is_not_extended(void **state)
{
    (void)state;
    for (int succeeded = 0; succeeded < 2; succeeded++) {
        begin(3);
        assert_true(take(1).granted);
        nodes[1].cut = true;
        now += MS;
        assert_true(!succeeded || take(2).granted);
        now += MS;
        /* By its own clock, it has half of its time left. */
        const uint64_t end_ms = now + MS / 2;
        nodes[1].lease.names[0].promised_until_ms = end_ms;
        nodes[1].cut = false;
        assert_true(take(1).granted);
        assert_int_equal(now >= end_ms, succeeded);
        assert_true(take(1).granted);
        assert_true(now <= end_ms);
    }
}

static void an_older_voter_extends_a_lease(void **state)
{
    (void)state;
    begin(2);
    assert_true(take(1).granted);
    ask(1, MS);
    deliver(0);
    queue[0].len -= sizeof(uint64_t);
    deliver(0);
    assert_false(nodes[1].asking);
    assert_true(nodes[1].answer.granted);
}

static void two_voters_back_no_successor(void **state)
{
    (void)state;
    begin(2);
    assert_true(take(1).granted);
    assert_false(take(1).backed);
}

static void a_restarted_voter_backs_nobody(void **state)
{
    (void)state;
    begin(3);
    nodes[3].cut = true;
    ask(1, LEASE_MAX_MS);
    while (queued > 0)
        deliver(0);
    nodes[1].cut = true;
    nodes[3].cut = false;
    restart(2);
    assert_false(take(3).granted);
    assert_false(take(2).granted);
    now = BEGIN_MS + LEASE_MAX_MS;
    assert_true(take(3).granted);
}

static void a_voter_that_was_absent_has_to_agree_again(void **state)
{
    (void)state;
    begin(3);
    take(1);
    assert_true(take(1).backed);
    nodes[3].cut = true;
    assert_false(take(1).backed);
    nodes[3].cut = false;
    restart(3);
    /* Any message ends its silence. */
    lease_hear(&nodes[1].lease, 3, (const uint8_t *)"", 1, now);
    assert_false(take(1).backed);
    now += LEASE_MAX_MS;
    take(1);
    assert_true(take(1).backed);
}

static void kept_promises_back_the_holder_at_once(void **state)
{
    (void)state;
    begin(3);
    assert_true(take(1).granted);
    ask(1, MS);
    for (uint32_t id = 1; id <= 3; id++)
        resume(id);
    assert_int_equal(take(2).wait_ms, MS);
    assert_true(take(1).granted);
}

/* on_answer holds the law. */
static void never_two_holders(void **state)
{
    (void)state;
    for (unsigned run = 1; run <= 40; run++) {
        begin(3 + run % 3);
        seed = run;
        grants = 0;
        for (unsigned step = 0; step < 20000; step++) {
            uint32_t id = 1 + chance(voters);
            unsigned what = chance(1000);

            now += chance(8);
            if (what == 0)
                restart(id);
            else if (what < 3)
                resume(id);
            else if (what < 10)
                nodes[id].cut = chance(3) == 0;
            else if (what < 30 && !nodes[id].asking)
                ask(id, LEASE_MIN_MS + chance(600));
            else if (what >= 30 && what < 36)
                release(id);
            else if (what < 200)
                lease_settle(&nodes[id].lease, now);
            else if (queued > 0)
                deliver(chance((unsigned)queued));
        }
        assert_true(grants > 0);
    }
}

static void cut_messages_promise_nothing(void **state)
{
    (void)state;
    begin(3);
    ask(1, MS);
    const struct message message = queue[0];
    queued = 0;
    for (size_t len = 1; len < message.len; len++)
        assert_true(lease_hear(&nodes[2].lease, 1, message.bytes, len, now));
    assert_int_equal(queued, 0);
    assert_false(lease_hear(&nodes[2].lease, 1, (const uint8_t *)"S", 1, now));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lease_is_denied_while_restarted_voters_refuse_it),
        cmocka_unit_test(one_promise_of_five_voters_proves_no_majority),
        cmocka_unit_test(a_successor_waits_for_the_promises),
        cmocka_unit_test(one_node_that_misses_the_holder_changes_nothing),
        cmocka_unit_test(one_of_two_that_ask_at_once_is_granted),
        cmocka_unit_test(only_the_holder_releases_and_only_what_it_had),
        cmocka_unit_test(
            a_voter_is_silent_from_an_overdue_answer_to_any_message),
        cmocka_unit_test(a_holder_blames_nobody_for_its_own_pause),
        cmocka_unit_test(a_former_holder_blames_nobody_for_its_own_cut),
        cmocka_unit_test(a_lease_that_stood_still_is_not_extended),
        cmocka_unit_test(an_older_voter_extends_a_lease),
        cmocka_unit_test(two_voters_back_no_successor),
        cmocka_unit_test(a_restarted_voter_backs_nobody),
        cmocka_unit_test(a_voter_that_was_absent_has_to_agree_again),
        cmocka_unit_test(kept_promises_back_the_holder_at_once),
        cmocka_unit_test(never_two_holders),
        cmocka_unit_test(cut_messages_promise_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
