#include "agents/database/rules/override.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/rules/site.h"
#include "agents/database/rules/state.h"

static bool may_serve(const struct record *record)
{
    return record->term > 0 &&
           !record_is_final(record, record_get(record, record->primary));
}

/*
 * Whether the node can follow from its position, without a copy. Data without a
 * position prove nothing.
 */
static bool is_older(const struct record_node *node,
                     const struct position *base)
{
    return node->copies == 0 && !node->unverified && node->position.count > 0 &&
           position_has(base, &node->position);
}

enum override_result override_adopt(struct record *record, const char *node,
                                    bool stopped)
{
    struct record_node *own = record_find(record, node);
    const struct record old = *record;

    if (may_serve(record) && !stopped)
        return OVERRIDE_SERVING;
    if (own == NULL || !own->final)
        return OVERRIDE_UNREPORTED;
    if (own->position.count == 0
            ? own->copies > 0 && !own->empty
            : strcmp(own->position.parts[0].author, RECORD_RESTORING) == 0)
        return OVERRIDE_NO_DATA;
    /*
     * A standby site that has never followed may really be an earlier site that
     * has lost its record. So it must ask the other site before it opens.
     */
    if (record->site.epoch == 0 && site_is_standby(record))
        record->site = (struct record_site){.role = SITE_UNSURE};
    /*
     * Begin a term whose primary has already reported, and has taken no write.
     * The next promotion then needs exactly that node's data.
     */
    record->term++;
    snprintf(record->primary, sizeof record->primary, "%s", node);
    record->base = own->position;
    record->acks = 0;
    record->complete = own->empty;
    record->changing = record->unlogged = false;
    record->ending = true;
    for (size_t i = 0; i < record->count; i++) {
        struct record_node *each = &record->nodes[i];
        /*
         * A node that reported itself empty may have put a copy in place since.
         * Treat it as having data if that copy could do harm: its position
         * would not show unlogged writes. But if the adopted database is empty,
         * leave the node alone, because any data that it reports will be
         * foreign.
         */
        const bool has_data =
            !each->empty || ((old.unlogged || each->diverged) &&
                             each->copies > 0 && !own->empty);
        bool replaced = each != own && has_data &&
                        (old.unlogged || !is_older(each, &record->base));

        each->member = each->next = each->truncated = each->unconfirmed = false;
        each->foreign = each->contests = false;
        each->diverged = replaced;
        each->copies = replaced ? record->term : 0;
        each->had.count = 0;
        each->donor[0] = each->ticket[0] = '\0';
    }
    own->term = record->term;
    state_assert(&old, record, STATE_ON_ADOPT, node);
    return OVERRIDE_DONE;
}

/*
 * Whether another node that replays this node's log might get other rows. A
 * relay replays like any standby, so it is judged as one. A foreign node whose
 * position is no whole set is safe, because its replay stopped at the foreign
 * write.
 */
static bool is_irreproducible(const struct record *record,
                              const struct record_node *node)
{
    if (strcmp(record->primary, node->name) == 0 &&
        (record->unlogged || !site_is_standby(record)))
        return record->unlogged;
    return node->diverged && !record_is_in_doubt(record, node) &&
           (!node->foreign || position_is_whole(&node->position));
}

void override_distrust_log(struct record *record, const struct record *old)
{
    const struct record_node *own = record_get(old, record->primary);

    if (own->empty || !is_irreproducible(old, own))
        return;
    record->unlogged = true;
    for (size_t i = 0; i < record->count; i++) {
        struct record_node *each = &record->nodes[i];

        if (!each->empty && strcmp(each->name, own->name) != 0) {
            each->diverged = true;
            each->copies = record->term;
        }
    }
}

static bool has_source(const struct record *record,
                       const struct record_node *own)
{
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node != own && !node->diverged && !node->empty &&
            node->copies == 0 &&
            (node->member || strcmp(node->name, record->primary) == 0))
            return true;
    }
    return false;
}

static bool has_standby(const struct record *record)
{
    for (size_t i = 0; i < record->count; i++) {
        if (record->nodes[i].member && !record->nodes[i].final)
            return true;
    }
    return false;
}

enum override_result override_reinit(struct record *record, const char *node)
{
    struct record_node *own = record_find(record, node);
    const struct record old = *record;

    if (own == NULL)
        return OVERRIDE_UNREPORTED;
    /*
     * A relay takes no writes, so it may be replaced while it is promoted. But
     * not while standbys follow it, because they would receive nothing during
     * its copy.
     */
    if (may_serve(record) && strcmp(record->primary, node) == 0 &&
        (record->site.role != SITE_STANDBY || has_standby(record)))
        return OVERRIDE_SERVING;
    if (!site_is_standby(record) &&
        (!has_source(record, own) ||
         (record->unlogged && strcmp(record->primary, node) == 0)))
        return OVERRIDE_NO_SOURCE;
    own->foreign = own->contests = false;
    if (own->copies == 0)
        own->copies = record->term;
    state_assert(&old, record, STATE_ON_REINIT, node);
    return OVERRIDE_DONE;
}
