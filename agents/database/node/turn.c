#include "agents/database/node/turn.h"

#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include "agents/database/report/pulse.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"

enum { PAUSE_MS = 2 };

#define LOCK "flow.lock"
#define MONITOR_LOCK "monitor.lock"
#define REQUIRED "turns"

void turn_require(const struct ocf *ocf)
{
    smallfile_write(run_dir_of(ocf), REQUIRED, "");
}

bool turn_take(const struct ocf *ocf, enum turn_rank rank, uint64_t until_ms)
{
    static const int signals[] = {
        [TURN_AWAITED] = PROGRAM_INTERRUPT, [TURN_CHANGE] = SIGKILL};

    while (!run_dir_lock(ocf, LOCK, 0)) {
        if (ocf_now_ms() >= until_ms)
            return false;
        run_dir_signal(ocf, LOCK, signals[rank]);
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

static bool is_required(const struct ocf *ocf)
{
    return process_is_saved(ocf, PROCESS_LEASE) ||
           process_is_saved(ocf, PROCESS_SITE) ||
           smallfile_exists(run_dir_of(ocf), REQUIRED);
}

/*
 * The time for ending the holder counts from now, because a monitor comes here
 * late in its budget. And it is short, because a stop needs the rest of its
 * budget to close the server.
 */
bool turn_await(const struct ocf *ocf, enum turn_rank rank)
{
    uint64_t quick_ms = budget_action_ms(ocf, BUDGET_QUICK);
    uint64_t grace_ms = (budget_action_ms(ocf, BUDGET_STOP) - quick_ms) / 2;

    if (!is_required(ocf) || run_dir_lock(ocf, LOCK, quick_ms))
        return true;
    if (rank == TURN_ROUTINE)
        return false;
    return turn_take(ocf, rank, ocf_now_ms() + grace_ms) ||
           OCF_FAIL(ocf, false, "cannot take " LOCK " from process %d",
                    (int)run_dir_signal(ocf, LOCK, 0));
}

bool turn_await_unless_stalled(const struct ocf *ocf)
{
    const uint64_t quick_ms = budget_action_ms(ocf, BUDGET_QUICK);

    do {
        const enum pulse_fault fault = pulse_look(ocf).fault;

        if (fault == PULSE_SERVER || fault == PULSE_DISK)
            return false;
        if (!is_required(ocf) || run_dir_lock(ocf, LOCK, 0))
            return true;
        poll(NULL, 0, PAUSE_MS);
    } while (ocf_now_ms() < quick_ms);
    return false;
}

static void give_turn(int signal)
{
    (void)signal;
    _exit(OCF_SUCCESS);
}

/* The default action of both signals is to ignore them. */
void turn_yield(bool yields)
{
    signal(PROGRAM_INTERRUPT, yields ? give_turn : SIG_DFL);
    if (!yields)
        signal(PROGRAM_HUNG, SIG_DFL);
}

static void give_turn_promoted(int signal)
{
    (void)signal;
    _exit(OCF_RUNNING_PROMOTED);
}

void turn_yield_promoted(void)
{
    signal(PROGRAM_INTERRUPT, give_turn_promoted);
}

void turn_yield_monitor(const struct ocf *ocf, bool promoted)
{
    signal(PROGRAM_HUNG, promoted ? give_turn_promoted : give_turn);
    run_dir_lock(ocf, MONITOR_LOCK, 0);
}

void turn_interrupt_monitor(const struct ocf *ocf)
{
    run_dir_signal(ocf, MONITOR_LOCK, PROGRAM_HUNG);
}
