/* failover_parts: what the files that implement failover.h share. Nobody else includes it.
 *
 * WHAT
 *   Each file calls only those above it:
 *
 *      failover.c               going through rows.def; the record, the server, demotion and health
 *      failover_copy.c          whole copies
 *      failover_site_report.c   the reports that two sites exchange
 *      failover_relay.c         how a standby site's relay follows the other site
 *      failover_site.c          the promoted node's next step in each role of its site, such as a move
 *      failover_lease.c         when the record relies on the lease
 *      failover_promote.c       promotion
 *      failover_serve.c         a writable primary's members
 *      failover_join.c          a node that does not follow the primary, until it joins the term
 *      failover_monitor.c       the monitors
 *      failover_fast.c          going ahead of Pacemaker, and being confirmed
 *
 *   What only the three files about a second site share is in failover_site_parts.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FLOW_FAILOVER_PARTS_H
#define HOTWARM_AGENTS_DATABASE_FLOW_FAILOVER_PARTS_H

#include "agents/database/flow/failover.h"
#include "agents/database/rules/state.h"

/* --- the table of rows.def --- */

/* What the rows of one section know. The caller sets the first three, and rows fill in the rest. */
struct situation {
    struct failover *failover;
    bool promoted;               /* in a step: as in failover_step */
    const struct record *before; /* likewise */
    bool
        claimed; /* the step has tried to claim the lease, or to cancel a claim */
    struct record record;
    struct driver_status status;
    unsigned delay_s;          /* that this standby should have */
    struct decision *decision; /* of decision_join */
};

enum failover_row_kind {
    /* Its action ends the work, and the log names the row. */
    FAILOVER_ROW_DECIDES,
    /* The following rows go on, unless its action fails. The log names the row only if it has written the record. */
    FAILOVER_ROW_PREPARES,
    /* Its action does nothing, or leaves the work to another section. The log does not name the row. */
    FAILOVER_ROW_DEFERS
};

struct failover_row {
    enum failover_row_kind kind;
    const char *name;
    bool (*applies)(struct situation *now);
    enum failover_result (*act)(struct situation *now);
};

