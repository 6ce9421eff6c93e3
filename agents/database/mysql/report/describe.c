#include "agents/database/mysql/report/describe.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/copy/kept_writes.h"
#include "agents/database/mysql/copy/repository.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/synonyms.h"
#include "agents/database/mysql/session.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/readers.h"

/*
 * These settings are not compared between nodes. They belong to one node or
 * role, show the server's state, or are set by the agent.
 */
static const char *const own_settings[] = {"server_id",
                                           "server_u*id",
                                           "hostname",
                                           "report_*",
                                           "bind_address",
                                           "port",
                                           "skip_networking",
                                           "pid_file",
                                           "socket",
                                           "datadir",
                                           "log_error",
                                           "*_log_file",
                                           "log_slow_query_file",
                                           "log_bin_basename",
                                           "log_bin_index",
                                           "relay_log",
                                           "relay_log_basename",
                                           "relay_log_index",
                                           "ssl_cert",
                                           "ssl_key",
                                           "gtid_*_pos",
                                           "gtid_binlog_state",
                                           "gtid_executed",
                                           "gtid_owned",
                                           "gtid_purged",
                                           "read_only",
                                           "super_read_only",
                                           "tx_read_only",
                                           "transaction_read_only",
                                           "offline_mode",
                                           "event_scheduler",
                                           "log_bin_trust_function_creators",
                                           "max_connect_errors",
                                           "rpl_semi_sync_*",
                                           "slave_net_timeout",
                                           "replica_net_timeout",
                                           "sql_slave_skip_counter",
                                           "init_file",
                                           "extra_port",
                                           "admin_*",
                                           "clone_valid_donor_list",
                                           "wsrep_node_*",
                                           "wsrep_data_home_dir",
                                           "wsrep_start_position",
                                           NULL};

/* Unless the files set them, a start derives them from others, such as max_connections. After a change of
 * those, they depend on when each server has last started. */
static const char *const derived_settings[] = {
    "back_log",          "host_cache_size",   "open_files_limit",
    "thread_cache_size", "innodb_open_files", NULL};

/*
 * The settings that hold no secret, besides those whose value is a number or a
 * flag.
 */
static const char *const plain_settings[] = {
    "*_mode",          "concurrent_insert",
    "use_stat_tables", "max_*",
    "*_format",        "*_method",
    "*_isolation",     "*_type",
    "*_engine",        "*dir",
    "*_file",          "*_path",
    "*_filename",      "*_algorithm",
    "*_policy",        "*_image",
    "*_metadata",      "*_checksum",
    "*time_zone",      "character_set_*",
    "collation_*",     "lc_*",
    "version*",        "have_*",
    "log_*",           "ssl_*",
    "tls_*",           "aria_*",
    "myisam_*",        "innodb_*",
    "optimizer_*",     "replicate_*",
    "slave_*",         "session_track_*",
    "thread_*",        "ft_*",
    "license",         "ignore_db_dirs",
    "plugin_maturity", NULL};

/* For settings_add_as_primary. The agent gives none of them a value that depends on the role. */
static const char *const site_settings[] = {"max_connections",
                                            "max_user_connections",
                                            "max_allowed_packet",
                                            "max_prepared_stmt_count",
                                            "sync_binlog",
                                            "innodb_flush_log_at_trx_commit",
                                            "binlog_format",
                                            "time_zone",
                                            "sql_mode",
                                            "character_set_server",
                                            "collation_server",
                                            "lower_case_table_names",
                                            "default_storage_engine",
                                            "explicit_defaults_for_timestamp",
                                            "autocommit",
                                            "t*_isolation",
                                            "wait_timeout",
                                            "innodb_lock_wait_timeout",
                                            "max_statement_time",
                                            "max_execution_time",
                                            "require_secure_transport",
                                            NULL};

static void add_files(const struct ocf *ocf, struct settings *settings)
{
    const struct mysql_config *config = mysql_config_read(ocf, DETAILS_WAIT_MS);

    if (!config->answered || config->error[0] != '\0' || config->partial)
        return;
    for (size_t i = 0; i < config->options.count; i++) {
        char name[MYSQL_CONFIG_NAME_BYTES];
        const char *value = mysql_config_split(config->options.words[i], name);

        settings_add_configured(
            settings, strncmp(name, "loose_", 6) == 0 ? name + 6 : name,
            value != NULL ? value : "ON");
    }
    settings->has_files = true;
}

/* SET GLOBAL of one of these changes the others too. */
static const char *const families[] = {
    MYSQL_SYNONYMS,
    "?(default_)time_zone",
    "@(character_set|collation)_@(server|database)",
    "@(log_slow_filter|log_queries_not_using_indexes)",
    "@(max_join_size|sql_big_selects)",
    NULL};

/* The agent and the server change the first ones themselves. SET PERSIST saves a value outside the files. */
static void add_exempt(struct mysql_conn *conn, struct settings *settings)
{
    buf_printf(&settings->exempt,
               "clone_*|gtid_domain_id|slave_parallel_*|system_time_zone|");
    for (bool more =
             !mysql_conn_is_mariadb(conn) &&
             mysql_conn_exec(conn, "SELECT variable_name AS name FROM "
                                   "performance_schema.persisted_variables");
         more; more = mysql_conn_next(conn))
        buf_printf(&settings->exempt, "%s|", mysql_conn_text(conn, "name"));
}

static void add_settings(struct mysql_conn *conn, bool writable,
                         struct details *details)
{
    bool more = mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES");

