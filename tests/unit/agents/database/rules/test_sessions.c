/* agents/database/rules/sessions, with clients that follow a script in virtual time. */
#include "agents/database/rules/sessions.h"

#include <stdlib.h>

#include "tests/unit/unit.h"

enum {
    BEGIN_MS = 10000,
    ROUND_MS = 2,
    NEVER = -1,
    PAUSE_MS = SESSIONS_PAUSE_MS + 1 /* in whole rounds */
};

/* Times count from the gate's closing. A client logs in, and then alternates between a transaction and a pause. */
struct client {
    uint16_t port;
    int logged_in_ms, first_ms, work_ms, pause_ms;
    bool lasts, anonymous; /* the server has no ID for its transactions */
    bool unanswered;       /* its last message needs no answer */
    bool
        reads; /* its work is to read a result, while the server calls it idle */
    int reset_ms;
};

/* Returns how long its connection has been quiet. The server answers each transaction at its end. */
static uint64_t report(struct sessions *sessions, const struct client *client,
                       int ms)
{
    const int period_ms = client->work_ms + client->pause_ms;
    const int since_ms =
        ms < client->first_ms ? 0 : (ms - client->first_ms) % period_ms;
    const bool busy = ms >= client->first_ms && since_ms < client->work_ms;
    struct session session = {.port = client->port, .state = SESSION_IDLE};

    if (ms < client->logged_in_ms)
        return (uint64_t)(client->lasts ? 60000 : 0);
    if (busy && !client->reads)
        session.state = client->lasts ? SESSION_LASTING : SESSION_BUSY;
    if (busy && !client->anonymous)
        session.transaction =
            1 + (uint64_t)((ms - client->first_ms) / period_ms);
    sessions_note(sessions, &session);
    if (busy && client->reads)
        sessions_note_sending(sessions, client->port, (uint64_t)since_ms);
    return (uint64_t)(ms < client->first_ms ? ms - client->logged_in_ms
                      : busy                ? since_ms
                                            : since_ms - client->work_ms);
}

/* Returns when the last round was. */
static int dismiss(struct client *clients, size_t count)
{
    struct sessions *sessions = sessions_begin(BEGIN_MS);
    uint64_t quiet_ms[2];
    int ms = -ROUND_MS;

    assert_true(count <= 2);
    for (size_t i = 0; i < count; i++)
        clients[i].reset_ms = NEVER;
    do {
        ms += ROUND_MS;
        for (size_t i = 0; i < count; i++)
            quiet_ms[i] = clients[i].reset_ms == NEVER
                              ? report(sessions, &clients[i], ms)
                              : 0;
        for (size_t i = 0; i < count; i++) {
            if (clients[i].reset_ms == NEVER &&
                sessions_judge(sessions, clients[i].port, quiet_ms[i],
                               !clients[i].unanswered, BEGIN_MS + (uint64_t)ms))
                clients[i].reset_ms = ms;
        }
    } while (sessions_end_round(sessions, BEGIN_MS + (uint64_t)ms));
    free(sessions);
    return ms;
}

static void idle_clients_cost_no_time(void **state)
{
    struct client idle = {
        .logged_in_ms = -5000, .first_ms = 5000, .work_ms = 10};

    (void)state;
    assert_int_equal(dismiss(NULL, 0), 0);
    assert_int_equal(dismiss(&idle, 1), 0);
    assert_int_equal(idle.reset_ms, 0);
}

static void a_short_transaction_finishes(void **state)
{
    struct client client = {.first_ms = -100, .work_ms = 400, .pause_ms = 1000};

    (void)state;
    for (int anonymous = 0; anonymous < 2; anonymous++) {
        client.anonymous = anonymous;
        assert_int_equal(dismiss(&client, 1), 300 + PAUSE_MS);
        assert_int_equal(client.reset_ms, 300 + PAUSE_MS);
    }
}

static void a_login_and_its_first_transaction_finish(void **state)
{
    struct client client = {
        .logged_in_ms = 100, .first_ms = 120, .work_ms = 200, .pause_ms = 1000};

    (void)state;
    dismiss(&client, 1);
    assert_int_equal(client.reset_ms, 320 + PAUSE_MS);
}

