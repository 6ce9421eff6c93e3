/* handback: what Redis needs in order to run without the agent.
 *
 * WHAT
 *   The role and the account are appended to redis.conf; the account to the aclfile if there is one.
 *   A server without an append-only file saves its data first, even if it never does otherwise.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_HANDBACK_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_HANDBACK_H

#include "agents/database/handback/handback_driver.h"

extern const struct handback_driver redis_handback;

#endif
