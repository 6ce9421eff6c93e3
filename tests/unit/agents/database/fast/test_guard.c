/* In a network namespace of its own, with the real kernel. Skipped without root. */
#include "agents/database/fast/guard.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/unit.h"

enum { LONG_MS = 600000, SHORT_MS = 20, TRIES = 3000 };

#define GUARDED "127.0.0.20"
#define SCOPE "5432  " GUARDED " fd00::20 "

static struct guard guard;

/* The filter refuses a packet of this host at once. */
static bool passes(const char *address)
{
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(9)};
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    bool sent;

    inet_pton(AF_INET, address, &to.sin_addr);
    assert_int_equal(bind(fd, (struct sockaddr *)&to, sizeof to), 0);
    sent = sendto(fd, "x", 1, 0, (struct sockaddr *)&to, sizeof to) == 1;
    close(fd);
    return sent;
}

static void await_silence(void)
{
    for (int i = 0; i < TRIES && passes(GUARDED); i++)
        poll(NULL, 0, 10);
    assert_false(passes(GUARDED));
}

static void renew(uint64_t ms)
{
    assert_true(guard_arm(&guard, ms));
    assert_true(guard_open(&guard, SCOPE));
}

static void the_kernel_ends_the_lease(void **state)
{
    (void)state;
    assert_true(guard_arm(&guard, LONG_MS));
    assert_true(passes(GUARDED));
    assert_true(guard_open(&guard, SCOPE));
    assert_true(passes(GUARDED));
    assert_true(guard_arm(&guard, SHORT_MS));
    assert_true(passes(GUARDED));
    assert_true(guard_open(&guard, SCOPE));
    renew(SHORT_MS);
    await_silence();
    assert_true(passes("127.0.0.1"));
}

static void a_timer_admits_nobody_until_it_is_granted(void **state)
{
    (void)state;
    assert_true(guard_arm(&guard, LONG_MS));
    assert_false(passes(GUARDED));
    assert_true(guard_open(&guard, SCOPE));
    assert_true(passes(GUARDED));
}

static void removed_tables_return_closed(void **state)
{
    struct guard other = {.exists = false};

    (void)state;
    assert_true(guard_begin(&other, "my:db"));
    assert_true(other.enforced);
    guard_remove(&other);
    guard_end(&other);
    assert_true(passes(GUARDED));
    assert_true(guard_arm(&guard, LONG_MS));
    assert_false(passes(GUARDED));
    guard_remove(&guard);
    assert_true(passes(GUARDED));
}

static void closing_ends_both_timers(void **state)
{
    (void)state;
    for (int i = 0; i < 2; i++)
        assert_true(guard_arm(&guard, LONG_MS) && guard_open(&guard, SCOPE));
    assert_true(passes(GUARDED));
    assert_true(guard_close(&guard));
    assert_false(passes(GUARDED));
    assert_true(guard_arm(&guard, LONG_MS));
    assert_false(passes(GUARDED));
    assert_true(guard_open(&guard, SCOPE));
    assert_true(passes(GUARDED));
    guard_remove(&guard);
}

static void tables_of_a_saved_ruleset_are_removed(void **state)
{
    struct guard other = {.exists = false};

    (void)state;
    assert_true(guard_begin(&other, "my:db"));
    assert_true(guard_arm(&other, LONG_MS) && guard_open(&other, SCOPE));
    guard_end(&other);
    assert_false(guard.exists);
    guard_remove(&guard);
    assert_true(guard_begin(&other, "my:db"));
    assert_false(other.exists);
    guard_end(&other);
}

static bool connects(const struct sockaddr_in *to)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    int rc =
        connect(fd, (const struct sockaddr *)to, sizeof *to) == 0 ? 0 : errno;

    close(fd);
    assert_true(rc == 0 || rc == ECONNREFUSED);
    return rc == 0;
}

static void logins_are_refused_only_while_the_process_lives(void **state)
{
    struct sockaddr_in to = {.sin_family = AF_INET,
                             .sin_port = htons(5433),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int server = socket(AF_INET, SOCK_STREAM, 0),
        client = socket(AF_INET, SOCK_STREAM, 0);
    struct guard other = {.exists = false};
    int accepted, status;
    char byte;

    (void)state;
    assert_int_equal(bind(server, (struct sockaddr *)&to, sizeof to), 0);
    assert_int_equal(listen(server, 16), 0);
    assert_int_equal(connect(client, (struct sockaddr *)&to, sizeof to), 0);
    accepted = accept(server, NULL, NULL);
    assert_true(guard_refuse(&guard, 5433));
    assert_false(connects(&to));
    assert_int_equal(write(client, "x", 1), 1);
    assert_int_equal(read(accepted, &byte, 1), 1);
    guard_admit(&guard);
    assert_true(connects(&to));
    if (fork() == 0) {
        if (guard_begin(&other, "my:db") && guard_refuse(&other, 5433))
            raise(SIGKILL);
        _exit(0);
    }
    assert_true(wait(&status) > 0 && WIFSIGNALED(status));
    assert_true(connects(&to));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_kernel_ends_the_lease),
        cmocka_unit_test(a_timer_admits_nobody_until_it_is_granted),
        cmocka_unit_test(removed_tables_return_closed),
        cmocka_unit_test(closing_ends_both_timers),
        cmocka_unit_test(tables_of_a_saved_ruleset_are_removed),
        cmocka_unit_test(logins_are_refused_only_while_the_process_lives),
    };
    struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP};

    if (unshare(CLONE_NEWNET) != 0)
        return 77;
    if (ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCSIFFLAGS, &loopback) != 0 ||
        !guard_begin(&guard, "my:db")) {
        fprintf(stderr, "cannot begin: %s\n", guard.why);
        return EXIT_FAILURE;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
