#include "agents/database/rules/decision_explain.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/rules/node_list.h"
#include "agents/database/rules/phrases.h"

__attribute__((format(printf, 2, 3))) static void because(
    struct decision *decision, const char *format, ...)
{
    va_list list;

    va_start(list, format);
    vsnprintf(decision->why, sizeof decision->why, format, list);
    va_end(list);
    decision->reason = health_make_reason(HEALTH_OTHER, "");
}

/*
 * Appends to the reason the command that adopts `node`. `by_setting`:
 * on_possible_loss=promote would end the wait too.
 */
static void or_adopt(struct decision *decision,
                     const struct decision_policy *policy, const char *node,
                     bool by_setting)
{
    size_t len = strlen(decision->why);

    decision->reason = health_make_reason(
        decision->reason.code == HEALTH_POSSIBLE_LOSS ? HEALTH_POSSIBLE_LOSS
                                                      : HEALTH_CHOOSE_DATA,
        node);
    snprintf(decision->why + len, sizeof decision->why - len,
             ":" PHRASES_ADOPT "%s %s%s", policy->resource, node,
             by_setting && !policy->despite_loss
                 ? " (or on_possible_loss=promote)"
                 : "");
}

void decision_explain_foreign(const struct record_node *node,
                              const struct decision_policy *policy,
                              char why[DECISION_WHY_BYTES])
{
    if (node->contests)
        snprintf(why, DECISION_WHY_BYTES,
                 "restored or foreign data. Keep:" PHRASES_ADOPT "%.90s %s; "
                 "discard:" PHRASES_COMMAND "reinit %.90s %s",
                 policy->resource, node->name, policy->resource, node->name);
    else
        snprintf(why, DECISION_WHY_BYTES,
                 "its data are not known as this database's. To replace "
                 "them:" PHRASES_COMMAND "reinit %.100s %s",
                 policy->resource, node->name);
}

void decision_explain_nofailover(const char *node,
                                 const struct decision_policy *policy,
                                 char why[DECISION_WHY_BYTES])
{
    snprintf(why, DECISION_WHY_BYTES,
             "%s is never promoted. To allow it: pcs resource update %s %s=",
             node, policy->resource,
             node_list_has(policy->delayed, node) ? "delayed" : "nofailover");
}

void decision_explain_unreported(const char *node, struct decision *decision)
{
    because(decision, "%s has not reported its replication position", node);
}

void decision_explain_source(const char *self, struct decision *decision)
{
    because(decision, "%s holds writes that %s lacks", decision->node, self);
}

void decision_explain_importer(const char *node, const char *self,
                               const struct decision_policy *policy,
                               struct decision *decision)
{
    because(decision,
            "%s has imported data that %s lacks. Let Pacemaker promote it, or "
            "accept their loss",
            node, self);
    or_adopt(decision, policy, self, false);
}

void decision_explain_unlogged(const char *primary,
                               const struct decision_policy *policy,
                               struct decision *decision)
{
    because(decision,
            "%s has unlogged writes. Let it be promoted, or choose whose data "
            "count",
            primary);
    or_adopt(decision, policy, "NODE", false);
}

void decision_explain_first_source(struct decision *decision)
{
    because(decision, "%s holds the data", decision->node);
}

void decision_explain_different(const char *one, const char *other,
                                const struct decision_policy *policy,
                                struct decision *decision)
{
    because(decision,
            "%s and %s hold different data: type" PHRASES_ADOPT "%s NODE "
            "for the node whose data count",
            one, other, policy->resource);
    decision->reason.code = HEALTH_CHOOSE_DATA;
}

void decision_explain_unheard(const char *left, bool has_data,
                              const struct decision_policy *policy,
                              struct decision *decision)
{
    because(decision, "%s may hold data. Start it, or do without",
            policy->unreported[0] != '\0' ? policy->unreported
                                          : "another node");
    or_adopt(decision, policy, left, has_data);
}

void decision_explain_not_taken_over(const char *node,
                                     struct decision *decision)
{
    because(decision, "%s runs a server that the cluster has not taken over",
            node);
}

void decision_explain_silent(const char *silent, const char *left,
                             const struct decision_policy *policy,
                             struct decision *decision)
{
    because(decision,
            "%s " PHRASES_HAS_MORE_DATA
            ", and does not answer. Accept the loss",
            silent);
    or_adopt(decision, policy, left, false);
}

/* Lists the nodes that a promotion waits for. */
static void name_missing(const struct record *record,
                         const bool missing[RECORD_NODES], char *text,
                         size_t size)
{
    text[0] = '\0';
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if ((node->member || strcmp(node->name, record->primary) == 0) &&
            missing[i])
            snprintf(text + strlen(text), size - strlen(text), "%s%s",
                     text[0] == '\0' ? "" : ", ", node->name);
    }
    if (text[0] == '\0')
        snprintf(text, size, "%s", record->primary);
}

/* A member that runs, but has not reported yet; or NULL. */
static const struct record_node *about_to_report(
    const struct record *record, const struct decision_policy *policy)
{
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->member && !record_is_final(record, node) &&
            (policy->current[i] || policy->answers[i]) && !policy->silent[i])
            return node;
    }
    return NULL;
}

void decision_explain_wait(const struct record *record, const char *self,
                           const struct decision_obstacles *obstacles,
                           const struct decision_policy *policy,
                           struct decision *decision)
{
    const struct record_node *primary = record_get(record, record->primary);
    const struct record_node *standby = obstacles->standby,
                             *left = obstacles->left;
    const struct record_node *late = about_to_report(record, policy);
    /*
     * Never suggest an empty node: adopting it would replace the data of all
     * others.
     */
    const char *node = left != NULL && !left->empty ? left->name : "NODE";
    char missing[DECISION_WHY_BYTES / 2];

    if (record_is_applying(late)) {
        because(decision, "%s is still applying what it has received",
                late->name);
        return;
    }
    if (late != NULL) {
        decision_explain_unreported(late->name, decision);
        return;
    }
    if (standby != NULL && primary != NULL && primary->unverified) {
        because(
            decision,
            "%s restarted and may have lost data, %s may lack writes. Choose",
            primary->name, standby->name);
        node = "NODE";
    } else if (obstacles->vanished) {
        because(decision,
                "the data directory on %s is empty: check its mount. Or accept "
                "the loss",
                record->primary);
    } else if (record_is_final(record, primary) &&
               obstacles->missing[primary - record->nodes]) {
        because(decision,
                "%s was written to while it was read-only. To keep its data",
                primary->name);
        or_adopt(decision, policy, primary->name, false);
        return;
    } else {
        name_missing(record, obstacles->missing, missing, sizeof missing);
        because(decision,
                "%s " PHRASES_MAY_HOLD_WRITES " that %s lacks. Accept the loss",
                missing, self);
        decision->reason.code = HEALTH_POSSIBLE_LOSS;
    }
    or_adopt(decision, policy, node, left != NULL && !left->empty);
}

void decision_explain_full(struct decision *decision)
{
    because(decision,
            "the record is full: more than %d nodes have held this database",
            RECORD_NODES);
}

void decision_explain_rebuild(const struct record_node *node, bool has_imports,
                              struct decision *decision)
{
    because(decision, "%s %s", node->name,
            node->empty         ? "has no data yet"
            : !has_imports      ? "lacks imported data"
            : node->copies == 0 ? "holds writes that the primary lacks"
                                : "cannot continue with the data it has");
}
