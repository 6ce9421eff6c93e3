#include "tools/commands/move.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "agents/database/flow/record_store.h"
#include "agents/database/node/pooler.h"
#include "lib/buf.h"
#include "lib/ocf.h"
#include "tools/commands/move_check.h"
#include "tools/facts/database.h"
#include "tools/facts/group.h"
#include "tools/facts/hearsay.h"
#include "tools/facts/idle.h"
#include "tools/facts/run.h"
#include "tools/output/report.h"

enum {
    XML_BYTES = 4096,
    ID_BYTES = 300,
    TOKEN_BYTES = 32,
    STORE_MS = 3000,
    EXPIRY_S = 30,
    RENEW_MS = 10000
};

/* With the interval of a monitor, this makes EXPIRY_S. */
#define LISTED_S "20"

static const int endings[] = {SIGINT, SIGTERM, SIGHUP};

enum { ENDINGS = sizeof endings / sizeof endings[0] };

/*
 * The signals stay blocked afterwards: the process ends soon, and has to report
 * the outcome of the move.
 */
void move_block_signals(void)
{
    sigset_t set;

    sigemptyset(&set);
    sigaddset(&set, SIGPIPE);
    for (size_t i = 0; i < ENDINGS; i++)
        sigaddset(&set, endings[i]);
    sigprocmask(SIG_BLOCK, &set, NULL);
}

bool move_is_interrupted(void)
{
    sigset_t pending;
    bool any = false;

    sigpending(&pending);
    for (size_t i = 0; i < ENDINGS; i++)
        any |= sigismember(&pending, endings[i]) == 1;
    return any;
}

static int change(const char *how, const char *xml)
{
    return run_tool((const char *[]){"cibadmin", how, "--scope=constraints",
                                     "--xml-text", xml, NULL},
                    RUN_ASK_MS, NULL);
}

/* ---- the constraint ---- */

/* A process has one at a time. */
static struct {
    char token[TOKEN_BYTES];
    const char *node;
    struct record_store_conn store;
    bool listed;  /* in the replica group, so the agents remove it */
    bool redated; /* its date is an early one */
    bool careful; /* as for move_resource */
    char late_pooler[ID_BYTES]; /* for which the agent has cancelled the move */
    uint64_t dated_ms;
} held;

static bool list_constraint(void)
{
    struct record_store_conn *store = &held.store;

    store->deadline_ms = ocf_now_ms() + STORE_MS;
    return GROUP_QUERY(store, "SET", GROUP_KEY(store, MOVE_KEY, held.token),
                       held.careful ? POOLER_CAREFUL : "1", "EX",
                       LISTED_S) != NULL &&
           GROUP_QUERY(store, "HSET", GROUP_KEY(store, MOVES_KEY, NULL),
                       held.token, held.node) != NULL;
}

static void add_expiry(struct buf *xml, uint64_t seconds)
{
    time_t end = time(NULL) + (time_t)seconds;
    char date[32];

    held.dated_ms = ocf_now_ms();
    strftime(date, sizeof date, "%Y-%m-%d %H:%M:%SZ", gmtime(&end));
    buf_printf(xml,
               "<date_expression id='" MOVE_RULE
               "-end' operation='lt' end='%s'/>",
               held.token, date);
}

/*
 * Renews the key in the replica group, and the constraint's date if that is an
 * early one. Neither brings back a constraint that somebody has removed.
 * Returns move_is_interrupted.
 */
static bool renew(void)
{
    struct buf xml = {0};

    if (held.listed)
        list_constraint();
    if (held.redated && ocf_now_ms() - held.dated_ms >= RENEW_MS) {
        add_expiry(&xml, EXPIRY_S);
        change("--modify", buf_text(&xml));
    }
    buf_free(&xml);
    return move_is_interrupted();
}

static void hold(const struct call *call, const json_t *resource,
                 const char *node)
{
    const char *group = cluster_parameter(resource, "replica_group");

    snprintf(held.token, sizeof held.token, "%d-%" PRIu64, (int)getpid(),
             ocf_now_ms());
    held.node = node;
    record_store_open(&held.store, group, tree_get_text(resource, "name"), 0);
    snprintf(held.store.path, sizeof held.store.path, "%s/%s.sock",
             call->run_dir, group);
    held.listed = cluster_is_database(resource) && list_constraint();
}

/*
 * The role goes on the rule, because Pacemaker 2.1 ignores a role on a
 * constraint that has a rule.
 */
