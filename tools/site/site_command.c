/* hotwarm site: changes which of two sites is active. It writes the record once, and then only watches
 * the agents, so it can be interrupted at any point. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/record_store.h"
#include "lib/event.h"
#include "tools/commands/confirm.h"
#include "tools/commands/move_check.h"
#include "tools/facts/defects.h"
#include "tools/facts/reports.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/site/site_plan.h"

enum {
    GROUP_WAIT_MS = 30000,
    WRITE_ATTEMPTS = 10,
    POLL_MS = 200,
    REJOIN_POLL_MS = 2000,
    FOLLOW_MS = 30000,
    REPEAT_MS = 10000
};
enum {
    OPTION_CHECK,
    OPTION_ACCEPT_LAG,
    OPTION_KEEP_TRIAL,
    OPTION_TIMEOUT,
    OPTIONS
};

static const struct usage_option options[OPTIONS] = {
    [OPTION_CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [OPTION_ACCEPT_LAG] = {.name = "accept-lag",
                           .text = "Moves although the other site lags. No "
                                   "site takes writes until it has caught up."},
    [OPTION_KEEP_TRIAL] =
        {.name = "keep-trial",
         .text = "Promotes a site during a trial, whose writes then stay."},
    [OPTION_TIMEOUT] =
        COMMAND_OPTION_TIMEOUT("How long it waits for the result."),
};

static const struct action {
    const char *name;
    enum site_role goal;
    unsigned passes; /* a bit for each role on the way */
    bool asks, calls;
} actions[] = {
    [SITE_ORDER_MOVE] = {"move", SITE_STANDBY,
                         1 << SITE_CLOSING | 1 << SITE_OFFERED, .calls = true},
    [SITE_ORDER_CANCEL] = {"cancel", SITE_ACTIVE,
                           .passes = 1 << SITE_RECALLING | 1 << SITE_UNSURE},
    [SITE_ORDER_PROMOTE] = {"promote", SITE_ACTIVE,
                            1 << SITE_TAKING | 1 << SITE_UNSURE, .asks = true,
                            .calls = true},
    [SITE_ORDER_OPEN] = {"open", SITE_ACTIVE, 1 << SITE_UNSURE, .asks = true},
    [SITE_ORDER_FOLLOW] = {"follow", SITE_STANDBY, .asks = true},
    [SITE_ORDER_TRIAL] = {"trial", SITE_TRIAL, 1 << SITE_TRYING, .asks = true},
    [SITE_ORDER_DISCARD] = {"discard", SITE_STANDBY, .asks = true,
                            .calls = true},
};

struct run {
    const struct call *call;
    const struct action *action;
    struct site_plan plan;
    struct record_store_conn store;
    uint64_t until_ms;
    json_t *result;
};

/* False: see store.why. The reports are read first, so that the record is not older. */
static bool look(struct run *run)
{
    struct record_store_conn *store = &run->store;
    char own[SITE_REPORT_BYTES], other[SITE_REPORT_BYTES];

    store->deadline_ms = ocf_now_ms() + GROUP_WAIT_MS;
    const struct redisReply *reply =
        GROUP_QUERY(store, "MGET", GROUP_KEY(store, SITE_KEY, NULL),
                    GROUP_KEY(store, SITE_OTHER_KEY, NULL));
    if (reply == NULL || reply->elements != 2)
        return false;
    snprintf(own, sizeof own, "%s", record_store_text(reply->element[0]));
    snprintf(other, sizeof other, "%s", record_store_text(reply->element[1]));
    if (record_store_group.read(store, &run->plan.record) != 0)
        return false;
    sites_judge(&run->plan.sites, run->plan.group->resource, &run->plan.record,
                own, other);
    return true;
}

/* ---- the change ---- */

/*
 * Whether the sites are still as the plan showed them. People take their time
 * to confirm, and the other site may have returned meanwhile.
 */
static bool is_as_shown(const struct sites *now, const struct sites *shown)
{
    return now->own.role == shown->own.role &&
           now->own.epoch == shown->own.epoch &&
           now->own.move == shown->own.move &&
           (now->other.at_ms == shown->other.at_ms ||
            !site_plan_is_alive(&now->other));
}

