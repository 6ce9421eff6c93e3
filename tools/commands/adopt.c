/* hotwarm adopt: the data of one node are the database. */
#include <string.h>

#include "agents/database/rules/override.h"
#include "tools/commands/adopt_forecast.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

static void refuse_serving(const struct record_change *change)
{
    const char *primary = change->old.primary, *name = change->name;
    bool promoted = cluster_serves(change->cluster, change->resource, primary);
    json_t *result = change->result;

    if (promoted && strcmp(primary, change->node) == 0)
        findings_add(result, PLAN_ADOPT_PRIMARY, name, primary, name);
    else if (promoted)
        findings_add(result, PLAN_ADOPT_SERVING, name, primary, change->node,
                     name);
    else
        findings_add(result, PLAN_MAY_SERVE, name, primary, name);
}

/* For a node whose data are replaced. */
static void name_loss(const struct record_change *change,
                      const struct record_node *node)
{
    const struct position *base = &change->next.base;
    const char *has = NULL;

    if (!position_has(base, &node->position))
        has = "It has";
    else if (!node->final || node->position.count == 0 ||
             change->old.unlogged || change->next.unlogged)
        has = "It may have";
    if (has != NULL)
        tree_string(findings_add(change->result, PLAN_LOSS_REPLACED,
                                 change->name, has, change->node),
                    "node", node->name);
}

static void describe_other(const struct record_change *change, size_t i)
{
    const struct record_node *node = &change->old.nodes[i];
    bool replaced = change->next.nodes[i].copies > 0;

    record_change_outcome(change, node->name, replaced ? "replaced" : "kept");
    if (replaced)
        name_loss(change, node);
    else if (!node->final)
        tree_string(findings_add(change->result, PLAN_LOSS_UNREPORTED,
                                 change->name, change->node),
                    "node", node->name);
}

/* Whether one server has written to both. */
static bool are_related(const struct position *a, const struct position *b)
{
    for (size_t i = 0; i < a->count; i++) {
        if (position_find(b, a->parts[i].author) != NULL)
            return true;
    }
    return false;
}

static const char *change_of(const struct record_change *change,
                             const struct record_node *node)
{
    const struct record *next = &change->next;

    if (node == NULL)
        return "unknown";
    if (strcmp(node->name, change->node) == 0)
        return "none";
    if (record_get(next, node->name)->copies > 0 ||
        (node->empty && !next->complete))
        return "copy";
    if (!node->final)
        return "unknown";
    return position_has(&node->position, &next->base) ? "none" : "catch-up";
}

static void describe_member(const struct record_change *change, json_t *member)
{
    const struct record *record = &change->old;
    const struct record_node *node =
        record_get(record, tree_get_text(member, "node"));

    tree_string(member, "change", change_of(change, node));
    if (node == NULL)
        return;
    if (strcmp(node->name, record->primary) == 0) {
        tree_string(member, "role", "primary");
    } else if (node->member) {
        tree_string(member, "role", "standby");
        tree_string(member, "source", record->primary);
    }
    if (!node->empty && node->position.count > 0 && change->next.base.count > 0)
        tree_flag(member, "same",
                  are_related(&node->position, &change->next.base));
}

static void describe(const struct record_change *change)
{
    const struct record_node *own = record_get(&change->old, change->node);

    tree_text(change->result, "summary",
              "The data of %s become the database %s%s. Nodes with an older "
              "state of these data catch up if they can; all other data are "
              "replaced by a "
              "copy.",
              change->node, change->name,
              own->empty ? ", which is then EMPTY" : "");
    record_change_outcome(change, change->node, "adopted");
    for (size_t i = 0; i < change->old.count; i++) {
        if (&change->old.nodes[i] != own)
            describe_other(change, i);
    }
    if (change->old.site.role == SITE_ACTIVE ||
        change->old.site.role == SITE_UNSURE)
        findings_add(change->result, PLAN_SITE_FOLLOWS, change->name,
                     change->name);
    if (change->next.unlogged)
        findings_add(change->result, PLAN_ONLY_NODE, change->name,
                     change->node);
    if (own->unverified || own->truncated || own->had.count > 0)
        findings_add(change->result, PLAN_INCOMPLETE, change->name,
                     change->node);
    TREE_EACH (member, change->result, "members") {
        describe_member(change, member);
        if (tree_is(member, "data", "unreported"))
            tree_copy(
                findings_add(change->result, PLAN_UNREPORTED, change->name),
                member, "node");
    }
}

static void plan(struct record_change *change)
{
    bool stopped = change->old.term > 0 &&
                   cluster_is_stopped(change->cluster, change->resource,
                                      change->old.primary);
    const char *running = adopt_forecast_find_running(change);

    if (change->old.site.epoch > 0 && !site_may_open(&change->old) &&
        change->old.site.role != SITE_UNSURE &&
        site_reported_role(&change->old) != SITE_TAKING) {
        findings_add(change->result, PLAN_SITE, change->name);
        return;
    }
    switch (override_adopt(&change->next, change->node, stopped)) {
    case OVERRIDE_DONE:
        if (running != NULL) {
            findings_add(change->result, PLAN_NOT_TAKEN_OVER, change->name,
                         running, change->name);
            break;
        }
        if (tree_is(change->resource, "agent", "mysql"))
            override_distrust_log(&change->next, &change->old);
        describe(change);
        break;
    case OVERRIDE_SERVING:
        refuse_serving(change);
        break;
    case OVERRIDE_UNREPORTED:
        if (!change->only_checks || change->old.term > 0 ||
            !adopt_forecast(change))
            record_change_unreported(change);
        break;
    case OVERRIDE_NO_DATA:
    case OVERRIDE_NO_SOURCE:
        findings_add(change->result, PLAN_NO_DATA, change->name, change->node);
        break;
    }
}

static int finish(const struct record_change *change)
{
    if (report_is_text())
        text_paragraph(TEXT_GOOD, "Done: ",
                       "your choice is recorded. The agents have yet to act on "
                       "it, with their next monitors or when they are started. "
                       "hotwarm explain %s shows the progress.",
                       tree_get_text(change->result, "name"));
    return COMMAND_GOOD;
}

static int adopt_run(const struct call *call)
{
    return record_change_run(call, plan, finish);
}

const struct command command_adopt = {
    .name = "adopt",
    .words = "RESOURCE NODE",
    .summary = "Declares that the data on NODE are the database RESOURCE. "
               "Different data on other nodes are replaced by a copy.",
    .details =
        "Use it when the agents refuse to choose: when a node that is lost for "
        "good may have the newest writes, after you have restored a backup on "
        "NODE, when nodes hold different data, or when a new database waits "
        "for a node that cannot report. Writes that NODE lacks are lost. That "
        "applies to this one promotion: the next failover waits again. The "
        "command refuses while a primary may take writes.\n\n"
        "Before the cluster has taken over running servers, --check shows what "
        "each node has and what will change there. Create the resource with "
        "is-managed=false for that.\n\n" RECORD_CHANGE_HELP,
    .options = record_change_options,
    .option_count = RECORD_CHANGE_OPTIONS,
    .run = adopt_run,
};
