/* param: the resource parameters. Those that ocf:heartbeat:redis has too are named as there. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_PARAM_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_PARAM_H

#include "agents/database/param.h"

enum redis_param {
    REDIS_BIN = DATABASE_PARAMS,
    REDIS_CONFIG,
    REDIS_USER,
    REDIS_RUNDIR,
    REDIS_PIDFILE,
    REDIS_SOCKET,
    REDIS_PORT,
    REDIS_BIND,
    REDIS_USERNAME,
    REDIS_PASSWD_FILE,
    REDIS_CLIENT_BIN,
    REDIS_TUNNEL_HOST,
    REDIS_TUNNEL_PORT_MAP,
    REDIS_WAIT_LAST,
    REDIS_BACKUP_REPOSITORY,
    REDIS_PARAMS
};

extern const struct ocf_param redis_param_table[REDIS_PARAMS];
extern const size_t redis_param_count; /* for the tool */

#endif
