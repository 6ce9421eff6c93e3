/* decision: which node may be promoted or may follow, and what it needs first.
 *
 * WHAT
 *   Pure functions from one record to the next. The caller writes the next record only if
 *   the first one has not changed (record_store.h).
 *
 *   A write is acknowledged when `acks` members have it; with acks = 0, when the primary has
 *   it. So each of these has every acknowledged write:
 *     - the old primary, once its position is final;
 *     - the most advanced member, once all but acks - 1 members have final positions, if it
 *       also has the term's base;
 *     - if a power cut may have truncated all of those: the most advanced node, once all
 *       have final positions. It has every write that still exists.
 *   The node that Pacemaker promotes first fetches all writes of one of these, so it does
 *   not matter which node that is. A final position stays known for the term, even if the
 *   node loses its data afterwards.
 *
 *   A member with a backlog need not be final. It is enough that it acknowledges nothing more,
 *   and that the most advanced member has all that it has received. It is then no member of the
 *   new term until it joins.
 *
 *   Data that the record cannot prove to be the database's (provenance.h) do not count and
 *   are never replaced. Unverified data are used only if no verified data will do.
 *
 *   No standby acknowledges an import (position.h), so a promotion does not wait for a lost node
 *   that has one. But a running node that has it is preferred, and none loses it to a copy.
 *
 *   While the record is `unlogged`, only its primary is promoted, even with `despite_loss`.
 *
 *   A node of `nofailover` or `nosync` is a member like any other: its position is needed,
 *   and it is a source. So the marks can change at any time.
 *
 *   decision.c records what a node reports, and lets a standby join. decision_promote.c plans a
 *   promotion, and decision_explain.c has the reasons.
 *
 * INVARIANTS (tests/database/model)
 *   A server that is made writable has every acknowledged write, unless `despite_loss`.
 *   Of two promotions that start from the same record, only one succeeds.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_DECISION_H
#define HOTWARM_AGENTS_DATABASE_RULES_DECISION_H

#include "agents/database/rules/health.h"
#include "agents/database/rules/provenance.h"
#include "agents/database/rules/record.h"

enum { DECISION_WHY_BYTES = 512 };

enum verdict {
    VERDICT_GO = 1,  /* write `next`, then promote or follow */
    VERDICT_FETCH,   /* first fetch up to `until` from `node` */
    VERDICT_REBUILD, /* first take a whole copy from `node` */
    VERDICT_WAIT     /* see `why` */
};

struct decision {
    enum verdict verdict;
    uint64_t term; /* of the record on which it was made */
    char node[RECORD_NAME_BYTES];
    struct position until; /* none, except for a promotion */
    struct record next;
    char why[DECISION_WHY_BYTES];
    struct health_reason reason;
};

struct decision_policy {
    const char *resource; /* for the commands that a reason names */
    unsigned acks;        /* standbys that a write should wait for */
    bool strict;          /* sync_strict */
    unsigned expected;    /* nodes that may hold data */
    bool despite_loss;    /* on_possible_loss=promote */
    bool sends_backlog;   /* as in driver.h */
    /* Lists of nodes (node_list.h). leaving: Pacemaker is about to stop these standbys. */
    const char *nofailover, *nosync, *leaving;
    const char *delayed; /* also in nofailover; unless strict, in nosync */
    bool keeps_delay;    /* that parameter may be wrong, so no delay ends */
    /*
     * For messages: the names of the expected nodes that have no entry in the
     * record. "": not known.
     */
    char unreported[DECISION_WHY_BYTES / 2];
    /* One of them whose own server may still take writes, or NULL. */
    const char *not_taken_over;
    /*
     * For each of the record's nodes. silent: it cannot send its writes to
     * another node. forgot: its log no longer has them, so it can send only a
     * whole copy.
     */
    bool silent[RECORD_NODES], forgot[RECORD_NODES];
    /* absent: its server is not running. current: it has kept running since it last had the
     * newest writes. */
    bool absent[RECORD_NODES], current[RECORD_NODES];
    bool answers[RECORD_NODES]; /* its server answers, however far behind */
};

/* Removes the node's request for a copy, with its donor and its ticket. */
void decision_stop_copying(struct record_node *node);

/* Records the position and the flags of an isolated server. */
void decision_report(struct record *record, const char *self,
                     const struct provenance_data *data);

/*
 * In a term that is ending: records what a standby has received
 * (`stop_receiving` of driver.h). False, and nothing is recorded, if `received`
 * may lack writes that the standby has acknowledged.
 */
bool decision_report_backlog(struct record *record, const char *self,
                             const struct position *received);

/*
 * Whether a successor can get the writes up to `received` without waiting until
 * the standby that holds them has applied them.
 */
bool decision_is_backlog_available(const struct record *record,
                                   const struct position *received,
                                   const struct decision_policy *policy);

/*
 * Whether the server's data contradict the record: they are foreign or stray
 * and the record does not say so, or the record calls them foreign and they no
 * longer are. decision_report would correct that.
 */
bool decision_is_surprised(const struct record *record, const char *self,
                           const struct provenance_data *data);

/* For the primary: records its position if other nodes need it, to find that they lack an import,
 * or that a copy from an earlier term belongs to this one. True if *record has changed. */
bool decision_note(struct record *record, const struct position *position);

/* For the primary: each node of record_is_in_doubt stays diverged only if `position` lacks one of its
 * writes. `position` must have been read after the record. */
bool decision_has_doubts(const struct record *record);
void decision_end_doubts(struct record *record,
                         const struct position *position);

/* For the primary of an `unlogged` record, whose log is whole from `position` on: the history begins
 * there, and all other nodes need a copy. */
void decision_rebase(struct record *record, const struct position *position);

/*
 * Writes the commands with which the administrator keeps or replaces a node's
 * foreign data.
 */
void decision_explain_foreign(const struct record_node *node,
                              const struct decision_policy *policy,
                              char why[DECISION_WHY_BYTES]);

/* The command that lets a node of `nofailover` be promoted. */
void decision_explain_nofailover(const char *node,
                                 const struct decision_policy *policy,
                                 char why[DECISION_WHY_BYTES]);

/*
 * Decides whether `self` may be promoted. Unless its position is final, the
 * verdict is to wait. If only the administrator can end a wait, `why` names the
 * command.
 */
void decision_promote(const struct record *record, const char *self,
                      const struct decision_policy *policy,
                      struct decision *decision);

/* For a standby. VERDICT_GO: it may follow `node`. VERDICT_WAIT without a reason: there is
 * no primary to follow. `to_relay` compares `position` with the relay's; without one, it is POSITION_BEHIND. */
void decision_join(const struct record *record, const char *self,
                   const struct position *position,
                   enum position_relation to_relay, struct decision *decision);

#endif
