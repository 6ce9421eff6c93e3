#include "agents/database/handback/handback.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/paths.h"
#include "agents/database/handback/handback_files.h"
#include "agents/database/handback/handback_node.h"
#include "agents/database/handback/handback_order.h"
#include "agents/database/node/turn.h"
#include "agents/database/runtime/cluster_secret.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/buf.h"
#include "lib/knock.h"
#include "lib/places.h"

enum { PAUSE_MS = 100, HOLD_MS = 60000, GROUP_MS = 5000, LOCK_MS = 5000 };

#define LOCK "hand-back.lock"

/* --- within Pacemaker's actions --- */

/* After a boot, no start has created the run directory. */
static void make_run_dir(const struct ocf *ocf)
{
    char why[OCF_REASON_MAX];

    if (places_run_dir(paths_run_dir(), why, sizeof why) == 0)
        mkdir(run_dir_of(ocf)->path, 0755);
}

static void start_worker(const struct ocf *ocf, const char *action,
                         const char *variable)
{
    char path[PATH_MAX];
    pid_t pid;

    make_run_dir(ocf);
    callback_save(ocf, run_dir_path(ocf, action, path));
    pid = callback_start(path, action, variable, -1);
    if (pid > 0)
        waitpid(pid, NULL, 0);
    unlink(path);
}

void handback_answer(struct action *action)
{
    const char *order = record_store_text(
        GROUP_ASK(&action->store, "GET",
                  GROUP_KEY(&action->store, HANDBACK_CHECK_KEY, NULL)));
    struct buf variable = {0};

    if (*order == '\0' || *order == HANDBACK_NO_ACCOUNT[0])
        return;
    buf_printf(&variable, HANDBACK_VARIABLE "=%s", order);
    start_worker(action->ocf, "hand-back-check", buf_text(&variable));
    buf_free(&variable);
}

bool handback_intercepts(const struct ocf *ocf)
{
    struct program_seen program;

    if (getenv(HANDBACK_VARIABLE) == NULL)
        return false;
    if (strcmp(ocf_action_name(ocf), "stop") != 0 &&
        strcmp(ocf_action_name(ocf), "demote") != 0)
        return true;
    program_look_briefly(ocf, &program);
    return program.state == PROGRAM_STOPPED;
}

/* A later resource of this name must not find a role or a password. Followers remove their own. */
static void clear_run_dir(const struct ocf *ocf)
{
    make_run_dir(ocf);
    handback_files_remove(ocf, run_dir_of(ocf),
                          "!(.|..|*lock|followers|addresses|links)");
}

static void continue_order(struct ocf *ocf)
{
    struct handback_node node;

    if (handback_node_begin(&node, ocf)) {
        if (handback_node_has_reported(&node, node.action.self, "done") == 1)
            clear_run_dir(ocf);
        else
            start_worker(ocf, "hand-back", NULL);
    }
    handback_node_end(&node);
}

/*
 * The resource is in maintenance mode during an order, so Pacemaker only
 * probes. The other actions come if somebody ends the maintenance.
 */
int handback_stand_by(struct ocf *ocf)
{
    const char *name = ocf_action_name(ocf);
    struct program_seen program;

    if (strcmp(name, "start") == 0 || strcmp(name, "promote") == 0)
        return OCF_FAIL(ocf, OCF_ERR_INSTALLED,
                        "the database is being handed back: type hotwarm "
                        "leave %s",
                        ocf_instance(ocf));
    if (strcmp(name, "monitor") != 0)
        return OCF_SUCCESS;
    program_look(ocf, &program);
    if (ocf_is_probe(ocf))
        continue_order(ocf);
    if (program.state != PROGRAM_RUNS)
        return OCF_NOT_RUNNING;
    return program.promoted ? OCF_RUNNING_PROMOTED : OCF_SUCCESS;
}

/* --- the worker --- */

/* False: the time is over. */
static bool pause_before(uint64_t until_ms)
{
    poll(NULL, 0, PAUSE_MS);
    return ocf_now_ms() < until_ms;
}

