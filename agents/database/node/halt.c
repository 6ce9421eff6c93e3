#include "agents/database/node/halt.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/report/pulse.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/server/unmanaged.h"

enum { LAST_QUESTION_MS = 2000 };

#define NOTE_FILE "unanswered"

/* --- a server that hangs --- */

void halt_note_question(const struct ocf *ocf)
{
    char now[24];

    snprintf(now, sizeof now, "%" PRIu64 "\n", ocf_now_ms());
    if (!smallfile_exists(run_dir_of(ocf), NOTE_FILE))
        smallfile_write(run_dir_of(ocf), NOTE_FILE, now);
}

void halt_note_answer(const struct ocf *ocf)
{
    smallfile_remove(run_dir_of(ocf), NOTE_FILE);
}

static uint64_t silent_since_ms(const struct ocf *ocf)
{
    char text[24];
    uint64_t since;

    smallfile_read(run_dir_of(ocf), NOTE_FILE, text, sizeof text);
    return sscanf(text, "%" SCNu64, &since) == 1 ? since : ocf_now_ms();
}

static bool is_silent(struct action *action)
{
    uint64_t until = silent_since_ms(action->ocf) + HALT_SILENCE_MS;
    struct pulse_view pulse = pulse_look(action->ocf);

    if (until > budget_action_ms(action->ocf, BUDGET_QUICK))
        until = budget_action_ms(action->ocf, BUDGET_QUICK);
    if (until < ocf_now_ms() + LAST_QUESTION_MS ||
        (pulse.unfit && pulse.fault == PULSE_SERVER))
        until = ocf_now_ms() + LAST_QUESTION_MS;
    return !action->kind->answers(action->failover.driver_context, until);
}

static bool is_full(const struct action *action)
{
    return action->kind->hangs != NULL && action->kind->hangs(action->ocf);
}

bool halt_is_unlikely(struct action *action)
{
    return !is_full(action) &&
           action->kind->answers(action->failover.driver_context,
                                 ocf_now_ms() + LAST_QUESTION_MS);
}

/*
 * Killing the server loses no acknowledged write: whatever it has not written
 * yet was not acknowledged.
 */
bool halt_hung(struct action *action)
{
    bool full = is_full(action);

    if (!full && !is_silent(action))
        return false;
    ocf_log(action->ocf, LOG_WARNING, "the server %s: it is killed",
            full ? "hangs, because its disk is full" : "does not answer");
    program_signal(action->ocf, "KILL");
    return true;
}

void halt_if_writable(const struct action *action, enum failover_result demoted)
{
    if (!action->kind->shutdown_acknowledges ||
        action->failover.policy.acks == 0 ||
        (demoted != FAILOVER_BUSY && demoted != FAILOVER_FAILED))
        return;
    ocf_log(action->ocf, LOG_WARNING,
            "the server cannot be made read-only: it is killed, so that no "
            "waiting client is told that its write is done");
    program_signal(action->ocf, "KILL");
}

/* --- a server that the cluster did not start --- */

bool halt_find_unmanaged(const struct ocf *ocf)
{
    const struct database_kind *kind = ocf_kind(ocf);
    pid_t pid = kind->find_unmanaged(ocf);

    if (pid != 0)
        ocf_reason(ocf,
                   "a server that the cluster did not start runs on these data "
                   "(pid %d); stop of this resource shuts it down",
                   (int)pid);
    return pid != 0;
}

static bool has_had_primary(struct action *action)
{
    struct record record;

    action->store.deadline_ms =
        budget_soon_ms(action->ocf, BUDGET_RECORD, RECORD_STORE_PROMPT_MS);
    return record_store_group.read(&action->store, &record) == 0 &&
           record.term > 0;
}

/*
 * Once the database has had a primary, no other server is spared, because
 * clients could write to both. A new resource's first stop may come before its
 * replica group runs, so an unreadable record spares the server.
 */
static enum database_takeover judge_takeover(struct ocf *ocf)
{
    enum database_takeover takeover = DATABASE_TAKEOVER_PAST;
    struct action action;

    action_begin(&action, ocf);
    action.database.deadline_ms = budget_action_ms(ocf, BUDGET_QUICK);
    if (!has_had_primary(&action))
        takeover = action.kind->take_over(action.failover.driver_context);
    else if (action.kind->save_unmanaged != NULL)
        action.kind->save_unmanaged(action.failover.driver_context);
    action_end(&action);
    return takeover;
}

int halt_unmanaged(struct ocf *ocf, int refused)
{
    const struct database_kind *kind = ocf_kind(ocf);
    pid_t pid;

    if (kind->find_unmanaged(ocf) == 0)
        return OCF_SUCCESS;
    const enum database_takeover takeover = judge_takeover(ocf);

    if (takeover == DATABASE_TAKEOVER_REFUSED) {
        ocf_log(ocf, LOG_WARNING,
                "the cluster cannot take over the server that runs here, and "
                "leaves it running");
        return refused;
    }
    /* The next round finds processes that a killed server has left behind. */
    while ((pid = kind->find_unmanaged(ocf)) != 0) {
        const bool in_time = ocf_now_ms() < ocf_deadline_ms(ocf);

        ocf_log(
            ocf, LOG_WARNING,
            "shutting down a server that the cluster did not start (pid %d)",
            (int)pid);
        if (in_time && unmanaged_end(pid, kind->stop_signal,
                                     budget_action_ms(ocf, BUDGET_WAIT)))
            continue;
        /* It may have the only copy of the data, and still be saving them. */
        if (takeover == DATABASE_TAKEOVER_READY)
            return OCF_FAIL(ocf, refused,
                            "the running server (pid %d) has not finished its "
                            "shutdown: wait for that, or see its log",
                            (int)pid);
        if (!in_time || !unmanaged_end(pid, SIGKILL, ocf_deadline_ms(ocf)))
            return OCF_FAIL(
                ocf, OCF_ERR_GENERIC,
                "a server that the cluster did not start does not end, "
                "or is started again (pid %d): disable its service",
                (int)pid);
    }
    return OCF_SUCCESS;
}