#define ROW(kind, name, condition, action, node, next)                         \
    {FAILOVER_ROW_##kind, name, condition, action},
#define ALWAYS NULL

/* --- failover.c --- */

/* Acts on the rows that apply, until one of them ends the work. */
enum failover_result failover_walk(const struct failover_row *row,
                                   struct situation *now);

/* An action that sets `record`. */
enum failover_result failover_row_read(struct situation *now);

/* These return what struct record_store returns. */
int failover_write_record(struct failover *failover, enum state_event event,
                          const struct record *old,
                          const struct record *record);

/* Also updates `absent` and `current` of the policy. */
int failover_read_view(struct failover *failover, struct fitness_view *view);

/* EAGAIN counts as done: if another node wrote first, the next monitor tries again. */
enum failover_result failover_write_result(int rc);
enum failover_result failover_driver_result(struct failover *failover, int rc);

/* For work that only prepares the next step: FAILOVER_DONE becomes FAILOVER_AGAIN. */
enum failover_result failover_again(enum failover_result result);

/* Sets `why`. */
void failover_explain(struct failover *failover, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* FAILOVER_WAITS, with the decision's reason. */
enum failover_result failover_wait_for(struct failover *failover,
                                       const struct decision *decision);

int failover_monitor_server(struct failover *failover,
                            struct driver_status *status);
struct provenance_data failover_data_of(const struct driver_status *status);

/* Applies the record's members to the server; during a change, the next members. The next
 * monitor admits a standby that joins meanwhile. */
int failover_set_sync(struct failover *failover, const struct record *record);

/* Makes the server writable in the record's term, which must be its own. */
enum failover_result failover_open_server(struct failover *failover,
                                          const struct record *record);

/* The members that are online, and that a commit may wait for. */
unsigned failover_count_awaited(struct failover *failover,
                                const struct record *record);

/* The delay that this node should have; 0: none. */
unsigned failover_delay_s(const struct failover *failover,
                          const struct record *record);

/* Whether the record has this node as delayed, and nothing there ends that. */
bool failover_stays_delayed(const struct failover *failover,
                            const struct record *record);

/* Whether the relay's copy waits until its standbys have reported. */
bool failover_relay_copies(const struct record *record);

/* Isolates the server, ends its delay, and records its position. `copied`: the data were just copied from
 * another node, which counts only while the record has this node's ticket. */
enum failover_result failover_report(struct failover *failover, bool ending,
                                     bool copied);

enum failover_successor failover_successor(const struct failover *failover,
                                           const struct record *record);

/* Whether this is the primary, and still writable, while a standby claims its lease. Its filter
 * silences it, so it can keep its role until that is decided. */
bool failover_may_cancel(const struct failover *failover,
                         const struct record *record);

/* --- failover_copy.c --- */

/* Begins or continues a copy from the decision's node. FAILOVER_DONE: it is complete, or the decision is out
 * of date; decide again. */
enum failover_result failover_copy_receive(struct failover *failover,
                                           const struct decision *decision);

/* Begins such a copy, unless another node is taking one. `trouble` is the server's. */
enum failover_result failover_copy_in_turn(struct failover *failover,
                                           const struct decision *decision,
                                           const char *trouble);

/* A primary that has returned with fewer writes refuses its standbys too. */
bool failover_copy_can_send(const struct record *record, const char *name);

/* Each ticket is served once. If the copy fails, the receiver makes a new ticket. */
enum failover_result failover_copy_send(struct failover *failover,
                                        const struct record *record);

/* --- failover_relay.c --- */

/* For decision_join: how this server, at `own`, compares with the relay. */
enum position_relation failover_site_to_relay(const struct failover *failover,
                                              const struct record *record,
                                              const struct position *own);

/* --- failover_site.c --- */

/* Whether the record's primary, which is this node, may take writes without further steps. */
bool failover_site_admits(const struct failover *failover,
                          const struct record *record);

/* Otherwise these are the steps, as far as they can be taken now. At a standby site, it also makes a
 * node that has reported the relay. */
enum failover_result failover_site_lead(struct failover *failover);

/* --- failover_lease.c --- */

/* Whether that node follows the primary, and may be promoted. */
bool failover_is_candidate(const struct failover *failover,
                           const struct record *record,
                           const struct record_node *node);

/* Whether this standby could succeed the primary, or take the place of a successor. */
bool failover_may_succeed(const struct failover *failover,
                          const struct record *record,
                          const struct failover_lease *lease);

/* Whether this node has closed for a planned move, and its successor has not begun a term. */
bool failover_has_handed_over(const struct failover *failover,
                              const struct record *record);

/* The filter is in place before the record relies on it, and until it no longer does. */
enum failover_result failover_lease_settle(struct failover *failover,
                                           const struct failover_lease *lease);

/* In a successor's step. The first asks for the filter. If that comes in time, the second lets the term
 * of *next begin under the lease. */
void failover_lease_prepare(const struct failover *failover,
                            const struct record *record);
void failover_lease_begin(const struct failover *failover, struct record *next);

/* Within a standby's step, before work that may wait for a silent primary. */
void failover_lease_watch(const struct failover *failover,
                          const struct record *record);

/* --- failover_promote.c --- */

/* Whether the record's primary is another node, and may still serve clients. Then `contested` and
 * `why` are set. */
bool failover_is_contested(struct failover *failover);

/* The rest of failover_promote, after this node has reported. */
enum failover_result failover_promote_reported(struct failover *failover);

/* failover_open_server, if its site allows that. */
enum failover_result failover_promote_server(struct failover *failover,
                                             const struct record *record);

/* --- failover_serve.c --- */

/* Records that the node has data, in case it returns empty after a crash. True if *record
 * has changed. */
bool failover_note_first_write(struct record *record, const char *self,
                               const struct driver_status *status);

/* For the record's primary, which is writable. */
enum failover_result failover_keep_serving(struct failover *failover,
                                           struct record *record,
                                           const struct driver_status *status);

/* --- failover_join.c --- */

/* NULL: the record lacks this node. */
const struct record_node *failover_own_entry(const struct situation *now);

/* Whether a node has asked `self` for a copy. */
bool failover_is_donor(const struct record *record, const char *self);

/* Whether a server that does not replicate has lost writes in a crash. Empty or unverified data do not count: the
 * node had them when it joined, so the record knows of that loss. */
bool failover_has_dropped_writes(const struct driver_status *status);

/* Makes the server follow the record's primary. `resumes`: as `follow_successor` of driver.h requires. */
enum failover_result failover_start_following(struct failover *failover,
                                              const struct record *record,
                                              bool resumes);

/* A condition and an action that the rows of a standby use too. */
bool failover_has_not_reported(struct situation *now);
enum failover_result failover_row_report(struct situation *now);

/* Goes through the section "Not following" of rows.def. Needs `record` and `status`. */
enum failover_result failover_join(struct situation *now);

#endif
