/* slot_copies: copies of the primary's replication slots, with which a standby is promoted.
 *
 * WHAT
 *   A copy is the slot's state file, with the snapshot and the mapping files that decoding
 *   needs to resume there. `hotwarm-postgresql slots` installs copies in a stopped server.
 *
 *   In a switchover they are fetched from the old primary. For a failover, the primary stores
 *   them in its catalog, as the setting hotwarm.slots of the replication role in template0, which
 *   no session applies and no dump contains. They reach the standbys in the WAL, so a standby
 *   never has a copy that is ahead of its data. Three things make a stored copy usable:
 *
 *      anchor   a duplicate of the oldest logical slot, on the primary. It keeps the catalog rows
 *               that the stored copies need, until newer copies are in the WAL.
 *      keeper   a physical slot on each standby. It keeps the WAL that they need. Older WAL than
 *               a new keeper can hold is fetched from the primary, into a directory of its own.
 *      gap      WAL without transactions, with which the new timeline begins. A logical consumer
 *               may have received WAL that no standby has. It resumes at that position, and
 *               would skip whatever the new primary committed before it.
 *
 * INVARIANTS (tests/ocf/run-pgsql-slots)
 *   A stored logical copy is never older than the anchor.
 *   Stored copies count only on the timeline that they were made on.
 *   Copies that are no longer updated stop retaining WAL.
 *   A slot that is lost, and a consumer that is seen to resume beyond the gap, are logged.
 *
 * NOT HERE
 *   When copies are installed, and dropped again: slots.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOT_COPIES_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_SLOT_COPIES_H

#include "agents/database/pgsql/session.h"

/* On a primary: brings the stored copies up to date, and checks where consumers have resumed.
 * Failures are logged. */
void pgsql_slot_copies_store(struct pgsql_session *session);

/* On a standby of `node`: keeps the WAL that the stored copies need, and no more. With NULL it
 * fetches none. Failures are logged. */
void pgsql_slot_copies_keep_wal(struct pgsql_session *session,
                                const char *node);

/* Prepares the slots of the isolated `node` for installation. Returns 1 if there are some, 0 if
 * not, and -1 after a failure, which is logged. */
int pgsql_slot_copies_fetch(struct pgsql_session *session, const char *node);

/* The same for the stored copies of slots that this standby lacks, and prepares their gap.
 * Unless `refusal` is "", it reports them as lost for that reason, which has no quotes. */
int pgsql_slot_copies_extract(struct pgsql_session *session,
                              const char *refusal);

/* Installs the prepared copies in the stopped server. False if none could be. */
bool pgsql_slot_copies_install(const struct pgsql_session *session);

#endif
