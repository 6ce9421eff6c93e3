#include "agents/database/actions/lifecycle.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/common/first_monitor.h"
#include "agents/common/paths.h"
#include "agents/database/actions/checkup.h"
#include "agents/database/actions/demotion.h"
#include "agents/database/actions/probe.h"
#include "agents/database/actions/reinit.h"
#include "agents/database/fast/dismissal.h"
#include "agents/database/fast/fast.h"
#include "agents/database/flow/placement.h"
#include "agents/database/handback/handback.h"
#include "agents/database/node/contact.h"
#include "agents/database/node/events.h"
#include "agents/database/node/halt.h"
#include "agents/database/node/leaving.h"
#include "agents/database/node/moves.h"
#include "agents/database/node/pooler.h"
#include "agents/database/node/retention.h"
#include "agents/database/node/role.h"
#include "agents/database/node/turn.h"
#include "agents/database/report/details.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/rules/precondition.h"
#include "agents/database/runtime/incident.h"
#include "agents/database/runtime/setback.h"
#include "agents/database/server/startup.h"
#include "agents/database/site/link.h"

enum {
    /* How long a start waits for a server that is loading, without and with a primary
     * elsewhere. Pacemaker promotes no node while a start is pending. */
    START_VACANT_MS = 3000,
    START_SERVED_MS = 10000,
    /* How long a promotion fetches, and a demotion waits for a busy server. */
    CHANGE_MS = 10000,
    /* How long an action waits for replication that it has started. */
    CONNECT_MS = 1000,
    PAUSE_MS = 50,
    CONNECT_PAUSES = 3 /* before it checks that the primary is up */
};

/* --- exit codes --- */

#define EXPLAIN ": type hotwarm explain %s"

/* An action that has to wait has not failed. */
static int action_exit_code(const struct action *action,
                            enum failover_result result)
{
    switch (result) {
    case FAILOVER_DONE:
        return OCF_SUCCESS;
    case FAILOVER_WAITS:
    case FAILOVER_BUSY:
        ocf_log(action->ocf, LOG_WARNING, "read-only for now: %s",
                action->failover.out.why);
        return OCF_SUCCESS;
    case FAILOVER_UNKNOWN:
        return OCF_FAIL(action->ocf, OCF_ERR_GENERIC, "%s", action->store.why);
    case FAILOVER_REPLACED:
        return OCF_FAIL(action->ocf, OCF_ERR_GENERIC,
                        "another node was promoted meanwhile");
    case FAILOVER_FAILED:
    case FAILOVER_AGAIN:
        break;
    }
    return OCF_ERR_GENERIC;
}

/* Only the promoted node reports this to Pacemaker. A standby logs it, and the primary
 * reports it from the standby's health: Pacemaker 2.1.5 may never promote a standby whose
 * monitor has once returned "degraded". */
static int degraded(const struct action *action, const char *what,
                    const char *why, bool promoted)
{
    /*
     * If the reason is too long, Pacemaker cuts it, and a command that is cut
     * off might name another node. So keep at most the first sentence.
     */
    if (promoted && strstr(why, " hotwarm ") != NULL &&
        strlen(what) + strlen(why) > OCF_REASON_MAX) {
        const char *end = strstr(why, ". "), *name = ocf_instance(action->ocf);

        if (end != NULL &&
            snprintf(NULL, 0, "%s%.*s" EXPLAIN, what, (int)(end - why), why,
                     name) <= OCF_REASON_MAX)
            ocf_reason(action->ocf, "%s%.*s" EXPLAIN, what, (int)(end - why),
                       why, name);
        else
            ocf_reason(action->ocf, "%sa decision is needed" EXPLAIN, what,
                       name);
        return OCF_DEGRADED_PROMOTED;
    }
    if (promoted)
        return OCF_FAIL(action->ocf, OCF_DEGRADED_PROMOTED, "%s%s", what, why);
    ocf_log(action->ocf, LOG_NOTICE, "%s%s", what, why);
    return OCF_SUCCESS;
}

