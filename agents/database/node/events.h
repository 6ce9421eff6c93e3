/* events: a database's history, for hotwarm history, the metrics and the page.
 *
 * WHAT
 *   Only the tool reads it, and no decision of an agent depends on it. The list
 *   hotwarm:events:RESOURCE has the last EVENTS_KEPT lines of lib/event.h: started, demoted,
 *   promoted, failover, and failed for the dead server of a primary that was already replaced.
 *   It also has the incidents. `host` is the node that wrote the line.
 *
 *   hotwarm:heard:RESOURCE tells when the last primary was known to take writes. Its demotion
 *   and the next promotion add to that, and the next primary makes a failover of it, which is
 *   dated by its beginning. Fields in ms count from there, by the clocks of both nodes:
 *
 *      cause        planned, server-failed, silent, node-lost
 *      stall        with silent: server, disk or link (STALL_KEY). Its beginning is the date
 *      lease        1: a standby won the lease. Without a stall, the date is its release, or last renewal
 *      old, seq     the last primary; the new term
 *      left_ms      its failure was noticed; of a lost node, only by the lease or the alert agent
 *      fenced_ms    only with the alert agent
 *      demoted_ms   it was read-only or dead
 *      asked_ms     Pacemaker began to promote this node, unless that went ahead
 *      gap_ms       this node took writes
 *
 * INVARIANTS (tests/ocf/run-details)
 *   A failure leaves something out, and changes no exit code. After it, the action waits for no
 *   further event.
 *   If an older agent ran the last primary, there is no failover line.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_EVENTS_H
#define HOTWARM_AGENTS_DATABASE_NODE_EVENTS_H

#include "agents/database/node/action.h"

enum { EVENTS_KEPT = 1000 };

/* Each events_note_… is called before role_publish_health, while failover.now_ms is the action's beginning. */

void events_note_start(struct action *action);

/* Before a standby claims the lease. By the end of its promotion, the primary may have reported its
 * position, and a server that `stalls` may have been killed. Writes nothing. */
void events_note_claim(struct action *action, const char *primary, bool stalls);

/* After the steps of the action promote. */
void events_note_promotion(struct action *action);

/* With the result of a promotion, or of the promoted node's monitor. */
void events_note_primary(struct action *action, enum failover_result result);

/* In demote and stop, on any node. `result` is that of the demotion; FAILOVER_FAILED for a server
 * that had ended, FAILOVER_BUSY for one that hung. */
void events_note_demotion(struct action *action, enum failover_result result);

/* Stores the incidents that wait (runtime/incident.h), unless the group has failed in this action. */
void events_store_incidents(struct action *action);

#endif