static int write_order(struct run *run)
{
    const struct sites shown = run->plan.sites;
    int rc = EAGAIN;

    for (int i = 0; i < WRITE_ATTEMPTS && rc == EAGAIN; i++) {
        if (!look(run))
            return report_failure(COMMAND_UNDECIDED, "%s; nothing was changed",
                                  run->store.why);
        struct record next = run->plan.record;
        if (site_order(&next, run->plan.order, &shown.own.position,
                       event_now_ms()) == SITE_REFUSED ||
            (run->plan.order == SITE_ORDER_PROMOTE &&
             !is_as_shown(&run->plan.sites, &shown)))
            break;
        rc = record_store_group.write(&run->store, &run->plan.record, &next);
    }
    if (rc == EAGAIN)
        return report_failure(COMMAND_UNSAFE,
                              "the state of the sites has changed meanwhile, "
                              "so nothing was written; type the command again");
    if (rc != 0)
        return report_failure(
            COMMAND_FAILED,
            "the change was not acknowledged: %s; type the command again",
            run->store.why);
    return COMMAND_GOOD;
}

/* ---- watching ---- */

/*
 * While the other site does not answer, a discard only closes this site and
 * does not wait for more, because the link may stay cut until after a drill.
 */
static bool only_closes(const struct run *run)
{
    return run->plan.order == SITE_ORDER_DISCARD &&
           !tree_has(run->plan.call, "agent");
}

static bool has_arrived(const struct run *run)
{
    const struct sites *sites = &run->plan.sites;

    if (only_closes(run))
        return sites->own.role == SITE_STANDBY && sites->reported &&
               !(run->plan.record.ending &&
                 record_is_primary(&run->plan.record, sites->own.node));

    return sites->own.role == run->action->goal && sites->reported &&
           sites->own.sound &&
           (sites->own.role != SITE_STANDBY || sites->trouble[0] == '\0');
}

static const char *progress(const struct run *run)
{
    const struct sites *sites = &run->plan.sites;

    switch (sites->own.role) {
    case SITE_CLOSING:
        return "This site closes with the primary's next monitor.";
    case SITE_OFFERED:
        return "This site has closed, and waits for the other site to take "
               "over.";
    case SITE_RECALLING:
        return "This site waits for the other site's answer.";
    case SITE_STANDBY:
        return *sites->own.why != '\0' || sites->own.sound
                   ? sites->trouble
                   : "The other site is active. This site begins to follow it.";
    default:
        return *sites->own.why != '\0'
                   ? sites->own.why
                   : "This site opens with the next monitor.";
    }
}

static int watch(struct run *run)
{
    const uint64_t began_ms = ocf_now_ms();
    const char *name = run->plan.group->name;
    char said[sizeof run->plan.sites.trouble] = "", lead[32];
    enum site_role said_role = SITE_NONE;

    for (uint64_t said_ms = 0;; poll(NULL, 0, POLL_MS)) {
        bool known = look(run);
        enum site_role role = site_reported_role(&run->plan.record);
        uint64_t after_ms = ocf_now_ms() - began_ms;
        const char *text = known ? progress(run) : run->store.why;

        if (known && has_arrived(run))
            return COMMAND_GOOD;
        if (known && role != run->action->goal &&
            (run->action->passes & 1U << role) == 0)
            return report_failure(
                COMMAND_FAILED, "%s; see hotwarm status %s",
                run->plan.order == SITE_ORDER_MOVE && role != SITE_DEPOSED
                    ? "the move was cancelled, or the other site had stopped "
                      "following: the primary's log has the reason"
                : site_is_trial(role) || run->plan.order >= SITE_ORDER_TRIAL
                    ? "another command has changed this site's role meanwhile"
                    : "the other site has taken over meanwhile",
                name);
        if (strcmp(text, said) != 0 &&
            (role != said_role || after_ms >= said_ms + REPEAT_MS)) {
            snprintf(said, sizeof said, "%s", text);
            snprintf(lead, sizeof lead, "%4" PRIu64 " s  ", after_ms / 1000);
            text_paragraph(TEXT_PLAIN, lead, "%s", said);
            fflush(stdout);
            said_role = role;
            said_ms = after_ms;
        }
        if (ocf_now_ms() >= run->until_ms)
            return report_failure(
                COMMAND_TIMEOUT,
                "the time has passed, and the agents continue; repeat the "
                "command to watch them, or see hotwarm status %s",
                name);
    }
}

