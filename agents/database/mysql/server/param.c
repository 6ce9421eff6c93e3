#include "agents/database/mysql/server/param.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/rules/site.h"
#include "lib/secret.h"

static bool is_account(const char *text)
{
    return names_is_name(text, "-_.", MYSQL_USER_BYTES - 1);
}

static bool is_replication_password(const char *text)
{
    return strlen(text) < MYSQL_PASSWORD_BYTES;
}

bool mysql_param_is_semi(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, MYSQL_SYNC), "semi") == 0;
}

int mysql_param_password(const struct ocf *ocf, size_t param, char *text,
                         size_t size)
{
    struct secret secret = {.len = 0};
    char error[256];
    int fd, rc = secret_open(ocf_text(ocf, param), &fd, error, sizeof error);

    if (rc == 0) {
        rc = secret_read(fd, &secret, error, sizeof error);
        close(fd);
    }
    if (rc == 0 && secret.len >= size) {
        rc = EINVAL;
        snprintf(error, sizeof error,
                 "%.70s: the password is too long: at most %zu bytes",
                 ocf_text(ocf, param), size - 1);
    }
    if (rc != 0) {
        ocf_reason(ocf, "%s", error);
    } else {
        memcpy(text, secret.bytes, secret.len);
        text[secret.len] = '\0';
    }
    secret_wipe(&secret);
    return rc;
}

static const char account_allowed[] =
    "1 to 80 letters, digits, '-', '_' or '.', starting with a letter or digit";

bool mysql_param_acknowledges(const struct ocf *ocf, const char *node,
                              const char *source)
{
    return strcmp(source, SITE_NODE) != 0 &&
           (mysql_param_is_semi(ocf) || database_param_mode_is_pending()) &&
           !node_list_has(ocf_text(ocf, DATABASE_NOSYNC), node);
}

