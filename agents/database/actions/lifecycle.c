#include "agents/database/actions/lifecycle.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/common/paths.h"
#include "agents/database/actions/demotion.h"
#include "agents/database/actions/probe.h"
#include "agents/database/actions/reinit.h"
#include "agents/database/actions/standby.h"
#include "agents/database/fast/fast.h"
#include "agents/database/flow/placement.h"
#include "agents/database/node/contact.h"
#include "agents/database/node/events.h"
#include "agents/database/node/halt.h"
#include "agents/database/node/leaving.h"
#include "agents/database/node/moves.h"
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
    PAUSE_MS = 50
};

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

static int start_server(struct action *action, bool is_stopped)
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
    /* If this start fails, what the probe has found is out of date. */
    if (known && record.term == 0 && is_stopped)
        probe_report(action->ocf);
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
        code = halt_unmanaged(ocf, OCF_ERR_ARGS);
    /* The other nodes must know that a server still runs here. */
    if (code == OCF_ERR_ARGS)
        probe_report(ocf);
    if (code != OCF_SUCCESS)
        return code;
    if (lacks_server(ocf))
        return OCF_ERR_INSTALLED;
    if (program.state == PROGRAM_STOPPED)
        fast_drop_saved_filter(ocf);
    contact_begin(&action, ocf);
    code = start_server(&action, program.state == PROGRAM_STOPPED);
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
        result = standby_heed_reinit(&action, standby_join(&action));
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

static int stop_server(struct ocf *ocf)
{
    int code = program_stop(ocf);

    return code == OCF_SUCCESS ? halt_unmanaged(ocf, OCF_SUCCESS) : code;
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
        return program.answered ? OCF_SUCCESS
                                : halt_unmanaged(ocf, OCF_SUCCESS);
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
        standby_monitor(&action);
    action_end(&action);
    return OCF_SUCCESS;
}