/* A new tree of group.h. `fresh`: after the next monitor, whose details follow its report. */
static json_t *read_database(const struct run *run, bool fresh)
{
    json_t *cluster = cluster_read();
    struct group group;

    if (group_read(&group, cluster, run->call, run->plan.group->name) ==
            COMMAND_GOOD &&
        fresh)
        reports_refresh(&group, run->call->run_dir, true);
    json_t *tree = json_incref(group.tree);
    group_free(&group);
    json_decref(cluster);
    return tree;
}

static bool is_rejoining(const struct run *run)
{
    json_t *tree = read_database(run, false);
    bool found = false;

    TREE_EACH (member, tree, "members")
        found |= tree_has(member, "health") &&
                 !tree_get_flag(member, "sound") &&
                 !rules_match(member, MEMBER_FOREIGN) &&
                 !rules_match(member, MEMBER_DEFECT) &&
                 !rules_match(member, MEMBER_COPY_FAILS);
    json_decref(tree);
    return found;
}

/*
 * Waits until all nodes have rejoined, because any of them may have set aside
 * the most writes. `before` tells what they had kept earlier, which is not
 * reported again.
 */
static void show_kept(const struct run *run, const json_t *before)
{
    while (is_rejoining(run) && ocf_now_ms() < run->until_ms)
        poll(NULL, 0, REJOIN_POLL_MS);
    json_t *tree = read_database(run, true);

    TREE_EACH (member, tree, "members") {
        const char *node = tree_get_text(member, "node");

        if (tree_has(member, "kept_path") &&
            !tree_is(tree_find(before, "members", "node", node), "kept_path",
                     tree_get_text(member, "kept_path")))
            tree_copy(tree_append(run->result, "members"), member,
                      "node kept_path kept_transactions kept_command");
        if (!tree_get_flag(member, "sound") &&
            !rules_match(member, MEMBER_DEFECT) &&
            !rules_match(member, MEMBER_BANNED))
            text_plain("%s has not rejoined yet. hotwarm status %s will show "
                       "what it keeps.",
                       node, run->plan.group->name);
    }
    reports_print_kept(run->result);
    if (!tree_has(run->result, "members"))
        text_plain("No node has set aside any writes.");
    json_decref(tree);
}

/* ---- the command ---- */

static void print_plan(const json_t *result)
{
    static const char *const leads[] = {"Stop: ", "Risk: ", "Note: "};

    if (tree_has(result, "site_summary"))
        text_plain("%s", tree_get_text(result, "site_summary"));
    if (tree_is(result, "verdict", "refused"))
        text_paragraph(TEXT_BAD, "No: ", "nothing was changed.");
    else
        text_paragraph(TEXT_PLAIN, "Plan: ", "%s",
                       tree_get_text(result, "summary"));
    findings_print(result, leads);
}

static int carry_out(struct run *run, bool changes)
{
    const struct sites *sites = &run->plan.sites;
    bool here = run->action->goal != SITE_STANDBY,
         keeps = run->plan.order == SITE_ORDER_FOLLOW ||
                 run->plan.order == SITE_ORDER_DISCARD;

    putchar('\n');
    if (changes && run->action->asks &&
        !confirm_name(run->call, "resource", run->call->words[1]))
        return COMMAND_FAILED;
    json_t *before = keeps && changes ? read_database(run, false) : NULL;
    int code = changes ? write_order(run) : COMMAND_GOOD;

    run->until_ms =
        ocf_now_ms() + command_number(run->call, OPTION_TIMEOUT) * 1000;
    if (code == COMMAND_GOOD && (code = watch(run)) == COMMAND_GOOD &&
        only_closes(run)) {
        text_paragraph(TEXT_DOUBTFUL, "Done: ",
                       "this site takes no writes, and follows when the other "
                       "site answers.");
    } else if (code == COMMAND_GOOD) {
        if (keeps)
            show_kept(run, before);
        tree_string(run->result, "primary",
                    here ? sites->own.node : sites->other.node);
        text_paragraph(TEXT_GOOD, "Done: ", "%s takes writes on %s at %s.",
                       run->plan.group->name,
                       tree_get_text(run->result, "primary"),
                       run->action->goal == SITE_TRIAL
                           ? "this site, until hotwarm site discard"
                       : here ? "this site"
                              : "the other site, and this site follows");
    }
    json_decref(before);
    return code;
}

