/* gtid_ranges: which transactions an archive, a backup or a server has.
 *
 * WHAT
 *   The text is the server's own. MySQL's is a set. A GTID of MariaDB stands for all transactions of its
 *   domain up to that one, as gtid_strict_mode guarantees.
 *
 *   Unlike a position (agents/database/rules/position.h), this never forgets an author.
 *
 * INVARIANTS (tests/tool/binlog)
 *   The server accepts what gtid_ranges_print writes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_GTID_RANGES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_GTID_RANGES_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum { GTID_AUTHOR_BYTES = 72 };

struct gtid_range {
    char author[GTID_AUTHOR_BYTES]; /* DOMAIN-SERVER, UUID or UUID:TAG */
    bool mariadb;
    uint64_t first, last;
};

/* All zeros: no transaction. The caller frees `list`. */
struct gtid_ranges {
    struct gtid_range *list;
    size_t count;
};

/* Adds to `ranges`, and changes `text`. False: it is malformed. */
bool gtid_ranges_parse(char *text, struct gtid_ranges *ranges);
void gtid_ranges_print(const struct gtid_ranges *ranges, FILE *file);

/* Adds a transaction that follows those of `ranges`. */
void gtid_ranges_add(struct gtid_ranges *ranges, const struct gtid_range *gtid);

/* Whether it has these transactions, by the same author. For MariaDB, that needs a gtid_binlog_state. */
bool gtid_ranges_has(const struct gtid_ranges *ranges,
                     const struct gtid_range *range);
bool gtid_ranges_has_all(const struct gtid_ranges *ranges,
                         const struct gtid_ranges *other);

/* The same if both are known to be of one history. A later author of MariaDB's domain then counts too. */
bool gtid_ranges_covers(const struct gtid_ranges *ranges,
                        const struct gtid_range *range);

#endif