/* A working server does not fail because the replica group is unavailable. */
static int monitor_exit_code(const struct action *action,
                             enum failover_result result, bool promoted)
{
    switch (result) {
    case FAILOVER_DONE:
        return promoted ? OCF_RUNNING_PROMOTED : OCF_SUCCESS;
    case FAILOVER_WAITS:
        /*
         * A relay that waits, as for a copy, has not failed. The site's report
         * says what it waits for.
         */
        if (promoted && action->failover.out.relays)
            return OCF_RUNNING_PROMOTED;
        return degraded(action, "read-only: ", action->failover.out.why,
                        promoted);
    case FAILOVER_BUSY:
        return degraded(action, "", action->failover.out.why, promoted);
    case FAILOVER_UNKNOWN:
        return degraded(action, "", action->store.why, promoted);
    case FAILOVER_REPLACED:
        return OCF_FAIL(action->ocf, OCF_FAILED_PROMOTED,
                        "another node was promoted meanwhile");
    case FAILOVER_FAILED:
    case FAILOVER_AGAIN:
        break;
    }
    return promoted ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC;
}

/* --- the two roles --- */

static bool is_primary_down(struct action *action)
{
    const struct failover *failover = &action->failover;

    return !failover->is_online(action, failover->out.primary) ||
           failover->try_port(action, failover->out.primary) ==
               FAILOVER_PORT_CLOSED;
}

/*
 * Replication that was started just now usually runs a moment later, so wait
 * for it. Otherwise the node would count as stalled until its next monitor. But
 * stop if the primary is down, because the next promotion waits for this
 * action.
 */
static enum failover_result monitor_standby(struct action *action)
{
    struct failover *failover = &action->failover;
    enum failover_result result = failover_monitor_standby(failover);
    enum failover_reads reads = failover->out.reads;
    uint64_t until = ocf_now_ms() + CONNECT_MS;
    unsigned pauses = 0;

    while (failover->out.followed && failover->out.state == HEALTH_STALLED &&
           (result == FAILOVER_DONE || result == FAILOVER_WAITS) &&
           ocf_now_ms() < until) {
        if (pauses++ == CONNECT_PAUSES && is_primary_down(action))
            break;
        poll(NULL, 0, PAUSE_MS);
        result = failover_monitor_standby(failover);
    }
    failover->out.reads = reads;
    return role_publish(action, result, false);
}

/*
 * Whether a start should not try to follow the record's primary. Nothing can
 * interrupt that attempt, so the next promotion would wait for it. A primary
 * that starts too, as after an outage, comes up read-only.
 */
static bool is_primary_away(struct action *action)
{
    struct record record;

    return record_store_group.read(&action->store, &record) == 0 &&
           record.term > 0 && record_is_primary(&record, record.primary) &&
           (node_list_has(getenv("OCF_RESKEY_CRM_meta_notify_start_uname"),
                          record.primary) ||
            action->failover.try_port(action, record.primary) ==
                FAILOVER_PORT_SILENT);
}

/* For a server that has just started. */
static enum failover_result join(struct action *action)
{
    const enum failover_result result =
        failover_isolate_and_report(&action->failover, false);

    return result == FAILOVER_DONE && !is_primary_away(action)
               ? monitor_standby(action)
               : role_publish_health(action, result, false);
}

/* `result`: of this action's work on a standby. */
static enum failover_result heed_reinit(struct action *action,
                                        enum failover_result result)
{
    if (!reinit_is_due(action))
        return result;
    if (result == FAILOVER_BUSY || result == FAILOVER_FAILED)
        return reinit_start_empty(action) == OCF_SUCCESS ? join(action)
                                                         : FAILOVER_FAILED;
    if (action->failover.out.state == HEALTH_COPYING)
        reinit_dismiss(action);
    return result;
}

/* --- start and stop --- */

static void forget_lag(const struct ocf *ocf)
{
    tally_write_lags(paths_run_dir(), ocf_instance(ocf), NULL);
}

