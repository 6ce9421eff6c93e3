/* refusal: finds in the output of a server why it did not start. No I/O.
 *
 * INVARIANTS (tests/ocf/run-redis-settings)
 *   The message names the setting, or the number of its line. It has no other word of that
 *   line, nor a first word that the server does not know: either may be a password.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_REFUSAL_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_REFUSAL_H

#include <stdbool.h>
#include <stddef.h>

/* `output` is its standard error and its log. False: the cause is not among the known ones. */
bool redis_refusal_explain(const char *output, char *why, size_t size);

#endif
