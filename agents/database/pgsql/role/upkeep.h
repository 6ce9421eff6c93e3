/* upkeep: what the agent corrects on a running server, whenever it is asked for its status.
 *
 * WHAT
 *   It brings hotwarm.hba, the standby's settings, the replication password and the slots up to
 *   date, frees space on a full disk, and starts to complete the archive.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_UPKEEP_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_ROLE_UPKEEP_H

#include "agents/database/driver.h"

/*
 * The work of driver.monitor: connects, and does that upkeep around
 * pgsql_status_read.
 */
int pgsql_upkeep_and_report(void *context, struct driver_status *status);

#endif
