#include "agents/database/rules/provenance.h"

#include <string.h>

#include "agents/database/rules/site.h"

static bool has_reported_data(const struct record_node *node)
{
    return (node->final || node->term > 0) &&
           (!node->empty || node->had.count > 0);
}

/* Whether the record has seen all of these writes in the database's history. */
static bool is_known(const struct record *record, const struct record_node *own,
                     const struct position *position)
{
    /* Data without a position are known only as those that the node always had. */
    if (position->count == 0)
        return has_reported_data(own) && !own->diverged &&
               record_had(own)->count == 0;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (!node->diverged && !node->empty &&
            (node == own || node->term == record->term) &&
            position_has(record_had(node), position))
            return true;
    }
    return position_has(&record->base, position);
}

/* Whether replication can have taken the node from its last report to `position`, through any number of terms. */
static bool may_have_caught_up(const struct record *record,
                               const struct record_node *node,
                               const struct position *position)
{
    /*
     * With a second site, a node can pass two terms without a report: it goes
     * on replicating while its site gets a new relay, and again when the site
     * takes over.
     */
    uint64_t unseen_terms = record->site.role != SITE_NONE ? 2 : 0;

    if (node->final)
        return false;
    /*
     * The node joined while it was behind the term's base, and has reached the
     * base since.
     */
    if (node->term + unseen_terms >= record->term &&
        !position_has(record_had(node), &record->base) &&
        position_has(position, &record->base))
        return true;
    return site_is_standby(record) && !position_has(&record->base, position);
}

/*
 * A position that lacks the reported one is no loss if it is merely full:
 * between two monitors, new authors may have pushed the reported ones out.
 */
bool provenance_has_lost(const struct record *record,
                         const struct record_node *node,
                         const struct position *position)
{
    const struct position *had = record_had(node);

    return !position_has(position, had) &&
           !(position->count >= POSITION_FULL &&
             position_find(position, had->parts[0].author) == NULL &&
             may_have_caught_up(record, node, position));
}

/* Whether the data have an import that the database may lack. No log can show what is in it. */
static bool has_own_import(const struct record *record,
                           const struct record_node *node,
                           const struct provenance_data *data)
{
    if (site_is_standby(record) ||
        position_has_imports(&record->base, &data->position) ||
        position_has_imports(record_noted(record), &data->position))
        return false;
    if (data->copied)
        return node->copies < record->term;
    return node->copies == 0 && !record_is_primary(record, node->name) &&
           !(node->term == record->term &&
             position_has_imports(&node->position, &data->position));
}

enum provenance provenance_of(const struct record *record,
                              const struct record_node *node,
                              const struct provenance_data *data)
{
    const struct record_node *primary = record_get(record, record->primary);
    bool known, replaced, contests;

    if (record->term > 0 && data->copied && has_own_import(record, node, data))
        return PROVENANCE_FOREIGN;
    /*
     * Before the first term, the first promotion compares all nodes itself. And
     * a copy is not foreign, because the agents chose its source.
     */
    if (record->term == 0 || data->empty || data->copied)
        return data->stray && data->copied &&
                       !position_has(&record->base, &data->position)
                   ? PROVENANCE_STRAY
                   : PROVENANCE_HISTORY;
    known = is_known(record, node, &data->position);
    if (node->foreign) {
        if (known && position_has(&data->position, &node->had))
            return PROVENANCE_HISTORY;
        return node->contests ? PROVENANCE_CONTESTING : PROVENANCE_FOREIGN;
    }
    contests =
        node == primary || (node->final && record_is_final(record, primary));
    /* A copy may already have replaced the old data without having been reported. */
    if (node->copies > 0 &&
        (known || !data->foreign ||
         position_compare(&data->position, &node->position) == POSITION_SAME))
        return PROVENANCE_HISTORY;
    /* Writes are missing although the server reports no loss: somebody has replaced the
     * data. */
    replaced = has_reported_data(node) && !data->truncated &&
               !data->unverified &&
               provenance_has_lost(record, node, &data->position);
    if (replaced && contests)
        return PROVENANCE_CONTESTING;
    /* A later term may have begun without an import that the node had reported. */
    if (known)
        return has_own_import(record, node, data) ? PROVENANCE_FOREIGN
                                                  : PROVENANCE_HISTORY;
    if (data->foreign || has_own_import(record, node, data))
        return contests ? PROVENANCE_CONTESTING : PROVENANCE_FOREIGN;
    if (replaced || (!has_reported_data(node) && !data->truncated))
        return PROVENANCE_FOREIGN;
    return data->stray ? PROVENANCE_STRAY : PROVENANCE_HISTORY;
}
