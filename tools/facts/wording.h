/* wording: recognizes hotwarm's own sentences where no code comes with them.
 *
 * WHAT
 *   A report of an earlier release has no reason code (agents/database/rules/health.h), and neither
 *   has Pacemaker's exit reason. What today's agents still send in that way is a constant of
 *   agents/database/rules/phrases.h. The other patterns are released sentences, and do not change
 *   with a message. A new reason gets a code.
 *
 * INVARIANTS (tests/unit/tools/facts/test_wording.c)
 *   The released sentences are recognized. That test also has the released value of each constant
 *   that a writer shares with a reader elsewhere, such as LAST_ERROR_PREFIX.
 *
 * NOT HERE
 *   The servers' own errors: remedy.h.
 */
#ifndef HOTWARM_FACTS_WORDING_H
#define HOTWARM_FACTS_WORDING_H

#include "agents/database/rules/health.h"

/* The code for the `why` of a report that has none, or for an exit reason. */
struct health_reason wording_reason(const char *why);

/* The length of `why` without the cause of a copy's last failure. Only to avoid printing that twice. */
size_t wording_before_last_failure(const char *why);

/* Whether a replica is refused because of its data. */
bool wording_asks_for_reset(const char *why);

/* Whether that error reply says that the daemon is too old to know the request. */
bool wording_is_unknown_request(const char *error);

/* Whether an older alert agent has recorded with that text that Pacemaker cancelled a monitor. */
bool wording_is_cancelled_action(const char *text);

#endif
