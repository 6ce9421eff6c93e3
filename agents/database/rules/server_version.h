/* server_version: which of two servers is the newer one, and whether one can be upgraded to the other. Pure.
 *
 * WHAT
 *   A version is a text such as "MariaDB 10.11.6", "MySQL 8.4.2", "Redis 7.0.15" or "Valkey 9.0.3".
 *   Its *series* is the product with the first two numbers. The releases of a series have the same
 *   formats, and a server may be unable to follow one of a newer series.
 *
 *   Any other text, such as "", is an unknown version. PostgreSQL reports none, because its nodes
 *   change their major version together.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_server_version.c)
 *   An unknown version is neither older nor newer than another.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_SERVER_VERSION_H
#define HOTWARM_AGENTS_DATABASE_RULES_SERVER_VERSION_H

#include <stdbool.h>

enum { SERVER_VERSION_BYTES = 32 };

/* `number` may go on after the digits and dots, as in "10.11.6-MariaDB-log". */
void server_version_print(const char *product, const char *number,
                          char version[SERVER_VERSION_BYTES]);

/* By their series: negative if `a` is older than `b`, and positive if it is newer. */
int server_version_compare(const char *a, const char *b);

/* Why a server of version `to` cannot continue the data of `from`, or cannot follow it. The text is
 * a clause without a full stop. NULL: it can, or a version is unknown. */
const char *server_version_obstacle(const char *from, const char *to);

#endif
