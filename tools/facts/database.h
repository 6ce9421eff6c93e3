/* database: what a database's record and its nodes' health reports add to Pacemaker's view.
 *
 * WHAT
 *   Both are read at one moment from the database's replica group (agents/database/rules/record.h,
 *   health.h). These keys are added to the tree of group.h:
 *
 *      record_read      false: the group cannot be read, and `serving` comes from Pacemaker
 *      term             the record's: how many promotions there were
 *      redundant        it takes writes, and enough standbys are sound; missing: not known,
 *                       or it does not serve
 *      sound_standbys, wanted_standbys
 *      warning          for people: which redundancy it lacks, or why that is not known
 *      fast             only with failover=fast, while it serves and the record can be read:
 *                       the primary has its lease, and a sound standby would take it
 *      fast_warning     for people: why `fast` is false
 *      members[].health the state in the node's report, where Pacemaker runs the resource
 *      members[].failed_copies   while it copies: how many have failed since it last replicated
 *      members[].nofailover, .nosync   true if that parameter names the node
 *      members[].delay_s   of a delayed standby, which has both marks
 *      members[].synchronous   of a standby: it replicates, and commits may wait for it
 *
 *   A promoted server serves only if the record names it, and its report does not deny it. A
 *   standby is sound only if it streams in the record's term, has a promotion score, and,
 *   with synchronous replication, the record counts it. A node without a report is not sound.
 *   A mark excuses the score or the count. The database is then redundant if enough standbys
 *   lack nosync, and one lacks nofailover.
 *   Where Pacemaker runs the resource, a member gets its rule (diagnose.h) from database_member.h, or here:
 *
 *      no-report, busy, foreign, copying, copy-fails, not-replicating, not-ready,
 *      writes-wait, lease-lapsed, nofailover, defect
 *
 *   Positions, lag and settings: reports.h. Hangs, stalled disks and lost links: stalls.h.
 *   The marks: database_marks.h. Who serves ahead of Pacemaker, and the lease: database_primary.h.
 *   Preconditions: defects.h. The agent decides whether a standby's defect makes it unready.
 *   A second site: sites.h. At a standby site, no commit waits, and there is no lease.
 *
 * INVARIANTS (tests/tool/databases, tests/cluster/database-health)
 *   What is not known is never sound or redundant.
 */
#ifndef HOTWARM_FACTS_DATABASE_H
#define HOTWARM_FACTS_DATABASE_H

#include "tools/facts/group.h"

void database_amend(struct group *group, const char *run_dir);

/* Of the sound standbys other than `without`, which may be NULL: those that count for redundancy,
 * and those that may be promoted. */
struct database_standbys {
    size_t counted, promotable;
};
struct database_standbys database_count_standbys(const struct group *group,
                                                 const json_t *without);

/* The member that has been chosen to take writes, by the record or by Pacemaker; or NULL. */
const json_t *database_candidate(const struct group *group);
const json_t *database_primary_or_candidate(const struct group *group);

/* Whether it counts as serving, although no agent can confirm that. False for other resources. */
bool database_is_unconfirmed(const struct group *group);

/* How many members Pacemaker runs of which no health report is known. */
size_t database_unreported(const json_t *tree);

#endif