/* Pacemaker sets this variable only for a clone with notify=true. */
static bool is_notified(void)
{
    const char *notify = getenv("OCF_RESKEY_CRM_meta_notify");

    return notify != NULL && strcasecmp(notify, "true") == 0;
}

/*
 * Sets an exit reason that the other nodes read: it tells them that this node
 * cannot hold the database, so the first promotion does not wait for it
 * (placement.h).
 */
static bool lacks_server(const struct ocf *ocf)
{
    const struct database_kind *kind = ocf_kind(ocf);
    const char *package =
        kind->missing_package != NULL ? kind->missing_package(ocf) : NULL;

    if (package != NULL)
        ocf_reason(ocf, PLACEMENT_NO_SERVER " (%s)", package);
    return package != NULL;
}

/*
 * Whether another node has been promoted without this one. True only if the
 * record proves it: a member may hold writes that others rely on.
 */
static bool was_replaced(const struct record *record, const char *self)
{
    const struct record_node *own = record_get(record, self);

    return record->term > 0 && strcmp(record->primary, self) != 0 &&
           own != NULL && !own->member && !own->foreign && own->delay_s == 0;
}

static int start_server(struct action *action)
{
    struct record record = {.term = 0};
    struct health health[RECORD_NODES];
    bool ready = false, served = false;
    bool known =
        record_store_group.read(&action->store, &record) == 0 &&
        record_store_group.read_health(&action->store, &record, health) == 0;

    if (known && record.term == 0 && action->failover.founds &&
        action->failover.site == NULL)
        return OCF_FAIL(action->ocf, OCF_ERR_ARGS,
                        "site_standby " LINK_NEEDS_NODES);
    for (size_t i = 0; known && i < record.count; i++) {
        if (strcmp(record.nodes[i].name, action->self) == 0)
            continue;
        ready = ready || health_is_current(&health[i]);
        served = served || health[i].state == HEALTH_PRIMARY;
    }
    if (ready)
        action_limit_progress(action,
                              served ? START_SERVED_MS : START_VACANT_MS);
    halt_note_answer(action->ocf);
    /*
     * After a power cut, no stop has removed this node's last health and
     * details, and the other nodes would still believe them.
     */
    if (known) {
        record_store_group.write_health(&action->store, action->self, NULL);
        details_withdraw(&action->store, action->self);
        moves_review(action, true);
    }
    return action->kind->begin(action->failover.driver_context,
                               was_replaced(&record, action->self));
}

int lifecycle_start(struct ocf *ocf)
{
    struct program_seen program;
    struct action action;
    enum failover_result result;
    int code = OCF_SUCCESS;

    if (action_is_pacemakers() &&
        (!is_notified() ||
         ocf_meta("promoted_max", ocf_meta("master_max", -1)) != 1))
        return OCF_FAIL(ocf, OCF_ERR_ARGS,
                        "this resource must be a clone with: promotable "
                        "promoted-max=1 notify=true");
    program_look(ocf, &program);
    if (program.state == PROGRAM_RUNS && !action_is_pacemakers())
        return OCF_SUCCESS;
    if (program.state == PROGRAM_STOPPED && !action_is_pacemakers())
        code = halt_find_unmanaged(ocf) ? OCF_ERR_GENERIC : OCF_SUCCESS;
    else if (program.state == PROGRAM_STOPPED)
        code = halt_unmanaged(ocf);
    if (code != OCF_SUCCESS)
        return code;
    if (lacks_server(ocf))
        return OCF_ERR_INSTALLED;
    if (program.state == PROGRAM_STOPPED)
        fast_drop_saved_filter(ocf);
    contact_begin(&action, ocf);
    code = start_server(&action);
    if (code != OCF_SUCCESS && code != OCF_ERR_ARGS && reinit_is_due(&action))
        code = reinit_start_empty(&action);
    if (code != OCF_SUCCESS && action.kind->is_restoring != NULL &&
        action.kind->is_restoring(action.failover.driver_context) &&
        failover_report_restore(&action.failover) != FAILOVER_DONE)
        ocf_log(ocf, LOG_WARNING, "%s", action.store.why);
    if (code == OCF_SUCCESS) {
        record_store_be_prompt();
        if (program.state == PROGRAM_STOPPED)
            contact_note_start(&action);
        events_note_start(&action);
        startup_flush(&action.database);
        /*
         * Reading the record calls the driver's note_site. That must happen
         * before the server applies its backlog, which MySQL would otherwise
         * log under the other site's server_id.
         */
        if (action.failover.site != NULL)
            failover_read_record(&action.failover, &(struct record){.term = 0});
        result = heed_reinit(&action, join(&action));
        /*
         * The start succeeds without the group. The next monitor or promotion
         * reports the problem.
         */
        if (result == FAILOVER_UNKNOWN) {
            ocf_log(ocf, LOG_WARNING, "%s", action.store.why);
            role_publish_unknown(&action);
        } else {
            code = action_exit_code(&action, result);
        }
    }
    action_end(&action);
    return code;
}

