/* view: who leads, and whom this replica votes for.
 *
 * WHAT
 *   A view is an epoch with its leader. Promises (P) only rise, and are
 *   durable before anybody is told.
 *
 *        .---------.  majority of HELLOs, first in rank   .-----------.
 *   ---> | WAITING | -----------------------------------> | CANDIDATE |
 *        '---------'  <------ no majority in time ------- '-----------'
 *          |  ^   ^ \ VIEW accepted                             | READY of
 *          |  |   |  `------------> .-------. (from any role)   | a majority
 *          |  |   '-- no entry ---- | VOTED |                   v
 *   APPEND |  |       in time       '-------'              .--------.
 *          v  | leader's run left,      | APPEND           | LEADER |
 *     .----------. replaced, or silent  |                  '--------'
 *     | FOLLOWER | <--------------------'
 *     '----------'     an APPEND of a higher epoch makes anyone a follower
 *
 *   The steps are Raft's (Ongaro and Ousterhout, "In search of an
 *   understandable consensus algorithm", section 5.2 and 5.4), with HELLO in
 *   the place of a pre-vote.
 *
 *   An election ends on disks of any latency. Its deadline runs from the moment when the
 *   replica's own promise is stored: leader_timeout, doubled with each failed attempt,
 *   plus the time that this promise took. After the deadline a candidate says HELLO
 *   again, but still counts votes until it promises or follows something else.
 *
 *   Of two candidates for one epoch, one withdraws and votes for the other in that epoch,
 *   and so do those that had voted for it. It repeats that vote whenever it gets one, as
 *   messages may overtake each other. If the votes are split all the same, the other
 *   asks for the next epoch after the time of one promise, before its deadline.
 *
 *   Through CPG a leader is silent only after leader_timeout: before, the ring may be
 *   busy with itself. Where its last message took a lane, silence_ns is enough: if that
 *   lane is cut, the next ones come through CPG. A leader that was given up so and
 *   is heard again was only slow: each such false alarm doubles that time, at most twice
 *   and up to leader_timeout, and counts for VIEW_EASE_S. A longer pause does not count, nor
 *   does a follower's own: leader_timeout is Corosync's token, which clients must not wait for.
 *
 * INVARIANTS
 *   In one epoch, at most one candidate that may still lead it has this replica's vote:
 *   READY is said for an epoch above P, or when the run that had the vote has withdrawn,
 *   which is final. The candidate's log is not behind ours, and P is durable (law
 *   minority, one-leader, stale-leader).
 *   A leader is found within a multiple of the disks' latency (law election).
 *   Without Corosync's quorum flag neither VIEW nor READY is said.
 */
#ifndef HOTWARM_CORE_VIEW_H
#define HOTWARM_CORE_VIEW_H

#include "daemon/core/state.h"

enum { VIEW_EASE_S = 600 };

/* No leader is known: BLANK without a group, else WAITING. */
void view_wait(struct core *core, const char *why);

/* Asks for the lead of `epoch`, which is above P. */
void view_campaign(struct core *core, uint64_t epoch);

/* An APPEND of an epoch at or above P: its sender is followed. */
void view_on_append(struct core *core, const struct message *message,
                    struct core_member from, bool by_lane);

void view_on_hello(struct core *core, const struct message *message,
                   struct peer *peer);
void view_on_view(struct core *core, const struct message *message,
                  struct peer *peer);
void view_on_ready(struct core *core, const struct message *message,
                   struct peer *peer);
void view_on_handover(struct core *core, const struct message *message);

/* A VIEW or READY that may have been lost on its lane is said again. */
void view_on_rerouted(struct core *core);

/* Any message of this group, also one of a past view. */
void view_on_heard(struct core *core, const struct message *message);

/* A membership has come: is the leader still there? */
void view_on_members(struct core *core);

/* The timer: given only when no delivery is waiting, so silence is silence. */
void view_on_tick(struct core *core);

void view_settle(struct core *core);

/* With a leader: whether anything keeps writes from being committed, and what. */
void view_explain(struct core *core);

uint64_t view_deadline(const struct core *core);

#endif
