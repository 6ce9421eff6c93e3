#include "tools/restart/restart_plan.h"

#include <stdio.h>

#include "tools/commands/move_check.h"
#include "tools/commands/ready.h"
#include "tools/facts/database.h"
#include "tools/facts/defects.h"
#include "tools/facts/reports.h"
#include "tools/output/findings.h"
#include "tools/output/text.h"
#include "tools/restart/restart_check.h"
#include "tools/restart/restart_losses.h"

#define DELAYED_SPARE                                                          \
    "While the standby without a delay restarts, no node can take over, and "  \
    "commits do not wait for the delayed one."

static json_t *add_step(json_t *result, const char *action, const char *node)
{
    json_t *step = tree_append(result, "steps");

    tree_string(step, "action", action);
    tree_string(step, "node", node);
    tree_flag(step, "done", false);
    return step;
}

void restart_plan_add_restart(json_t *result, const json_t *member)
{
    tree_copy(add_step(result, "restart", tree_get_text(member, "node")),
              member, "pending_settings");
}

static void add_standbys(const struct group *group, json_t *result,
                         bool unready)
{
    TREE_EACH (member, group->tree, "members") {
        if (member != database_primary_or_candidate(group) &&
            tree_has(member, "health") &&
            (defects_has(member, DEFECTS_UNREADY) ||
             !tree_get_flag(member, "sound")) == unready)
            restart_plan_add_restart(result, member);
    }
}

void restart_plan_advise(const struct group *group, const json_t *result)
{
    const struct database_standbys sound = database_count_standbys(group, NULL);
    const char *node = NULL, *top = tree_get_text(group->resource, "top");

    TREE_EACH (finding, result, "findings") {
        const json_t *member = tree_find(group->tree, "members", "node",
                                         tree_get_text(finding, "node"));

        if (member == NULL || member == group->primary ||
            !tree_has(member, "health") || tree_get_flag(member, "sound") ||
            rules_match(finding, SWITCHOVER_UNMANAGED) ||
            (node != NULL && !tree_is(member, "node", node)))
            return;
        node = tree_get_text(member, "node");
    }
    if (node != NULL && restart_check_is_refused(result) &&
        sound.promotable > 0 &&
        sound.counted >= cluster_standbys_wanted(group->resource))
        cluster_note(
            group->cluster,
            "If %s can recover only after this restart, leave it out: type pcs "
            "resource ban %s %s --wait, and repeat this command with "
            "--without-redundancy, and hotwarm config also with "
            "--running-only. Then type: pcs resource clear %s %s",
            node, top, node, top, node);
}

bool restart_plan_database(const struct group *group, const struct call *call,
                           json_t *result)
{
    const char *to =
        tree_get_text(restart_check_choose_successor(group), "node");

    restart_check_servers(group, call, result);
    if (!restart_check_is_refused(result))
        move_check(group, call, result, to);
    json_object_del(result, "followers");
    if (restart_check_is_refused(result)) {
        restart_check_defects(group, result);
        return false;
    }
    reports_inspect(group, call->run_dir,
                    restart_check_choose_successor(group));
    restart_check_defects(group, result);
    move_check_statements(group, result,
                          restart_check_refuses_statements(call));
    if (restart_check_has_delayed_spare(group) &&
        database_count_standbys(group, NULL).promotable <= 1)
        cluster_note(group->cluster, DELAYED_SPARE);
    /*
     * Restart the standbys that are not ready first, so that the ready ones
     * remain for a failover meanwhile.
     */
    add_standbys(group, result, true);
    add_standbys(group, result, false);
    add_step(result, "switchover", to);
    restart_plan_add_restart(result, database_primary_or_candidate(group));
    return restart_losses_note(group, call);
}

/*
 * A server restarts together with its node's replica. So this adds steps only
 * for the nodes that run no server, and those that serve come last.
 */
void restart_plan_replicas(struct restart *restart, json_t *cluster)
{
    const json_t *replicas = cluster_group(
        cluster, cluster_parameter(restart->resource, "replica_group"));
    size_t databases = 0;
    struct group group;

    if (replicas == NULL || restart_check_is_refused(restart->result))
        return;
    group_read_resource(&group, cluster, restart->call, replicas);
    TREE_EACH (resource, cluster, "resources")
        databases += ready_depends_on(resource, replicas);
    if (databases == 1 &&
        tree_count(group.tree, "members", "pending_restart") > 0)
        restart->replicas = replicas;
    if (restart->replicas != NULL)
        restart_check_replicas(restart, &group, restart->result);
    for (int serves = 0; restart->replicas != NULL && serves < 2; serves++) {
        TREE_EACH (member, group.tree, "members") {
            const char *node = tree_get_text(member, "node");

            if (tree_get_flag(member, "serves") == serves &&
                *cluster_role(cluster, replicas, node) != '\0' &&
                tree_find(restart->result, "steps", "node", node) == NULL)
                add_step(restart->result, "restart-replica", node);
        }
    }
    group_free(&group);
}

void restart_plan_print_step(const json_t *result, size_t at)
{
    const json_t *step = tree_item(result, "steps", at);
    bool pending = tree_has(step, "pending_settings");
    char lead[32];

    snprintf(lead, sizeof lead, "  %zu. ", at + 1);
    text_paragraph(TEXT_PLAIN, lead, "%s %s%s%s",
                   tree_is(step, "action", "restart") ? "Restart the standby on"
                   : tree_is(step, "action", "switchover")
                       ? "Switch over to"
                       : "Restart the replica on",
                   tree_get_text(step, "node"), pending ? ", for: " : "",
                   tree_get_text(step, "pending_settings"));
}

void restart_plan_print_findings(const json_t *result)
{
    static const char *const leads[] = {"Stop: ", "Note: ", "Note: "};

    findings_print(result, leads);
}

void restart_plan_print(const json_t *result)
{
    const char *name = tree_get_text(result, "name");

    if (restart_check_is_refused(result)) {
        text_paragraph(
            TEXT_BAD,
            "No: ", "%s cannot be restarted now. Nothing was changed.", name);
    } else {
        text_paragraph(TEXT_GOOD, "Yes: ",
                       "%s can be restarted. Writes pause for the switchover.",
                       name);
        for (size_t i = 0; i < tree_size(result, "steps"); i++)
            restart_plan_print_step(result, i);
    }
    restart_plan_print_findings(result);
    text_notes(result);
}
