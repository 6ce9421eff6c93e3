/* upkeep: what the agent corrects and notes on a running server. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_UPKEEP_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_UPKEEP_H

#include "agents/database/mysql/session.h"

/* On a connected session: restores settings and accounts, marks imports, handles a RESET MASTER,
 * and retries a transaction after a transient error. Fills in `status`, and returns as a driver. */
int mysql_upkeep(struct mysql_session *session, struct driver_status *status);

#endif
