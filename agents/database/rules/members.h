/* members: the set of synchronous standbys, and how it changes safely.
 *
 * WHAT
 *   Pure functions from one record to the next, as in decision.h.
 *
 *   To wait for fewer standbys, the record changes first and then the server
 *   (members_weaken). To wait for more, or for other ones, the server changes first:
 *
 *      members_change    records the primary's position after the server has changed
 *      members_confirm   each next member confirms that it has reached this position
 *      members_settle    when enough of them have, the change takes effect in the record
 *
 *   Adding one member needs neither: a promotion must consider it, but does not rely on it
 *   (decision_join).
 *
 *   `gone` marks the record's nodes that are offline or unfit. Functions that return a bool
 *   tell whether *record has changed.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_decision.c, tests/database/model)
 *   The record never counts on more acknowledgements than the server waits for.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_MEMBERS_H
#define HOTWARM_AGENTS_DATABASE_RULES_MEMBERS_H

#include "agents/database/rules/decision.h"

/* The donor of a whole copy for `self`: a standby, to spare the primary; `otherwise` if
 * there is none. */
const char *members_donor(const struct record *record, const char *self,
                          const bool gone[RECORD_NODES], const char *otherwise);

/* Whether a commit may be made to wait for this standby. */
bool members_is_awaited(const struct decision_policy *policy, const char *node);

/* How many acknowledgements `successor` has to keep in a planned move: as many as now, unless the
 * primary is leaving, and too few other members run. */
unsigned members_after_move(const struct record *record,
                            const struct decision_policy *policy,
                            const char *successor);

/* The result must be written before the server waits for only `acks`. */
bool members_weaken(struct record *record, unsigned acks);

/* How many acknowledgements the server must wait for before members_change; 0: no change is
 * needed. */
unsigned members_wanted(const struct record *record,
                        const struct decision_policy *policy,
                        const bool gone[RECORD_NODES]);

/* The server now waits for `acks`, and accepts none from nodes that are gone. `position`
 * was read from it after that. */
void members_change(struct record *record, unsigned acks,
                    const bool gone[RECORD_NODES],
                    const struct position *position);
bool members_settle(struct record *record);
void members_cancel(struct record *record);

/*
 * Changes *joined, the result of decision_join for `record`, so that `self`
 * follows with a delay. False: `self` must not follow yet. It is still a
 * member, and may be the only standby that has an acknowledged write, until a
 * change of the members has left it out.
 */
bool members_delay(const struct record *record, const char *self,
                   unsigned delay_s, struct record *joined);

/*
 * For a standby at `position`: confirms that it has reached the position of the
 * change in progress.
 */
bool members_confirm(struct record *record, const char *self,
                     const struct position *position);

/*
 * For the member `self`, which follows: records its position once that has
 * reached the term's base, if a later report could otherwise look like foreign
 * data. That is so if the position has forgotten the authors of the recorded
 * one. It is also so with a second site, where a member stays through any
 * number of moves without a report.
 */
bool members_note(struct record *record, const char *self,
                  const struct position *position);

#endif
