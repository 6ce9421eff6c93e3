#include "agents/database/pulse/remedy.h"

#include <string.h>

#include "agents/database/rules/fitness.h"
#include "agents/database/rules/node_list.h"

static bool is_self(const struct remedy_facts *facts, const char *node)
{
    return strcmp(node, facts->self) == 0;
}

static bool is_well(const struct remedy_facts *facts, size_t i,
                    enum health_fitness least)
{
    return !is_self(facts, facts->record.nodes[i].name) && !facts->noted[i] &&
           facts->health[i].fitness >= least;
}

static bool has_substitute(const struct remedy_facts *facts,
                           enum health_fitness least)
{
    for (size_t i = 0; i < facts->record.count; i++) {
        if (is_well(facts, i, least) &&
            !node_list_has(facts->nofailover, facts->record.nodes[i].name))
            return true;
    }
    return false;
}

/* Standbys with defects offer their scores only while no standby is ready. */
static bool has_successor(const struct remedy_facts *facts)
{
    bool impaired = false, ready = false;

    for (size_t i = 0; i < facts->record.count; i++) {
        const char *name = facts->record.nodes[i].name;

        if (is_self(facts, name) || node_list_has(facts->nofailover, name))
            continue;
        ready |= facts->health[i].fitness == HEALTH_READY;
        impaired |= !facts->noted[i] && health_would_serve(&facts->health[i]);
    }
    return ready ? has_substitute(facts, HEALTH_READY) : impaired;
}

static bool are_writes_at_hand(const struct remedy_facts *facts)
{
    const struct record *record = &facts->record;
    unsigned missing = 0;

    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        missing += node->member && !is_self(facts, node->name) &&
                   (node->unconfirmed || !is_well(facts, i, HEALTH_BEHIND));
    }
    return missing < record->acks;
}

static bool is_replaced(const struct remedy_facts *facts)
{
    const struct record *record = &facts->record;

    return (facts->promoted || facts->has_role) && !record->ending &&
           !is_self(facts, record->primary) &&
           record_is_primary(record, record->primary);
}

/*
 * A standby withholds its score only for a ready one. One that is behind
 * withholds its own (fitness.h), so no node would have a score left. But a
 * primary that hangs does fail over to such a standby, which may be behind only
 * because of the hang.
 */
enum remedy remedy_choose(const struct remedy_facts *facts)
{
    const struct record *record = &facts->record;
    const struct pulse_view *pulse = &facts->pulse;
    bool primary = record_is_primary(record, facts->self);
    bool succeeds = is_self(facts, record_successor(record));

    if (pulse->fault == PULSE_WELL)
        return REMEDY_NONE;
    if (!primary && !succeeds && !facts->promoted && !facts->has_role)
        return has_substitute(facts, HEALTH_READY) &&
                       facts->vacant_ms < FITNESS_YIELD_MS
                   ? REMEDY_WITHHOLD
                   : REMEDY_NONE;
    if (!pulse->unfit || (pulse->fault == PULSE_DISK && facts->endures_disk))
        return REMEDY_NONE;
    if (is_replaced(facts))
        return pulse->fault == PULSE_LINK ? REMEDY_RESIGN : REMEDY_EVICT;
    if (record_is_leased(record) && (primary || !facts->promoted))
        return REMEDY_NONE;
    if (primary && record->unlogged)
        return REMEDY_NONE;
    if (pulse->fault == PULSE_LINK)
        return has_successor(facts) ? REMEDY_MOVE : REMEDY_NONE;
    return has_substitute(facts, HEALTH_BEHIND) &&
                   (!primary || are_writes_at_hand(facts))
               ? REMEDY_FAIL
               : REMEDY_NONE;
}

bool remedy_delays_restart(const struct remedy_facts *facts)
{
    const struct record *record = &facts->record;

    if (facts->pulse.fault != PULSE_SERVER || !record->ending)
        return false;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (!is_self(facts, node->name) && facts->health[i].withdrawn &&
            !record_is_final(record, node) &&
            (node->member || record_is_primary(record, node->name)))
            return true;
    }
    return false;
}
