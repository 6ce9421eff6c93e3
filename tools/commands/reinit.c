/* hotwarm reinit: the data of one node are replaced by a copy. */
#include "agents/database/rules/override.h"
#include "tools/commands/record_change.h"
#include "tools/facts/lines.h"
#include "tools/facts/run.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

#define ORDER_LASTS_S "86400"

enum { CLEANUP_MS = 60000 };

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

/* Redis' standby loads an older server's copy, and refuses a newer one's before it discards its data. */
static void check_series(const struct record_change *change)
{
    const struct record *record = &change->old;
    const struct record_node *own = record_get(record, change->node),
                             *primary = record_get(record, record->primary);
    struct health health[RECORD_NODES];

    if (!tree_is(change->resource, "agent", "mysql") || primary == NULL ||
        record_store_group.read_health(change->store, record, health) != 0)
        return;
    const char *ours = health[own - record->nodes].version,
               *theirs = health[primary - record->nodes].version;

    /* A node that does not replicate loses nothing while its copy waits. */
    if (health_replicates(&health[own - record->nodes], record) &&
        server_version_compare(ours, theirs) != 0)
        findings_add(change->result, PLAN_OTHER_SERIES, change->name,
                     change->node, ours, theirs, change->name);
}

static void plan(struct record_change *change)
{
    switch (override_reinit(&change->next, change->node)) {
    case OVERRIDE_DONE:
        describe(change);
        check_series(change);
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

/* Returns when the copy begins, for people. NULL: a failure still keeps Pacemaker from the start. */
static const char *allow_start(const char *name, const char *node)
{
    json_t *cluster = cluster_read();
    const json_t *resource = cluster_resource(cluster, name);
    bool runs = lines_has_word("Promoted Unpromoted Started",
                               cluster_role(cluster, resource, node)),
         managed = cluster_is_managed_on(cluster, resource, node),
         failed = cluster_node_is_up(cluster, node) &&
                  (tree_find(resource, "fail_counts", "node", node) != NULL ||
                   tree_find(resource, "failures", "node", node) != NULL);

    json_decref(cluster);
    if (!runs && failed &&
        run_tool((const char *[]){"crm_resource", "--cleanup", "--resource",
                                  name, "--node", node, NULL},
                 CLEANUP_MS, NULL) != 0)
        return NULL;
    return !managed ? "once Pacemaker manages the resource there"
           : runs   ? "at its next monitor"
           : failed ? "at its next start, for which its failure is cleared"
                    : "once Pacemaker starts the resource there";
}

/*
 * Also sets REINIT_KEY. Only with that key does the agent set aside data on
 * which the server does not work.
 */
static int finish(const struct record_change *change)
{
    const char *name = tree_get_text(change->result, "name"),
               *node = tree_get_text(change->result, "node"), *when;
    struct record_store_conn *store = change->store;

    if (GROUP_QUERY(store, "SET", GROUP_KEY(store, REINIT_KEY, node), "1", "EX",
                    ORDER_LASTS_S) == NULL)
        return report_failure(COMMAND_FAILED,
                              "the copy is ordered, but begins only if the "
                              "server on %s works: %s; type the command again",
                              node, store->why);
    if ((when = allow_start(name, node)) == NULL)
        return report_failure(
            COMMAND_FAILED,
            "the copy is ordered, but the failure on %s cannot be cleared; "
            "type: pcs resource cleanup %s node=%s",
            node, name, node);
    if (report_is_text())
        text_paragraph(TEXT_PLAIN, "Ordered: ",
                       "nothing is copied yet. %s finds the order %s. hotwarm "
                       "status %s shows the progress.",
                       node, when, name);
    return COMMAND_GOOD;
}

static int reinit_run(const struct call *call)
{
    return record_change_run(call, plan, finish);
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
               "that has no standby. The server on NODE need not run: if it "
               "has failed, the command clears that failure. It does not wait "
               "for the copy.\n\n" RECORD_CHANGE_HELP,
    .options = record_change_options,
    .option_count = RECORD_CHANGE_OPTIONS,
    .run = reinit_run,
};
