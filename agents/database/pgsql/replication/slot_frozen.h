/* slot_frozen: synchronized slots (PostgreSQL 17 and later) that the server no longer updates.
 *
 * WHAT
 *   Synchronization needs its settings, a primary_slot_name, and a source that is a primary. Without
 *   them such a slot keeps all WAL, and holds back VACUUM on the primary. A standby refuses to drop
 *   it, so the agent notes the names, and removes them while the server is stopped.
 *
 *   A promotion relies on the monitor's note, because fetching WAL from another standby clears
 *   primary_slot_name also where the slots are current.
 *
 * INVARIANTS (tests/ocf/run-pgsql-frozen-slots)
 *   A standby that commits wait for is restarted for them only when it gets a source anyway.
 *   A promotion replaces, removes or reports them.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOT_FROZEN_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOT_FROZEN_H

#include "agents/database/pgsql/session.h"
#include "agents/database/report/inspection.h"

/* SQL: the slot's name is a line of that file of paths.h. */
#define PGSQL_SLOT_LISTED(file)                                                \
    "coalesce(slot_name::text = ANY "                                          \
    "(string_to_array(pg_read_file('" PGSQL_FILE(                              \
        file) "', 0, 1000000, true), chr(10))), false)"

#define PGSQL_SLOT_SYNC_IS_ON                                                  \
    "current_setting('sync_replication_slots', true) = 'on' AND "              \
    "current_setting('hot_standby_feedback') = 'on'"

/* SQL: the slot s is synchronized, and a promotion can rely on it. */
#define PGSQL_SLOT_CURRENT                                                     \
    "to_jsonb(s) @> '{\"synced\": true, \"failover\": true, "                  \
    "\"invalidation_reason\": null}' AND " PGSQL_SLOT_SYNC_IS_ON               \
    " AND NOT " PGSQL_SLOT_LISTED("slots.frozen")

/* Replaces the note with the standby's synchronized slots that meet the SQL condition. Returns
 * whether there are any. After a failure there is no note. */
bool pgsql_slot_frozen_note(struct pgsql_session *session,
                            const char *condition);

/* In the monitor of a standby that has a source. True: it should follow that again. */
bool pgsql_slot_frozen_review(struct pgsql_session *session);

/* Reports a standby's note. */
void pgsql_slot_frozen_inspect(const struct pgsql_session *session,
                               struct inspection *inspection);

/* Removes the slots that this action has noted from the stopped server. False with a reason. */
bool pgsql_slot_frozen_remove(const struct pgsql_paths *paths);

/* Reduces a monitor's note to the slots that still exist. Returns whether there are any. */
bool pgsql_slot_frozen_confirm(struct pgsql_session *session);

#endif
