#include "daemon/shell/laneio.h"

#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/unit.h"

static void stop_loop(void *loop, uint16_t port)
{
    (void)port;
    qb_loop_stop(loop);
}

static void ping_up_to_the_limit(struct laneio *laneio, int helper)
{
    char text[LANEIO_MAX] = "";

    for (int i = 0; i < LANEIO_PINGS; i++) {
        laneio_ping(laneio);
        assert_int_equal(recv(helper, text, sizeof text, MSG_DONTWAIT), 4);
        assert_string_equal(text, "ping");
    }
}

static void only_a_silent_helper_is_given_up(void **state)
{
    qb_loop_t *loop = qb_loop_create();
    struct laneio laneio = {.events = {.port = stop_loop, .context = loop}};
    int pair[2];

    (void)state;
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair), 0);
    laneio.fd = pair[0];
    laneio_begin(&laneio, loop);
    ping_up_to_the_limit(&laneio, pair[1]);
    assert_int_equal(send(pair[1], "port 1", 6, 0), 6);
    qb_loop_run(loop);
    ping_up_to_the_limit(&laneio, pair[1]);
    laneio_ping(&laneio);
    assert_int_equal(laneio.fd, 0);
    close(pair[1]);
    qb_loop_destroy(loop);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_silent_helper_is_given_up),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