static void a_client_that_never_pauses_finishes_one_transaction(void **state)
{
    struct client client = {.first_ms = -10, .work_ms = 100};

    (void)state;
    assert_in_range(dismiss(&client, 1), 90, 90 + 2 * SESSIONS_QUIET_MS);
    assert_int_equal(client.reset_ms, NEVER);
    client = (struct client){.work_ms = 6, .pause_ms = 2, .anonymous = true};
    assert_in_range(dismiss(&client, 1), SESSIONS_GRACE_MS,
                    2 * SESSIONS_GRACE_MS);
    assert_int_equal(client.reset_ms, NEVER);
}

static void a_busy_client_is_reset_in_a_pause(void **state)
{
    struct client client = {.first_ms = -20, .work_ms = 20, .pause_ms = 20};

    (void)state;
    dismiss(&client, 1);
    assert_int_equal(client.reset_ms, SESSIONS_GRACE_MS + PAUSE_MS);
}

/* The server shows a session as idle just before it acknowledges the commit. */
static void a_client_without_an_answer_gets_the_whole_quiet_time(void **state)
{
    struct client client = {
        .work_ms = 200, .pause_ms = 1000, .unanswered = true};

    (void)state;
    dismiss(&client, 1);
    assert_int_equal(client.reset_ms, 200 + SESSIONS_QUIET_MS);
}

static void a_result_is_delivered_unless_its_client_has_stalled(void **state)
{
    struct client client = {.work_ms = 300, .pause_ms = 1000, .reads = true};

    (void)state;
    dismiss(&client, 1);
    assert_int_equal(client.reset_ms, 300 + PAUSE_MS);
    client =
        (struct client){.first_ms = -5000, .work_ms = 60000, .reads = true};
    assert_int_equal(dismiss(&client, 1), 0);
    assert_int_equal(client.reset_ms, NEVER);
}

static void long_transactions_and_silent_logins_are_left_alone(void **state)
{
    struct client clients[] = {
        {.port = 1, .first_ms = -5000, .work_ms = 60000, .lasts = true},
        {.port = 2,
         .logged_in_ms = 60000,
         .first_ms = 60000,
         .work_ms = 1,
         .lasts = true}};

    (void)state;
    assert_int_equal(dismiss(clients, 2), 0);
    assert_int_equal(clients[0].reset_ms, NEVER);
    assert_int_equal(clients[1].reset_ms, NEVER);
}

static void the_wait_is_bounded(void **state)
{
    struct client client = {.work_ms = 60000};

    (void)state;
    assert_in_range(dismiss(&client, 1), SESSIONS_SHORT_MS,
                    SESSIONS_SHORT_MS + SESSIONS_QUIET_MS + ROUND_MS);
    assert_int_equal(client.reset_ms, NEVER);
}

static void an_idle_client_does_not_stand_for_a_busy_one_with_its_port(
    void **state)
{
    const struct client idle = {.logged_in_ms = -5000,
                                .first_ms = 5000,
                                .work_ms = 1},
                        busy = {
                            .first_ms = -100, .work_ms = 300, .pause_ms = 1000};

    (void)state;
    for (size_t first = 0; first < 2; first++) {
        struct client clients[2];

        clients[first] = busy;
        clients[1 - first] = idle;
        dismiss(clients, 2);
        assert_int_equal(clients[first].reset_ms, 200 + PAUSE_MS);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(idle_clients_cost_no_time),
        cmocka_unit_test(a_short_transaction_finishes),
        cmocka_unit_test(a_login_and_its_first_transaction_finish),
        cmocka_unit_test(a_client_that_never_pauses_finishes_one_transaction),
        cmocka_unit_test(a_busy_client_is_reset_in_a_pause),
        cmocka_unit_test(a_client_without_an_answer_gets_the_whole_quiet_time),
        cmocka_unit_test(a_result_is_delivered_unless_its_client_has_stalled),
        cmocka_unit_test(long_transactions_and_silent_logins_are_left_alone),
        cmocka_unit_test(the_wait_is_bounded),
        cmocka_unit_test(
            an_idle_client_does_not_stand_for_a_busy_one_with_its_port),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
