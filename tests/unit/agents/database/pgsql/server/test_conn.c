/* agents/database/pgsql/server/conn: valid, truncated and invalid responses. */
#include "agents/database/pgsql/server/conn.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/ocf.h"
#include "tests/unit/unit.h"

/* Each message begins with its type and its length. */
#define AUTHENTICATED "R\0\0\0\x08\0\0\0\0"
#define PROCESS "K\0\0\0\x0c\0\0\x01\x02\0\0\0\0"
#define READY "Z\0\0\0\x05I"
#define REST "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
#define NAMES                                                                  \
    "T\0\0\0\x32\0\x02"                                                        \
    "one\0" REST "two\0" REST
#define ROW                                                                    \
    "D\0\0\0\x10\0\x02\0\0\0\x02"                                              \
    "ab\xff\xff\xff\xff"
#define DONE "C\0\0\0\x05\0"
#define NO_TABLE "E\0\0\0\x18SERROR\0Mno table\nt\0\0"
#define BYTES(TEXT) TEXT, sizeof(TEXT) - 1

static struct pgsql_conn *open_conn(const char *bytes, size_t len)
{
    static const char *const settings[] = {"user", "postgres", NULL};
    int ends[2];

    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    assert_int_equal(write(ends[1], bytes, len), len);
    shutdown(ends[1], SHUT_WR);
    struct pgsql_conn *conn =
        pgsql_conn_login(ends[0], settings, ocf_now_ms() + 60000);
    /* The other end stays open, so that sending succeeds. */
    return conn;
}

static void the_first_result_is_read(void **state)
{
    struct pgsql_conn *conn = open_conn(BYTES(
        AUTHENTICATED PROCESS READY NAMES ROW ROW DONE NAMES ROW DONE READY));

    (void)state;
    assert_string_equal(pgsql_conn_error(conn), "");
    assert_int_equal(pgsql_conn_pid(conn), 0x102);
    assert_true(pgsql_conn_query(conn, "SELECT"));
    assert_true(pgsql_conn_next(conn));
    assert_string_equal(pgsql_conn_text(conn, "one"), "ab");
    assert_string_equal(pgsql_conn_text(conn, "two"), "");
    assert_string_equal(pgsql_conn_text(conn, "three"), "");
    assert_false(pgsql_conn_next(conn));
    assert_string_equal(pgsql_conn_text(conn, "one"), "");
    pgsql_conn_close(conn);
}

static void an_error_ends_one_statement(void **state)
{
    struct pgsql_conn *conn = open_conn(
        BYTES(AUTHENTICATED READY NO_TABLE READY NAMES ROW DONE READY));

    (void)state;
    assert_false(pgsql_conn_query(conn, "SELECT"));
    assert_string_equal(pgsql_conn_error(conn), "no table");
    assert_true(pgsql_conn_query(conn, "SELECT"));
    assert_string_equal(pgsql_conn_error(conn), "");
    assert_string_equal(pgsql_conn_text(conn, "one"), "ab");
    pgsql_conn_close(conn);
}

static void a_server_may_refuse(void **state)
{
    struct pgsql_conn *conn = open_conn(BYTES(NO_TABLE));

    (void)state;
    assert_string_equal(pgsql_conn_error(conn), "no table");
    assert_true(pgsql_conn_refused(conn));
    assert_false(pgsql_conn_query(conn, "SELECT"));
    pgsql_conn_close(conn);
    conn = open_conn(BYTES("R\0\0\0\x08\0\0\0\x03"));
    assert_string_equal(pgsql_conn_error(conn),
                        "the server requires a password on its socket");
    pgsql_conn_close(conn);
}

static void a_truncated_response_is_an_error(void **state)
{
    static const char all[] = AUTHENTICATED READY NAMES ROW DONE READY;

    (void)state;
    for (size_t len = 0; len < sizeof all - 1; len++) {
        struct pgsql_conn *conn = open_conn(all, len);

        assert_false(pgsql_conn_query(conn, "SELECT"));
        assert_string_not_equal(pgsql_conn_error(conn), "");
        assert_false(pgsql_conn_refused(conn));
        pgsql_conn_close(conn);
    }
}

static void an_invalid_response_is_an_error(void **state)
{
    static const char *const bad[] = {
        "HTTP/1.1 400 Bad Request\r\n", AUTHENTICATED READY "D\0\0\0\x06\0\x01",
        AUTHENTICATED READY "T\0\0\0\x08\0\x01xx"};
    static const size_t len[] = {26, 9 + 6 + 7, 9 + 6 + 9};

    (void)state;
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        struct pgsql_conn *conn = open_conn(bad[i], len[i]);

        assert_false(pgsql_conn_query(conn, "SELECT"));
        assert_string_equal(pgsql_conn_error(conn),
                            "invalid response from the server");
        pgsql_conn_close(conn);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_first_result_is_read),
        cmocka_unit_test(an_error_ends_one_statement),
        cmocka_unit_test(a_server_may_refuse),
        cmocka_unit_test(a_truncated_response_is_an_error),
        cmocka_unit_test(an_invalid_response_is_an_error),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
