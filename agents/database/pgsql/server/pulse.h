/* pulse: `greet` and `list_disks` of struct database_kind. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PULSE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PULSE_H

#include "agents/database/driver.h"

bool pgsql_pulse_greet(const struct ocf *ocf, uint64_t until_ms);
uid_t pgsql_pulse_list_disks(const struct ocf *ocf, struct argv *directories);

#endif
