/* hotwarm check: the impact if a node went down now. */
#include <stdlib.h>

#include "tools/facts/corosync.h"
#include "tools/facts/database.h"
#include "tools/facts/defects.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/fast.h"
#include "tools/facts/lines.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

struct check {
    json_t *result;
    const char *node;
    uint64_t detection_ms;
    bool unsure;
};

/* The members on all other nodes. */
struct others {
    size_t sound, serving;
    struct database_standbys standbys;
    size_t unreported;
    const json_t *able; /* one that could take over */
    const json_t
        *faulty; /* one that could be repaired; a fault before a choice */
};

static struct others count_others(const struct group *group, const json_t *own)
{
    struct others others = {.standbys = database_count_standbys(group, own)};
    /*
     * If all other standbys are nosync, none can take over: only this node
     * would have every acknowledged write, so a failover would wait for it.
     */
    bool complete =
        !cluster_is_database(group->resource) || others.standbys.counted > 0;

    TREE_EACH (member, group->tree, "members") {
        if (member == own)
            continue;
        others.sound += tree_get_flag(member, "sound");
        others.serving += tree_get_flag(member, "serves");
        others.unreported += rules_match(member, MEMBER_NO_REPORT);
        if (complete && others.able == NULL && !tree_has(member, "rule"))
            others.able = member;
        if ((tree_has(member, "command") || diagnose_is_fault(member)) &&
            !diagnose_is_fault(others.faulty))
            others.faulty = member;
    }
    return others;
}

/* Points a finding at another member that should be repaired first, if there is one. */
static void add_faulty(json_t *finding, const json_t *faulty)
{
    if (faulty == NULL)
        return;
    tree_text(finding, "text", "%s First fix %s: %s",
              tree_get_text(finding, "text"), tree_get_text(faulty, "node"),
              tree_get_text(faulty, "reason"));
    tree_copy(finding, faulty, "command");
}

/* Returns false if the group needs no further checks. */
static bool check_votes(const struct check *check, const struct group *group,
                        const struct others *others)
{
    uint64_t voters = tree_get_number(group->tree, "voters"),
             majority = tree_get_number(group->tree, "majority");

    if (others->sound >= majority)
        return true;
    if (voters == 2 && others->able != NULL)
        findings_add(check->result, CHECK_PAIR, group->name, check->node);
    else
        add_faulty(findings_add(check->result, CHECK_MAJORITY, group->name,
                                RULES_NUMBER(majority), RULES_NUMBER(voters),
                                RULES_NUMBER(others->sound)),
                   others->faulty);
    return false;
}

static void check_serving(struct check *check, const struct group *group,
                          const struct others *others)
{
    const char *loss =
        cluster_is_asynchronous(group->resource)
            ? " Its last writes may be lost, because it does not wait "
              "for standbys."
            : "";

    if (others->serving > 0)
        findings_add(check->result, CHECK_OTHERS_SERVE, group->name);
    else if (others->able == NULL && others->unreported == 0)
        add_faulty(findings_add(check->result,
                                cluster_is_database(group->resource)
                                    ? CHECK_NO_STANDBY
                                    : CHECK_NO_SUCCESSOR,
                                group->name),
                   others->faulty);
    else if (!cluster_is_managed_on(group->cluster, group->resource,
                                    check->node))
        findings_add(check->result, CHECK_UNMANAGED, group->name);
    else if (others->able == NULL)
        check->unsure = true;
    else if (cluster_anchor(group->cluster, group->resource) != NULL)
        findings_add(
            check->result, CHECK_FOLLOWS, group->name,
            tree_get_text(cluster_anchor(group->cluster, group->resource),
                          "name"));
    else if (tree_get_flag(group->tree, "fast") &&
             fast_reaches_clients(group->cluster, group->resource))
        findings_add(check->result, CHECK_SERVES_FAST, group->name,
                     RULES_NUMBER(fast_lease_ms(group->resource)), loss,
                     group->name, tree_get_text(others->able, "node"));
    else
        findings_add(check->result, CHECK_SERVES_HERE, group->name,
                     RULES_FORMAT("%.1f", (double)check->detection_ms / 1000),
                     loss, tree_get_text(group->resource, "name"),
                     tree_get_text(others->able, "node"));
}

/* For a database's standby that replicates, or may do so. */
static void check_standby(const struct check *check, const struct group *group,
                          const json_t *own, const struct others *others)
{
    size_t counted = others->standbys.counted;
    bool needed = counted < cluster_standbys_wanted(group->resource) &&
                  !tree_get_flag(own, "nosync");

    if (group->indirect || group->primary == NULL ||
        (!needed && others->standbys.promotable > 0))
        return;
    if (needed && cluster_is_strict(group->resource))
        add_faulty(findings_add(check->result, CHECK_WRITES_WAIT, group->name),
                   others->faulty);
    else if (needed && counted < group->acks)
        findings_add(check->result, CHECK_NEEDED_STANDBY, group->name,
                     check->node);
    else
        findings_add(check->result, CHECK_NO_REDUNDANCY, group->name);
}

