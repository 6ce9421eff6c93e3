/* position: turns PostgreSQL's timeline history into a struct position.
 *
 * WHAT
 *   A promotion starts a timeline with the next free number. That number does not identify a
 *   history: two standbys that are promoted without knowing of each other choose the same
 *   one. So the author of a part of a position is
 *
 *      ORIGIN-TIMELINE-BIRTH       9f3c…-3-t7
 *
 *   ORIGIN    a random number that a data directory gets before its first start in the
 *             cluster, and that its copies inherit (paths.h). The system identifier would not
 *             do: two clones that were written to separately have the same one
 *   BIRTH     "t" and the term of the promotion that started the timeline; or its switch
 *             point, if the agent did not start it
 *
 *   The term is a comment in PostgreSQL's history file. Before a promotion, the agent appends
 *   it to the file of the current timeline. PostgreSQL copies that file into the one of the
 *   new timeline, which all standbys receive:
 *
 *      # hotwarm 7 from 3000148
 *      2   0/3000148   no recovery target specified
 *
 * ADOPTION
 *   A standby from before the cluster gets the system identifier as its origin. A primary
 *   gets a random one, so two primaries always differ, and the file hotwarm.before:
 *
 *      SYSTEM-IDENTIFIER TIMELINE LSN
 *
 *   Its position names the history up to there under both origins, and so includes those of
 *   its standbys. That is only a claim. Before such a standby replicates, it compares its
 *   last WAL segment with the source's. It takes the source's origin if they are the same,
 *   and a random one if they differ, or if one of them no longer has that segment.
 *
 * INVARIANTS (tests/unit/agents/database/pgsql/server/test_position.c)
 *   A comment is ignored if no promotion followed it, or if the next timeline forks before
 *   the comment's LSN, as after a point-in-time recovery.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_POSITION_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_POSITION_H

#include "agents/database/rules/position.h"

enum { PGSQL_POSITION_ORIGIN_BYTES = 17, PGSQL_POSITION_COMMENT_BYTES = 64 };

/* `text` is the history file of `timeline` ("" for timeline 1), and `lsn` the position on
 * it. False if the file is malformed. */
bool pgsql_position_parse(const char *origin, unsigned timeline, uint64_t lsn,
                          const char *text, struct position *position);

/* Whether a server of the same origin has all of `position`, however many timelines ago. The other arguments
 * are that server's, as above. */
bool pgsql_position_is_in_history(const struct position *position,
                                  unsigned timeline, uint64_t lsn,
                                  const char *text);

/* Adds the parts for `before`, the text of hotwarm.before. Ignores any other text. */
void pgsql_position_add_before(struct position *position, const char *before);

/* Finds where `old` diverges from the history of `now`; false if it does not. `timeline` is
 * the latest one of `old`, or 0 if `now` does not have that timeline. */
struct pgsql_position_fork {
    unsigned timeline;
    uint64_t lsn;
};
bool pgsql_position_fork(const struct position *old, const struct position *now,
                         struct pgsql_position_fork *fork);

/* The latest timeline and the LSN on it, as PostgreSQL's programs take them. */
struct pgsql_position_text {
    char timeline[16], lsn[24];
};
void pgsql_position_end(const struct position *position,
                        struct pgsql_position_text *end);

/* Whether the agent started the timeline of this part. Part 0 is the latest. */
bool pgsql_position_is_promotion(const struct position *position, size_t part);

/* Makes the comment for the promotion of a server that has replayed up to `lsn`. */
void pgsql_position_comment(uint64_t term, uint64_t lsn,
                            char line[PGSQL_POSITION_COMMENT_BYTES]);

#endif