/* Just after a disaster, the other site's last report is still recent. Waits until it is old, or the
 * next one has come. Returns as `look`. */
static bool listen_again(struct run *run)
{
    const struct sites *sites = &run->plan.sites;
    const uint64_t heard_ms = sites->other.at_ms;
    bool known = true;

    if (!sites->heard || !site_plan_is_alive(&sites->other))
        return true;
    text_plain("The other site was heard a moment ago. Listening for it.");
    fflush(stdout);
    while (known && sites->heard && sites->other.at_ms == heard_ms) {
        poll(NULL, 0, POLL_MS);
        known = look(run);
    }
    return known;
}

static bool follows_primary(const struct site_plan *plan)
{
    return plan->sites.trouble[0] == '\0' &&
           position_has(&plan->sites.other.position, &plan->record.base);
}

/* Just after a switchover, the other site's report is about the old primary, and the agent would
 * cancel a move. Returns as `look`. */
static bool await_follower(struct run *run)
{
    const uint64_t until_ms = ocf_now_ms() + FOLLOW_MS;
    bool known = true;

    if (run->plan.record.site.role != SITE_ACTIVE ||
        run->plan.sites.trouble[0] != '\0' || follows_primary(&run->plan))
        return true;
    text_plain(
        "The primary has changed. Waiting until the other site follows it.");
    fflush(stdout);
    while (known && !follows_primary(&run->plan) && ocf_now_ms() < until_ms) {
        poll(NULL, 0, POLL_MS);
        known = look(run);
    }
    return known;
}

static void compare_settings(struct run *run)
{
    struct record_store_conn *store = &run->store;
    const char *key =
        GROUP_KEY(store, DETAILS_SETTINGS_KEY, run->plan.record.primary);

    sites_compare_settings(run->result, run->plan.group->resource,
                           run->plan.call,
                           record_store_text(GROUP_ASK(store, "GET", key)));
}

static void check_primary(const struct run *run)
{
    struct group group;

    group_read_resource(&group, run->plan.group->cluster, run->call,
                        run->plan.group->resource);
    if (run->plan.order == SITE_ORDER_MOVE) {
        defects_add_findings(run->result, group.name, group.primary,
                             DEFECTS_UNSAFE, SEVERITY_ERROR);
        move_check_statements(&group, run->result, false);
    } else {
        defects_add_findings(run->result, group.name, group.primary,
                             DEFECTS_UNREADY, SEVERITY_WARNING);
    }
    group_free(&group);
}

/*
 * Refuses archive_mode=always. A standby gets the first WAL of a trial before
 * it restarts without its archiver, and would put that WAL into the archive.
 */
static void check_nodes(struct run *run)
{
    struct record_store_conn *store = &run->store;
    const char *name = run->plan.group->name;
    struct health health;

    for (size_t i = 0; i < run->plan.record.count; i++) {
        const char *node = run->plan.record.nodes[i].name;

        health_parse(record_store_text(GROUP_ASK(
                         store, "GET", GROUP_KEY(store, HEALTH_KEY, node))),
                     &health);
        if (health.state != HEALTH_UNKNOWN &&
            health.format < RECORD_FORMAT_TRIAL)
            findings_add(run->result, SITES_TRIAL_OLDER, name, node, name);
        if (strstr(record_store_text(
                       GROUP_ASK(store, "GET",
                                 GROUP_KEY(store, DETAILS_SETTINGS_KEY, node))),
                   " archive_mode always\n") != NULL)
            findings_add(run->result, SITES_TRIAL_ARCHIVES, name, node, name);
    }
}