static bool read_record(struct action *action, struct record *record)
{
    action->store.deadline_ms = ocf_now_ms() + GROUP_MS;
    return record_store_group.read(&action->store, record) == 0;
}

/*
 * Takes the turn first, so that no step of this node can change the primary
 * after the record was read.
 */
static int confirm_primary(struct handback_node *node)
{
    const struct ocf *ocf = node->action.ocf;
    struct record record;

    if (!turn_take(ocf, TURN_ROUTINE, ocf_now_ms() + HOLD_MS))
        return OCF_FAIL(ocf, 1, "another action of the agent does not end");
    if (!read_record(&node->action, &record))
        return OCF_FAIL(ocf, 1, "%s", node->action.store.why);
    if (!record_is_primary(&record, node->primary) || record.ending)
        return OCF_FAIL(ocf, 1, "%s is no longer the primary", node->primary);
    return 0;
}

static int await_standbys(struct handback_node *node)
{
    uint64_t until_ms = ocf_now_ms() + HOLD_MS;

    for (char *const *name = node->standbys; *name != NULL; name++) {
        while (handback_node_has_reported(node, *name, "held") != 1) {
            if (handback_node_has_reported(node, *name, "failed") == 1 ||
                !pause_before(until_ms))
                return OCF_FAIL(node->action.ocf, 1, "%s is not ready", *name);
        }
    }
    return confirm_primary(node);
}

static int await_primary(struct handback_node *node)
{
    const struct ocf *ocf = node->action.ocf;

    if (confirm_primary(node) != 0)
        return 1;
    handback_node_hold(ocf);
    while (handback_node_has_reported(node, node->primary, "done") != 1) {
        if (handback_node_has_reported(node, node->action.self, "held") == 0)
            handback_node_report(node, "held", "");
        if (handback_node_has_reported(node, node->primary, "declined") == 1 ||
            handback_node_has_reported(node, node->primary, "failed") == 1 ||
            !pause_before(ocf_part_ms(ocf, 1, 4)))
            return OCF_FAIL(ocf, 1, "it needs %s to finish first",
                            node->primary);
    }
    return 0;
}

/* Returns the node's answer. */
static const char *carry_out(struct handback_node *node)
{
    bool primary = node->plain.source == NULL;
    int rc;

    handback_node_report(node, "working", "");
    if (handback_node_locate(node) != 0)
        return "failed";
    rc = handback_node_check(node);
    if (rc == 0 && handback_node_is_untouched(node))
        rc = primary ? await_standbys(node) : await_primary(node);
    if (rc == 0 && handback_node_finish(node) == 0)
        return "done";
    return primary && handback_node_is_untouched(node) ? "declined" : "failed";
}

/*
 * Waits for the replica group first, because after a boot the probe comes
 * before the group's start.
 */
static int work(struct handback_node *node)
{
    const struct ocf *ocf = node->action.ocf;
    const char *state, *text;
    int declined;

    if (!run_dir_lock(ocf, LOCK, ocf_now_ms() + LOCK_MS))
        return OCF_SUCCESS;
    do
        declined = handback_node_has_reported(node, node->primary, "declined");
    while (declined < 0 && pause_before(ocf_part_ms(ocf, 1, 4)));
    if (declined != 0 ||
        handback_node_has_reported(node, node->action.self, "done") == 1)
        return OCF_SUCCESS;
    state = carry_out(node);
    text =
        strcmp(state, "done") == 0 ? node->plain.warning : ocf_last_reason(ocf);
    while (!handback_node_report(node, state, text) &&
           pause_before(ocf_deadline_ms(ocf)))
        continue;
    return OCF_SUCCESS;
}

static int check(struct handback_node *node)
{
    if (handback_node_locate(node) == 0 && handback_node_check(node) == 0)
        handback_node_report(node, "ready", node->plain.unit.names);
    else
        handback_node_report(node, "failed", ocf_last_reason(node->action.ocf));
    return OCF_SUCCESS;
}