static int constrain(const char *id, const json_t *resource, uint64_t timeout_s,
                     bool bans)
{
    struct buf xml = {0};

    buf_printf(&xml,
               "<rsc_location id='%s' rsc='%s'>"
               "<rule id='" MOVE_RULE "' score='%sINFINITY' boolean-op='and'%s>"
               "<expression id='%s-node' attribute='#uname' operation='eq' "
               "value='%s'/>",
               id, tree_get_text(resource, "top"), held.token, bans ? "-" : "",
               !bans && cluster_promoted_max(resource) > 0 ? " role='Promoted'"
                                                           : "",
               id, held.node);
    /*
     * The constraint applies only once the target has a promotion score.
     * Otherwise Pacemaker would demote the primary for a target that has yet to
     * start.
     */
    if (!bans && cluster_is_database(resource))
        buf_printf(&xml,
                   "<expression id='%s-score' attribute='master-%s' "
                   "operation='defined'/>",
                   id, tree_get_text(resource, "name"));
    /*
     * A ban always gets an early date, because it may stop the last instance
     * whose monitor could remove it.
     */
    held.redated = bans || !held.listed;
    add_expiry(&xml, EXPIRY_S + (held.redated ? 0 : timeout_s));
    buf_printf(&xml, "</rule></rsc_location>");
    const int code = change("--create", buf_text(&xml));

    buf_free(&xml);
    return code;
}

static void remove_earlier(const char *id)
{
    char xml[XML_BYTES];

    snprintf(xml, sizeof xml, "<rsc_location id='%s'/>", id);
    change("--delete", xml);
}

/*
 * Removes the constraint by its token, and not by its id: a later command may
 * have replaced it with its own.
 */
static bool release(void)
{
    struct record_store_conn *store = &held.store;
    char xpath[XML_BYTES];

    snprintf(xpath, sizeof xpath, MOVE_XPATH, held.token);
    const int code = run_tool(
        (const char *[]){"cibadmin", "--delete", "--xpath", xpath, NULL},
        RUN_ASK_MS, NULL);
    const bool gone = code == 0 || code == COMMAND_NO_SUCH;

    store->deadline_ms = ocf_now_ms() + STORE_MS;
    if (gone)
        GROUP_ASK(store, "HDEL", GROUP_KEY(store, MOVES_KEY, NULL), held.token);
    GROUP_ASK(store, "DEL", GROUP_KEY(store, MOVE_KEY, held.token));
    snprintf(xpath, sizeof xpath, POOLER_CANCELLED, held.token);
    snprintf(held.late_pooler, sizeof held.late_pooler, "%s",
             record_store_text(
                 GROUP_ASK(store, "GET", GROUP_KEY(store, MOVE_KEY, xpath))));
    hearsay_filter(held.late_pooler, sizeof held.late_pooler);
    record_store_close(store);
    return gone;
}

/* ---- the move ---- */

static bool is_there(const json_t *resource, const char *node, bool bans)
{
    json_t *cluster = cluster_read();
    const json_t *now =
        cluster_resource(cluster, tree_get_text(resource, "name"));
    bool there = bans ? tree_get_flag(cluster, "live") &&
                            *cluster_role(cluster, now, node) == '\0'
                      : cluster_serves(cluster, now, node);

    json_decref(cluster);
    return there;
}

/* Until Pacemaker has nothing more to do. COMMAND_GOOD: the resource serves there then, or, if
 * `bans`, is stopped there. */
static int settle(const json_t *resource, const char *node, uint64_t timeout_s,
                  bool bans, bool (*gives_up)(void))
{
    if (!idle_await(timeout_s * 1000, gives_up))
        return COMMAND_TIMEOUT;
    return is_there(resource, node, bans) ? COMMAND_GOOD : COMMAND_FAILED;
}

/*
 * After a cleanup Pacemaker probes the instances. Wait for that, because it
 * must know their roles again before it plans the move. False: the error was
 * printed.
 */
static bool clear_failures(const json_t *resource, uint64_t timeout_s)
{
    json_t *cluster = cluster_read();
    bool cleared = true;

    TREE_EACH (other, cluster, "resources") {
        const char *name = tree_get_text(other, "name");
        const char *const argv[] = {"crm_resource", "--cleanup", "--resource",
                                    name, NULL};

        if (!move_check_has_recovered(cluster, other) ||
            (!tree_is(resource, "name", name) &&
             !move_check_moves_with(cluster, other, resource)))
            continue;
        cleared = run_tool(argv, timeout_s * 1000, NULL) == 0 &&
                  idle_await(timeout_s * 1000, move_is_interrupted);
        if (!cleared) {
            command_error("clearing the old failures of %s was not completed, "
                          "so nothing is moved; "
                          "type: pcs resource cleanup %s",
                          name, name);
            break;
        }
    }
    json_decref(cluster);
    return cleared;
}

/* Sets *code as settle does under the constraint, and removes that. False: the constraint could
 * not be made or removed, and the error was printed. */
