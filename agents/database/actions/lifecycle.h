/* lifecycle: what each OCF action of database.h does with the server, once it has the turn (turn.h).
 *
 * WHAT
 *   lifecycle_monitor.c has the monitor, and lifecycle.c the other actions.
 *
 * NOT HERE
 *   What several actions do with a standby: standby.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_LIFECYCLE_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_LIFECYCLE_H

#include "lib/ocf.h"

/* Each returns an enum ocf_exit. */
int lifecycle_start(struct ocf *ocf);
int lifecycle_stop(struct ocf *ocf);
int lifecycle_monitor(struct ocf *ocf);
int lifecycle_promote(struct ocf *ocf);
int lifecycle_demote(struct ocf *ocf);
int lifecycle_notify(struct ocf *ocf);

/* Whether the notification is that one, as "pre" and "promote". `when` may be NULL. */
bool lifecycle_is_notice(const char *when, const char *what);

#endif
