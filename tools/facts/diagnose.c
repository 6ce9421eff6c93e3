#include "tools/facts/diagnose.h"

#include <string.h>

#include "lib/link.h"
#include "tools/facts/wording.h"

/* One resource on one node. */
struct place {
    const struct group *group;
    json_t *member;
    const json_t *report;
    const char *node, *state, *why;
    const char *resource; /* as pcs knows it */
};

bool diagnose_is_fault(const json_t *member)
{
    const struct rule_row *rule = rules_of(member);

    return rule != NULL && rule->severity != SEVERITY_NONE &&
           !rules_match(member, MEMBER_NO_REPORT);
}

bool diagnose_needs_attention(const json_t *member)
{
    const struct rule_row *rule = rules_of(member);

    return rule != NULL && rule->severity != SEVERITY_NONE &&
           strcmp(rule->subject, "node") != 0;
}

void diagnose_of_node(const json_t *cluster, const char *node, json_t *to)
{
    const char *state = cluster_node_state(cluster, node);

    if (strcmp(state, "unclean") == 0 && !tree_get_flag(cluster, "quorate")) {
        /* It may still be serving in another partition. */
        diagnose_set(to, MEMBER_NODE_UNREACHABLE);
    } else if (strcmp(state, "unclean") == 0) {
        diagnose_set(to, MEMBER_NODE_UNCLEAN, node);
    } else if (strcmp(state, "offline") == 0) {
        diagnose_set(to, MEMBER_NODE_OFFLINE, node);
    } else if (tree_get_flag(tree_find(cluster, "nodes", "name", node),
                             "pending")) {
        /* Pacemaker also reports it as in standby. */
        diagnose_set(to, MEMBER_NODE_JOINING);
    } else if (strcmp(state, "standby") == 0) {
        diagnose_set(to, MEMBER_NODE_STANDBY, node);
    }
}

static void of_node(const struct place *at)
{
    if (at->report != NULL || tree_get_flag(at->member, "serves"))
        return;
    diagnose_of_node(at->group->cluster, at->node, at->member);
    if (!tree_has(at->member, "rule") && tree_is(at->member, "role", "unknown"))
        diagnose_set(at->member, MEMBER_UNKNOWN);
}

static void of_outcast(const struct place *at)
{
    const char *top = tree_get_text(at->group->resource, "top");
    bool quarantined = tree_is(at->report, "role", "quarantined");

    if (!quarantined && !tree_is(at->report, "role", "refused"))
        return;
    if (quarantined || wording_asks_for_reset(at->why))
        diagnose_set(
            at->member, quarantined ? MEMBER_QUARANTINED : MEMBER_REFUSED_DATA,
            at->why, top, at->node, at->group->name, at->group->state_dir);
    else
        diagnose_set(at->member, MEMBER_REFUSED, at->why, at->resource);
}

static void of_disk(const struct place *at)
{
    uint64_t wait_ms = tree_get_number(at->report, "flush_wait_ms");

    if (tree_get_flag(at->report, "disk_full")) {
        diagnose_set(at->member, MEMBER_DISK_FULL, at->group->state_dir);
    } else if (wait_ms >= GROUP_STUCK_MS) {
        diagnose_set(at->member, MEMBER_DISK_STUCK,
                     RULES_NUMBER(wait_ms / 1000));
    }
}

static void of_quorum(const struct place *at)
{
    if (tree_get_flag(at->report != NULL ? at->report : at->group->cluster,
                      "quorate") ||
        (at->report == NULL && (tree_get_flag(at->member, "serves") ||
                                !tree_get_flag(at->group->cluster, "live"))))
        return;
    diagnose_set(at->member, MEMBER_NO_QUORUM);
}

static void of_replica(const struct place *at)
{
    uint64_t lag = tree_get_number(at->member, "lag_entries"),
             applied = tree_get_number(at->report, "applied_seq"),
             committed = tree_get_number(at->report, "commit_seq");
    const char *group = at->group->name;

    if (tree_is(at->member, "role", "silent"))
        diagnose_set(at->member, MEMBER_SILENT, group);
    else if (at->report == NULL)
        return;
    else if (at->why[0] != '\0')
        diagnose_set(at->member, MEMBER_WAITING, at->why, group);
    else if (tree_get_flag(at->report, "receiving"))
        diagnose_set(at->member, MEMBER_RECEIVING, group);
    else if (!tree_get_flag(at->report, "voter"))
        diagnose_set(at->member, MEMBER_LEARNER);
    else if (!tree_get_flag(at->member, "sound") && committed > applied + lag)
        diagnose_set(at->member, MEMBER_APPLYING,
                     RULES_NUMBER(committed - applied), group);
    else if (!tree_get_flag(at->member, "sound"))
        diagnose_set(at->member, MEMBER_LAGGING, RULES_NUMBER(lag), group);
}

