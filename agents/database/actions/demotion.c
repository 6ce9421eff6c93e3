#include "agents/database/actions/demotion.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/forgotten_role.h"
#include "agents/common/probe_history.h"
#include "agents/database/fast/dismissal.h"
#include "agents/database/fast/fast.h"
#include "agents/database/node/events.h"
#include "agents/database/node/halt.h"
#include "agents/database/node/pooler.h"
#include "agents/database/node/role.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/runtime/incident.h"

enum {
    PAUSE_MS = 50,
    SUCCESSOR_MS = 600,
    RECORD_MS = 200,
    VIEW_MS = 1000,
    LOOK_MS = 2000,
    CAUGHT_UP_MS = 100,
    ROUND_MS = 1500,    /* a driver needs a second to find its replay blocked */
    CATCH_UP_MS = 30000 /* no monitor renews the node's health meanwhile */
};

static void find_first(const char *variable, char node[NODES_NAME_BYTES])
{
    const char *nodes = getenv(variable);

    snprintf(node, NODES_NAME_BYTES, "%.*s",
             nodes != NULL ? (int)strcspn(nodes, " ") : 0,
             nodes != NULL ? nodes : "");
}

void demotion_find_successor(char node[NODES_NAME_BYTES])
{
    find_first("OCF_RESKEY_CRM_meta_notify_promote_uname", node);
}

static bool is_starting(const char *node)
{
    return node_list_has(getenv("OCF_RESKEY_CRM_meta_notify_start_uname"),
                         node);
}

static bool is_stopping(const char *node)
{
    return node_list_has(getenv("OCF_RESKEY_CRM_meta_notify_stop_uname"), node);
}

bool demotion_spares_primary(void)
{
    char primary[NODES_NAME_BYTES], successor[NODES_NAME_BYTES];

    find_first("OCF_RESKEY_CRM_meta_notify_demote_uname", primary);
    demotion_find_successor(successor);
    return *primary == '\0' && *successor == '\0';
}

/*
 * Whether to spend time on averting Pacemaker's plan. Not if the server has
 * ended: its clients are waiting for the recovery.
 */
static bool is_worth_keeping(const struct ocf *ocf,
                             struct program_seen *program)
{
    program_look_until(ocf, ocf_now_ms() + LOOK_MS, program);
    return !program_has_ended(program) && ocf_good(ocf, DATABASE_GROUP);
}

void demotion_avert_stop(const struct ocf *ocf, const char *self)
{
    const bool demoted =
        node_list_has(getenv("OCF_RESKEY_CRM_meta_notify_demote_uname"), self);
    struct program_seen program;

    if ((!demoted && !is_stopping(self)) || !is_worth_keeping(ocf, &program))
        return;
    bool lost = is_stopping(self) && forgotten_role_restore_score(
                                         ocf, ocf_text(ocf, DATABASE_GROUP));

    /*
     * A node loses all its scores together. So if the replica's was lost,
     * restore the database's too, even on a standby: a promotion may be waiting
     * for it.
     */
    if (lost || program.promoted)
        lost |= forgotten_role_restore_own_score(ocf);
    if (lost)
        ocf_log(ocf, LOG_NOTICE,
                "Pacemaker had lost a promotion score, and was about to %s the "
                "server",
                is_stopping(self) ? "stop" : "demote");
}

void demotion_avert_restart(const struct ocf *ocf, const char *self)
{
    struct program_seen program;

    if (!is_starting(self) || !is_worth_keeping(ocf, &program))
        return;
    probe_history_delete();
    if ((program.promoted || demotion_spares_primary()) &&
        !forgotten_role_await_replica(ocf, ocf_text(ocf, DATABASE_GROUP)))
        ocf_log(ocf, LOG_NOTICE,
                "Pacemaker has not recorded the replica's state in time, and "
                "may restart the server");
}

/* Returns the result of the driver's `await_replay`, or 1 if no primary serves. Each call begins
 * a new action, because an action caches which nodes are online. */
static int await_replay(struct ocf *ocf, uint64_t ms, uint64_t *took_ms)
{
    struct action action;
    struct failover *failover = &action.failover;
    uint64_t began_ms;
    int rc = 1;

    action_begin(&action, ocf);
    action.store.deadline_ms = ocf_now_ms() + VIEW_MS;
    if (failover->driver->await_replay != NULL &&
        failover_another_serves(failover)) {
        began_ms = ocf_now_ms();
        rc = failover->driver->await_replay(failover->driver_context,
                                            began_ms + ms);
        *took_ms = ocf_now_ms() - began_ms;
    }
    action_end(&action);
    return rc;
}

/*
 * Each round applies what has arrived during the one before. If a round is no
 * shorter than the previous one, more rounds would bring the standby no closer.
 */
static void catch_up(struct ocf *ocf)
{
    uint64_t until_ms = ocf_now_ms() + CATCH_UP_MS, took_ms = 0,
             before_ms = UINT64_MAX;
    int rc;

    if (await_replay(ocf, CAUGHT_UP_MS, &took_ms) != EINPROGRESS)
        return;
    ocf_log(ocf, LOG_NOTICE,
            "this standby is behind: the switchover waits while it catches up");
    do {
        rc = await_replay(ocf, ROUND_MS, &took_ms);
        if (rc == 0 && (took_ms <= CAUGHT_UP_MS || took_ms >= before_ms))
            return;
        before_ms = rc == 0 ? took_ms : UINT64_MAX;
    } while (rc != 1 && ocf_now_ms() < until_ms &&
             ocf_now_ms() + ROUND_MS < budget_action_ms(ocf, BUDGET_STOP));
    ocf_log(ocf, LOG_WARNING,
            "this standby has not caught up: clients wait while it applies the "
            "rest");
}

