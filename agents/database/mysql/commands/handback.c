#include "agents/database/mysql/commands/handback.h"

#include <string.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/database/handback/handback_files.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/socket.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/mysql/session.h"
#include "agents/database/mysql/start.h"
#include "agents/database/server/startup.h"
#include "lib/buf.h"

/*
 * A server that is handed back gets a server_id in this range. It is below the
 * agent's ranges (position.h), and above the ids that people choose.
 */
enum { SERVER_IDS = 100000000, ASK_MS = 10000 };

/* "DOMAIN BINLOG RELAY_LOG WORKERS FORMAT EXPIRY", with "-" for what the option files have. That is decided
 * before they change, so each attempt appends the same text. Earlier versions wrote only four words. */
static const char NOTE[] = "hotwarm.plain";

static bool is_mysql(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, "mysql.ibd");
}

static bool is_packaged(const struct ocf *ocf)
{
    const char *config = ocf_text(ocf, MYSQL_CONFIG);
    const char *binary = mysql_config_binary(ocf);
    char datadir[MYSQL_PATH_BYTES];

    if (!mysql_paths_option(ocf, "datadir", datadir))
        snprintf(datadir, sizeof datadir, "/var/lib/mysql");
    return (*config == '\0' || strcmp(config, "/etc/my.cnf") == 0 ||
            strcmp(config, "/etc/mysql/my.cnf") == 0) &&
           (strstr(binary, "/usr/sbin/") == binary ||
            strstr(binary, "/usr/libexec/") == binary) &&
           (!ocf_given(ocf, MYSQL_DATADIR) ||
            strcmp(datadir, ocf_text(ocf, MYSQL_DATADIR)) == 0);
}

static int locate(void *context, struct handback *handback)
{
    static char datadir[MYSQL_PATH_BYTES];
    const struct ocf *ocf = ((struct mysql_session *)context)->ocf;

    if (mysql_paths_choose_datadir(ocf, datadir) != OCF_SUCCESS)
        return 1;
    if (strcmp(datadir, mysql_paths_datadir(ocf)) != 0)
        return OCF_FAIL(ocf, 1,
                        "the server was started in %s, but %s is configured",
                        mysql_paths_datadir(ocf), datadir);
    handback->data = mysql_user_dir(ocf, datadir);
    if (mysql_crash_marker_exists(ocf))
        handback->last_role = "standby";
    else if (smallfile_exists(&handback->data, "hotwarm.index"))
        handback->last_role = "primary";
    if (!is_packaged(ocf))
        handback->unit.names[0] = '\0';
    return 0;
}

/* --- the option file --- */

static const char *option_directory(const struct ocf *ocf)
{
    const char *const directories[] = {
        is_mysql(ocf) ? "/etc/mysql/mysql.conf.d" : "/etc/mysql/mariadb.conf.d",
        "/etc/my.cnf.d", "/etc/mysql/conf.d", NULL};

    return startup_first_of(directories, F_OK);
}

/*
 * Appends to the parameter config. Without that, it writes a file of its own
 * that the server reads last, so that the packages' files stay as they are.
 */
static int append(const struct ocf *ocf, const char *text)
{
    char path[MYSQL_PATH_BYTES];
    const struct handback_file file = {.path = ocf_given(ocf, MYSQL_CONFIG)
                                                   ? ocf_text(ocf, MYSQL_CONFIG)
                                                   : path,
                                       .uid = mysql_user_id(ocf),
                                       .trusted = true};

    if (!ocf_given(ocf, MYSQL_CONFIG) && !is_packaged(ocf))
        return OCF_FAIL(ocf, 1,
                        "the default option files are for another datadir or "
                        "binary: correct them, or set the parameter config");
    snprintf(path, sizeof path, "%s/zz-replication.cnf", option_directory(ocf));
    return handback_files_append(ocf, &file, text);
}

/*
 * Checks that the server reads the directory of option files. Oracle's RPM has
 * that directory, but does not include it. So the agent writes a test file that
 * sorts next to that of `append`, and asks the server for its option. No
 * ordinary start reads the test file's group.
 */
