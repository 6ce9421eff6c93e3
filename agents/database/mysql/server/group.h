/* group: reads the record, for the few steps of the driver that depend on it. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_GROUP_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_GROUP_H

#include "agents/database/driver.h"

/* False if the replica group does not answer within two seconds. Sets no reason. */
bool mysql_group_read(const struct database *database, struct record *record);

/* Whether a standby that could acknowledge reports that a server has no connection left for its
 * replication or its copy. */
bool mysql_group_has_crowded_out(const struct database *database);

/* Whether the local replica knows that none runs on that node. */
bool mysql_group_misses(const struct database *database, const char *node);

#endif
