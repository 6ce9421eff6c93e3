/* demotion: how Pacemaker's demote action closes a primary.
 *
 * WHAT
 *   In a planned move, the node that Pacemaker has chosen first applies its backlog. Then poolers
 *   are paused (pooler.h), and clients finish their work (dismissal.h). With failover=fast, that
 *   node opens while this demotion is still ending. A server that cannot be made read-only is ended (halt.h).
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_DEMOTION_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_DEMOTION_H

#include "agents/database/node/action.h"

/* The node that Pacemaker is about to promote; "" if there is none. */
void demotion_find_successor(char node[NODES_NAME_BYTES]);

/* Whether this transition neither demotes nor promotes a node. */
bool demotion_spares_primary(void);

/* In the notification before a demotion or a stop. Aborts a transition that does either to this node only
 * because Pacemaker has lost its score, or that of its replica (forgotten_role.h). */
void demotion_avert_stop(const struct ocf *ocf, const char *self);

/* In the notification before a demotion, or before a stop that spares the primary. Pacemaker plans
 * a needless restart if it has forgotten that this node's replica is promoted (forgotten_role.h),
 * or for an entry of probe_history.h. This returns when such a transition has been aborted. */
void demotion_avert_restart(const struct ocf *ocf, const char *self);

/* Before a demotion. The node that is to be promoted waits for its backlog, for which
 * clients would otherwise wait. That ends when the primary's node is lost. It also notes whether
 * the primary is about to stop (leaving.h). */
void demotion_prepare(struct ocf *ocf, const char *self);

/* At the beginning of a demotion or a stop: if the server was serving, notes why that ends (incident.h). */
void demotion_explain(const struct ocf *ocf, const struct program_seen *program,
                      bool stops);

/* `runs`: the server's process exists. `limit_ms`: how long to wait for a busy server.
 * FAILOVER_BUSY: it may still take writes. */
enum failover_result demotion_close(struct action *action, bool runs,
                                    uint64_t limit_ms);

#endif
