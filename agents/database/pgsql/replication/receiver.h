/* receiver: whether a standby receives and replays WAL, and if not, why.
 *
 * WHAT
 *   PostgreSQL reports the errors of its WAL receiver only in the server log. So the agent
 *   sends the same commands to the source, and reports the answer.
 *
 * INVARIANTS (tests/ocf/run-pgsql-rules)
 *   For a standby with a source, `trouble` is empty only while it streams and replays.
 *   A restore_command that hangs does not keep it from a source that has its WAL (tests/ocf/run-pgsql-backup).
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_RECEIVER_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPLICATION_RECEIVER_H

#include "agents/database/driver.h"
#include "agents/database/pgsql/session.h"

/* Adds source, refused, stopped and trouble to `status`, which must have the position.
 * Returns 0, or as pgsql_session_query_failed. */
int pgsql_receiver_status(struct pgsql_session *session,
                          struct driver_status *status);

/* Whether `source` has the same hotwarm.origin as this node (position.h). UNKNOWN and OTHER
 * set `trouble`. */
enum pgsql_receiver_origin {
    PGSQL_RECEIVER_UNKNOWN = 0,
    PGSQL_RECEIVER_SAME,
    PGSQL_RECEIVER_OTHER
};
enum pgsql_receiver_origin pgsql_receiver_origin(
    const struct pgsql_session *session, const char *source,
    char trouble[DRIVER_TROUBLE_BYTES]);

/* `is_behind` of driver.h. `context` is a struct pgsql_session. */
int pgsql_receiver_is_behind(void *context, const char *node,
                             const struct position *own,
                             const struct position *theirs);

/* Where a standby is in relation to the fork at which `source` has left its timeline. */
enum pgsql_receiver_fork {
    /* The source does not answer or is yet to be promoted, or its history file has not arrived. */
    PGSQL_RECEIVER_FORK_UNKNOWN = 0,
    PGSQL_RECEIVER_NO_FORK, /* the source is on no later timeline */
    PGSQL_RECEIVER_BEFORE_FORK,
    PGSQL_RECEIVER_PAST_FORK
};
enum pgsql_receiver_fork pgsql_receiver_find_fork(
    const struct pgsql_session *session, const char *source,
    const struct position *replayed);

/* A conflict: the source has another history file for one of the standby's timelines, or none. */
enum pgsql_receiver_admission {
    PGSQL_RECEIVER_NO_CONFLICT,
    PGSQL_RECEIVER_REPLAYED_CONFLICT,
    PGSQL_RECEIVER_LATER_CONFLICT /* in one that it has only received */
};

/* If `source` is the other site, and has a new primary: lets the WAL receiver through to that, unless their
 * timelines differ (site.h). `replayed` may be NULL after a demotion, or if the standby is unready.
 * A source that cannot be asked is left to the next call. */
enum pgsql_receiver_admission pgsql_receiver_admit(
    const struct pgsql_session *session, const char *source,
    const struct position *replayed);

/* Whether `source` refuses to stream from this position, with that slot or "". Given the size of a
 * `segment`, it requests WAL from the start of one, like the WAL receiver. `trouble` gets the source's
 * error, or the connection's. With `of_primary`, the refusal of a server in recovery does not count. */
bool pgsql_receiver_is_refused(const struct pgsql_session *session,
                               const char *source, bool of_primary,
                               const char *slot,
                               const struct position *position,
                               uint64_t segment,
                               char trouble[DRIVER_TROUBLE_BYTES]);

/* Whether the standby's next record reaches beyond its segment, and the primary `source` has left
 * the timeline before that record. PostgreSQL then asks the new timeline for the rest of the record,
 * also after a restart, and panics once that segment exists. */
bool pgsql_receiver_is_abandoned(const struct pgsql_session *session,
                                 const char *source,
                                 const struct position *replayed);

#endif