/*
 * Whether `primary` still serves by the record. If it does not, clients are
 * waiting already, and nothing may be delayed.
 */
static bool has_open_term(struct ocf *ocf, const char *primary)
{
    struct action action;
    struct record record;

    action_begin_apart(&action, ocf);
    action.store.deadline_ms = ocf_now_ms() + RECORD_MS;
    const bool open = record_store_group.read(&action.store, &record) == 0 &&
                      !record.ending && record_is_primary(&record, primary);

    action_end(&action);
    return open;
}

void demotion_prepare(struct ocf *ocf, const char *self)
{
    char primary[NODES_NAME_BYTES], successor[NODES_NAME_BYTES];

    find_first("OCF_RESKEY_CRM_meta_notify_demote_uname", primary);
    demotion_find_successor(successor);
    /* A primary that is restarted has usually failed, so its clients are waiting already. */
    if (*successor == '\0' || is_starting(primary))
        return;
    if (strcmp(successor, self) == 0) {
        catch_up(ocf);
        leaving_note(ocf, is_stopping(primary) ? primary : NULL);
    }
    if (fast_is_wanted(ocf) && has_open_term(ocf, primary))
        fast_await_assessment(ocf);
}

void demotion_explain(const struct ocf *ocf, const struct program_seen *program,
                      bool stops)
{
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");
    char node[NODES_NAME_BYTES], why[EVENT_TEXT_BYTES];

    demotion_find_successor(node);
    if (program_has_ended(program))
        snprintf(why, sizeof why, "its server has ended");
    else if (self == NULL)
        snprintf(why, sizeof why, "the agent was called by hand");
    else
        snprintf(why, sizeof why, "Pacemaker %s it, and promotes %s",
                 is_starting(self)            ? "restarts"
                 : stops || is_stopping(self) ? "stops"
                                              : "demotes",
                 *node != '\0' ? node : "no node");
    incident_note_closing(ocf, why);
}

/*
 * Gives the successor a moment to open, because the rest of the demotion
 * restarts this server. Where nodes share processors or a disk, as virtual
 * machines do, that restart would lengthen the clients' wait.
 */
static void await_successor(struct action *action, const char *node)
{
    uint64_t until_ms = ocf_now_ms() + SUCCESSOR_MS;
    uint64_t deadline_ms = action->store.deadline_ms;

    if (is_stopping(action->self) && !is_starting(action->self))
        action->failover.policy.leaving = action->self;
    if (until_ms < deadline_ms)
        action->store.deadline_ms = until_ms;
    while (ocf_now_ms() + PAUSE_MS < until_ms &&
           failover_opens_unaided(&action->failover, node))
        poll(NULL, 0, PAUSE_MS);
    action->store.deadline_ms = deadline_ms;
}

/* True: the demotion is complete. */
static bool begin_move(struct action *action, const char *node,
                       uint64_t limit_ms)
{
    struct failover *failover = &action->failover;
    bool demoted = false;

    if (failover->driver->flush != NULL)
        failover->driver->flush(failover->driver_context);
    pooler_pause(action);
    /* A primary that is restarted has usually failed, so its clients are waiting already. */
    if (is_starting(action->self))
        dismissal_close_gate(action);
    else
        dismissal_run(action);
    role_tell(action->ocf, ROLE_CLOSING);
    action_limit_progress(action, limit_ms);
    /*
     * Hand over only to a successor that can go on running. That excludes one
     * that Pacemaker is about to start. And if Pacemaker restarts this node for
     * a changed parameter, a successor that it does not restart has the old
     * value too.
     */
    if (fast_is_wanted(action->ocf) && !is_starting(node) &&
        !(is_starting(action->self) && *started_outdated() != '\0') &&
        failover_drain(failover, node, &demoted) &&
        role_tell(action->ocf, ROLE_LOST)) {
        /*
         * Note the demotion before the successor opens. Otherwise it would
         * enter this planned move in the history as a failure.
         */
        events_note_demotion(action, FAILOVER_DONE);
        failover_hand_over(failover, node);
        if (!demoted)
            await_successor(action, node);
    }
    return demoted;
}

enum failover_result demotion_close(struct action *action, bool runs,
                                    uint64_t limit_ms)
{
    enum failover_result result;
    char node[NODES_NAME_BYTES];

    demotion_find_successor(node);
    /*
     * The promotion that follows needs this node's report, so wait for a
     * replica group that is electing a leader. Without a successor, do not
     * wait: a later promotion gets the report from its notification.
     */
    if (*node != '\0')
        record_store_await_election();
    if (runs && *node != '\0' && strcmp(node, action->self) != 0 &&
        halt_is_unlikely(action)) {
        if (begin_move(action, node, limit_ms))
            return FAILOVER_DONE;
    } else {
        dismissal_close_gate(action);
        role_tell(action->ocf, ROLE_CLOSING);
        if (halt_hung(action))
            return FAILOVER_BUSY;
    }
    action_limit_progress(action, limit_ms);
    while ((result = failover_isolate_and_report(&action->failover, false)) ==
               FAILOVER_BUSY &&
           !record_store_is_silent() &&
           ocf_now_ms() < action->database.progress_ms)
        poll(NULL, 0, PAUSE_MS);
    if (result == FAILOVER_BUSY) {
        ocf_log(action->ocf, LOG_WARNING,
                "the server cannot be made read-only, and is stopped: %s",
                action->trouble);
        halt_if_writable(action, result);
    }
    return result;
}
