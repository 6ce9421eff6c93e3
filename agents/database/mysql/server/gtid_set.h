/* gtid_set: converts MySQL's GTID sets to positions.
 *
 * WHAT
 *   A GTID is UUID:NUMBER or UUID:TAG:NUMBER, and the author is the UUID with its tag. A server
 *   gets a new UUID at each start (start.c), so no two histories share a GTID. The position
 *   describes the whole set (agents/database/rules/position.h).
 *
 *   The agent adds marks to the set. They are no writes, and travel with every copy. Their UUIDs
 *   have the version digit f, so older agents skip them too:
 *
 *      3e11fa47-71ca-11e1-9e33-c80aa9429562:1-1048    a server's writes
 *      3e11fa47-71ca-f1e1-9e33-c80aa9429562:3:5       it was promoted in terms 3 and 5
 *      686f7477-6172-f000-DIGEST:2                    the set that the first primary began with
 *      686f7477-6172-f001-ID:1-2                      an import (import.h)
 *
 *   The UUID that was promoted last is the newest author.
 *
 * INVARIANTS (tests/unit/agents/database/mysql/server/test_position.c)
 *   A position has the parts by which an older agent describes the same set, as far as they fit.
 *   Of two sets that no primary has written to, one includes the other only if that is so.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_GTID_SET_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_GTID_SET_H

#include "agents/database/rules/position.h"

enum { MYSQL_GTID_SET_MARK_BYTES = 64, MYSQL_GTID_SET_BYTES = 1 << 22 };

/* Parses a set as the server prints it. False: it is malformed. */
bool mysql_gtid_set_position(const char *set, struct position *position);

/* How many GTIDs it has, without the marks. */
uint64_t mysql_gtid_set_writes(const char *set);

/* The highest number of that UUID without a tag, and how many GTIDs with a tag it has. */
uint64_t mysql_gtid_set_highest(const char *set, const char *uuid);
uint64_t mysql_gtid_set_tagged(const char *set, const char *uuid);

/* Whether `part`, a part of `set`, has writes of a server that was never promoted; whether it has
 * those or term marks, as a dump of another cluster does. */
bool mysql_gtid_set_has_unpromoted(const char *part, const char *set);
bool mysql_gtid_set_is_foreign(const char *part, const char *set);

/* A digest of those writes and marks. */
uint64_t mysql_gtid_set_foreign_digest(const char *set);

/* The GTID that marks the term `term` of `uuid`. */
void mysql_gtid_set_term_mark(const char *uuid, uint64_t term,
                              char gtid[MYSQL_GTID_SET_MARK_BYTES]);

/* The GTID that marks the import `number` on the server `uuid`. */
void mysql_gtid_set_import_mark(const char *uuid, uint64_t number,
                                char gtid[MYSQL_GTID_SET_MARK_BYTES]);

/* The GTID by which later sets show that they include this one's writes from before the first
 * promotion, however much is added. False: there are none, or they are marked already. */
bool mysql_gtid_set_origin_mark(const char *set,
                                char gtid[MYSQL_GTID_SET_MARK_BYTES]);

#endif
