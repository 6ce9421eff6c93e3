/* position: converts MariaDB's GTIDs to positions, and back.
 *
 * WHAT
 *   A GTID is DOMAIN-SERVER-NUMBER. A primary's server_id is derived from its term, so no two
 *   histories share a GTID. The author in a position is "DOMAIN-SERVER".
 *
 *   With several domains there is no newest write. The position then begins with the newest write
 *   of each domain, and describes the whole set (agents/database/rules/position.h).
 *
 * INVARIANTS (tests/unit/agents/database/mysql/server/test_position.c)
 *   With one domain, a position is the one that an older agent reports.
 *
 * NOT HERE
 *   MySQL's GTIDs: gtid_set.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_POSITION_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_POSITION_H

#include "agents/database/rules/position.h"

enum {
    MYSQL_GTID_DOMAINS = 12,
    MYSQL_GTID_BYTES = 512 /* a GTID of each domain */
};

/* Bases of MariaDB's server_id, to which Corosync's node id is added: for the empty write of
 * adoption.h, and for a read-only server. Earlier versions used the first for both, and also
 * for connections that were opened before a promotion. */
#define MYSQL_GTID_ORIGIN_ID 1000000000u
#define MYSQL_GTID_STANDBY_ID 2000000000u

/* The author of an empty write in a binary log that once left out databases. */
#define MYSQL_GTID_UNLOGGED_ID 999999937u

/* Corosync may derive a node id from an address. That would leave these ranges. A second site's
 * ids begin in the middle of each (site.h). */
#define MYSQL_GTID_NODE(id, second)                                            \
    (((id) % 1000000000u + ((second) ? 500000000u : 0)) % 1000000000u)

/* A primary's server_id is this plus its term. Earlier versions used the term alone, but servers
 * outside the agent's control write under such small ids too. */
#define MYSQL_GTID_TERM_ID 3000000000u

/* Earlier versions gave larger ids to standbys with such a node id. */
#define MYSQL_GTID_TERMS 1000000u
bool mysql_position_is_term_id(uint64_t server_id);

/* The author's server_id. */
uint64_t mysql_position_server_id(const struct position_part *part);

/* The newest write in the domain of `author`; NULL if there is none. */
const struct position_part *mysql_position_head(const struct position *position,
                                                const char *author);

/* Whether its author is a read-only server. */
bool mysql_position_is_by_standby(const struct position_part *part);

/* A domain's newest write that was made on a read-only server, or NULL; whether there is one. */
const struct position_part *mysql_position_stray(
    const struct position *position);
bool mysql_position_is_stray(const struct position *position);

/* Parses gtid_binlog_pos (the newest writes) and gtid_binlog_state (the last write of each
 * server). False if they are malformed, or have more than MYSQL_GTID_DOMAINS. */
bool mysql_position_parse(const char *newest, const char *all,
                          struct position *position);

/* Adds the writes of `other`. False as for mysql_position_parse. */
bool mysql_position_merge(struct position *position,
                          const struct position *other);

/* The writes that two values of gtid_binlog_state have in common. Those know more authors than a position.
 * Every database has the same authors, so those whose last numbers show them to be another database's do not
 * count. False as for mysql_position_parse. */
bool mysql_position_share(const char *own, const char *theirs,
                          struct position *shared);

/* Of two positions in one server's history: whether the first is not beyond the second. Unlike
 * position_has, this also knows of authors that `later` has forgotten. */
bool mysql_position_precedes(const struct position *position,
                             const struct position *later);

/* The GTID of each domain's newest write, or "". */
void mysql_position_newest(const struct position *position,
                           char gtid[MYSQL_GTID_BYTES]);

/* The sum of their numbers. */
uint64_t mysql_position_writes(const struct position *position);

/* A value for gtid_binlog_state, with the newest writes last. */
void mysql_position_state(const struct position *position,
                          char text[POSITION_TEXT_BYTES]);

/* Appends one part, as position_extend does. Its author is formatted as by printf. */
void mysql_position_add(struct position *position, uint64_t last,
                        const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* FNV-1a, which begins with MYSQL_POSITION_HASH. Digests are stored, so it cannot change. */
#define MYSQL_POSITION_HASH 0xcbf29ce484222325
uint64_t mysql_position_hash(uint64_t hash, const char *text, size_t len);

#endif
