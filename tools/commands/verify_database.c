#include "tools/commands/verify_database.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/rules/record.h"
#include "lib/mem.h"
#include "lib/ocf.h"
#include "tools/facts/reports.h"
#include "tools/output/findings.h"

/* Two monitors of the primary, and one of a standby, take 20 s by default. */
enum { WAIT_MS = 45000, PAUSE_MS = 200 };

struct server {
    json_t *member;
    char *text;       /* its last details; NULL: it reports no history */
    unsigned reports; /* new ones */
    struct position history;
    /* Of a standby whose history is kept for the comparison: the primary's `reports` then. */
    bool kept;
    unsigned kept_at;
    const char *result; /* NULL: still open */
};

struct comparison {
    struct server *servers, *primary; /* by the index of the members */
    size_t count;
    struct record record;
    struct position committed;
    json_t *result;
};

static void take_report(struct server *server, const char *text)
{
    if (server->text == NULL || server->kept ||
        strcmp(server->text, text) == 0 ||
        !reports_history(text, &server->history))
        return;
    free(server->text);
    server->text = mem_copy(text, strlen(text) + 1);
    server->reports++;
}

static void compare(const struct comparison *all, struct server *standby)
{
    const struct server *primary = all->primary;
    bool complete = position_has(&standby->history, &all->committed);
    bool within = position_has(&primary->history, &standby->history);

    if (standby->reports == 0 || primary->reports == 0)
        return;
    if (within && complete) {
        standby->result = "same";
    } else if (within) {
        standby->kept = false;
        if (!tree_is(standby->member, "health", "streaming") ||
            tree_has(standby->member, "delay_s"))
            standby->result = "behind";
    } else if (!standby->kept) {
        standby->kept = true;
        standby->kept_at = primary->reports;
    } else if (primary->reports >= standby->kept_at + 2) {
        /*
         * It takes two more reports of the primary, because the first may have
         * been read from its server before the standby's was.
         */
        standby->result = "different";
    }
}

/* Returns whether nothing is left to wait for. */
static bool take_reports(struct comparison *all, const redisReply *reply)
{
    bool first = all->primary->reports == 0, open = false;

    for (size_t i = 0; i < all->count; i++)
        take_report(&all->servers[i], reports_text(reply, i, REPORTS_DETAILS));
    if (first)
        all->committed = all->primary->history;
    for (size_t i = 0; i < all->count; i++) {
        struct server *server = &all->servers[i];

        if (server == all->primary || server->text == NULL ||
            server->result != NULL)
            continue;
        compare(all, server);
        open |= server->result == NULL;
    }
    return !open && all->primary->reports > 0;
}

static void begin(struct comparison *all, const struct group *group,
                  const redisReply *reply)
{
    record_parse(reports_record(reply), &all->record);
    TREE_EACH (member, group->tree, "members") {
        struct server *server = &all->servers[member_at];
        const char *text = reports_text(reply, member_at, REPORTS_DETAILS);
        const struct record_node *node =
            record_get(&all->record, tree_get_text(member, "node"));

        server->member = member;
        if (node != NULL && node->diverged && !node->empty)
            server->result = "different";
        if (!tree_has(member, "health") || tree_is(member, "health", "copying"))
            continue;
        if (reports_history(text, &server->history))
            server->text = mem_copy(text, strlen(text) + 1);
        else if (*text != '\0')
            cluster_note(group->cluster,
                         "The agent on %s is an older version, and does not "
                         "report its server's history.",
                         tree_get_text(member, "node"));
        if (server->text != NULL && tree_get_flag(member, "serves"))
            all->primary = server;
    }
}