static int stop_server(const struct ocf *ocf)
{
    int code = program_stop(ocf);

    return code == OCF_SUCCESS ? halt_unmanaged(ocf) : code;
}

int lifecycle_stop(struct ocf *ocf)
{
    struct program_seen program;
    struct action action;

    forget_lag(ocf);
    program_look_briefly(ocf, &program);
    demotion_explain(ocf, &program, true);
    contact_begin(&action, ocf);
    record_store_make_way(&action.store);
    action.database.purpose = DATABASE_TO_STOP;
    /*
     * A stop never ends a standby's delay, because its `delayed` may be out of
     * date: it gets the parameters of the last start or reload, and Pacemaker
     * does not reload a demoted instance.
     */
    action.failover.policy.keeps_delay = action.kind->driver->suspend != NULL;
    action.database.deadline_ms = budget_action_ms(ocf, BUDGET_STOP);
    action.database.progress_ms = action.database.deadline_ms;
    if (program.state == PROGRAM_RUNS && !halt_hung(&action)) {
        enum failover_result result =
            failover_isolate_and_report(&action.failover, false);

        if (result != FAILOVER_DONE)
            ocf_log(ocf, LOG_WARNING,
                    "could not record the replication position; the next "
                    "start records it");
        else if (action.kind->prepare_shutdown != NULL)
            action.kind->prepare_shutdown(action.failover.driver_context);
        if (program.promoted || role_is_held(ocf))
            halt_if_writable(&action, result);
        events_note_demotion(&action, result);
    } else {
        events_note_demotion(&action, program.state == PROGRAM_RUNS
                                          ? FAILOVER_BUSY
                                          : FAILOVER_FAILED);
    }
    contact_note_stop(ocf, program.state != PROGRAM_RUNS);
    role_withdraw(&action);
    details_note_end(ocf, &action.store, action.self);
    action_end(&action);
    return stop_server(ocf);
}

/* --- monitor --- */

static void describe(struct action *action, const struct program_seen *program,
                     struct tally_lags *lags)
{
    struct details details = {.ocf = action->ocf,
                              .node = action->self,
                              .promoted = program->promoted,
                              .server = program->pid};

    action->kind->lag(action->failover.driver_context, program->promoted, lags);
    retention_tend(action, program->promoted, lags, &details.text);
    details_publish(&details, &action->failover, lags);
    buf_free(&details.text);
    /* The metric, and so the alert, has only the lag that is not intended. */
    for (struct tally_lag *lag = lags->list; lag < lags->list + lags->count;
         lag++) {
        const int64_t delay_ms =
            1000LL *
            node_list_delay_s(action->failover.policy.delayed, lag->node);

        if (lag->ms > 0)
            lag->ms = lag->ms > delay_ms ? lag->ms - delay_ms : 0;
    }
    handback_answer(action);
}

static int report_unserving(const struct action *action)
{
    const char *text = action->store.defects;
    struct precondition_defect defect;

    while (precondition_next_defect(&text, &defect)) {
        if (defect.effect == PRECONDITION_UNSERVING)
            return degraded(action, "", defect.text, true);
    }
    return OCF_RUNNING_PROMOTED;
}

