#include "tools/restart/restart_check.h"

#include <string.h>

#include "agents/database/rules/server_version.h"
#include "tools/commands/move_check.h"
#include "tools/commands/ready.h"
#include "tools/facts/database.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/output/findings.h"

bool restart_check_is_refused(const json_t *result)
{
    return findings_count(result, SEVERITY_ERROR) > 0;
}

bool restart_check_refuses_statements(const struct call *call)
{
    return call->given[RESTART_OPTION_LONG] == NULL ||
           strcmp(call->given[RESTART_OPTION_LONG], "refuse") == 0;
}

bool restart_check_has_delayed_spare(const struct group *group)
{
    TREE_EACH (member, group->tree, "members") {
        if (tree_has(member, "delay_s") && tree_get_flag(member, "sound"))
            return !cluster_is_strict(group->resource) &&
                   cluster_standbys_wanted(group->resource) <= 1;
    }
    return false;
}

static int compare_with_primary(const struct group *group, const json_t *member)
{
    return server_version_compare(
        tree_get_text(member, "server_version"),
        tree_get_text(group->primary, "server_version"));
}

bool restart_check_is_left_behind(const struct group *group,
                                  const json_t *member)
{
    return !tree_get_flag(member, "sound") &&
           compare_with_primary(group, member) < 0;
}

bool restart_check_awaits_primary(const struct group *group,
                                  const json_t *member)
{
    return rules_match(member, MEMBER_OTHER_SERIES) &&
           compare_with_primary(group, member) > 0;
}

void restart_check_servers(const struct group *group, const struct call *call,
                           json_t *result)
{
    /* While the only standby that may be promoted restarts, none can take over. */
    uint64_t standbys = database_count_standbys(group, NULL).promotable > 1
                            ? tree_get_number(group->tree, "sound_standbys")
                            : 1,
             wanted = cluster_standbys_wanted(group->resource);
    size_t servers = 0, left_behind = 0;

    TREE_EACH (member, group->tree, "members") {
        bool runs = tree_has(member, "health");

        servers += runs;
        if (runs && !cluster_is_managed_on(group->cluster, group->resource,
                                           tree_get_text(member, "node")))
            tree_copy(findings_add(result, SWITCHOVER_UNMANAGED, group->name),
                      member, "node");
        else if (restart_check_is_left_behind(group, member) ||
                 restart_check_awaits_primary(group, member))
            left_behind += restart_check_is_left_behind(group, member);
        else if (diagnose_is_fault(member) ||
                 (runs && tree_has(member, "rule") &&
                  !tree_get_flag(member, "sound")))
            findings_add_diagnosis(result, SEVERITY_ERROR, group->name, member);
    }
    if (restart_check_is_refused(result) || left_behind > 0)
        return;
    if (servers == 1)
        findings_add(result, RESTART_NO_STANDBY, group->name,
                     tree_get_text(group->resource, "top"));
    else if (!tree_get_flag(group->tree, "redundant"))
        findings_add(result, RESTART_NOT_REDUNDANT, group->name, group->name);
    else if (standbys <= wanted && call->given[RESTART_OPTION_ALONE] == NULL &&
             !restart_check_has_delayed_spare(group))
        findings_add(
            result, RESTART_NO_SPARE, group->name, RULES_NUMBER(standbys - 1),
            RULES_NUMBER(wanted),
            cluster_is_strict(group->resource)
                ? "Writes wait meanwhile, because sync_strict is set."
                : "If the primary fails meanwhile, writes can be lost.",
            group->name);
}

/*
 * Skips a member whose rule comes from a defect, because restart_check_servers has named
 * that already.
 */
void restart_check_defects(const struct group *group, json_t *result)
{
    TREE_EACH (member, group->tree, "members") {
        if (!tree_has(member, "code"))
            defects_add_findings(
                result, group->name, member,
                DEFECTS_RESTART_REFUSES |
                    (member == group->primary ? DEFECTS_UNSAFE : 0),
                SEVERITY_ERROR);
    }
}

const json_t *restart_check_choose_successor(const struct group *group)
{
    const char *preferred = tree_get_text(
        cluster_preference(group->cluster, group->resource), "node");
    const json_t *best = NULL;

    TREE_EACH (member, group->tree, "members") {
        if (!tree_get_flag(member, "sound") || tree_get_flag(member, "serves"))
            continue;
        if (best == NULL ||
            (tree_is(member, "node", preferred) &&
             !tree_get_flag(member, "nofailover")) ||
            (tree_has(best, "rule") && !tree_has(member, "rule")))
            best = member;
    }
    return best;
}

/*
 * A group of two voters needs no spare one, because a voter hands its vote over
 * before it stops.
 */
void restart_check_replicas(const struct restart *restart,
                            const struct group *group, json_t *result)
{
    const uint64_t voters = tree_get_number(group->tree, "voters");

    ready_check(restart->call, tree_get_text(group->resource, "name"), result);
    TREE_EACH (resource, group->cluster, "resources") {
        struct group other;

        if (resource == restart->resource || cluster_is_disabled(resource) ||
            !ready_depends_on(resource, group->resource))
            continue;
        group_read_for_restart(&other, group->cluster, restart->call, resource);
        restart_check_servers(&other, restart->call, result);
        restart_check_defects(&other, result);
        if (!restart_check_is_refused(result) &&
            restart_check_refuses_statements(restart->call))
            move_check_statements(&other, result, true);
        group_free(&other);
    }
    if (!cluster_is_managed(group->cluster, group->resource))
        findings_add(result, SWITCHOVER_UNMANAGED, group->name);
    if (voters == 1)
        findings_add(result, RESTART_NO_STANDBY, group->name,
                     tree_get_text(group->resource, "top"));
    else if (voters > 2 && tree_count(group->tree, "members", "sound") <=
                               tree_get_number(group->tree, "majority"))
        findings_add(result, RESTART_NO_MAJORITY, group->name, group->name);
}
