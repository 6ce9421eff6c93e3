#include "tools/commands/ready.h"

#include <string.h>
#include <unistd.h>

#include "lib/ocf.h"
#include "tools/commands/move.h"
#include "tools/facts/idle.h"
#include "tools/facts/lines.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

bool ready_depends_on(const json_t *resource, const json_t *replicas)
{
    return cluster_is_database(resource) &&
           strcmp(cluster_parameter(resource, "replica_group"),
                  group_name_of(replicas)) == 0;
}

bool ready_is_banned(const json_t *cluster, const json_t *resource,
                     const char *node)
{
    const json_t *ban = cluster_ban(cluster, resource, node);
    const char *id = tree_get_text(ban, "id");

    return ban != NULL && !tree_is(ban, "promoted-only", "true") &&
           strstr(id, "cli-") != id && strstr(id, MOVE_CONSTRAINT) != id;
}

static bool is_ready(const struct group *group, const json_t *member)
{
    if (lines_has_word("leader follower", tree_get_text(member, "role")) &&
        !tree_get_flag(member, "voter"))
        return tree_get_number(group->tree, "voters") >=
               cluster_expected_voters(group->cluster, group->resource);
    return tree_get_flag(member, "sound") || tree_get_flag(member, "serves") ||
           lines_has_word("banned unused node-standby",
                          tree_get_text(member, "rule"));
}

void ready_check(const struct call *call, const char *name, json_t *result)
{
    json_t *cluster = cluster_read();
    const json_t *replicas = cluster_resource(cluster, name);
    struct group group;

    if (!tree_get_flag(cluster, "quorate"))
        findings_add(result, MEMBER_NO_QUORUM, tree_get_text(cluster, "local"));
    TREE_EACH (resource, cluster, "resources") {
        if ((resource != replicas && !ready_depends_on(resource, replicas)) ||
            cluster_is_disabled(resource))
            continue;
        group_read_for_restart(&group, cluster, call, resource);
        TREE_EACH (member, group.tree, "members") {
            if (tree_is(member, "role", "leader") &&
                tree_get_number(group.tree, "voters") <
                    cluster_expected_voters(cluster, resource) &&
                lines_has_word(tree_get_text(member, "pending_settings"),
                               "expected_voters"))
                findings_add(result, NODES_WOULD_RESTART, group.name);
            if (!is_ready(&group, member))
                findings_add_diagnosis(result, SEVERITY_ERROR, group.name,
                                       member);
        }
        if (!tree_get_flag(group.tree, "serving"))
            findings_add(result, NODES_NOT_SERVING, group.name, group.name);
        group_free(&group);
    }
    json_decref(cluster);
}

int ready_await(const struct call *call, const char *name, uint64_t timeout_s,
                json_t *result)
{
    const uint64_t deadline_ms = ocf_now_ms() + timeout_s * 1000;
    json_t *before = NULL;
    int code = -1;

    idle_await(timeout_s * 1000, move_is_interrupted);
    while (code < 0) {
        json_t *now = json_object();

        ready_check(call, name, now);
        const json_t *stuck =
            tree_find(now, "findings", "rule", rules[NODES_WOULD_RESTART].name);
        if (stuck == NULL)
            stuck =
                tree_find(now, "findings", "rule", rules[MEMBER_FAILED].name);
        const json_t *first =
            stuck != NULL ? stuck : tree_item(now, "findings", 0);
        if (first != NULL &&
            !json_equal(first, tree_item(before, "findings", 0)))
            text_paragraph(TEXT_PLAIN, "     ", "Waiting for %s%s%s: %s",
                           tree_get_text(first, "subject"),
                           tree_has(first, "node") ? " on " : "",
                           tree_get_text(first, "node"),
                           tree_get_text(first, "text"));
        fflush(stdout);
        if (first == NULL)
            code = COMMAND_GOOD;
        else if (move_is_interrupted() || stuck != NULL)
            code = COMMAND_FAILED;
        else if (ocf_now_ms() >= deadline_ms)
            code = COMMAND_TIMEOUT;
        else
            sleep(1);
        json_decref(before);
        before = now;
    }
    if (code != COMMAND_GOOD) {
        tree_copy(result, before, "findings");
        command_error("not all nodes are ready; see hotwarm doctor, then type "
                      "the command again");
    }
    json_decref(before);
    return code;
}