static int check_is_read(const struct ocf *ocf)
{
    char path[MYSQL_PATH_BYTES];
    const struct handback_file file = {
        .path = path, .uid = mysql_user_id(ocf), .trusted = true};
    struct argv argv = {0};
    int rc;

    snprintf(path, sizeof path, "%s/zz-replication_check.cnf",
             option_directory(ocf));
    ARGV_ADD(&argv, paths_libexec("hotwarm-mariadb-copy"), "reads",
             mysql_config_binary(ocf), option_directory(ocf));
    rc = handback_files_append(ocf, &file,
                               "[mysqld-hotwarm]\nhotwarm_check\n") != 0 ||
         launch_run_as(ocf, argv.words, file.uid) != OCF_SUCCESS;
    unlink(path);
    argv_free(&argv);
    return rc;
}

static int check(void *context, struct handback *handback)
{
    const struct ocf *ocf = ((struct mysql_session *)context)->ocf;

    (void)handback;
    return mysql_start_check(ocf) != OCF_SUCCESS || append(ocf, NULL) != 0 ||
           (!ocf_given(ocf, MYSQL_CONFIG) && check_is_read(ocf) != 0);
}

static void add_quoted(struct buf *text, const char *name, const char *value)
{
    buf_printf(text, "%s = \"", name);
    for (; *value != '\0'; value++)
        buf_printf(text, "%s%c", strchr("\"\\", *value) != NULL ? "\\" : "",
                   *value);
    buf_printf(text, "\"\n");
}

static void add_parameters(const struct ocf *ocf, struct buf *text)
{
    static const struct {
        const char *name;
        size_t param;
    } paths[] = {{"datadir", MYSQL_DATADIR},
                 {"socket", MYSQL_SOCKET},
                 {"pid_file", MYSQL_PID},
                 {"log_error", MYSQL_LOG}};
    char name[MYSQL_CONFIG_NAME_BYTES];
    struct argv more = {0};

    add_quoted(text, "bind_address", ocf_text(ocf, MYSQL_BIND));
    buf_printf(text, "port = %s\n", ocf_text(ocf, MYSQL_REPLICATION_PORT));
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        if (ocf_given(ocf, paths[i].param))
            add_quoted(text, paths[i].name, ocf_text(ocf, paths[i].param));
    }
    argv_add_text(&more, ocf_text(ocf, MYSQL_OPTIONS));
    for (size_t i = 0; i < more.count; i++) {
        const char *value;

        if (strncmp(more.words[i], "--", 2) != 0)
            continue;
        value = mysql_config_split(more.words[i] + 2, name);
        if (value == NULL && i + 1 < more.count && more.words[i + 1][0] != '-')
            value = more.words[i + 1];
        if (value != NULL)
            add_quoted(text, name, value);
        else
            buf_printf(text, "%s\n", more.words[i] + 2);
    }
    argv_free(&more);
}

static void add_noted(struct buf *text, const char *name, const char *value)
{
    if (strcmp(value, "-") != 0)
        add_quoted(text, name, value);
}

static int convert(void *context, struct handback *handback)
{
    const struct mysql_session *session = context;
    const struct ocf *ocf = session->ocf;
    const bool standby = handback->source != NULL;
    char note[MYSQL_PATH_BYTES], domain[16], binlog[128], relay_log[128],
        workers[8], format[16] = "-", expiry[24] = "-";
    struct buf text = {0};
    int rc;

    mysql_socket_unlink(ocf);
    /*
     * The note is removed last. If it is gone, an earlier call has completed
     * the conversion.
     */
    if (!mysql_paths_has(ocf, MYSQL_IN_DATA, NOTE))
        return 0;
    mysql_paths_read(ocf, MYSQL_IN_DATA, NOTE, note, sizeof note);
    if (sscanf(note, "%15[0-9] %127s %127s %7s %15s %23s", domain, binlog,
               relay_log, workers, format, expiry) < 4)
        return OCF_FAIL(ocf, 1, "cannot read %s/%s", handback->data.path, NOTE);
    buf_printf(&text, "\n" HANDBACK_HEADING "[mysqld]\n");
    add_parameters(ocf, &text);
    add_noted(&text, "log_bin", binlog);
    add_noted(&text, "relay_log", relay_log);
    add_noted(&text, "binlog_format", format);
    add_noted(&text, "binlog_expire_logs_seconds", expiry);
    buf_printf(&text, "server_id = %u\nread_only = %d\n",
               SERVER_IDS + session->database->self_id % SERVER_IDS, standby);
    if (mysql_param_is_semi(ocf))
        buf_printf(&text,
                   "sync_binlog = 1\ninnodb_flush_log_at_trx_commit = 1\n");
    add_noted(&text,
              is_mysql(ocf) ? "replica_parallel_workers"
                            : "slave_parallel_threads",
              workers);
    if (is_mysql(ocf))
        buf_printf(&text,
                   "super_read_only = %d\nskip_replica_start = 0\n"
                   "log_replica_updates = 1\ngtid_mode = ON\n"
                   "enforce_gtid_consistency = ON\n"
                   "plugin_load_add = auth_socket.so\n",
                   standby);
    else
        buf_printf(&text,
                   "skip_slave_start = 0\nlog_slave_updates = 1\n"
                   "gtid_domain_id = %s\nrpl_semi_sync_master_enabled = 0\n"
                   "rpl_semi_sync_slave_enabled = 0\n"
                   "loose_slave_connections_needed_for_purge = 0\n"
                   "ignore_db_dirs = lost+found\n%s",
                   domain,
                   mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_COPY_KEPT)
                       ? "ignore_db_dirs = " MYSQL_COPY_KEPT "\n"
                       : "");
    rc = append(ocf, buf_text(&text));
    buf_free(&text);
    return rc != 0 || mysql_paths_remove(ocf, MYSQL_IN_DATA, NOTE) != 0;
}

