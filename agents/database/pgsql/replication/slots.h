/* slots: replication slots move with the primary, where that cannot make a consumer skip WAL.
 *
 * WHAT
 *   A consumer resumes at the last position that it has received. If the new primary lacks
 *   that WAL and commits other transactions there, the consumer skips them. A slot survives
 *   in one of three ways:
 *
 *      switchover   The old primary has stopped, and the new one has exactly its WAL. It copies
 *                   the files of all slots, and restarts to load them.
 *      synchronized PostgreSQL 17 and later, with sync_replication_slots. Each standby streams
 *                   through a slot of its own, and the server copies the failover slots.
 *                   synchronized_standby_slots holds back what a commit would still wait for.
 *      stored       Any other slot in a failover: slot_copies.h.
 *
 * INVARIANTS (tests/ocf/run-pgsql-slots)
 *   A slot is never created at a later position than its consumer has confirmed.
 *   A former primary drops its slots when it follows another node. A promotion restarts to remove
 *   those that remain. If that has failed before, it reports them instead.
 *   A primary never drops slots as stale.
 *   A slot that does not survive is reported: slot_list.h.
 *   A standby keeps the slots that were created on it. A switchover replaces a logical one that
 *   is behind the old primary's of the same name.
 *   A statement about slots that fails is logged, and fails no action.
 *   A promotion gives up the stored slots if it lacks the time for them, or has failed with them.
 *   A standby uses its own primary_slot_name for as long as its source has that slot.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOTS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOTS_H

#include "agents/database/driver.h"
#include "agents/database/pgsql/session.h"

/* Notes that the slots which this node had as a primary are out of date. Call it before
 * pgsql_start_mark_standby. False with a reason. */
bool pgsql_slots_mark_stale(const struct pgsql_session *session);

/* Tells the replica group of the slots that were created, dropped or invalidated here:
 * slot_list.h. */
void pgsql_slots_list(struct pgsql_session *session);

/* Drops stale slots on a standby. */
void pgsql_slots_drop_stale(struct pgsql_session *session);

/* For a standby of `node`: drops stale slots, keeps the WAL for stored copies, and corrects
 * primary_slot_name. */
void pgsql_slots_follow(struct pgsql_session *session, const char *node);

/* Copies the slots of the previous primary, if it has any, and restarts the server with them.
 * Slots that cannot be copied are logged. Returns as pgsql_session_await. */
int pgsql_slots_take_over(struct pgsql_session *session, const char *node);

/* Whether it has tried to, and the server has followed no node since. */
bool pgsql_slots_are_taken(const struct pgsql_session *session);

/* Whether this action has used up the time that the stored slots need, so that the next one should
 * promote. True at most once for a promotion. */
bool pgsql_slots_defer_promotion(struct pgsql_session *session);

enum pgsql_slots_need {
    PGSQL_SLOTS_NOTHING,
    PGSQL_SLOTS_RESTART, /* to remove stale slots */
    PGSQL_SLOTS_COPIES   /* a restart that also installs stored copies */
};

/* What the promotion of this standby has to do for its slots. `restarts`: it needs a restart
 * anyway. The connection may be lost afterwards. */
enum pgsql_slots_need pgsql_slots_prepare(struct pgsql_session *session,
                                          bool restarts);

/* Does that in the stopped server, and returns as pgsql_start_as_primary, which it calls. */
int pgsql_slots_start_as_primary(const struct pgsql_session *session,
                                 enum pgsql_slots_need need);

/* After a promotion: the slots here are this primary's own. */
void pgsql_slots_mark_own(const struct pgsql_session *session);

/* With set_sync: maintains the standbys' slots, synchronized_standby_slots and the stored
 * copies. */
void pgsql_slots_set_sync(struct pgsql_session *session,
                          const struct driver_sync *members);

#endif
