/* slot_list: which replication slots the database should have, and which ones it has lost.
 *
 * WHAT
 *   The replica group has two hashes, so that both outlast any node and any failover:
 *
 *      hotwarm:slots:RESOURCE        each slot that a primary has had, and the name of that node
 *      hotwarm:lost-slots:RESOURCE   each lost slot, and the reason
 *
 *   A slot leaves the first only when the server that had it reports that it was dropped. So a
 *   slot that a later primary lacks is lost, whatever has removed it. Only `hotwarm acknowledge`
 *   removes an entry from the second.
 *
 *   To tell a dropped slot from one that it never had, each node has a file with the slots that
 *   it saw last. A line is a mark and a name:
 *
 *      +   a primary's, and in the first hash     =   created on a standby
 *      -   a standby of the cluster uses it       !   invalidated, and reported as lost
 *
 *   A promotion only logs what it loses and notes that in a file, so that it waits for nobody. A node
 *   that follows another one discards its note: that primary may have the slots.
 *
 * INVARIANTS (tests/ocf/run-pgsql-lost-slots)
 *   The file changes after the group, so a change that fails is repeated.
 *   A slot that the agent drops, or that a copy removes, never counts as dropped on purpose.
 *   The agent's own slots are in no list.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOT_LIST_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOT_LIST_H

#include "agents/database/pgsql/session.h"

/* Conditions on pg_replication_slots: a node's slot, any of the agent's, and any other that lasts. */
#define PGSQL_SLOT_OF_NODE "slot_name ~ '^hotwarm_.*_n[0-9a-f]{8}$'"
#define PGSQL_SLOT_OF_AGENT                                                    \
    "slot_name ~ '^hotwarm_(.*_n[0-9a-f]{8}|anchor_[0-9]+|keeper)$'"
#define PGSQL_SLOT_OF_USER "NOT temporary AND NOT " PGSQL_SLOT_OF_AGENT

enum pgsql_slot_list_role {
    PGSQL_SLOT_LIST_PRIMARY,
    PGSQL_SLOT_LIST_FORMER, /* a standby that still has its slots of a primary */
    PGSQL_SLOT_LIST_OUTDATED, /* the same, but the agent may have dropped some */
    PGSQL_SLOT_LIST_STANDBY
};

/* Reports what has changed on the connected server. Needs the group only if something has.
 * Failures are logged. */
void pgsql_slot_list_update(struct pgsql_session *session,
                            enum pgsql_slot_list_role role);

/* The same for the record's primary, which also reports the slots of the note, and all others that
 * it lacks, as lost. */
void pgsql_slot_list_report_lost(struct pgsql_session *session);

/* The note is a stored file, which an earlier release may have written, so these must not change. */
#define PGSQL_SLOT_LIST_UNNAMED "those that "
#define PGSQL_SLOT_LIST_COPIES "their copies"

/* For a promotion. `slots` has the form "NAME... (REASON)", once or more. In place of names it may have
 * words that begin with PGSQL_SLOT_LIST_UNNAMED, or any words if REASON begins with PGSQL_SLOT_LIST_COPIES. */
void pgsql_slot_list_note_lost(const struct pgsql_session *session,
                               const char *slots);

#endif