static void begin_monitor(struct action *action, struct ocf *ocf)
{
    contact_begin(action, ocf);
    action->database.purpose = DATABASE_TO_TEND;
}

/* Somebody may have ended the agent's session, so a primary fails only if a new one fails too. */
static enum failover_result monitor_primary(struct action *action)
{
    const struct failover_out *out = &action->failover.out;
    enum failover_result result = failover_monitor_primary(&action->failover);

    if (result == FAILOVER_FAILED && !out->opened &&
        (out->state == HEALTH_UNKNOWN || out->state == HEALTH_PRIMARY) &&
        !budget_is_spent(&action->database, BUDGET_QUICK)) {
        ocf_log(action->ocf, LOG_NOTICE, "asking again, in a new session");
        action_end(action);
        begin_monitor(action, action->ocf);
        result = failover_monitor_primary(&action->failover);
    }
    if (result == FAILOVER_FAILED)
        setback_note(action->ocf);
    else if (result == FAILOVER_DONE)
        setback_forget(action->ocf);
    return role_publish(action, result, true);
}

static int check_server(struct ocf *ocf, struct tally_lags *lags)
{
    struct program_seen program;
    struct action action;
    enum failover_result result;
    int code;

    program_look(ocf, &program);
    if (program.state == PROGRAM_STOPPED || program.state == PROGRAM_IDLE) {
        if (ocf_is_probe(ocf) && !program.answered)
            probe_report(ocf);
        /*
         * ocf_not_running waits for the supervisor's report of the exit. Skip
         * that wait if a demotion may have stopped the server, because nobody
         * reports that. Skip it on a standby too: its recovery begins with a
         * notification, which waits for this monitor.
         */
        code = ocf_role(ocf) != OCF_ROLE_PROMOTED ||
                       (!program.answered && first_monitor_is_awaited())
                   ? OCF_NOT_RUNNING
                   : ocf_not_running(ocf);
        /* Processes that a crashed server leaves behind still belong to hotwarm-program. */
        return !program.answered && halt_find_unmanaged(ocf) ? OCF_ERR_GENERIC
                                                             : code;
    }
    if (program.state == PROGRAM_SILENT)
        return OCF_FAIL(ocf, OCF_ERR_GENERIC, "%s", program.why);
    if (ocf_is_probe(ocf))
        return program.promoted ? OCF_RUNNING_PROMOTED : OCF_SUCCESS;
    if (!program.promoted && fast_is_wanted(ocf))
        turn_yield(true);
    begin_monitor(&action, ocf);
    halt_note_question(ocf);
    result = program.promoted ? monitor_primary(&action)
                              : heed_reinit(&action, monitor_standby(&action));
    if (result != FAILOVER_FAILED)
        halt_note_answer(ocf);
    const bool primary =
        program.promoted || action.failover.out.state == HEALTH_PRIMARY;

    if (checkup_run(&action, program.pid, primary))
        role_publish_defects(&action, primary);
    code = monitor_exit_code(&action, result, program.promoted);
    if (code == OCF_RUNNING_PROMOTED)
        code = report_unserving(&action);
    if (action.degraded && code == OCF_RUNNING_PROMOTED)
        code = degraded(&action, "", action.failover.out.why, true);
    if (action.mute[0] != '\0' &&
        (code == OCF_SUCCESS || code == OCF_RUNNING_PROMOTED))
        code = degraded(&action, "", action.mute, program.promoted);
    if (code == OCF_RUNNING_PROMOTED && pooler_lacks_resume(ocf))
        code =
            degraded(&action, "",
                     "pooler_pause_command needs pooler_resume_command", true);
    if (code == OCF_RUNNING_PROMOTED && ocf_explain_dispensable(ocf))
        code = OCF_DEGRADED_PROMOTED;
    if (code != OCF_ERR_GENERIC && code != OCF_FAILED_PROMOTED &&
        result != FAILOVER_BUSY)
        describe(&action, &program, lags);
    if (code == OCF_DEGRADED_PROMOTED && action.failover.resigns_term != 0)
        incident_keep_reason(ocf);
    if (result != FAILOVER_FAILED)
        dismissal_tend_gate(&action);
    contact_tend(&action);
    moves_review(&action, false);
    action_end(&action);
    return code;
}

