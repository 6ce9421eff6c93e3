#include "agents/database/node/turn.h"

#include <fcntl.h>
#include <sys/wait.h>

#include "agents/database/report/pulse.h"
#include "agents/database/runtime/process.h"
#include "tests/unit/agents/database/node/in_action.h"

static struct ocf *ocf;
enum holder { FIRM, STANDBY, RELAY };

/* The holder's wait status. One that keeps its turn is ended with SIGTERM. */
static int contend(enum holder holder, enum turn_rank rank, bool wins)
{
    int status;
    pid_t pid = fork();

    if (pid == 0) {
        turn_yield(true);
        turn_yield(holder == STANDBY);
        if (holder == RELAY)
            turn_yield_promoted();
        turn_take(ocf, TURN_ROUTINE, UINT64_MAX);
        _exit(pause());
    }
    while (run_dir_signal(ocf, "flow.lock", 0) != pid) /* releases our own */
        usleep(1000);
    bool won = turn_take(ocf, rank, ocf_now_ms() + (wins ? 60000 : 50));

    kill(pid, SIGTERM);
    waitpid(pid, &status, 0);
    assert_int_equal(won, wins);
    return status;
}

static void a_rank_ends_only_the_holders_that_it_may(void **state)
{
    (void)state;
    assert_int_equal(contend(STANDBY, TURN_ROUTINE, false), SIGTERM);
    assert_int_equal(contend(FIRM, TURN_AWAITED, false), SIGTERM);
    assert_int_equal(contend(STANDBY, TURN_AWAITED, true), 0);
    assert_int_equal(contend(RELAY, TURN_AWAITED, true), W_EXITCODE(8, 0));
    assert_int_equal(contend(FIRM, TURN_CHANGE, true), SIGKILL);
}

static void actions_take_turns_only_with_a_lease_or_a_site(void **state)
{
    const char *const files[] = {"http.callback", "callback", "site.callback"};

    (void)state;
    for (size_t i = 0; i < 3; i++) {
        smallfile_write(run_dir_of(ocf), files[i], "");
        assert_true(turn_await(ocf, TURN_ROUTINE));
        assert_int_equal(run_dir_remove(ocf, "flow.lock"), i > 0);
        run_dir_remove(ocf, files[i]);
    }
}

/* Has the turn for so many beats of a pulse with that fault. */
static pid_t hold_with(enum pulse_fault fault, unsigned beats)
{
    char path[PATH_MAX], byte;
    int ends[2];

    run_dir_remove(ocf, "flow.lock");
    run_dir_remove(ocf, PULSE_SHEET);
    assert_int_equal(pipe(ends), 0);
    const pid_t pid = fork();

    if (pid == 0) {
        struct pulse_sheet sheet = {.view.fault = fault};
        const int fd = creat(run_dir_path(ocf, PULSE_SHEET, path), 0600);

        turn_take(ocf, TURN_ROUTINE, UINT64_MAX);
        close(ends[1]);
        do {
            usleep(10000);
            sheet.judged_ms = ocf_now_ms();
        } while (pwrite(fd, &sheet, sizeof sheet, 0) > 0 && --beats > 0);
        _exit(0);
    }
    close(ends[1]);
    assert_int_equal(read(ends[0], &byte, 1), 0);
    close(ends[0]);
    return pid;
}

static void only_a_stalled_server_or_disk_ends_the_wait(void **state)
{
    (void)state;
    turn_require(ocf);
    for (enum pulse_fault fault = PULSE_WELL; fault <= PULSE_LINK; fault++) {
        const bool stalls = fault == PULSE_SERVER || fault == PULSE_DISK;
        const pid_t pid = hold_with(fault, stalls ? 3000 : 15);
        const bool taken = turn_await_unless_stalled(ocf);

        kill(pid, SIGKILL);
        waitpid(pid, NULL, 0);
        assert_int_equal(taken, !stalls);
    }
}

static int run(struct ocf *action)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(actions_take_turns_only_with_a_lease_or_a_site),
        cmocka_unit_test(a_rank_ends_only_the_holders_that_it_may),
        cmocka_unit_test(only_a_stalled_server_or_disk_ends_the_wait)};

    ocf = action;
    return cmocka_run_group_tests(tests, NULL, NULL);
}

int main(void)
{
    return in_action(run);
}