    if (more)
        add_files(details->ocf, details->settings);
    for (; more; more = mysql_conn_next(conn)) {
        const char *name = mysql_conn_text(conn, "Variable_name");
        const char *value = mysql_conn_text(conn, "Value");
        char format[16], given[MYSQL_PATH_BYTES];

        if (!writable && strcmp(name, "binlog_format") == 0 &&
            mysql_paths_read(details->ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FORMAT,
                             format, sizeof format))
            value = format;
        if (settings_match(site_settings, name))
            settings_add_as_primary(details->settings, name, value);
        if (settings_match(derived_settings, name) &&
            details->settings->has_files &&
            !mysql_paths_option(details->ocf, name, given))
            settings_add(details->settings, name, "(derived)", true);
        else if (!settings_match(own_settings, name))
            settings_add(details->settings, name, value,
                         settings_match(plain_settings, name));
    }
    add_exempt(conn, details->settings);
    details->settings->families = families;
}

/*
 * Lists the long statements, and the long transactions that have written.
 * Connection pools keep transactions open that have only read, and those must
 * not make a restart refuse. The session takes the system's time zone, because
 * trx_started is in that. Readers of the read port do not count either.
 */
static void add_statements(struct mysql_conn *conn,
                           const struct database *database,
                           struct details *details)
{
    char list[RESOLVER_LIST_BYTES];
    const char *readers = readers_addresses(database, list);

    mysql_conn_exec(conn, "SET SESSION time_zone=SYSTEM");
    mysql_conn_exec(
        conn,
        "SELECT id, GREATEST(time, IFNULL(TIMESTAMPDIFF(SECOND, trx_started, "
        "NOW()), 0)) AS age, user AS account, db AS db_name, LEFT(info, 1024) "
        "AS text FROM information_schema.processlist LEFT JOIN "
        "information_schema.innodb_trx ON trx_mysql_thread_id=id AND "
        "trx_rows_modified>0 WHERE %s AND "
        "(info IS NOT NULL OR trx_id IS NOT NULL) AND command <> 'Killed' AND "
        "(trx_id IS NOT NULL OR %d OR NOT " MYSQL_CLIENTS_FROM ") AND "
        "id <> CONNECTION_ID() HAVING age >= %d ORDER BY age DESC LIMIT %d",
        MYSQL_CLIENTS_ALL, *readers == '\0', readers,
        (int)strcspn(database->self, "'\\"), database->self, DETAILS_LONG_S,
        DETAILS_STATEMENTS);
    for (; mysql_conn_number(conn, "id") != 0; mysql_conn_next(conn))
        details_add_statement(details,
                              &(struct details_statement){
                                  .id = mysql_conn_number(conn, "id"),
                                  .age_s = mysql_conn_number(conn, "age"),
                                  .user = mysql_conn_text(conn, "account"),
                                  .database = mysql_conn_text(conn, "db_name"),
                                  .sql = mysql_conn_text(conn, "text")});
}

/* What it has received, but not applied. Offsets in different files cannot be compared. */
static void add_lag(struct mysql_conn *conn, struct details *details)
{
    uint64_t received, applied;
    char bytes[24];

    if (!mysql_source_query(conn) || !mysql_source_runs(conn, "IO") ||
        strcmp(mysql_source_text(conn, "", "_Log_File"),
               mysql_source_text(conn, "Relay_", "_Log_File")) != 0)
        return;
    received = strtoull(mysql_source_text(conn, "Read_", "_Log_Pos"), NULL, 10);
    applied = strtoull(mysql_source_text(conn, "Exec_", "_Log_Pos"), NULL, 10);
    snprintf(bytes, sizeof bytes, "%" PRIu64,
             received > applied ? received - applied : 0);
    details_add(details, "lag_bytes", bytes);
}

/* The agent's own connection does not count. */
static void add_connections(struct mysql_conn *conn, struct details *details)
{
    const uint64_t most = mysql_conn_count(conn, "SELECT @@max_connections");
    char text[48];

    if (most == 0 ||
        !mysql_conn_exec(conn, "SHOW GLOBAL STATUS LIKE 'Threads_connected'") ||
        mysql_conn_number(conn, "Value") == 0)
        return;
    snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64,
             mysql_conn_number(conn, "Value") - 1, most);
    details_add(details, "connections", text);
}

void mysql_describe(void *context, struct details *details)
{
    const struct mysql_session *session = context;
    struct mysql_conn *conn = session->conn;
    char refusal[MYSQL_PATH_BYTES];

    mysql_paths_read(session->ocf, MYSQL_IN_RUN, MYSQL_REFUSAL, refusal,
                     sizeof refusal);
    details_add(details, "copy_reason", refusal);
    if (link_is_set(session->ocf))
        mysql_kept_writes_describe(details);
    if (conn != NULL)
        mysql_conn_set_deadline(
            conn,
            budget_within_ms(session->database, BUDGET_WAIT, DETAILS_WAIT_MS));
    mysql_repository_tend(context, details);
    if (conn == NULL ||
        !mysql_conn_exec(conn, "SELECT @@GLOBAL.%s AS gtid",
                         mysql_conn_is_mariadb(conn) ? "gtid_binlog_pos"
                                                     : "gtid_executed"))
        return;
    details_add(details, "position", mysql_conn_text(conn, "gtid"));
    if (!details->promoted)
        add_lag(conn, details);
    add_statements(conn, session->database, details);
    add_connections(conn, details);
    if (details->settings != NULL)
        add_settings(conn, session->writable, details);
}
