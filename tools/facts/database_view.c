#include "tools/facts/database_view.h"

#include <string.h>

#include "agents/database/rules/site.h"
#include "tools/facts/lines.h"
#include "tools/facts/wording.h"

bool view_runs(const struct view *view, const json_t *member)
{
    const struct record *record = &view->record;

    if (tree_is(member, "role", "promoting"))
        return tree_is(member, "node", record_successor(record)) ||
               (record_is_leased(record) &&
                tree_is(member, "node", record->primary));
    return lines_has_word("promoted unpromoted started",
                          tree_get_text(member, "role"));
}

struct place view_place(const struct view *view, json_t *member, size_t at)
{
    struct place place = {
        .view = view, .member = member, .node = tree_get_text(member, "node")};

    place.recorded = record_get(&view->record, place.node);
    place.details = reports_text(view->reply, at, REPORTS_DETAILS);
    if (view->unreadable[0] == '\0')
        health_parse(reports_text(view->reply, at, REPORTS_HEALTH),
                     &place.health);
    if (place.health.uncoded)
        place.health.reason = wording_reason(place.health.why);
    size_t len = strlen(place.health.why);
    if (len > 0 && place.health.why[len - 1] == '.')
        place.health.why[len - 1] = '\0';
    return place;
}

bool view_needs_acks(const struct view *view)
{
    const char *pending = tree_get_text(
        tree_find(view->group->tree, "members", "node", view->record.primary),
        "pending_settings");

    if (view->group->restarts && (lines_has_word(pending, "rep_mode") ||
                                  lines_has_word(pending, "sync")))
        return false;
    return cluster_needs_members(view->group->resource) &&
           !site_is_standby(&view->record);
}