int lifecycle_monitor(struct ocf *ocf)
{
    struct tally_lags lags = {.count = 0};
    int code = check_server(ocf, &lags);

    if (code == OCF_FAILED_PROMOTED || code == OCF_ERR_GENERIC)
        incident_keep_reason(ocf);
    if (!ocf_is_probe(ocf))
        tally_write_lags(paths_run_dir(), ocf_instance(ocf), &lags);
    return code;
}

/* --- changes of the role --- */

/*
 * For a promotion by hand. True, with a reason, if it might make a second
 * primary, since Pacemaker demotes no other node for it.
 */
static bool has_other_primary(struct action *action)
{
    struct record record;

    if (record_store_group.read(&action->store, &record) != 0)
        return OCF_FAIL(action->ocf, true, "%s", action->store.why);
    if (record.term == 0 || strcmp(record.primary, action->self) == 0 ||
        record_is_final(&record, record_get(&record, record.primary)))
        return false;
    return OCF_FAIL(action->ocf, true,
                    "%s is the primary: type hotwarm switchover %s %s",
                    record.primary, ocf_instance(action->ocf), action->self);
}

/*
 * Repeats the promotion while another primary still serves. If Pacemaker has
 * forgotten that primary, it closes when it is notified of this promotion.
 */
static enum failover_result confirm(struct action *action, bool again)
{
    enum failover_result result;

    while ((result = failover_confirm(&action->failover, again)) ==
               FAILOVER_WAITS &&
           action->failover.out.contested &&
           ocf_now_ms() < action->database.progress_ms) {
        poll(NULL, 0, PAUSE_MS);
        action_forget_online(action);
    }
    return result;
}

static int take_role(struct action *action, bool again)
{
    struct ocf *ocf = action->ocf;
    char setback[RUN_DIR_NOTE_BYTES];

    setback_begin(ocf, setback);
    const enum failover_result result = confirm(action, again);

    setback_end(ocf, setback);
    /*
     * Another primary still serves, so the promotion must fail. After a
     * success, Pacemaker would start the address on this node.
     */
    if (result == FAILOVER_WAITS && action->failover.out.contested) {
        program_set_role(ocf, false, "");
        return OCF_FAIL(ocf, OCF_ERR_GENERIC, "%s", action->failover.out.why);
    }
    /*
     * This server was promoted already, and keeps serving although the record
     * cannot be read. The next monitor reports the problem.
     */
    if (result == FAILOVER_UNKNOWN && again) {
        ocf_log(ocf, LOG_WARNING, "%s", action->store.why);
        return OCF_SUCCESS;
    }
    if (result == FAILOVER_DONE)
        role_tell(ocf,
                  action->failover.out.relays || action->failover.out.in_trial
                      ? ROLE_TAKEN
                      : ROLE_CONFIRMED);
    if (result == FAILOVER_FAILED)
        setback_note(ocf);
    events_note_promotion(action);
    return action_exit_code(action, role_publish(action, result, true));
}

int lifecycle_promote(struct ocf *ocf)
{
    struct program_seen program;
    struct action action;
    int code = OCF_ERR_GENERIC;
    bool again;

    program_look(ocf, &program);
    again = program.state == PROGRAM_RUNS && program.promoted;
    if (again && !action_is_pacemakers())
        return OCF_SUCCESS;
    /*
     * The server runs with an old value of a parameter, because Pacemaker has
     * missed its restart. Failing the promotion makes Pacemaker restart it.
     */
    if (!again && !role_is_held(ocf) && *started_outdated() != '\0')
        return OCF_FAIL(ocf, OCF_ERR_GENERIC, PRECONDITION_CHANGE "%s",
                        started_outdated());
    forget_lag(ocf);
    contact_begin(&action, ocf);
    action.database.purpose = DATABASE_TO_TEND;
    action_limit_progress(&action, CHANGE_MS);
    if (action_is_pacemakers() || !has_other_primary(&action))
        code = program_set_role(ocf, true, "");
    if (code == OCF_SUCCESS)
        code = take_role(&action, again || role_is_held(ocf));
    if (code != OCF_SUCCESS)
        incident_keep_reason(ocf);
    action_end(&action);
    return code;
}

