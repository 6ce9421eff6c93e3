#include "agents/database/runtime/route.h"

#include <unistd.h>

#include "tests/unit/port.h"

#define FIRST "127.0.0.2"
#define SECOND "127.0.0.3"

static unsigned port;
static struct routes routes;
static struct database database = {.links = {4,
                                             {{1, "a", FIRST},
                                              {2, "b", "localhost"},
                                              {1, "a", SECOND},
                                              {3, "c", "fd00:0::3"}}},
                                   .routes = &routes};

static unsigned get_port(void *context)
{
    return *(unsigned *)context;
}

static void next_action(void)
{
    routes = (struct routes){.port = get_port, .context = &port};
}

static bool moves_from(const char *address)
{
    struct driver_status status = {.source = "a", .trouble = "silent"};

    route_check_source(&database, address, &status);
    return status.stopped;
}

static void replication_leaves_a_dead_link_and_returns(void **state)
{
    int first = port_open(FIRST, &port), second = port_open(SECOND, &port);

    (void)state;
    next_action();
    assert_string_equal(database_address(&database, "A"), FIRST);
    assert_false(moves_from(FIRST));
    assert_true(moves_from(SECOND));
    port_silence(first);
    assert_string_equal(database_address(&database, "a"), FIRST);
    next_action();
    assert_string_equal(database_address(&database, "a"), SECOND);
    assert_true(moves_from(FIRST));
    assert_false(moves_from(SECOND));

    /* A stream that works stays, whatever the knocks say. */
    struct driver_status working = {.source = "a"};
    route_check_source(&database, FIRST, &working);
    assert_false(working.stopped);
    assert_string_equal(database_address(&database, "a"), FIRST);

    /* The server is down, but its node still answers on the second link. */
    close(second);
    next_action();
    assert_string_equal(database_address(&database, "a"), SECOND);
    assert_false(moves_from(FIRST));
    close(first);
    next_action();
    assert_string_equal(database_address(&database, "a"), FIRST);
    assert_false(moves_from(SECOND));
    assert_string_equal(database_address(&database, "a"), SECOND);
}

static void a_single_address_is_not_tried(void **state)
{
    (void)state;
    next_action();
    routes.context = NULL;
    assert_string_equal(database_address(&database, "b"), "localhost");
    assert_string_equal(database_address(&database, "other"), "other");
}

static void a_node_is_known_by_each_address(void **state)
{
    (void)state;
    assert_string_equal(database_node(&database, SECOND), "a");
    assert_string_equal(database_node(&database, "localhost"), "b");
    assert_string_equal(database_node(&database, "127.0.0.1"), "b");
    assert_string_equal(database_node(&database, "fd00::3"), "c");
    assert_string_equal(database_node(&database, "127.0.0.9"), "127.0.0.9");
    assert_string_equal(database_node(&database, ""), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(replication_leaves_a_dead_link_and_returns),
        cmocka_unit_test(a_single_address_is_not_tried),
        cmocka_unit_test(a_node_is_known_by_each_address),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
