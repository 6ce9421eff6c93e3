/* endpoint: the port and the TLS files with which a running server replicates.
 *
 * WHAT
 *   They are read from the server, because redis.conf may have changed since its start. A note in
 *   the run-time directory keeps them for the time when its socket has been removed.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_ENDPOINT_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_ENDPOINT_H

#include "agents/database/redis/server/config.h"
#include "agents/database/redis/server/conn.h"

enum { REDIS_PORT_BYTES = 8 };

/* It may hold a password. */
struct redis_endpoint {
    char port[REDIS_PORT_BYTES];
    bool encrypted;
    struct redis_tls_files tls;
};

/* False: see the connection's `error`. */
bool redis_endpoint_read(struct redis_conn *local,
                         const struct redis_config *config,
                         struct redis_endpoint *endpoint);

/* After an error, the previous note stays. */
void redis_endpoint_note(struct redis_conn *local,
                         const struct redis_config *config,
                         const struct smallfile_dir *run_dir);

/* Connects as noted. NULL: that fails, or there is no note. */
struct redis_conn *redis_endpoint_open_noted(
    const struct smallfile_dir *run_dir, uid_t uid, const char *host,
    struct redis_limits limits);

#endif