int lifecycle_demote(struct ocf *ocf)
{
    struct program_seen program;
    struct action action;
    enum failover_result result;
    int code = OCF_SUCCESS;

    forget_lag(ocf);
    program_look(ocf, &program);
    demotion_explain(ocf, &program, false);
    if (program.state == PROGRAM_STOPPED)
        return program.answered ? OCF_SUCCESS : halt_unmanaged(ocf);
    contact_begin(&action, ocf);
    record_store_make_way(&action.store);
    result = demotion_close(&action, program.state == PROGRAM_RUNS, CHANGE_MS);
    events_note_demotion(
        &action, program.state == PROGRAM_RUNS ? result : FAILOVER_FAILED);
    /*
     * The server is isolated, so the demotion succeeds although the record
     * could not be written. The next monitor records its position.
     */
    if (result == FAILOVER_UNKNOWN)
        ocf_log(ocf, LOG_WARNING, "%s", action.store.why);
    else if (result == FAILOVER_BUSY)
        role_withdraw(&action);
    else
        code = action_exit_code(&action,
                                role_publish_health(&action, result, false));
    moves_review(&action, true);
    action_end(&action);
    if (result == FAILOVER_BUSY)
        return stop_server(ocf);
    return code == OCF_SUCCESS ? program_set_role(ocf, false, "") : code;
}

/*
 * On the primary, before Pacemaker stops other nodes: lets commits stop waiting
 * for them. If this fails, the next monitor does the same.
 */
static void prepare_stop(struct ocf *ocf)
{
    struct action action;

    leaving_note(ocf, getenv("OCF_RESKEY_CRM_meta_notify_stop_uname"));
    contact_begin(&action, ocf);
    if (!node_list_has(action.failover.policy.leaving, action.self))
        failover_release(&action.failover);
    action_end(&action);
}

static void prepare_promotion(struct action *action)
{
    char node[NODES_NAME_BYTES];
    enum failover_result result;

    demotion_find_successor(node);
    if (role_is_held(action->ocf) &&
        failover_is_choice_outdated(&action->failover, node))
        return;
    if (strcmp(node, action->self) != 0)
        role_tell(action->ocf, ROLE_LOST);
    result = failover_prepare(&action->failover, node);
    if (action->failover.out.state != HEALTH_UNKNOWN)
        role_publish(action, result, false);
}

bool lifecycle_is_notice(const char *when, const char *what)
{
    const char *type = getenv("OCF_RESKEY_CRM_meta_notify_type");
    const char *operation = getenv("OCF_RESKEY_CRM_meta_notify_operation");

    return type != NULL && operation != NULL && strcmp(operation, what) == 0 &&
           (when == NULL || strcmp(type, when) == 0);
}

int lifecycle_notify(struct ocf *ocf)
{
    struct program_seen program;
    struct action action;

    program_look(ocf, &program);
    if (program.state != PROGRAM_RUNS)
        return OCF_SUCCESS;
    if (lifecycle_is_notice("pre", "stop") &&
        (program.promoted || role_is_held(ocf)))
        prepare_stop(ocf);
    if (!lifecycle_is_notice(NULL, "promote") || program.promoted)
        return OCF_SUCCESS;
    /*
     * After a promotion, this follows the new primary as a monitor does. That
     * primary may have failed already, so a step may take the turn away.
     */
    turn_yield(lifecycle_is_notice("post", "promote") && fast_is_wanted(ocf));
    contact_begin(&action, ocf);
    if (lifecycle_is_notice("pre", "promote"))
        prepare_promotion(&action);
    else
        monitor_standby(&action);
    action_end(&action);
    return OCF_SUCCESS;
}