/* --- the running server --- */

static const char *unless_configured(const struct ocf *ocf, const char *option,
                                     const char *sql)
{
    char value[MYSQL_PATH_BYTES];

    return mysql_paths_option(ocf, option, value) && value[0] != '\0' ? "'-'"
                                                                      : sql;
}

/*
 * Selects the text of the note. It includes the names of the logs, because
 * their default follows from the name of the pid file, and the service may use
 * another one.
 */
static bool select_note(const struct ocf *ocf, struct mysql_conn *conn)
{
    const char *format = "'-'", *expiry = "'-'";
    unsigned domain = 0;

    if (mysql_conn_is_mariadb(conn)) {
        format = unless_configured(ocf, "binlog_format", "'ROW'");
        expiry = unless_configured(
            ocf, "(expire_logs_days|binlog_expire_logs_seconds)",
            "@@binlog_expire_logs_seconds");
        if (!mysql_dialect_mariadb_domain(conn))
            return false;
        domain = (unsigned)mysql_conn_number(conn, "domain");
    }
    return mysql_conn_exec(
        conn, "SELECT CONCAT_WS(' ', %u, %s, %s, %s, %s, %s) AS note", domain,
        unless_configured(ocf, "log_bin",
                          "SUBSTRING_INDEX(@@log_bin_basename, '/', -1)"),
        unless_configured(
            ocf, "relay_log",
            "IFNULL(SUBSTRING_INDEX(@@relay_log_basename, '/', -1), "
            "CONCAT(SUBSTRING_INDEX(SUBSTRING_INDEX(@@pid_file, '/', -1), '.', "
            "1), '-relay-bin'))"),
        unless_configured(ocf, "(slave|replica)_parallel_(threads|workers)",
                          "8"),
        format, expiry);
}

/*
 * The tables are dropped through the binary log, and not on each node, because
 * a standby may still have to apply writes to them.
 */
static bool drop_tables(struct mysql_conn *conn)
{
    return mysql_conn_exec(conn, "SET SESSION sql_log_bin=1 "
                                 "/*M! , server_id=@@GLOBAL.server_id, "
                                 "gtid_domain_id=@@GLOBAL.gtid_domain_id */") &&
           mysql_conn_exec(
               conn, "SELECT GROUP_CONCAT('mysql.', table_name) AS names FROM "
                     "information_schema.tables WHERE table_schema='mysql' AND "
                     "table_name REGEXP "
                     "'^hotwarm_(events|id_[0-9a-f]+|needs_copy_[0-9]+)$'") &&
           (*mysql_conn_text(conn, "names") == '\0' ||
            mysql_conn_exec(conn, "DROP TABLE IF EXISTS %s",
                            mysql_conn_text(conn, "names"))) &&
           mysql_conn_exec(conn, "SET SESSION sql_log_bin=0");
}

/*
 * Sets the source, from which the server replicates at its next start. The
 * retry count is raised, because MySQL 8.4 would give up after ten attempts.
 */