static void check_group(const struct group *group, void *context)
{
    struct check *check = context;
    const json_t *own = tree_find(group->tree, "members", "node", check->node);
    struct others others = count_others(group, own);
    /*
     * A voter counts even if it is waiting or does not answer now, because it
     * may be the one that the others need for a majority.
     */
    bool counts = !lines_has_word("stopped unknown quarantined refused",
                                  tree_get_text(own, "role")) &&
                  (tree_get_flag(own, "voter") || !tree_has(own, "voter"));

    if (group->resource == NULL)
        return;
    defects_add_findings(check->result, group->name, own,
                         DEFECTS_RESTART_REFUSES |
                             (own == group->primary ? DEFECTS_UNSAFE : 0),
                         SEVERITY_ERROR);
    check->unsure |= counts && group->indirect;
    if (group->replicated && counts && !check_votes(check, group, &others))
        return;
    if (tree_get_flag(own, "serves") || (own != NULL && own == group->primary))
        check_serving(check, group, &others);
    else if (tree_is(own, "health", "streaming") ||
             tree_is(own, "health", "unknown"))
        check_standby(check, group, own, &others);
}

static void check_quorum(const struct check *check, const json_t *cluster,
                         const json_t *node)
{
    const json_t *corosync = json_object_get(cluster, "corosync");
    const json_t *offline = tree_find(cluster, "nodes", "state", "offline");
    uint64_t spare, votes = 1;

    for (size_t i = 0; corosync_of_node(corosync, i, "nodeid")[0] != '\0';
         i++) {
        const char *given = corosync_of_node(corosync, i, "quorum_votes");
        if (given[0] != '\0' &&
            strtoull(corosync_of_node(corosync, i, "nodeid"), NULL, 10) ==
                tree_get_number(node, "id"))
            votes = strtoull(given, NULL, 10);
    }
    bool quorate = corosync_spare_votes(&spare);
    if (quorate &&
        (spare >= votes || !cluster_node_is_up(cluster, check->node)))
        return;
    findings_add(check->result, quorate ? CHECK_QUORUM : CHECK_QUORUM_LOST,
                 NULL, offline != NULL ? tree_get_text(offline, "name") : NULL);
}

static void print(const json_t *result)
{
    static const char *const leads[] = {"Stop:  ", "First: ", "Note:  "};
    const char *node = tree_get_text(result, "node");

    if (tree_is(result, "verdict", "yes"))
        text_paragraph(TEXT_GOOD, "Yes: ",
                       "you can reboot %s now. No hotwarm resource would stop.",
                       node);
    else if (tree_is(result, "verdict", "not-yet"))
        text_paragraph(TEXT_DOUBTFUL,
                       "Not yet: ", "clients would wait if %s went down now.",
                       node);
    else if (tree_is(result, "verdict", "no"))
        text_paragraph(TEXT_BAD, "No: ", "do not reboot %s now.", node);
    else
        text_paragraph(TEXT_DOUBTFUL, "Unknown: ",
                       "this node cannot tell whether you can reboot %s. Ask "
                       "on a node where the cluster and its replicas run.",
                       node);
    findings_print(result, leads);
    text_notes(result);
}

static int check_node(json_t *cluster, const struct call *call)
{
    if (!cluster_require(cluster))
        return COMMAND_NO_CLUSTER;
    const json_t *node = cluster_find_node(cluster, call->words[0]);
    if (node == NULL)
        return COMMAND_NO_SUCH;
    struct check check = {.result = json_object(),
                          .node = tree_get_text(node, "name"),
                          .detection_ms = corosync_detection_ms(
                              json_object_get(cluster, "corosync"))};
    bool live = tree_get_flag(cluster, "live");

    tree_string(check.result, "node", check.node);
    tree_list(check.result, "findings");
    if (live) {
        check_quorum(&check, cluster, node);
        group_each(cluster, call, check_group, &check);
    }
    bool no = findings_count(check.result, SEVERITY_ERROR) > 0,
         later = findings_count(check.result, SEVERITY_WARNING) > 0;
    bool unknown = !no && !later && (!live || check.unsure);
    tree_text(check.result, "verdict",
              unknown ? "unknown"
              : no    ? "no"
              : later ? "not-yet"
                      : "yes");
    tree_copy(check.result, cluster, "notes");
    report_result("check", check.result, print);
    return unknown       ? COMMAND_UNDECIDED
           : no || later ? COMMAND_UNSAFE
                         : COMMAND_GOOD;
}

static int check_run(const struct call *call)
{
    return cluster_run(call, check_node);
}

const struct command command_check = {
    .name = "check",
    .words = "NODE",
    .summary = "Reports whether you can reboot NODE now; if not, what would "
               "stop, and what to do first.",
    .details = "It checks quorum and all hotwarm resources, but not those of "
               "other agents. It changes nothing. Ask for one node at a time: "
               "the answer holds only while the others stay online.\n\n"
               "Exit status 0: yes. 107: no, or not yet. 112: this node cannot "
               "tell. 102: there is no cluster. 105: there is no such node.",
    .run = check_run,
};
