/* decision_explain: the texts that say why a decision was made, and what to type.
 *
 * WHAT
 *   Each function writes a decision's `why`, and nothing else. They are for decision.h; the
 *   two that other modules need are declared in decision.h.
 *
 *   `left` is the node to adopt: the one with which the least is lost.
 *
 * NOT HERE
 *   Verdicts, and which nodes have the acknowledged writes (decision.h).
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_DECISION_EXPLAIN_H
#define HOTWARM_AGENTS_DATABASE_RULES_DECISION_EXPLAIN_H

#include "agents/database/rules/decision.h"

/* What stands in the way of a promotion without loss. */
struct decision_obstacles {
    const struct record_node *left; /* NULL: no node has usable data */
    /*
     * If only restarted servers claim the newest writes: a standby that kept
     * running. Else NULL.
     */
    const struct record_node *standby;
    bool vanished; /* all have reported, and the primary has returned empty */
    /* For each of the record's nodes: it may hold writes that it has not reported. */
    bool missing[RECORD_NODES];
};

/* The node's position is not final yet. */
void decision_explain_unreported(const char *node, struct decision *decision);

/* `self` needs the writes of the decision's node. */
void decision_explain_source(const char *self, struct decision *decision);

/* `node` has an import that `self` lacks, and has to fetch writes before it can replace `self`. */
void decision_explain_importer(const char *node, const char *self,
                               const struct decision_policy *policy,
                               struct decision *decision);

/* Before the first promotion: the decision's node has the data. */
void decision_explain_first_source(struct decision *decision);

/* Before the first promotion: neither node continues the other's data. */
void decision_explain_different(const char *one, const char *other,
                                const struct decision_policy *policy,
                                struct decision *decision);

/* Before the first promotion: the record lacks a node. `has_data`: `left` is not empty. */
void decision_explain_unheard(const char *left, bool has_data,
                              const struct decision_policy *policy,
                              struct decision *decision);

/* Before the first promotion: it would make a second primary. */
void decision_explain_not_taken_over(const char *node,
                                     struct decision *decision);

/* Before the first promotion: the most advanced node cannot be a source. */
void decision_explain_silent(const char *silent, const char *left,
                             const struct decision_policy *policy,
                             struct decision *decision);

/* Why `self` cannot begin a later term. */
void decision_explain_wait(const struct record *record, const char *self,
                           const struct decision_obstacles *obstacles,
                           const struct decision_policy *policy,
                           struct decision *decision);

/* The record has no room for another node. */
void decision_explain_full(struct decision *decision);

/* Why a standby needs a whole copy. */
void decision_explain_rebuild(const struct record_node *node, bool has_imports,
                              struct decision *decision);

/* The record is `unlogged`. */
void decision_explain_unlogged(const char *primary,
                               const struct decision_policy *policy,
                               struct decision *decision);

#endif
