/* pulse: `greet`, `needs_greeting` and `list_disks` of struct database_kind. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_PULSE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_PULSE_H

#include "agents/database/driver.h"

bool redis_pulse_greet(const struct ocf *ocf, uint64_t until_ms);
bool redis_pulse_needs_greeting(const struct ocf *ocf);
uid_t redis_pulse_list_disks(const struct ocf *ocf, struct argv *directories);

#endif