static int decide(struct run *run)
{
    const struct group *group = run->plan.group;

    if (!look(run) ||
        (run->plan.order == SITE_ORDER_MOVE && !await_follower(run)) ||
        (run->plan.order == SITE_ORDER_PROMOTE && !listen_again(run)))
        return report_failure(
            COMMAND_UNDECIDED,
            "the record of %s cannot be read: %s; see hotwarm explain %s",
            group->name, run->store.why,
            cluster_parameter(group->resource, "replica_group"));
    json_t *result = run->result = json_object();
    tree_string(result, "name", group->name);
    tree_string(result, "action", run->action->name);
    tree_list(result, "findings");
    sites_describe(&run->plan.sites, group->resource, result);
    bool changes = site_plan_make(&run->plan, result);
    if (changes && run->plan.order == SITE_ORDER_MOVE)
        compare_settings(run);
    if (changes && run->plan.order == SITE_ORDER_TRIAL)
        check_nodes(run);
    if (changes && (run->plan.order == SITE_ORDER_MOVE ||
                    run->plan.order == SITE_ORDER_TRIAL ||
                    run->plan.order == SITE_ORDER_PROMOTE))
        check_primary(run);
    bool refused = findings_count(result, SEVERITY_ERROR) > 0,
         continues = !refused && run->call->given[OPTION_CHECK] == NULL;

    tree_string(result, "verdict", refused ? "refused" : "possible");
    /* The report keeps the tree to the end. */
    report_result("site", result, NULL);
    if (report_is_text() || continues)
        print_plan(result);
    if (!continues)
        return refused ? COMMAND_UNSAFE : COMMAND_GOOD;
    int code = carry_out(run, changes);
    tree_string(result, "verdict", code == COMMAND_GOOD ? "done" : "failed");
    return code;
}

static const struct action *action_named(const char *name)
{
    for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++) {
        if (strcmp(actions[i].name, name) == 0)
            return &actions[i];
    }
    return NULL;
}

static int run_in(json_t *cluster, const struct call *call)
{
    struct group group = {.cluster = cluster};
    struct run run = {.call = call, .action = action_named(call->words[0])};
    int code = cluster_find_resource(cluster, call->words[1], &group.resource);

    if (code != COMMAND_GOOD)
        return code;
    group.name = tree_get_text(group.resource, "name");
    if (!cluster_is_database(group.resource))
        return report_failure(
            COMMAND_USAGE,
            "'%s' is a resource of the agent %s; the command is for databases",
            group.name, tree_get_text(group.resource, "agent"));
    const char *holder = cluster_parameter(group.resource, "replica_group");
    json_t *calls =
        run.action->calls
            ? sites_call(json_object_get(group.resource, "parameters"), false)
            : NULL;

    run.plan.group = &group;
    run.plan.order = (enum site_order)(run.action - actions);
    run.plan.accepts_lag = call->given[OPTION_ACCEPT_LAG] != NULL;
    run.plan.keeps_trial = call->given[OPTION_KEEP_TRIAL] != NULL;
    run.plan.call = sites_best_call(calls);
    record_store_open(&run.store, holder, group.name, 0);
    snprintf(run.store.path, sizeof run.store.path, "%s/%s.sock", call->run_dir,
             holder);
    run.store.publishes = true;
    code = decide(&run);
    record_store_close(&run.store);
    json_decref(calls);
    return code;
}

static int site_run(const struct call *call)
{
    if (action_named(call->words[0]) == NULL)
        return report_failure(
            COMMAND_USAGE,
            "'%.100s' is not an action of the command site; the actions are "
            "move, cancel, promote, open, follow, trial and discard",
            call->words[0]);
    return cluster_run(call, run_in);
}

const struct command command_site = {
    .name = "site",
    .words = "ACTION RESOURCE",
    .summary = "Changes which of a database's two sites takes writes. ACTION "
               "is move, cancel, promote, open, follow, trial or discard.",
    .details =
        "move, at the active site, hands over to the standby site, and loses "
        "nothing. cancel, at the same site, takes an unfinished move back.\n\n"
        "promote, at the standby site, is for a disaster. The other site must "
        "be off, and the writes that only it has are lost. "
        "follow makes that site the standby when it has returned, and keeps "
        "those writes in files.\n\n"
        "open is for an active site that was down altogether, and cannot ask "
        "whether the other one has been promoted.\n\n"
        "trial opens the standby site for a drill, while the other site stays "
        "active. discard undoes its writes, and follows again.\n\n"
        "All but move and cancel continue only after you type the name of the "
        "resource, or give it with --confirm. "
        "The agents do the work, and continue if the command is interrupted. "
        "Repeat it to watch them.\n\n"
        "Exit status 107: refused. 124: the time has passed. 112: the replica "
        "group cannot be read. 102: the cluster does not run on this node. "
        "105: there is no such resource.",
    .options = options,
    .option_count = OPTIONS,
    .run = site_run,
};
