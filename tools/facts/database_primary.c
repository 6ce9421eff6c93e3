#include "tools/facts/database_primary.h"

#include <string.h>

#include "agents/database/rules/site.h"
#include "tools/facts/ask.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/fast.h"
#include "tools/facts/lines.h"

/* The record, not Pacemaker, says which node serves. */
static void take_successor(struct view *view)
{
    const char *successor = record_successor(&view->record);
    bool open = !view->record.ending;

    if (*successor == '\0')
        return;
    view->group->successor =
        tree_find(view->group->tree, "members", "node", successor);
    TREE_EACH (member, view->group->tree, "members")
        tree_flag(member, "serves",
                  open && view_runs(view, member) &&
                      tree_is(member, "node", successor));
    cluster_note(view->group->cluster,
                 "%s %s over the database %s. Pacemaker has not "
                 "promoted it yet.",
                 successor, open ? "has taken" : "is taking", view->name);
}

/*
 * Whether the node reports as the primary, while Pacemaker has not probed it
 * yet. That does not prove that it serves: the report may be from before a
 * reboot.
 */
static bool is_unprobed_primary(const struct place *at)
{
    const struct group *group = at->view->group;

    return tree_is(at->member, "role", "stopped") &&
           at->health.state == HEALTH_PRIMARY &&
           record_is_primary(&at->view->record, at->node) &&
           cluster_node_is_up(group->cluster, at->node) &&
           cluster_is_unprobed(group->resource, at->node);
}

/*
 * Without a report of this term, the server still counts as open in two cases.
 * A successor has a lease, but may not have reported yet. And in maintenance
 * mode, no node reports.
 */
static bool is_open(const struct place *at)
{
    const struct record *record = &at->view->record;
    const struct group *group = at->view->group;

    if (at->health.term == record->term)
        return at->health.state == HEALTH_PRIMARY;
    return record_is_leased(record) ||
           !cluster_is_managed_on(group->cluster, group->resource, at->node);
}

/*
 * Asks Pacemaker, because a demotion that has not reached the replica group
 * leaves the record and the report as they were.
 */
static bool is_demoted(const struct place *at)
{
    const struct group *group = at->view->group;

    return cluster_is_managed_on(group->cluster, group->resource, at->node) &&
           cluster_has_demoted(group->resource, at->node);
}

/* After a reload or a cleanup, Pacemaker lists the primary as unpromoted until its next monitor, and again
 * when maintenance mode cancels that monitor. It also does while it confirms a successor. */
static void take_forgotten_primary(struct view *view)
{
    const struct record *record = &view->record;

    if (view->promoted || record->ending)
        return;
    TREE_EACH (member, view->group->tree, "members") {
        const struct place at = view_place(view, member, member_at);

        if (view_runs(view, member) && record_is_primary(record, at.node) &&
            is_open(&at) && !is_demoted(&at))
            tree_flag(member, "serves", true);
        else if (*reports_text(view->reply, member_at, REPORTS_STALL) == '\0' &&
                 is_unprobed_primary(&at))
            view->group->unprobed = true;
    }
    if (view->group->unprobed)
        cluster_note(view->group->cluster,
                     "Pacemaker does not know yet whether %s runs on %s, which "
                     "has last reported as its primary. To see what it waits "
                     "for, type: pcs status --full",
                     view->name, record->primary);
}

void database_take_primary(struct view *view)
{
    take_successor(view);
    take_forgotten_primary(view);
}

static bool is_watched(const struct view *view)
{
    TREE_EACH (member, view->group->tree, "members") {
        if (tree_get_flag(member, "sound") &&
            !tree_get_flag(member, "serves") &&
            !tree_get_flag(member, "nofailover") &&
            strcmp(reports_text(view->reply, member_at, REPORTS_WATCHES),
                   "0") != 0)
            return true;
    }
    return false;
}

static bool lists_lease(const struct view *view, const json_t *report,
                        const char *list)
{
    return lines_has_word(tree_get_text(report, list), view->name);
}

/*
 * A primary that has no majority for its lease cannot store that fact in the
 * group either, so its replica is asked by a survey. A survey waits for
 * replicas that hang, so it is skipped while this node's replica sees renewals.
 */
void database_judge_lease(const struct place *primary, const char *run_dir)
{
    const struct view *view = primary->view;
    const char *holder =
        cluster_parameter(view->group->resource, "replica_group");

    if (view->group->indirect || !record_is_leased(&view->record))
        return;
    json_t *reports = json_array();
    if (ask_own_report(run_dir, holder, reports) == 0 &&
        !lists_lease(view, json_array_get(reports, 0), "leases_backed"))
        ask_reports(run_dir, holder, reports);
    if (lists_lease(view,
                    ask_find(reports, tree_get_number(primary->member, "id")),
                    "leases_denied")) {
        tree_flag(view->group->tree, "serving", false);
        diagnose_set(primary->member, MEMBER_LEASE_LAPSED, holder);
    }
    json_decref(reports);
}

void database_judge_fast(const struct view *view, bool has_ready_standby)
{
    const struct group *group = view->group;
    const char *why = reports_fallback(view->reply);

    if (!fast_is_set(group->resource) || group->indirect ||
        !site_may_open(&view->record) || !tree_get_flag(group->tree, "serving"))
        return;
    if (!record_is_leased(&view->record))
        tree_text(group->tree, "fast_warning",
                  "It has no lease, so a failover waits for Pacemaker: %s.",
                  *why != '\0' ? why : "it has not been granted yet");
    else if (!is_watched(view))
        tree_text(group->tree, "fast_warning",
                  "No standby would take its lease, so a failover waits for "
                  "Pacemaker: %s.",
                  !has_ready_standby
                      ? "none is known to be ready"
                      : "none has found yet that Pacemaker would promote it");
    tree_flag(group->tree, "fast", !tree_has(group->tree, "fast_warning"));
}
