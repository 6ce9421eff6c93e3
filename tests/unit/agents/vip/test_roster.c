/* agents/vip/roster: a holder and its successor. */
#include "agents/vip/roster.h"

#include "tests/unit/unit.h"

enum { RECORD_BYTES = 9, LATER_MS = 1000 };

static const struct peer client = {{10, 1, 0, 2}, 40000, 5432},
                         other = {{10, 1, 0, 3}, 40000, 5432};
static struct roster holder, successor;

static int begin(void **state)
{
    (void)state;
    roster_init(&holder, 4);
    roster_init(&successor, 4);
    return 0;
}

static int end(void **state)
{
    (void)state;
    roster_free(&holder);
    roster_free(&successor);
    return 0;
}

static bool answer(const struct peer *peer, void *open)
{
    (void)peer;
    return *(bool *)open;
}

static size_t pass(struct roster *from, struct roster *to)
{
    struct buf news = {0};
    size_t count;

    roster_write(from, &news, SIZE_MAX);
    roster_read(to, cursor_make(news.data, news.len), to == &holder);
    count = news.len / RECORD_BYTES;
    buf_free(&news);
    return count;
}

static size_t news_at(uint64_t now_ms, bool open)
{
    roster_settle(&holder, now_ms, answer, &open);
    return pass(&holder, &successor);
}

static size_t woken_by(struct roster *roster)
{
    struct buf sleepers = {0};
    size_t count;

    roster_sweep(roster, &sleepers);
    count = sleepers.len / sizeof client;
    if (count == 1)
        assert_memory_equal(sleepers.data, &client, sizeof client);
    buf_free(&sleepers);
    return count;
}

static void connect_client(void)
{
    roster_opening(&holder, &client, 0);
    assert_int_equal(news_at(0, true), 1);
    assert_int_equal(news_at(ROSTER_YOUNG_MS, true), 0);
}

static void a_successor_wakes_a_silent_client_a_few_times(void **state)
{
    (void)state;
    connect_client();
    roster_inherit(&successor);
    for (int i = 0; i < ROSTER_WAKES; i++)
        assert_int_equal(woken_by(&successor), 1);
    assert_int_equal(woken_by(&successor), 0);
}

static void a_short_connection_after_news_is_none(void **state)
{
    (void)state;
    roster_opening(&holder, &other, 0);
    assert_int_equal(news_at(0, true), 1);
    roster_opening(&holder, &client, 1);
    roster_closing(&holder, &client, 2);
    assert_int_equal(news_at(LATER_MS, false), 0);
    assert_int_equal(holder.entries.count, 1);
}

static void younger_connections_share_the_message(void **state)
{
    struct peer next = other;

    (void)state;
    roster_opening(&holder, &client, 0);
    assert_int_equal(news_at(0, true), 1);
    roster_opening(&holder, &other, 1);
    next.port++;
    roster_opening(&holder, &next, ROSTER_YOUNG_MS - 1);
    assert_int_equal(news_at(ROSTER_YOUNG_MS, true), 0);
    assert_int_equal(news_at(ROSTER_YOUNG_MS + 1, true), 2);
    assert_int_equal(news_at(LATER_MS, true), 0);
}

static void a_fin_ends_only_a_connection_without_a_socket(void **state)
{
    (void)state;
    connect_client();
    roster_closing(&holder, &client, 100);
    assert_int_equal(news_at(200, true), 0);
    roster_closing(&holder, &client, 300);
    assert_int_equal(news_at(400, false), 1);
    assert_int_equal(holder.entries.count + successor.entries.count, 0);
}

static void a_client_without_a_socket_is_woken_before_it_is_forgotten(
    void **state)
{
    (void)state;
    roster_opening(&holder, &client, 0);
    assert_int_equal(news_at(LATER_MS, false), 1);
    assert_int_equal(woken_by(&holder), 0);
    assert_false(roster_has_news(&holder));
    assert_int_equal(woken_by(&holder), 1);
    assert_false(holder.urgent);
    assert_int_equal(pass(&holder, &successor), 1);
    assert_int_equal(successor.entries.count, 0);
}

