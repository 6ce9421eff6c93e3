/* position: the replication position of one node, in a form that fits every server.
 *
 * WHAT
 *   A history is written by one server after the other, each of which numbers its writes
 *   upwards. A position has the last number of each of these authors, the newest first:
 *
 *      0-2:1048,0-1:977      server 2 continued after write 977 of server 1
 *
 *   Each driver defines its authors: MariaDB's domain and server id, MySQL's server UUID,
 *   PostgreSQL's timeline, Redis' replication id.
 *
 *   A position includes another one if it includes that one's newest write, because no
 *   server appends to a history without having all of it.
 *
 * WHOLE SETS
 *   GTIDs break that rule: a server can get writes of any author, in any order. Their driver
 *   adds parts that are no authors, and two such positions are compared part by part:
 *
 *      *DIGEST:2025     the summary: a digest of the set, and how many writes it has. The
 *                       authors describe the set exactly
 *      ~DIGEST:2025     the same, but the set has gaps, or more authors than fit
 *      &DIGEST:2025     a summary that only a position with a summary can include. With the
 *                       others, one without is an older agent's, and the newest write decides
 *      set-DIGEST:2     it includes the set with that digest. In the first place, it stands for
 *                       a set that has no newest write
 *      set-source:1     its server had this set, and was no replica, when the cluster took it over
 *      +ID:4            an import: data that no log has, so that only a whole copy carries
 *                       them. They are numbered upwards, and the newest comes first. An odd
 *                       number: it has begun, and the data are still being loaded
 *
 *   Older agents keep these parts, and take them for old authors.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_position.c)
 *   What position_print writes, position_parse reads, to the same position.
 *   If there are too many authors, the oldest are forgotten. Two histories may then wrongly
 *   count as diverged, but never the other way round.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_POSITION_H
#define HOTWARM_AGENTS_DATABASE_RULES_POSITION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    POSITION_AUTHORS = 16,
    /*
     * A whole set with this many parts may have forgotten authors. The other
     * two places are room for position_add.
     */
    POSITION_FULL = POSITION_AUTHORS - 2,
    POSITION_AUTHOR_BYTES = 48,
    POSITION_TEXT_BYTES = POSITION_AUTHORS * (POSITION_AUTHOR_BYTES + 21)
};

/* How the parts of a whole set begin. */
#define POSITION_EXACT "*"
#define POSITION_INEXACT "~"
#define POSITION_STRICT "&"
#define POSITION_SUBSET "set-"
#define POSITION_SOURCE POSITION_SUBSET "source"
#define POSITION_IMPORT "+"

/* All zeros: no write at all. */
struct position {
    size_t count;
    struct position_part {
        char author[POSITION_AUTHOR_BYTES]; /* without ',', ':' and blanks */
        uint64_t last;
    } parts[POSITION_AUTHORS];
};

enum position_relation {
    POSITION_SAME = 0,
    POSITION_BEHIND, /* the other one has all of this one, and more */
    POSITION_AHEAD,
    POSITION_DIVERGED /* each has something that the other one lacks */
};

/* Adds `author` as the newest one. False if the name is invalid. */
bool position_add(struct position *position, const char *author, uint64_t last);

/* Adds the authors that only `older` has, as the oldest. */
void position_extend(struct position *position, const struct position *older);

/* The author's last write in it; 0: none. */
uint64_t position_last(const struct position *position, const char *author);

bool position_has(const struct position *position,
                  const struct position *other);

/* Whether it has a summary. */
bool position_is_whole(const struct position *position);

/* How long its history is: the summary's writes, or else the newest author's number. */
uint64_t position_length(const struct position *position);

/* The newest import; NULL if there is none. */
const struct position_part *position_import(const struct position *position);

/* Whether the newest import has begun, and not ended. */
bool position_is_importing(const struct position *position);

/*
 * Whether `position` has the newest import of `other`. Of all that position_has
 * requires, this is what replication cannot bring.
 */
bool position_has_imports(const struct position *position,
                          const struct position *other);

enum position_relation position_compare(const struct position *position,
                                        const struct position *other);

/*
 * Whether they are the same, or one is ahead because it has a newer write. If a
 * whole set is larger for any other reason, it may be that of a standby to
 * which somebody has written.
 */
bool position_is_one_history(const struct position *a,
                             const struct position *b);

/* Whether `position` is that of a former primary, and `other` is the same, or that of a replica that lags. */
bool position_is_source_of(const struct position *position,
                           const struct position *other);

/* "-" is no write at all. False: malformed, and *position is not changed. */
bool position_parse(const char *text, struct position *position);
void position_print(const struct position *position,
                    char text[POSITION_TEXT_BYTES]);

/* The part of that author; NULL if there is none. */
const struct position_part *position_find(const struct position *position,
                                          const char *author);

#endif
