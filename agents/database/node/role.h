/* role: whether this node is the primary, as everybody else is told.
 *
 * WHAT
 *   Pacemaker's view (program.h), the record and the server are the inputs, and failover_has_role
 *   derives the role from them. Only this module publishes it: to followers (followers.h), load
 *   balancers (agent_port, http_check.h), role_command.h, poolers (pooler.h), the replica group as
 *   health and events, and Pacemaker as a promotion score. tests/unit/modules checks that.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_ROLE_H
#define HOTWARM_AGENTS_DATABASE_NODE_ROLE_H

#include "agents/database/node/action.h"

/* What clients wait for, and what is therefore told before the action ends. */
enum role_event {
    ROLE_RELOADED, /* the parameters: an agent_port that was removed closes */
    ROLE_CLOSING,  /* balancers send no more clients */
    /* The same, and role_command is told, although the node keeps its role. */
    ROLE_SITE_CLOSING,
    ROLE_STOPPED, /* the server has ended */
    ROLE_LOST,    /* the followers leave, and this waits for them */
    ROLE_RESERVED, /* the node has the role, but its followers wait for ROLE_WRITABLE */
    ROLE_TAKEN, /* the followers come */
    ROLE_WRITABLE,
    /* Both ROLE_TAKEN and ROLE_WRITABLE, and balancers send clients. */
    ROLE_CONFIRMED
};

/* False, with a reason: a follower has not left. */
bool role_tell(const struct ocf *ocf, enum role_event event);

/* Tells balancers that another node's lease has ended. */
void role_tell_vacancy(const struct ocf *ocf, const char *primary);

/* Whether the followers were last told that this node has the role. */
bool role_is_held(const struct ocf *ocf);

/* At the end of an action or step. `promoted` is Pacemaker's view. Returns `result`. Afterwards
 * failover.out.why has the explanation for people, and `degraded` of the action is set. */
enum failover_result role_publish(struct action *action,
                                  enum failover_result result, bool promoted);

/* The part of role_publish that a demotion needs: the health and the score. */
enum failover_result role_publish_health(struct action *action,
                                         enum failover_result result,
                                         bool primary);

/* For a step that publishes nothing: logs which rows have acted, unless they are those of the last published
 * result. The functions that publish do so themselves. */
void role_log_rows(const struct action *action);

/* Sets the score while the replica group is unavailable. */
void role_publish_unknown(const struct action *action);

/* For the pulse: withholds the score while its fault lasts, or restores that of the last action. */
void role_withhold(const struct ocf *ocf, bool withholds);

/* Removes the node's health and details, if the group answers at once. */
void role_withdraw(struct action *action);

/* After role_publish: writes the health and the score again, with the action's new defects. */
void role_publish_defects(struct action *action, bool primary);

#endif