static void ports_that_are_used_again_stay_known(void **state)
{
    bool open = false;

    (void)state;
    connect_client();
    roster_closing(&holder, &client, 100);
    roster_settle(&holder, 200, answer, &open);
    roster_opening(&holder, &client, 300);
    news_at(LATER_MS, true);
    assert_int_equal(woken_by(&successor), 1);
}

static void a_holder_contradicts_late_news_of_an_end(void **state)
{
    (void)state;
    connect_client();
    while (woken_by(&successor) > 0)
        continue;
    assert_int_equal(pass(&successor, &holder), 1);
    assert_false(roster_has_news(&holder));
    roster_found(&holder, &client);
    assert_int_equal(pass(&holder, &successor), 1);
    assert_int_equal(woken_by(&successor), 1);
}

static void a_restarted_holder_wakes_only_clients_without_a_socket(void **state)
{
    (void)state;
    connect_client();
    roster_found(&holder, &other);
    pass(&holder, &successor);
    roster_free(&holder);
    roster_init(&holder, 4);
    roster_repeat(&successor);
    assert_int_equal(pass(&successor, &holder), 2);
    assert_true(holder.inherited);
    roster_found(&holder, &other);
    assert_int_equal(woken_by(&holder), 1);
}

static void entries_and_messages_are_bounded(void **state)
{
    struct buf news = {0};

    (void)state;
    for (uint32_t i = 0; i <= ROSTER_MAX; i++)
        roster_found(&holder, &(struct peer){.port = (uint16_t)i,
                                             .own_port = (uint16_t)(i >> 16)});
    assert_int_equal(holder.entries.count, ROSTER_MAX);
    roster_write(&holder, &news, 90);
    assert_int_equal(news.len, 90);
    assert_true(holder.urgent);
    buf_free(&news);
}

static void a_record_counts_only_when_it_is_whole(void **state)
{
    static const uint8_t sample[] = {1, 10, 1, 0, 2, 0x40, 0x9c, 0x38, 0x15};

    (void)state;
    for (size_t len = 0; len <= sizeof sample; len++) {
        roster_read(&successor, cursor_make(sample, len), false);
        assert_int_equal(woken_by(&successor), len == sizeof sample);
    }
}

static void count_neighbour(const uint8_t *host, void *count)
{
    assert_memory_equal(host, client.host, sizeof client.host);
    ++*(size_t *)count;
}

static size_t neighbours_of(const struct roster *roster)
{
    size_t count = 0;

    roster_list_neighbours(roster, count_neighbour, &count);
    return count;
}

static void a_neighbour_is_remembered_for_a_while_and_never_woken(void **state)
{
    (void)state;
    roster_neighbour(&holder, &client);
    assert_int_equal(news_at(0, true), 1);
    roster_neighbour(&holder, &client);
    assert_int_equal(news_at(LATER_MS, true), 0);
    roster_inherit(&successor);
    for (size_t i = 0; i < ROSTER_NEIGHBOUR_SWEEPS; i++) {
        assert_int_equal(neighbours_of(&successor), 1);
        assert_int_equal(woken_by(&successor), 0);
    }
    assert_int_equal(neighbours_of(&successor), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_successor_wakes_a_silent_client_a_few_times),
        TEST(a_short_connection_after_news_is_none),
        TEST(younger_connections_share_the_message),
        TEST(a_fin_ends_only_a_connection_without_a_socket),
        TEST(a_client_without_a_socket_is_woken_before_it_is_forgotten),
        TEST(ports_that_are_used_again_stay_known),
        TEST(a_holder_contradicts_late_news_of_an_end),
        TEST(a_restarted_holder_wakes_only_clients_without_a_socket),
        TEST(a_neighbour_is_remembered_for_a_while_and_never_woken),
        TEST(entries_and_messages_are_bounded),
        TEST(a_record_counts_only_when_it_is_whole),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
