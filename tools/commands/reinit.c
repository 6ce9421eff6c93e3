/* hotwarm reinit: the data of one node are replaced by a copy. */
#include "agents/database/rules/override.h"
#include "tools/commands/record_change.h"
#include "tools/output/findings.h"

/* Whether the database keeps all that the node has. */
static bool is_elsewhere(const struct record *record,
                         const struct record_node *own)
{
    const struct record_node *primary = record_get(record, record->primary);

    if (own->empty)
        return true;
    if (own->diverged || own->foreign)
        return false;
    if (!record_is_final(record, primary) && !record->ending)
        return true;
    for (size_t i = 0; own->final && i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node != own && !node->diverged && !node->unverified &&
            node->copies == 0 && position_has(&node->position, &own->position))
            return true;
    }
    return false;
}

static void describe(const struct record_change *change)
{
    const struct record *record = &change->old;
    const struct record_node *own = record_get(record, change->node);
    unsigned others = 0;

    tree_text(change->result, "summary",
              "The data on %s are replaced by a copy of the database %s. The "
              "node cannot take over until the copy is complete.",
              change->node, change->name);
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        record_change_outcome(change, node->name,
                              node == own ? "replaced" : "kept");
        others += node != own && node->member && !node->final;
    }
    if (!is_elsewhere(record, own))
        findings_add(change->result, PLAN_LOSS_REINIT, change->name,
                     change->node);
    if (own->member && !own->final &&
        others < cluster_standbys_wanted(change->resource))
        findings_add(change->result, PLAN_NEEDED_STANDBY, change->name,
                     cluster_is_strict(change->resource)
                         ? "all writes wait, because sync_strict is set"
                         : "the primary has too few standbys");
}

static void plan(struct record_change *change)
{
    switch (override_reinit(&change->next, change->node)) {
    case OVERRIDE_DONE:
        describe(change);
        break;
    case OVERRIDE_UNREPORTED:
        record_change_unreported(change);
        break;
    case OVERRIDE_SERVING:
        findings_add(change->result, PLAN_REINIT_PRIMARY, change->name,
                     change->node, change->name);
        break;
    case OVERRIDE_NO_DATA:
    case OVERRIDE_NO_SOURCE:
        findings_add(change->result, PLAN_NO_SOURCE, change->name,
                     change->name);
        break;
    }
}

static int reinit_run(const struct call *call)
{
    return record_change_run(call, plan);
}

const struct command command_reinit = {
    .name = "reinit",
    .words = "RESOURCE NODE",
    .summary = "Replaces the data of the database RESOURCE on NODE by a copy "
               "from another node.",
    .details = "Use it for a standby that is damaged, or whose data the agent "
               "calls foreign and leaves untouched. Writes that only NODE has "
               "are lost. The command refuses the primary, and the only node "
               "that has the database. At a standby site, it accepts a relay "
               "that has no standby.\n\n" RECORD_CHANGE_HELP,
    .options = record_change_options,
    .option_count = RECORD_CHANGE_OPTIONS,
    .run = reinit_run,
};
