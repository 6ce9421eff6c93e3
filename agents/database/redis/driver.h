/* driver: struct driver (agents/database/driver.h) for Redis and Valkey.
 *
 * STATES
 *   primary    role:master; read-write
 *   standby    a replica of another node
 *   isolated   read-only with replication stopped: a replica of an address where nothing
 *              listens. Every server starts in this state
 *   donor      an isolated server while another node copies from it. It has role:master, but
 *              min-replicas-to-write is so high that it refuses all writes
 *
 * NOT HERE
 *   The commands that change the state: replication.h. Acknowledgements: sync.h. The
 *   position after a restart: restart.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_DRIVER_H
#define HOTWARM_AGENTS_DATABASE_REDIS_DRIVER_H

#include "agents/database/driver.h"

extern const struct driver redis_driver;
extern const struct drill_driver redis_drill;

#endif