static void await_reports(struct comparison *all, const struct group *group,
                          const struct call *call)
{
    uint64_t deadline_ms = ocf_now_ms() + WAIT_MS;
    bool done = false;

    while (!done && ocf_now_ms() < deadline_ms) {
        redisReply *reply = NULL;
        struct record now;

        poll(NULL, 0, PAUSE_MS);
        if (reports_ask(group, call->run_dir, &reply) != 0 ||
            record_parse(reports_record(reply), &now) != 0 ||
            now.term != all->record.term) {
            cluster_note(group->cluster,
                         "The primary has changed, or the replica group has "
                         "stopped answering. Type the command again.");
            done = true;
        } else {
            done = take_reports(all, reply);
        }
        if (done || ocf_now_ms() >= deadline_ms)
            reports_take(group, reply);
        freeReplyObject(reply);
    }
    if (all->primary->reports > 0 && all->primary->result == NULL)
        all->primary->result = "same";
}

static void add_row(const struct comparison *all, const struct group *group,
                    const struct server *server)
{
    const json_t *member = server->member;
    const char *node = tree_get_text(member, "node");
    const char *result = server->result != NULL                 ? server->result
                         : server->reports > 0 && !server->kept ? "behind"
                                                                : "absent";
    bool differs = strcmp(result, "different") == 0;

    if (rules_match(member, MEMBER_DELAYED) && strcmp(result, "behind") == 0) {
        cluster_note(group->cluster,
                     "%s is left out: it is delayed, and has not diverged.",
                     node);
        return;
    }
    /* The database has never run there, and is not meant to. */
    if (record_get(&all->record, node) == NULL && !group->indirect &&
        (rules_match(member, MEMBER_BANNED) ||
         rules_match(member, MEMBER_UNUSED)))
        return;
    json_t *row = tree_append(all->result, "replicas");
    tree_copy(row, member, "node timeline position");
    tree_string(row, "result", result);
    if (differs && !rules_match(member, MEMBER_FOREIGN))
        tree_copy(findings_add(all->result, VERIFY_DIVERGED, group->name,
                               group->name, node),
                  member, "node");
    else if (tree_has(member, "rule") && strcmp(result, "same") != 0)
        findings_add_diagnosis(all->result,
                               differs ? SEVERITY_ERROR : SEVERITY_WARNING,
                               group->name, member);
}

static int judge(const struct comparison *all, const struct group *group)
{
    json_t *result = all->result;
    size_t same = 0, rows = tree_size(result, "replicas");

    TREE_EACH (row, result, "replicas")
        same += tree_is(row, "result", "same");
    if (tree_find(result, "replicas", "result", "different") != NULL) {
        tree_text(result, "verdict", "different");
        tree_text(result, "summary",
                  "a server of %s has writes that are not in its history.",
                  group->name);
        return COMMAND_DIFFERENT;
    }
    tree_text(result, "verdict",
              same > 0 && same == rows ? "same" : "incomplete");
    if (same == 0)
        tree_text(result, "summary",
                  "the servers of %s cannot be compared: no primary reports "
                  "its history to this node.",
                  group->name);
    else if (same < rows)
        tree_text(result, "summary",
                  "%zu of %zu servers of %s are known to have reached the "
                  "primary's position, and none is known to have diverged. "
                  "Positions were compared, not rows.",
                  same, rows, group->name);
    else
        tree_text(result, "summary",
                  "every server of %s has reached the primary's position, in "
                  "the same history. Positions were compared, not rows.",
                  group->name);
    return tree_is(result, "verdict", "same") ? COMMAND_GOOD
                                              : COMMAND_UNDECIDED;
}

int verify_database(const struct group *group, const struct call *call,
                    json_t *result)
{
    struct comparison all = {.count = tree_size(group->tree, "members"),
                             .result = result};
    redisReply *reply = NULL;

    all.servers = mem_calloc(all.count + 1, sizeof *all.servers);
    if (!group->indirect)
        reports_ask(group, call->run_dir, &reply);
    begin(&all, group, reply);
    freeReplyObject(reply);
    if (all.primary != NULL)
        await_reports(&all, group, call);
    tree_number(result, "seq", all.record.term);
    for (size_t i = 0; i < all.count; i++) {
        add_row(&all, group, &all.servers[i]);
        free(all.servers[i].text);
    }
    free(all.servers);
    return judge(&all, group);
}
