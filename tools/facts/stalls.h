/* stalls: a database's nodes with a hung server, a stalled disk or a lost link.
 *
 * WHAT
 *   Such a node says so in STALL_KEY, while its last health report may still be good. Its member
 *   in the tree of group.h gets `stall` (server, disk or link) and `stall_ms`, and is not sound.
 *   A database with such a primary does not serve.
 *
 * INVARIANTS (tests/tool/databases)
 *   The member's rule names the stall, whatever else it reports. That of a primary says whether a
 *   standby will take over, or why not.
 */
#ifndef HOTWARM_FACTS_STALLS_H
#define HOTWARM_FACTS_STALLS_H

#include "tools/facts/reports.h"

/* After the members were judged by their health. `reply` comes from reports_ask. */
void stalls_take(struct group *group, const redisReply *reply);

#endif
