/* site: which of two sites may take writes.
 *
 * WHAT
 *   Each site has a record of its own. They share nothing but reports, which may be late, lost or
 *   repeated. These are pure functions from one record to the next, as in decision.h.
 *
 *      a move      ACTIVE -> CLOSING -> OFFERED ------------------------> STANDBY
 *                                          | report                  ^ report
 *                  STANDBY ----------------+-> TAKING -> ACTIVE -----'
 *
 *   Each offer has the next number, `move`. A standby site takes only an offer above its own
 *   number. So it gives up an offer by storing that number: when it is recalled, or if the site
 *   cannot take it. Only then does the other site open again.
 *
 *   A promotion without an offer begins a higher `epoch`. A site that hears of one is DEPOSED. Epochs
 *   follow the clock, so that of two promotions that know nothing of each other, the later one counts.
 *
 *   A site acts only on reports of its `pair`. A new standby site takes the place of the former one,
 *   which gets it back by a promotion.
 *
 *      a trial     STANDBY -> TRYING -> TRIAL -> STANDBY
 *                                          '---> KEEPING -> ACTIVE
 *
 *   A trial has the rules of an active site, but keeps its epoch. The other site hears of a standby site that does
 *   not follow, and gives up each offer. When the trial is discarded, every node with one of its writes has diverged.
 *   When it is promoted, its writes count as acknowledged, so KEEPING has the rules of an active site too.
 *
 *   A new record that finds data may have replaced that of a standby site. So it begins as UNSURE.
 *
 *   At a standby site, the record's primary is the relay: it is read-only, and follows SITE_NODE. A
 *   member is a node whose data the relay continues. In all other roles the rules of decision.h
 *   hold, but only an ACTIVE site or a trial makes its primary writable.
 *
 * STATES
 *   enum site_role in record.h; docs/develop/states.md has the transitions.
 *
 * INVARIANTS (tests/database/sites.c)
 *   In one epoch, at most one site takes writes outside a trial, and it has every write acknowledged in that epoch.
 *   The two sites never use the same name for a term, or the same epoch for a promotion.
 *
 * NOT HERE
 *   The steps of a node: flow/failover_site.c and failover_relay.c.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_SITE_H
#define HOTWARM_AGENTS_DATABASE_RULES_SITE_H

#include "agents/database/rules/record.h"

/* In place of a node: the other site's primary. No node can have this name. */
#define SITE_NODE "the other site"

enum {
    SITE_WHY_BYTES = 512,
    SITE_DEFECTS_BYTES = 200,
    SITE_REPORT_BYTES = 4096
};

/* Of a relay. Each is -1 if it is not known. */
struct site_lag {
    int64_t bytes, ms;
    int64_t commit_ms; /* since 1970: the newest commit that it has applied */
};

/* What a site says of itself. As text, it has a line "NAME VALUE" for each field. */
struct site_report {
    enum site_role role;
    uint64_t pair, side, epoch, move;
    uint64_t term, name;          /* the record's, and its site_term_name */
    char node[RECORD_NAME_BYTES]; /* the promoted one */
    /*
     * A position that the primary has had in this term. In an offer, it has
     * every acknowledged write.
     */
    struct position position;
    /* Of a primary: a position that the other site has reported, and that is not of its history.
     * Of a relay: that of a node which is ahead of it, so that the primary judges that too. */
    struct position lacks;
    bool sound; /* it takes writes, or follows the other site; else `why` */
    char why[SITE_WHY_BYTES];
    /* The codes of that node's defects from PRECONDITION_UNREADY up, each followed by a blank. */
    char defects[SITE_DEFECTS_BYTES];
    struct site_lag lag;
    uint64_t
        at_ms; /* since 1970: when it was stored, by the storing site's clock */
    uint64_t
        lasts_ms; /* after that, the monitor that should renew it is overdue */
};

/* For how long a report counts, with that interval of the promoted node's monitor. */
uint64_t site_report_lasts_ms(uint64_t monitor_ms);

/* False: it is no report, and *report is an empty one. Unknown lines are skipped. */
bool site_report_parse(const char *text, struct site_report *report);
void site_report_print(const struct site_report *report,
                       char text[SITE_REPORT_BYTES]);

/* Brings a stored report up to date with the record, and drops what no longer holds. */
void site_report_update(struct site_report *report,
                        const struct record *record);

/* STANDBY, TAKING or TRYING. */
bool site_is_standby(const struct record *record);

/* TAKING, and without an offer. */
bool site_is_forced(const struct record *record);

/* TRYING or TRIAL. */
bool site_is_trial(enum site_role role);

/* TAKING, TRYING or KEEPING: site_take ends these. */
bool site_is_opening(enum site_role role);

/* The role in reports and in the status, where KEEPING is TAKING. */
enum site_role site_reported_role(const struct record *record);

/* Whether data from that term, or an earlier one, have writes of a discarded trial. */
bool site_has_trial_writes(const struct record *record, uint64_t term,
                           const struct position *position);

/* NONE, ACTIVE or TRIAL. */
bool site_may_open(const struct record *record);

/* The number under which this term's primary writes. Without a second site, it is the term. */
uint64_t site_term_name(const struct record *record);

/* Why the primary is closed, and what to type; "" if the role is no reason. */
void site_explain(const struct record *record, const char *resource,
                  char why[SITE_WHY_BYTES]);

/* --- the administrator --- */

enum site_order {
    SITE_ORDER_MOVE,
    SITE_ORDER_CANCEL,
    SITE_ORDER_PROMOTE,
    SITE_ORDER_OPEN,
    SITE_ORDER_FOLLOW,
    SITE_ORDER_TRIAL,
    SITE_ORDER_DISCARD
};

enum site_answer {
    SITE_DONE = 0, /* *record has changed */
    SITE_ALREADY,  /* it is under way, or complete */
    SITE_REFUSED   /* not in this role */
};

/* `until` is for SITE_ORDER_PROMOTE, and may be NULL: a standby site does not open with less. */
enum site_answer site_order(struct record *record, enum site_order order,
                            const struct position *until, uint64_t now_ms);

/* --- the agents --- */

/* Makes a record without a term that of a new standby site. */
void site_found(struct record *record, uint64_t now_ms);

/* `fresh`: the report answers a question that was sent after the record was read. A record without a
 * site gets format 2 by this, so all nodes must be able to read that. True: *record has changed. */
bool site_hear(struct record *record, const struct site_report *other,
               bool fresh);

/* Of an ACTIVE site that has been down, or of a record without a term that finds data. */
void site_doubt(struct record *record);

/* Of a CLOSING site whose primary has closed at `position`. */
void site_offer(struct record *record, const struct position *position);

/* Of a TAKING site that is not forced: gives up the offer. */
void site_decline(struct record *record);

/* Whether `node` has reported data of the site's history that `own` lacks. Either may be NULL. */
bool site_has_more(const struct record *record, const struct record_node *node,
                   const struct record_node *own);

/* Begins a term with the relay `self`, which has reported its position. */
void site_begin_relay(struct record *record, const char *self);

/* Of an opening site, whose promoted node is isolated at `position`: begins the term in which that takes writes.
 * Members stay, unless they are `gone`; `acks` is 0. False: it lacks writes, and *record is as before. */
bool site_take(struct record *record, const struct position *position,
               const bool gone[RECORD_NODES]);

#endif