static bool set_source(const struct mysql_session *session,
                       const struct handback *handback)
{
    struct mysql_conn *conn = session->conn;

    return mysql_read_only_release(session->database, conn) &&
           mysql_conn_exec(conn, "RESET %s ALL", session->dialect->standby) &&
           session->dialect->follow(
               conn,
               mysql_conn_quote(
                   conn, database_address(session->database, handback->source)),
               ocf_number(session->ocf, MYSQL_REPLICATION_PORT),
               mysql_conn_quote(conn, handback->account),
               mysql_conn_quote(conn, handback->password)) &&
           (mysql_conn_is_mariadb(conn) ||
            mysql_conn_exec(conn, "CHANGE REPLICATION SOURCE TO "
                                  "source_retry_count=86400"));
}

/*
 * All of the agent's accounts go in one statement, because this connection may
 * lose its rights with the first one.
 */
static bool drop_own_accounts(struct mysql_conn *conn)
{
    return mysql_dialect_exec(conn, mysql_dialect_of(conn)->unlock) &&
           mysql_conn_exec(conn, "SELECT GROUP_CONCAT(QUOTE(user), '@', "
                                 "QUOTE(host)) AS names FROM mysql.user WHERE "
                                 "user='" MYSQL_LOGIN_USER "'") &&
           (*mysql_conn_text(conn, "names") == '\0' ||
            mysql_conn_exec(conn, "DROP USER %s",
                            mysql_conn_text(conn, "names")));
}

static int prepare(void *context, struct handback *handback)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);
    struct mysql_conn *conn = session->conn;

    if (rc != 0)
        return rc;
    if (!select_note(session->ocf, conn))
        return mysql_session_fail(session, "cannot query the server");
    if (mysql_paths_write(session->ocf, MYSQL_IN_DATA, NOTE,
                          mysql_conn_text(conn, "note")) != 0)
        return 1;
    if (handback->source != NULL && !set_source(session, handback))
        return mysql_session_fail(session, "cannot set the source");
    if (handback->source == NULL && !drop_tables(conn))
        return mysql_session_fail(session, "cannot drop the agent's tables");
    if (!mysql_account_replace(session->database, conn, handback->account,
                               handback->password) ||
        !drop_own_accounts(conn))
        return mysql_session_fail(session, "cannot change the accounts");
    mysql_conn_close(conn);
    session->conn = NULL;
    return 0;
}

/* --- under the service --- */

static int judge(const struct database *database, struct mysql_conn *conn,
                 bool standby)
{
    if (!standby)
        return mysql_conn_count(
                   conn, "SELECT CONCAT(@@read_only) IN ('0','OFF')") == 1
                   ? 0
                   : database_trouble(database, "the server is read-only");
    if (!mysql_source_query(conn))
        return database_trouble(database, "%s", mysql_conn_error(conn));
    if (mysql_source_runs(conn, "IO") && mysql_source_runs(conn, "SQL"))
        return 0;
    return database_trouble(database, "the server does not replicate yet. %s%s",
                            mysql_conn_text(conn, "Last_IO_Error"),
                            mysql_conn_text(conn, "Last_SQL_Error"));
}

/*
 * Logs in with the new replication account, the only one that is known to work.
 * Without such an account, it is enough that the service has started.
 */
static int verify(void *context, struct handback *handback)
{
    const struct database *database =
        ((struct mysql_session *)context)->database;
    struct mysql_conn_target target = {
        .remote = true,
        .tls = true,
        .host = database_address(database, database->self),
        .port = (unsigned)ocf_number(database->ocf, MYSQL_REPLICATION_PORT),
        .user = handback->account,
        .password = handback->password,
        .deadline_ms = ocf_now_ms() + ASK_MS};
    struct mysql_conn_failure failure;
    struct mysql_conn *conn;
    int rc;

    if (handback->account == NULL)
        return 0;
    conn = mysql_conn_open(&target, &failure);
    target.tls = false;
    if (conn == NULL)
        conn = mysql_conn_open(&target, &failure);
    rc = conn != NULL ? judge(database, conn, handback->source != NULL)
                      : database_trouble(database, "%s", failure.why);
    mysql_conn_close(conn);
    return rc;
}

const struct handback_driver mysql_handback = {
    .marker = MYSQL_JOINED,
    .files = "@(hotwarm.@(fresh|unlogged|gap|replica|host.*|following|closed|"
             "filtered|myisam|emptied|index|prepared|purged|executed|layout|"
             "options|statements|command|disposable|keep-both|rate|note|copied|"
             "unique|unused|restored|refused|source|options-accepted|expires|*."
             "new|skipped)|" MYSQL_COPY_DIRECTORY ")",
    .locate = locate,
    .check = check,
    .prepare = prepare,
    .convert = convert,
    .verify = verify};