static bool settle_constrained(const struct call *call, const json_t *resource,
                               const char *node, uint64_t timeout_s, bool bans,
                               int *code)
{
    char id[ID_BYTES];

    snprintf(id, sizeof id, MOVE_CONSTRAINT "%s",
             tree_get_text(resource, "name"));
    if (!clear_failures(resource, timeout_s))
        return false;
    move_block_signals();
    remove_earlier(id);
    hold(call, resource, node);
    int refused = constrain(id, resource, timeout_s, bans);
    *code = refused != 0 ? COMMAND_FAILED
                         : settle(resource, node, timeout_s, bans, renew);
    bool released = release();
    if (refused != 0)
        command_error("Pacemaker rejected the constraint for the move: "
                      "cibadmin exited with %d",
                      refused);
    else if (!released)
        command_error("the constraint of the move cannot be removed; wait "
                      "until it expires, or type: pcs constraint delete %s",
                      id);
    return refused == 0 && released;
}

int move_stop_once(const struct call *call, const json_t *resource,
                   const char *node, uint64_t timeout_s)
{
    int code;

    held.careful = false;
    if (!settle_constrained(call, resource, node, timeout_s, true, &code))
        return COMMAND_FAILED;
    if (move_is_interrupted())
        return report_failure(COMMAND_FAILED,
                              "interrupted, and the constraint is removed");
    if (code != COMMAND_GOOD)
        command_error("Pacemaker did not stop %s on %s%s, and the constraint "
                      "is removed",
                      tree_get_text(resource, "name"), node,
                      code == COMMAND_TIMEOUT ? " in time" : "");
    return code;
}

static int print_failure(int code, const char *name, const char *node,
                         uint64_t timeout_s, bool arrived)
{
    if (move_is_interrupted())
        return report_failure(
            COMMAND_FAILED,
            "the move was interrupted, and its constraint is "
            "removed; hotwarm explain %s shows where it serves",
            name);
    if (code == COMMAND_TIMEOUT)
        command_error("Pacemaker was not done within %" PRIu64
                      " s, and the constraint is removed; hotwarm explain %s "
                      "shows where it serves",
                      timeout_s, name);
    else if (arrived)
        command_error("Pacemaker moved %s to %s, but away again without the "
                      "constraint; give it a resource-stickiness above the "
                      "scores of its other constraints",
                      name, node);
    else
        command_error("Pacemaker did not move %s to %s, and the constraint is "
                      "removed; see hotwarm explain %s %s",
                      name, node, name, node);
    return code;
}

/* A promoted database stays read-only until it has all writes. */
static int await_writes(const struct call *call, const char *name,
                        const char *node, uint64_t deadline_ms)
{
    int code = -1;

    while (code < 0) {
        json_t *cluster = cluster_read();
        const json_t *now = cluster_resource(cluster, name);
        struct group group;

        group_read_resource(&group, cluster, call, now);
        const json_t *member = tree_find(group.tree, "members", "node", node);
        if (tree_get_flag(member, "serves") &&
            tree_get_flag(group.tree, "serving") &&
            !database_is_unconfirmed(&group))
            code = COMMAND_GOOD;
        else if (!tree_is(member, "role", "promoted") || move_is_interrupted())
            code = COMMAND_FAILED;
        else if (ocf_now_ms() >= deadline_ms)
            code = COMMAND_TIMEOUT;
        else
            sleep(1);
        if (code > 0)
            command_error("Pacemaker promoted %s on %s, but it is not known to "
                          "take writes there; see hotwarm explain %s",
                          name, node, name);
        group_free(&group);
        json_decref(cluster);
    }
    return code;
}

int move_resource(const struct call *call, const json_t *resource,
                  const char *node, uint64_t timeout_s, bool careful)
{
    const char *name = tree_get_text(resource, "name");
    uint64_t deadline_ms = ocf_now_ms() + timeout_s * 1000;
    int code;

    held.careful = careful;
    if (!settle_constrained(call, resource, node, timeout_s, false, &code))
        return COMMAND_FAILED;
    if (code != COMMAND_GOOD && *held.late_pooler != '\0')
        return report_failure(
            COMMAND_UNSAFE,
            "%s was not moved, because a transaction has "
            "outlasted the pause of the pooler %s, or that "
            "pooler hangs; wait, or add --long-statements=end",
            name, held.late_pooler);
    bool arrived = code == COMMAND_GOOD;
    if (arrived)
        code = settle(resource, node, timeout_s, false, move_is_interrupted);
    if (code == COMMAND_GOOD && cluster_is_database(resource))
        return await_writes(call, name, node, deadline_ms);
    return code == COMMAND_GOOD
               ? code
               : print_failure(code, name, node, timeout_s, arrived);
}
