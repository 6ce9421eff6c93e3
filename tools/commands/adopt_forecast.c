#include "tools/commands/adopt_forecast.h"

#include <stdlib.h>
#include <string.h>

#include "agents/database/report/inventory.h"
#include "lib/event.h"
#include "lib/mem.h"
#include "tools/facts/hearsay.h"
#include "tools/output/findings.h"

/* The inventories have the order of the result's members. */
struct forecast {
    const struct record_change *change;
    struct inventory *found;
    size_t count;
};

static bool has_role(const struct inventory *inventory, const char *role)
{
    return strcmp(inventory->role, role) == 0;
}

static const char *name_of(const struct forecast *forecast,
                           const struct inventory *inventory)
{
    return tree_get_text(tree_item(forecast->change->result, "members",
                                   (size_t)(inventory - forecast->found)),
                         "node");
}

static const struct inventory *find(const struct forecast *forecast,
                                    const char *node)
{
    for (size_t i = 0; i < forecast->count; i++) {
        if (strcmp(name_of(forecast, &forecast->found[i]), node) == 0)
            return &forecast->found[i];
    }
    return NULL;
}

/* The node at the end of its chain of sources. */
static const struct inventory *origin_of(const struct forecast *forecast,
                                         const struct inventory *inventory)
{
    for (size_t i = 0; i < forecast->count; i++) {
        const struct inventory *source = find(forecast, inventory->source);

        if (source != NULL)
            inventory = source;
    }
    return inventory;
}

enum kinship { KINSHIP_UNKNOWN, KINSHIP_SAME, KINSHIP_OTHER };

static enum kinship compare(const struct forecast *forecast,
                            const struct inventory *a,
                            const struct inventory *b)
{
    if (a->identity[0] != '\0' && b->identity[0] != '\0')
        return strcmp(a->identity, b->identity) == 0 ? KINSHIP_SAME
                                                     : KINSHIP_OTHER;
    return origin_of(forecast, a) == origin_of(forecast, b) ? KINSHIP_SAME
                                                            : KINSHIP_UNKNOWN;
}

/* The agents continue with the newest data of a database, whichever node was named. */
static const struct inventory *primary_of(const struct forecast *forecast,
                                          const struct inventory *named)
{
    for (size_t i = 0; has_role(named, "standby") && i < forecast->count; i++) {
        const struct inventory *each = &forecast->found[i];

        if (has_role(each, "primary") &&
            compare(forecast, each, named) == KINSHIP_SAME)
            return each;
    }
    return named;
}

static const char *change_of(const struct inventory *inventory,
                             const struct inventory *primary, enum kinship kin)
{
    if (inventory->role[0] == '\0' || primary->role[0] == '\0')
        return "unknown";
    if (inventory == primary)
        return inventory->running ? "restart" : "none";
    if (has_role(inventory, "empty"))
        return "copy";
    if (has_role(inventory, "primary") || has_role(primary, "empty") ||
        kin == KINSHIP_OTHER)
        return "decision";
    return kin == KINSHIP_SAME ? "catch-up" : "unknown";
}

static void set_known(json_t *member, const char *key, const char *value)
{
    if (value[0] != '\0')
        tree_string(member, key, value);
}

static void describe(const struct forecast *forecast, json_t *member,
                     const struct inventory *inventory,
                     const struct inventory *primary)
{
    json_t *notes = tree_list(forecast->change->result, "notes");
    const char *node = name_of(forecast, inventory);
    enum kinship kin = compare(forecast, inventory, primary);
    bool empty = has_role(inventory, "empty");

    tree_string(member, "change", change_of(inventory, primary, kin));
    if (inventory->at_ms == 0) {
        tree_text(notes, NULL, "%s was not examined.", node);
        return;
    }
    if (inventory->refusal[0] != '\0')
        tree_copy(findings_add(forecast->change->result, PLAN_UNFIT,
                               forecast->change->name, inventory->refusal,
                               forecast->change->name),
                  member, "node");
    tree_flag(member, "running", inventory->running);
    if (inventory->role[0] != '\0')
        tree_string(member, "data", empty ? "empty" : "present");
    if (kin != KINSHIP_UNKNOWN && !empty)
        tree_flag(member, "same", kin == KINSHIP_SAME);
    set_known(member, "role", inventory->role);
    set_known(member, "source", inventory->source);
    set_known(member, "position", inventory->position);
    set_known(member, "overrides", inventory->overrides);
    if (tree_is(member, "change", "decision"))
        tree_text(notes, NULL,
                  "%s is not a standby of this database. If it has only what "
                  "the installation created, it gets a copy. Otherwise it "
                  "stays untouched, and the database may stay read-only until "
                  "you type hotwarm adopt.",
                  node);
    if (!inventory->running && !empty)
        tree_text(notes, NULL,
                  "%s runs no server, so its position and settings are not "
                  "known.",
                  node);
    if (inventory->overrides[0] != '\0')
        tree_text(notes, NULL, "On %s, the agent overrides %s.", node,
                  inventory->overrides);
    if (inventory->warnings[0] != '\0')
        tree_text(notes, NULL, "%s: %s", node, inventory->warnings);
}

static void describe_all(const struct forecast *forecast,
                         const struct inventory *named)
{
    const struct record_change *change = forecast->change;
    const struct inventory *primary = primary_of(forecast, named);
    uint64_t now_ms = event_now_ms(), oldest_ms = now_ms;

    TREE_EACH (member, change->result, "members") {
        const struct inventory *inventory = &forecast->found[member_at];

        describe(forecast, member, inventory, primary);
        if (inventory->at_ms != 0 && inventory->at_ms < oldest_ms)
            oldest_ms = inventory->at_ms;
    }
    tree_text(change->result, "summary",
              "The cluster has not taken over %s yet. This is what will happen "
              "to each node if the data of %s are the database. The nodes were "
              "examined up to %u s ago; pcs resource refresh %s examines them "
              "again.",
              change->name, name_of(forecast, primary),
              (unsigned)((now_ms - oldest_ms) / 1000), change->name);
}

/* One that cannot be read counts as not examined. */
static void read_inventory(const struct record_change *change, const char *node,
                           struct inventory *inventory)
{
    char *text = hearsay_copy(record_store_text(GROUP_QUERY(
        change->store, "GET", GROUP_KEY(change->store, INVENTORY_KEY, node))));

    inventory_parse(text, inventory);
    free(text);
}

const char *adopt_forecast_find_running(const struct record_change *change)
{
    TREE_EACH (member, change->result, "members") {
        const char *node = tree_get_text(member, "node");
        struct inventory inventory = {.at_ms = 0};

        if (change->old.term > 0 || !tree_is(member, "data", "unreported") ||
            !cluster_node_is_up(change->cluster, node))
            continue;
        read_inventory(change, node, &inventory);
        if (inventory_may_take_writes(&inventory))
            return node;
    }
    return NULL;
}

bool adopt_forecast(const struct record_change *change)
{
    struct forecast forecast = {.change = change,
                                .count = tree_size(change->result, "members")};
    const struct inventory *named;
    bool examined;

    forecast.found = mem_calloc(forecast.count, sizeof *forecast.found);
    TREE_EACH (member, change->result, "members")
        read_inventory(change, tree_get_text(member, "node"),
                       &forecast.found[member_at]);
    named = find(&forecast, change->node);
    examined = named != NULL && named->at_ms != 0;
    if (examined)
        describe_all(&forecast, named);
    free(forecast.found);
    return examined;
}
