#include "tools/commands/move_check.h"

#include <string.h>

#include "agents/database/report/details.h"
#include "tools/facts/defects.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"
#include "tools/output/findings.h"

/* The number of steps is bounded, because constraints may form a circle. */
const json_t *move_check_root(const json_t *cluster, const json_t *resource)
{
    for (size_t i = tree_size(cluster, "resources");
         i > 0 && cluster_anchor(cluster, resource) != NULL; i--)
        resource = cluster_anchor(cluster, resource);
    return resource;
}

bool move_check_moves_with(const json_t *cluster, const json_t *other,
                           const json_t *resource)
{
    return !cluster_is_disabled(other) &&
           tree_is(move_check_root(cluster, other), "top",
                   tree_get_text(resource, "top"));
}

static bool has_old_failure(const json_t *resource)
{
    return tree_size(resource, "fail_counts") > 0 &&
           cluster_promoted_max(resource) > 0;
}

bool move_check_has_recovered(const json_t *cluster, const json_t *resource)
{
    TREE_EACH (count, resource, "fail_counts") {
        if (tree_get_flag(count, "given_up") ||
            strcmp(
                cluster_role(cluster, resource, tree_get_text(count, "node")),
                "Failed") == 0)
            return false;
    }
    return has_old_failure(resource);
}

static void check_resource(const struct group *group, json_t *result,
                           const char *node)
{
    const json_t *member = tree_find(group->tree, "members", "node", node);
    const char *name = tree_get_text(group->resource, "name");
    const bool recovered =
        move_check_has_recovered(group->cluster, group->resource);
    uint64_t used, most;

    if (tree_has(member, "rule"))
        findings_add_diagnosis(result, SEVERITY_ERROR, name, member);
    else if (!cluster_is_managed_on(group->cluster, group->resource, node))
        findings_add(result, SWITCHOVER_UNMANAGED, name);
    else if (has_old_failure(group->resource) && !recovered)
        findings_add(result, SWITCHOVER_OLD_FAILURE, name, name);
    /*
     * As the primary, the node needs a free connection for each other node, and
     * one for a writer.
     */
    else if (reports_connections(group, member, &used, &most) &&
             used + tree_size(group->tree, "members") > most)
        findings_add(result, SWITCHOVER_NO_CONNECTIONS, name, node,
                     RULES_NUMBER(used), RULES_NUMBER(most));
    else if (recovered)
        findings_add(result, SWITCHOVER_RECOVERED, name);
}

/* Would it go back once the move's constraint is gone? */
static void check_return(const struct group *group, json_t *result,
                         const char *node)
{
    const json_t *resource = group->resource,
                 *drawn = cluster_preference(group->cluster, resource);
    const char *name = tree_get_text(resource, "name");

    if (drawn != NULL && !tree_is(drawn, "node", node))
        findings_add(result,
                     strstr(tree_get_text(drawn, "score"), "INFINITY") != NULL
                         ? SWITCHOVER_PINNED
                         : SWITCHOVER_CONSTRAINT,
                     name, tree_get_text(drawn, "id"),
                     tree_get_text(drawn, "node"));
    if (!tree_get_flag(resource, "clone") && !cluster_is_sticky(resource))
        findings_add(result, SWITCHOVER_STICKINESS, name);
    if (!lines_has_word("always delayed",
                        cluster_parameter(resource, "failback")))
        return;
    TREE_EACH (member, group->tree, "members") {
        if (tree_has(member, "rule") ||
            cluster_rank(resource, tree_get_text(member, "node")) >=
                cluster_rank(resource, node))
            continue;
        findings_add(result, SWITCHOVER_FAILBACK, name,
                     tree_get_text(member, "node"), name);
        return;
    }
}

static void check_all(const struct group *group, const struct call *call,
                      json_t *result, const char *node, bool stays)
{
    const json_t *unclean = tree_find(group->tree, "members", "rule",
                                      rules[MEMBER_NODE_UNCLEAN].name);
    struct group with;

    if (unclean != NULL && !tree_is(unclean, "node", node))
        findings_add_diagnosis(result, SEVERITY_ERROR, group->name, unclean);
    defects_add_findings(result, group->name, group->primary, DEFECTS_UNSAFE,
                         SEVERITY_ERROR);
    check_resource(group, result, node);
    if (stays)
        check_return(group, result, node);
    TREE_EACH (other, group->cluster, "resources") {
        if (other == group->resource ||
            !move_check_moves_with(group->cluster, other, group->resource))
            continue;
        tree_string(tree_list(result, "followers"), NULL,
                    tree_get_text(other, "name"));
        if (findings_count(result, SEVERITY_ERROR) > 0)
            continue;
        group_read_resource(&with, group->cluster, call, other);
        check_resource(&with, result, node);
        group_free(&with);
    }
}

void move_check(const struct group *group, const struct call *call,
                json_t *result, const char *node)
{
    check_all(group, call, result, node, true);
}

void move_check_failover(const struct group *group, const struct call *call,
                         json_t *result, const char *node)
{
    check_all(group, call, result, node, false);
}

void move_check_statements(const struct group *group, json_t *result,
                           bool refuses)
{
    reports_add_statements(group, result);
    TREE_EACH (statement, result, "statements")
        findings_add(result,
                     refuses && !tree_is(statement, "kind", DETAILS_BASE_BACKUP)
                         ? SWITCHOVER_LONG_REFUSED
                         : SWITCHOVER_LONG,
                     group->name, tree_get_text(statement, "kind"),
                     tree_get_text(statement, "user"),
                     tree_has(statement, "database")
                         ? tree_get_text(statement, "database")
                         : "(none)",
                     RULES_NUMBER(tree_get_number(statement, "id")),
                     RULES_NUMBER(tree_get_number(statement, "age_s")));
}
