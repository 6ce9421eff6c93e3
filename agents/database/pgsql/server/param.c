#include "agents/database/pgsql/server/param.h"

#include <arpa/inet.h>
#include <string.h>

/* PostgreSQL truncates longer names. */
static bool is_role(const char *text)
{
    return names_is_name(text, "-_.", 63);
}

/* Anyone who can read the CIB could read a password here. */
static bool is_conninfo(const char *text)
{
    return strstr(text, "password") == NULL;
}

static bool is_address(const char *text)
{
    struct in6_addr bytes;

    return inet_pton(AF_INET, text, &bytes) == 1 ||
           inet_pton(AF_INET6, text, &bytes) == 1;
}

#define TEXT(NAME, FLAGS, SHORT, LONG)                                         \
    {                                                                          \
        .name = (NAME), .type = OCF_TYPE_STRING, .flags = (FLAGS),             \
        .shortdesc = (SHORT), .longdesc = (LONG)                               \
    }

const size_t pgsql_param_count = PGSQL_PARAMS;
const struct ocf_param pgsql_param_table[PGSQL_PARAMS] = {
#include "agents/database/param.def"
    [PGSQL_MODE] = DATABASE_PARAM_SYNC("rep_mode", "sync"),
    [PGSQL_STANDBYS] = DATABASE_PARAM_STANDBYS(
        "It must be less than the number of nodes, and 1 with rep_mode=async."),
    [PGSQL_PGCTL] = DATABASE_PARAM_PATH(
        "pgctl", OCF_AT_START, NULL,
        "Any program of the PostgreSQL version to run",
        "The agent runs postgres, initdb and pg_basebackup from the same "
        "directory. If it is not set, the version is that of the data, or "
        "the newest one for an empty data directory."),
    [PGSQL_PGDATA] = DATABASE_PARAM_PATH(
        "pgdata", 0, NULL, "Data directory",
        "If it is not set: /var/lib/pgsql/data, or on Debian "
        "/var/lib/postgresql/VERSION/main. If several exist, the agent takes "
        "the one that it used before; if it has used none, you must set "
        "pgdata. The "
        "directory must exist. If it is empty, the database is created."),
    [PGSQL_CONFIG] = DATABASE_PARAM_PATH(
        "config", OCF_AT_START, NULL, "The server's configuration file",
        "If it is not set: postgresql.conf in the data directory, or on "
        "Debian in /etc/postgresql/VERSION/main."),
    [PGSQL_PGDBA] =
        {.name = "pgdba",
         .type = OCF_TYPE_STRING,
         .flags = OCF_AT_START,
         .fallback = "postgres",
         .accepts = is_role,
         .allowed = "1 to 63 letters, digits, '-', '_', '.'; first a letter or "
                    "digit",
         .shortdesc = "User that runs the server",
         .longdesc = "The data directory must belong to this user. The agent "
                     "also connects as this user, so PostgreSQL must have a "
                     "superuser of the same name."},
    [PGSQL_PGHOST] =
        {.name = "pghost",
         .type = OCF_TYPE_STRING,
         .flags = OCF_AT_START,
         .fallback = "*",
         .shortdesc = "Addresses on which the server listens",
         .longdesc = "Standbys must reach it at the address that Corosync uses "
                     "for the node. * means all addresses."},
    [PGSQL_PGPORT] = DATABASE_PARAM_PORT("pgport", "5432"),
    [PGSQL_SOCKETDIR] = DATABASE_PARAM_PATH(
        "socketdir", OCF_AT_START, NULL,
        "Directory of the socket for local clients",
        "If it is not set, unix_socket_directories applies."),
    [PGSQL_START_OPT] = DATABASE_PARAM_OPTIONS("start_opt", "-c work_mem=64MB"),
    [PGSQL_LOGFILE] = DATABASE_PARAM_PATH(
        "logfile", OCF_AT_START, NULL, "Log file of the server",
        "If it is not set, the server logs to the journal and to Debian's "
        "file in /var/log/postgresql, unless its "
        "configuration has another destination."),
    [PGSQL_STOP_ESCALATE] =
        {.name = "stop_escalate",
         .type = OCF_TYPE_TIME,
         .flags = OCF_AT_START,
         .fallback = "90",
         .min = 0,
         .max = 3600000,
         .shortdesc = "Time allowed for a fast shutdown",
         .longdesc =
             "After this time, the agent requests an immediate shutdown. The "
             "next start runs crash recovery, and no data are lost."},
    [PGSQL_REPUSER] =
        {.name = "repuser",
         .type = OCF_TYPE_STRING,
         .fallback = "hotwarm",
         .accepts = is_role,
         .allowed = "1 to 63 letters, digits, '-', '_', '.'; first a letter or "
                    "digit",
         .shortdesc = "Role with which standbys log in",
         .longdesc =
             "The agent creates it, and derives its password from "
             "Corosync's key, which all nodes have. A role of this name "
             "that the agent did not create is refused."},
    [PGSQL_CONNINFO] = {.name = "primary_conninfo_opt",
                        .type = OCF_TYPE_STRING,
                        .flags = OCF_RELOADABLE,
                        .accepts = is_conninfo,
                        .allowed =
                            "options of primary_conninfo without a password",
                        .shortdesc = "More options for a standby's connection",
                        .longdesc =
                            "For example sslmode=require. In host=%n, %n is "
                            "the name of the other node, against which "
                            "sslmode=verify-full then checks the certificate."},
    [PGSQL_RESTORE] = TEXT("restore_command", OCF_RELOADABLE,
                           "Command that fetches WAL from an archive",
                           "A standby uses it while it follows the primary."),
    [PGSQL_ARCHIVE_CLEANUP] =
        TEXT("archive_cleanup_command", OCF_AT_START,
             "Command that removes old WAL from the archive",
             "The PostgreSQL setting of the same name."),
    [PGSQL_RECOVERY_END] = TEXT("recovery_end_command", OCF_AT_START,
                                "Command to run after a promotion",
                                "The PostgreSQL setting of the same name."),
    [PGSQL_REWIND] = {.name = "rewind",
                      .type = OCF_TYPE_BOOLEAN,
                      .flags = OCF_RELOADABLE,
                      .fallback = "true",
                      .shortdesc = "Whether a diverged node is rewound",
                      .longdesc =
                          "true: pg_rewind removes the writes that only this "
                          "node has, and their WAL is kept. false: it gets a "
                          "full copy, and its whole data directory is kept."},
    [PGSQL_COPY_RATE] = {.name = "copy_rate",
                         .type = OCF_TYPE_SIZE,
                         .flags = OCF_RELOADABLE,
                         .fallback = "0",
                         .min = 0,
                         .max = 1 << 30,
                         .shortdesc = "Most bytes per second of a full copy",
                         .longdesc = "For example 50M. 0 means no limit. A "
                                     "value below 32K counts as 32K."},
    [PGSQL_COPY_COMMAND] = DATABASE_PARAM_COPY_COMMAND(
        "$HOTWARM_COPY_TABLESPACES has a line OID=DIRECTORY for each "
        "tablespace. For example: pgbackrest --stanza=db restore "
        "--pg1-path=$HOTWARM_COPY_DIR $(for map in $HOTWARM_COPY_TABLESPACES; "
        "do echo --tablespace-map=$map; done)"),
    [PGSQL_COPY_IN_PLACE] = DATABASE_PARAM_COPY_IN_PLACE,
    [PGSQL_POOLER_ADDRESS] =
        {.name = "pooler_address",
         .type = OCF_TYPE_STRING,
         .flags = OCF_RELOADABLE,
         .accepts = is_address,
         .allowed = "an IPv4 or IPv6 address",
         .shortdesc = "The database's address, for its PgBouncer",
         .longdesc = "hotwarm setup --pooler sets it. Each node then keeps the "
                     "files of a PgBouncer that connects to this address, and "
                     "the primary keeps the role hotwarm_pooler."},
    [PGSQL_POOLER_PORT] = {.name = "pooler_port",
                           .type = OCF_TYPE_INTEGER,
                           .flags = OCF_RELOADABLE,
                           .fallback = "6432",
                           .min = 1,
                           .max = 65535,
                           .shortdesc = "Port of that PgBouncer",
                           .longdesc = "After a change, restart the poolers."},
    [PGSQL_STOP_ESCALATE_STANDBY] = DATABASE_PARAM_UNUSED(
        "stop_escalate_in_slave", NULL, "stop_escalate applies to both roles."),
    [PGSQL_PSQL] = DATABASE_PARAM_UNUSED("psql", NULL,
                                         "The agent needs no client program."),
    [PGSQL_PGLIBS] = DATABASE_PARAM_UNUSED("pglibs", NULL,
                                           "The dynamic linker finds libpq."),
    [PGSQL_PGDB] = DATABASE_PARAM_UNUSED(
        "pgdb", NULL, "The agent connects to the database postgres."),
    [PGSQL_MONITOR_USER] = DATABASE_PARAM_UNUSED(
        "monitor_user", NULL, "The agent connects as pgdba."),
    [PGSQL_MONITOR_PASSWORD] = DATABASE_PARAM_UNUSED(
        "monitor_password", NULL, "The agent uses peer authentication."),
    [PGSQL_MONITOR_SQL] = DATABASE_PARAM_UNUSED(
        "monitor_sql", NULL, "The agent has its own queries."),
    [PGSQL_NODE_LIST] = DATABASE_PARAM_UNUSED(
        "node_list", NULL, "The replica group has the list of nodes."),
    [PGSQL_MASTER_IP] = DATABASE_PARAM_UNUSED(
        "master_ip", NULL, "Standbys connect to the primary's node address."),
    [PGSQL_TMPDIR] = DATABASE_PARAM_UNUSED(
        "tmpdir", NULL, "The agent keeps its files in the data directory."),
    [PGSQL_XLOG_CHECK_COUNT] = DATABASE_PARAM_UNUSED(
        "xlog_check_count", NULL,
        "The replica group records which node has which writes."),
    [PGSQL_ATTR_TIMEOUT] = DATABASE_PARAM_UNUSED(
        "crm_attr_timeout", NULL, "The agent needs no node attributes."),
    [PGSQL_SLOT_NAME] = DATABASE_PARAM_UNUSED(
        "replication_slot_name", NULL,
        "Every server keeps WAL (wal_keep_size), so that standbys can follow "
        "whichever node is promoted."),
    [PGSQL_CHECK_RECEIVER] =
        DATABASE_PARAM_UNUSED("check_wal_receiver", NULL,
                              "A standby that receives no WAL is "
                              "always reported."),
};

bool pgsql_param_is_sync(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, PGSQL_MODE), "async") != 0;
}

bool pgsql_param_has_pooler(const struct ocf *ocf)
{
    return *ocf_text(ocf, PGSQL_POOLER_ADDRESS) != '\0';
}
