/* advice: the one command that makes a database take writes again, and what it may lose.
 *
 * WHAT
 *   For a database that does not serve, the first ADVICE_ rule (rules.def) that matches sets
 *   `rule`, `advice` and `command` of its tree (group.h). What blocks all other ways comes
 *   first. A promoted member that is read-only gets the same command.
 *
 * INVARIANTS (tests/tool/databases, tests/cluster/broken)
 *   A database that does not serve always has all three. The advice never promises that nothing
 *   is lost: only the promotion finds that out.
 */
#ifndef HOTWARM_FACTS_ADVICE_H
#define HOTWARM_FACTS_ADVICE_H

#include "tools/facts/group.h"

/* After diagnose_group. */
void advice_add(const struct group *group);

/* Both take the advice of `tree`, if it has any. */
void advice_extend(json_t *finding, const json_t *tree);
void advice_print(const json_t *tree);

#endif
