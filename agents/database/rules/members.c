#include "agents/database/rules/members.h"

#include <string.h>

#include "agents/database/rules/node_list.h"

static bool is_following(const struct record *record, size_t i,
                         const bool gone[RECORD_NODES])
{
    const struct record_node *node = &record->nodes[i];

    return node->member && !node->final && node->term == record->term &&
           !gone[i];
}

/* A donor must be ahead, and not be waiting for a copy itself. Else two standbys might copy
 * from each other for ever, while the primary's log moves on. */
static bool is_useful_donor(const struct record_node *own,
                            const struct record_node *node)
{
    return node->ticket[0] == '\0' && node->copies == 0 &&
           (own->diverged || !position_has(&own->position, &node->position));
}

const char *members_donor(const struct record *record, const char *self,
                          const bool gone[RECORD_NODES], const char *otherwise)
{
    const struct record_node *own = record_get(record, self);

    /*
     * While a term ends, the node may need the copy for its own promotion, and
     * other standbys may lack writes that it needs.
     */
    if (own == NULL || record->ending)
        return otherwise;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node != own && is_following(record, i, gone) &&
            is_useful_donor(own, node))
            return node->name;
    }
    return otherwise;
}

bool members_is_awaited(const struct decision_policy *policy, const char *node)
{
    return !node_list_has(policy->nosync, node) &&
           !node_list_has(policy->leaving, node);
}

unsigned members_after_move(const struct record *record,
                            const struct decision_policy *policy,
                            const char *successor)
{
    unsigned staying = 0;

    if (policy->strict || !node_list_has(policy->leaving, record->primary))
        return record->acks;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        staying += node->member && !policy->absent[i] &&
                   strcmp(node->name, successor) != 0 &&
                   members_is_awaited(policy, node->name);
    }
    return staying < record->acks ? staying : record->acks;
}

void members_cancel(struct record *record)
{
    record->changing = false;
    for (size_t i = 0; i < record->count; i++)
        record->nodes[i].next = false;
}

bool members_weaken(struct record *record, unsigned acks)
{
    if (record->acks <= acks && !record->changing)
        return false;
    if (record->acks > acks)
        record->acks = acks;
    members_cancel(record);
    return true;
}

unsigned members_wanted(const struct record *record,
                        const struct decision_policy *policy,
                        const bool gone[RECORD_NODES])
{
    unsigned following = 0, lost = 0;

    /* A member that has returned may lack writes that it once acknowledged. */
    for (size_t i = 0; i < record->count; i++) {
        following += is_following(record, i, gone) &&
                     members_is_awaited(policy, record->nodes[i].name);
        lost += record->nodes[i].member &&
                (record->nodes[i].unconfirmed || record->nodes[i].truncated ||
                 record->nodes[i].diverged ||
                 (gone[i] && !record_is_final(record, &record->nodes[i])));
        lost += record->nodes[i].member && record->nodes[i].final &&
                node_list_has(policy->delayed, record->nodes[i].name);
    }
    if (following > policy->acks)
        following = policy->acks;
    return following > record->acks || (lost > 0 && following >= record->acks)
               ? following
               : 0;
}

void members_change(struct record *record, unsigned acks,
                    const bool gone[RECORD_NODES],
                    const struct position *position)
{
    record->changing = true;
    record->next_acks = acks;
    record->confirm = *position;
    for (size_t i = 0; i < record->count; i++)
        record->nodes[i].next = is_following(record, i, gone);
}

bool members_delay(const struct record *record, const char *self,
                   unsigned delay_s, struct record *joined)
{
    struct record_node *own = record_find(joined, self);

    own->member = own->unconfirmed = false;
    own->delay_s = delay_s;
    return record->acks == 0 || !record_get(record, self)->member;
}

bool members_confirm(struct record *record, const char *self,
                     const struct position *position)
{
    struct record_node *node = record_find(record, self);

    if (!record->changing || node == NULL || !node->next || node->final ||
        !position_has(position, &record->confirm) ||
        (!node->unconfirmed && position_has(&node->position, &record->confirm)))
        return false;
    node->position = *position;
    node->unconfirmed = false;
    return true;
}

bool members_settle(struct record *record)
{
    unsigned confirmed = 0;

    if (!record->changing)
        return false;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        confirmed += node->next && !node->unconfirmed &&
                     position_has(&node->position, &record->confirm);
    }
    if (confirmed < record->next_acks)
        return false;
    record->acks = record->next_acks;
    record->changing = false;
    for (size_t i = 0; i < record->count; i++) {
        record->nodes[i].member = record->nodes[i].next;
        /*
         * A member may drop `unconfirmed`: whatever it has lost was written
         * before the change began, and enough members have now confirmed those
         * writes.
         */
        record->nodes[i].next = record->nodes[i].unconfirmed = false;
    }
    return true;
}

bool members_note(struct record *record, const char *self,
                  const struct position *position)
{
    struct record_node *own = record_find(record, self);

    if ((record->site.role == SITE_NONE &&
         position_has(position, &own->position)) ||
        position_has(&own->position, &record->base) ||
        !position_has(position, &record->base))
        return false;
    own->position = *position;
    return true;
}
