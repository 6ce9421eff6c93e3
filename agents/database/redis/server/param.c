#include "agents/database/redis/server/param.h"

#include <string.h>

static bool is_file_name(const char *text)
{
    return names_is_name(text, "-_.", 100);
}

static bool is_user_name(const char *text)
{
    return names_is_name(text, "-_.@", 100);
}

/* The addresses go on the command line, so none may look like an option. */
static bool is_addresses(const char *text)
{
    return *text != '\0' &&
           strspn(text, "0123456789abcdefABCDEF:.*%- ") == strlen(text) &&
           strncmp(text, "--", 2) != 0 && strstr(text, " --") == NULL;
}

static bool is_empty(const char *text)
{
    return *text == '\0';
}

static const char file_allowed[] =
    "letters, digits, '-', '_', '.'; first a letter or digit";

const size_t redis_param_count = REDIS_PARAMS;
const struct ocf_param redis_param_table[REDIS_PARAMS] = {
#include "agents/database/param.def"
    [REDIS_BIN] = DATABASE_PARAM_PATH("bin", OCF_AT_START, NULL,
                                      "Path of the server binary",
                                      "Default: /usr/bin/redis-server, or else "
                                      "/usr/bin/valkey-server."),
    [REDIS_CONFIG] = DATABASE_PARAM_PATH(
        "config", OCF_AT_START, NULL, "The server's configuration file",
        "Default: the file that the Debian or RHEL package "
        "installs. The agent overrides the settings that "
        "replication depends on."),
    [REDIS_USER] =
        {.name = "user",
         .type = OCF_TYPE_STRING,
         .flags = OCF_AT_START,
         .shortdesc = "User that runs the server",
         .longdesc = "This user must own the data directory. Default: redis, "
                     "or valkey for valkey-server."},
    [REDIS_RUNDIR] =
        DATABASE_PARAM_PATH("rundir", OCF_AT_START, "/var/run/redis",
                            "Directory for the socket and the PID file",
                            "It is created if it is missing."),
    [REDIS_PIDFILE] = {.name = "pidfile_name",
                       .type = OCF_TYPE_STRING,
                       .flags = OCF_AT_START,
                       .fallback = "redis-server.pid",
                       .accepts = is_file_name,
                       .allowed = file_allowed,
                       .shortdesc = "Name of the PID file in rundir",
                       .longdesc =
                           "For other programs. The agent does not need it."},
    [REDIS_SOCKET] = {.name = "socket_name",
                      .type = OCF_TYPE_STRING,
                      .flags = OCF_AT_START,
                      .fallback = "redis.sock",
                      .accepts = is_file_name,
                      .allowed = file_allowed,
                      .shortdesc = "Name of the Unix socket in rundir",
                      .longdesc = "Local clients and the agent connect to it."},
    [REDIS_PORT] =
        {.name = "port",
         .type = OCF_TYPE_INTEGER,
         .min = 1,
         .max = 65535,
         .shortdesc = "Port of the server",
         .longdesc = "Clients and standbys connect to it. It is the same on "
                     "all nodes. Default: port in the configuration file, or "
                     "tls-port if tls-replication is set."},
    [REDIS_BIND] =
        {.name = "bind_address",
         .type = OCF_TYPE_STRING,
         .flags = OCF_AT_START,
         .fallback = "* -::*",
         .accepts = is_addresses,
         .allowed = "IP addresses separated by spaces; * for all",
         .shortdesc = "Addresses on which the server listens",
         .longdesc = "Overrides bind in the configuration file, and has the "
                     "same syntax. It must include the address that Corosync "
                     "uses for the node, because the other nodes connect to "
                     "that."},
    [REDIS_USERNAME] =
        {.name = "username",
         .type = OCF_TYPE_STRING,
         .flags = OCF_AT_START,
         .accepts = is_user_name,
         .allowed = "letters, digits, '-', '_', '.', '@'; first a letter or "
                    "digit",
         .shortdesc = "ACL user that creates the agent's accounts",
         .longdesc = "It needs all permissions (+@all ~* &*) on all nodes. If "
                     "it is not set, the agent logs in as the default user."},
    [REDIS_PASSWD_FILE] = DATABASE_PARAM_PATH(
        "passwd_file", OCF_AT_START, NULL, "File with that user's password",
        "The first line is the password. The file must be "
        "readable only by root. If it is not set, the agent uses "
        "requirepass from the configuration file."),
    [REDIS_CLIENT_BIN] =
        DATABASE_PARAM_UNUSED("client_bin", "/usr/bin/redis-cli",
                              "The agent connects to the server directly."),
    [REDIS_TUNNEL_HOST] =
        DATABASE_PARAM_UNUSED("tunnel_host", "127.0.0.1",
                              "The servers connect to each other directly."),
    [REDIS_TUNNEL_PORT_MAP] =
        {.name = "tunnel_port_map",
         .type = OCF_TYPE_STRING,
         .flags = OCF_RELOADABLE,
         .accepts = is_empty,
         .allowed = "no value, because the servers connect to each other "
                    "directly",
         .shortdesc = "Must not be set",
         .longdesc = "The servers connect to each other directly. To protect "
                     "that traffic, use a private network or set "
                     "tls-replication in the configuration file."},
    [REDIS_WAIT_LAST] = DATABASE_PARAM_UNUSED(
        "wait_last_known_master", "true",
        "The agent never lets older data replace newer data."),
    [REDIS_BACKUP_REPOSITORY] = DATABASE_PARAM_BACKUP_REPOSITORY,
};