/* --- without a cluster --- */

/*
 * Any server on another node's port counts. Whether it takes writes cannot be
 * asked, because the agent's accounts may be gone there.
 */
static bool find_other_server(const struct action *action)
{
    const struct nodes *links = &action->database.links;
    struct knock knocks[NODES_MAX];

    for (size_t i = 0; i < links->count; i++)
        knocks[i] = (struct knock){
            .host = links->list[i].address,
            .port = action->kind->port(action->failover.driver_context)};
    if (links->count > 0)
        knock_all(knocks, links->count);
    for (size_t i = 0; i < links->count; i++) {
        if (knocks[i].error == 0 &&
            strcasecmp(links->list[i].name, action->self) != 0)
            return OCF_FAIL(action->ocf, true,
                            "a server answers on port %u of %s, and may take "
                            "writes: stop it first",
                            knocks[i].port, links->list[i].name);
    }
    return false;
}

static int check_alone(struct handback_node *node)
{
    struct record record;

    if (handback_node_locate(node) != 0)
        return OCF_NOT_RUNNING;
    if (handback_node_is_plain(node))
        return OCF_FAIL(node->action.ocf, OCF_NOT_RUNNING,
                        "%s has no data of hotwarm's", node->plain.data.path);
    handback_node_report(node, "data", node->plain.data.path);
    if (node->plain.last_role != NULL)
        handback_node_report(node, "role", node->plain.last_role);
    if (read_record(&node->action, &record) && record.term > 0)
        handback_node_report(node, "primary", record.primary);
    if (find_other_server(&node->action) || handback_node_check(node) != 0)
        return OCF_ERR_GENERIC;
    handback_node_report(node, "ready", node->plain.unit.names);
    return OCF_SUCCESS;
}

static int work_alone(struct handback_node *node)
{
    const struct ocf *ocf = node->action.ocf;
    int code;

    /*
     * The hand-back must go on if the tool, which reads this output, is
     * interrupted.
     */
    signal(SIGPIPE, SIG_IGN);
    make_run_dir(ocf);
    if (!run_dir_lock(ocf, LOCK, ocf_now_ms() + LOCK_MS))
        return OCF_FAIL(ocf, OCF_ERR_GENERIC,
                        "process %d is still handing this server back",
                        (int)run_dir_signal(ocf, LOCK, 0));
    code = check_alone(node);
    if (code != OCF_SUCCESS)
        return code;
    cluster_secret_improvise();
    handback_node_hold(ocf);
    if (handback_node_finish(node) != 0)
        return OCF_ERR_GENERIC;
    clear_run_dir(ocf);
    handback_node_report(node, "done", node->plain.warning);
    return OCF_SUCCESS;
}

/* --- the internal actions --- */

static int with_node(struct ocf *ocf, int (*run)(struct handback_node *node))
{
    struct handback_node node;
    int code = handback_node_begin(&node, ocf)
                   ? run(&node)
                   : OCF_FAIL(ocf, OCF_ERR_ARGS,
                              "hotwarm leave has no order for this node");

    handback_node_end(&node);
    return code;
}

static int detach(struct ocf *ocf, int (*run)(struct handback_node *node))
{
    pid_t pid = setsid() >= 0 ? fork() : -1;

    if (pid == 0)
        _exit(with_node(ocf, run));
    return pid > 0 ? OCF_SUCCESS : OCF_ERR_GENERIC;
}

int handback_run(struct ocf *ocf)
{
    return detach(ocf, work);
}

int handback_run_check(struct ocf *ocf)
{
    const char *order = getenv(HANDBACK_VARIABLE);

    return order != NULL && *order != HANDBACK_NO_ACCOUNT[0]
               ? detach(ocf, check)
               : with_node(ocf, check_alone);
}

int handback_run_alone(struct ocf *ocf)
{
    return with_node(ocf, work_alone);
}