const size_t mysql_param_count = MYSQL_PARAMS;
const struct ocf_param mysql_param_table[MYSQL_PARAMS] = {
#include "agents/database/param.def"
    [MYSQL_SYNC] = DATABASE_PARAM_SYNC("sync", "semi"),
    [MYSQL_BINARY] = DATABASE_PARAM_PATH(
        "binary", OCF_AT_START, NULL, "Server executable",
        "By default, the agent searches the Debian and RHEL "
        "locations for mariadbd, then for mysqld. If this "
        "names mysqld_safe, the agent starts the server "
        "directly, because restarts are Pacemaker's job."),
    [MYSQL_CONFIG] = DATABASE_PARAM_PATH(
        "config", OCF_AT_START, NULL, "Server configuration file",
        "The server reads this file instead of its default option files. The "
        "replication options that the agent sets override it."),
    [MYSQL_DATADIR] = DATABASE_PARAM_PATH(
        "datadir", 0, NULL, "Data directory",
        "Default: datadir from the server's configuration, or else "
        "/var/lib/mysql. The directory must exist. If it is empty, the agent "
        "creates the system tables."),
    [MYSQL_USER] = {.name = "user",
                    .type = OCF_TYPE_STRING,
                    .flags = OCF_AT_START,
                    .fallback = "mysql",
                    .shortdesc = "User that runs the server",
                    .longdesc = "The data directory must belong to this user."},
    [MYSQL_OS_GROUP] = DATABASE_PARAM_UNUSED(
        "group", "mysql", "The server runs with all groups of its user."),
    [MYSQL_LOG] =
        DATABASE_PARAM_PATH("log", OCF_AT_START, NULL, "Error log file",
                            "By default, the server logs to the file named in "
                            "its configuration, or else to the journal."),
    [MYSQL_PID] = DATABASE_PARAM_PATH(
        "pid", OCF_AT_START, "/run/mysqld/mysqld.pid", "PID file",
        "Written for other programs. The agent does not read it."),
    [MYSQL_SOCKET] = DATABASE_PARAM_PATH(
        "socket", OCF_AT_START, "/run/mysqld/mysqld.sock",
        "Socket for local clients",
        "The agent also connects through this socket. Without this parameter, "
        "a socket in the server's configuration becomes a link to it."),
    [MYSQL_BIND] = {.name = "bind_address",
                    .type = OCF_TYPE_STRING,
                    .flags = OCF_AT_START,
                    .fallback = "*",
                    .shortdesc = "Addresses on which the server listens",
                    .longdesc =
                        "Must include the node's Corosync address, which "
                        "standbys connect to. * means all addresses."},
    [MYSQL_OPTIONS] =
        DATABASE_PARAM_OPTIONS("additional_parameters", "--skip-name-resolve"),
    [MYSQL_TEST_USER] =
        {.name = "test_user",
         .flags = OCF_RELOADABLE,
         .type = OCF_TYPE_STRING,
         .fallback = "root",
         .accepts = is_account,
         .allowed = account_allowed,
         .shortdesc = "Fallback account for the agent",
         .longdesc = "The agent normally logs in as hotwarm.agent. It uses "
                     "this account only to re-create hotwarm.agent on a "
                     "running server. The account needs all privileges."},
    [MYSQL_TEST_PASSWD] =
        {.name = "test_passwd",
         .flags = OCF_RELOADABLE,
         .type = OCF_TYPE_STRING,
         .shortdesc = "Password of test_user",
         .longdesc = "Anyone who can read the cluster configuration can read "
                     "this password. Prefer test_passwd_file."},
    [MYSQL_TEST_PASSWD_FILE] = {.name = "test_passwd_file",
                                .flags = OCF_RELOADABLE,
                                .type = OCF_TYPE_STRING,
                                .accepts = names_is_path,
                                .allowed = "an absolute path",
                                .shortdesc =
                                    "File with the password of test_user",
                                .longdesc =
                                    "The first line is the password. The file "
                                    "must be readable only by root."},
    [MYSQL_REPLICATION_USER] =
        {.name = "replication_user",
         .type = OCF_TYPE_STRING,
         .fallback = "hotwarm",
         .accepts = is_account,
         .allowed = account_allowed,
         .shortdesc = "Replication account",
         .longdesc = "Standbys log in to the primary with this account. The "
                     "agent creates it on every node, with only the "
                     "REPLICATION SLAVE privilege. If you created the account "
                     "yourself, the agent does not change it: set "
                     "replication_passwd_file to a file with its password."},
    [MYSQL_REPLICATION_PASSWD] =
        {.name = "replication_passwd",
         .type = OCF_TYPE_STRING,
         .accepts = is_replication_password,
         .allowed = "at most 32 bytes",
         .shortdesc = "Password of replication_user",
         .longdesc =
             "If neither this nor replication_passwd_file is set, the password "
             "is derived from Corosync's key, which all nodes share."},
    [MYSQL_REPLICATION_PASSWD_FILE] = DATABASE_PARAM_PATH(
        "replication_passwd_file", 0, NULL,
        "File with the password of replication_user",
        "The first line is the password, at most 32 bytes long. It must be the "
        "same on all nodes, and the file must be readable only by root."),
    [MYSQL_REPLICATION_PORT] = DATABASE_PARAM_PORT("replication_port", "3306"),
    [MYSQL_MAX_LAG] =
        {.name = "max_slave_lag",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .fallback = "3600",
         .max = 1000000000,
         .shortdesc = "Maximum replication lag, in seconds",
         .longdesc = "A standby with more lag is reported as not replicating, "
                     "and other standbys are preferred for promotion."},
    [MYSQL_STANDBYS] = DATABASE_PARAM_STANDBYS("MariaDB allows only 1."),
    [MYSQL_ADMIN_PORT] =
        {.name = "admin_port",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_AT_START,
         .max = 65535,
         .shortdesc = "Port reserved for the agent",
         .longdesc = "The agent connects to this port when clients have used "
                     "up all connections, and always with a thread pool. It is "
                     "extra_port in MariaDB and "
                     "admin_port in MySQL. Other nodes do not need access to "
                     "it. Default: the port in the server's configuration, or "
                     "else a free port from 61000 up (with SELinux, from 63132 "
                     "to 63164). 0 disables it."},
    [MYSQL_COPY_PORT] =
        {.name = "copy_port",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .kept_by = KEPT_BY_SITE,
         .fallback = "4444",
         .min = 1,
         .max = 65535,
         .shortdesc = "Port on which MariaDB receives a full copy",
         .longdesc = "A node listens on it only while it waits for a copy. All "
                     "other nodes need access to it. MySQL does not use it."},
    [MYSQL_COPY_RATE] = {.name = "copy_rate",
                         .type = OCF_TYPE_SIZE,
                         .flags = OCF_RELOADABLE,
                         .fallback = "0",
                         .min = 0,
                         .max = 1 << 30,
                         .shortdesc = "Most bytes per second of a full copy",
                         .longdesc = "For example 50M. 0 means no limit. A "
                                     "value below 1M counts as 1M."},
    [MYSQL_COPY_COMMAND] = DATABASE_PARAM_COPY_COMMAND(
        "Only for MariaDB. The result must be a full backup that "
        "mariadb-backup took after this parameter was set, prepared or not. "
        "Example: mbstream -x -C $HOTWARM_COPY_DIR < /backup/db.mbstream"),
    [MYSQL_COPY_IN_PLACE] = DATABASE_PARAM_COPY_IN_PLACE,
    [MYSQL_BACKUP_REPOSITORY] = DATABASE_PARAM_BACKUP_REPOSITORY,
};
