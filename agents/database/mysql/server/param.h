/* param: the parameters of ocf:hotwarm:mysql. Where ocf:heartbeat:mysql or
 * ocf:heartbeat:mariadb has the same parameter, the name is the same. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PARAM_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PARAM_H

#include "agents/database/param.h"

/* MariaDB and MySQL reject or truncate a longer replication password. */
enum { MYSQL_USER_BYTES = 81, MYSQL_PASSWORD_BYTES = 33 };

enum mysql_param {
    MYSQL_SYNC = DATABASE_PARAMS,
    MYSQL_BINARY,
    MYSQL_CONFIG,
    MYSQL_DATADIR,
    MYSQL_USER,
    MYSQL_OS_GROUP,
    MYSQL_LOG,
    MYSQL_PID,
    MYSQL_SOCKET,
    MYSQL_BIND,
    MYSQL_OPTIONS,
    MYSQL_TEST_USER,
    MYSQL_TEST_PASSWD,
    MYSQL_TEST_PASSWD_FILE,
    MYSQL_REPLICATION_USER,
    MYSQL_REPLICATION_PASSWD,
    MYSQL_REPLICATION_PASSWD_FILE,
    MYSQL_REPLICATION_PORT,
    MYSQL_MAX_LAG,
    MYSQL_STANDBYS,
    MYSQL_ADMIN_PORT,
    MYSQL_COPY_PORT,
    MYSQL_COPY_RATE,
    MYSQL_COPY_COMMAND,
    MYSQL_COPY_IN_PLACE,
    MYSQL_BACKUP_REPOSITORY,
    MYSQL_PARAMS
};

extern const struct ocf_param mysql_param_table[MYSQL_PARAMS];
extern const size_t mysql_param_count; /* for the tool */

bool mysql_param_is_semi(const struct ocf *ocf);

/* Whether that node acknowledges writes as a standby of `source`. */
bool mysql_param_acknowledges(const struct ocf *ocf, const char *node,
                              const char *source);

/* Reads the first line of the file that `param` names. Returns 0, or fails with a reason. */
int mysql_param_password(const struct ocf *ocf, size_t param, char *text,
                         size_t size);

#endif
