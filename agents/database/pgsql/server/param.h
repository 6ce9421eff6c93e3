/* param: the parameters of ocf:hotwarm:pgsql. They have the names of ocf:heartbeat:pgsql
 * where that agent has the same parameter. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PARAM_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PARAM_H

#include "agents/database/param.h"

enum pgsql_param {
    PGSQL_MODE = DATABASE_PARAMS,
    PGSQL_STANDBYS,
    PGSQL_PGCTL,
    PGSQL_PGDATA,
    PGSQL_CONFIG,
    PGSQL_PGDBA,
    PGSQL_PGHOST,
    PGSQL_PGPORT,
    PGSQL_SOCKETDIR,
    PGSQL_START_OPT,
    PGSQL_LOGFILE,
    PGSQL_STOP_ESCALATE,
    PGSQL_REPUSER,
    PGSQL_CONNINFO,
    PGSQL_RESTORE,
    PGSQL_ARCHIVE_CLEANUP,
    PGSQL_RECOVERY_END,
    PGSQL_REWIND,
    PGSQL_COPY_RATE,
    PGSQL_COPY_COMMAND,
    PGSQL_COPY_IN_PLACE,
    PGSQL_POOLER_ADDRESS,
    PGSQL_POOLER_PORT,
    /* Accepted and ignored. */
    PGSQL_STOP_ESCALATE_STANDBY,
    PGSQL_PSQL,
    PGSQL_PGLIBS,
    PGSQL_PGDB,
    PGSQL_MONITOR_USER,
    PGSQL_MONITOR_PASSWORD,
    PGSQL_MONITOR_SQL,
    PGSQL_NODE_LIST,
    PGSQL_MASTER_IP,
    PGSQL_TMPDIR,
    PGSQL_XLOG_CHECK_COUNT,
    PGSQL_ATTR_TIMEOUT,
    PGSQL_SLOT_NAME,
    PGSQL_CHECK_RECEIVER,
    PGSQL_PARAMS
};

extern const struct ocf_param pgsql_param_table[PGSQL_PARAMS];
extern const size_t pgsql_param_count; /* for the tool */

/* Whether a commit waits for a standby. */
bool pgsql_param_is_sync(const struct ocf *ocf);

/* Whether the nodes keep the files of a PgBouncer (pgbouncer.h). */
bool pgsql_param_has_pooler(const struct ocf *ocf);

#endif