static void of_failure(const struct place *at)
{
    const json_t *resource = at->group->resource;
    const json_t *failure = tree_find(resource, "failures", "node", at->node);
    bool given_up = tree_get_flag(
        tree_find(resource, "fail_counts", "node", at->node), "given_up");
    /*
     * The supervisor leaves "out of memory" in the node's attribute. Prefer
     * that to Pacemaker's reason: Pacemaker knows only that the process died,
     * or has cut off the end of a start's reason.
     */
    bool memory =
        failure != NULL && strstr(at->why, LINK_OUT_OF_MEMORY) == at->why &&
        (!tree_is(failure, "task", "start") ||
         strstr(cluster_failure_reason(failure), LINK_OUT_OF_MEMORY) != NULL);
    const char *reason = memory ? at->why : cluster_failure_reason(failure);

    if (at->report != NULL ||
        (!given_up && !memory && !tree_is(at->member, "role", "failed")))
        return;
    bool disk = strstr(reason, "Input/output error") != NULL ||
                strstr(reason, "Read-only file system") != NULL;
    diagnose_set(at->member, disk ? MEMBER_DISK_FAILED : MEMBER_FAILED, reason,
                 given_up ? " Pacemaker does not start it there again." : "",
                 at->resource, at->node);
}

static void of_choice(const struct place *at)
{
    const json_t *ban =
        cluster_ban(at->group->cluster, at->group->resource, at->node);

    if (tree_get_flag(at->member, "serves") ||
        tree_is(at->member, "role", "silent"))
        return;
    if (cluster_is_disabled(at->group->resource)) {
        diagnose_set(at->member, MEMBER_DISABLED, at->resource);
    } else if (strcmp(at->state, "standby") == 0) {
        diagnose_of_node(at->group->cluster, at->node, at->member);
    } else if (ban != NULL) {
        const char *id = tree_get_text(ban, "id");
        /* pcs clears only the constraints that it has made. */
        diagnose_set(
            at->member, MEMBER_BANNED, id,
            tree_is(ban, "promoted-only", "true") ? "being promoted"
                                                  : "running",
            strncmp(id, "cli-", 4) == 0 ? tree_get_text(ban, "resource") : NULL,
            at->node);
    }
}

static void of_rest(const struct place *at)
{
    const struct group *group = at->group;
    const json_t *failure =
        tree_find(group->resource, "failures", "node", at->node);
    bool read_only = tree_is(at->member, "role", "promoted") &&
                     !tree_get_flag(group->tree, "serving");

    if ((tree_get_flag(at->member, "sound") && !read_only) ||
        tree_has(at->member, "health"))
        return;
    if (!tree_is(at->member, "role", "stopped")) {
        diagnose_set(at->member, MEMBER_NOT_READY,
                     at->why[0] != '\0' ? at->why
                     : failure != NULL  ? cluster_failure_reason(failure)
                                        : "it has no promotion score");
    } else if (!tree_get_flag(at->member, "voter") &&
               tree_size(group->resource, "instances") >=
                   cluster_instances(group->cluster, group->resource)) {
        diagnose_set(at->member, MEMBER_UNUSED);
    } else {
        diagnose_set(at->member, MEMBER_STOPPED);
    }
}

void diagnose_group(const struct group *group)
{
    static void (*const checks[])(const struct place *at) = {
        of_node,   of_outcast, of_disk,    of_failure,
        of_choice, of_quorum,  of_replica, of_rest};
    struct place at = {.group = group,
                       .resource = tree_get_text(group->resource, "name")};

    TREE_EACH (member, group->tree, "members") {
        at.member = member;
        at.report = group_report(group, member);
        at.node = tree_get_text(member, "node");
        at.state = cluster_node_state(group->cluster, at.node);
        at.why = group_why(group, member);
        for (size_t i = 0;
             i < sizeof checks / sizeof checks[0] && !tree_has(member, "rule");
             i++)
            checks[i](&at);
    }
}
