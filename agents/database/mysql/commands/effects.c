#include "agents/database/mysql/commands/effects.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "agents/database/mysql/commands/effects_tables.h"
#include "agents/database/mysql/commands/preview.h"
#include "agents/database/mysql/commands/variable.h"
#include "agents/database/mysql/report/inspect.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/init_connect.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/option_files.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/order/config_certificate.h"

/* Besides those of overrides.h. */
static const char AGENTS[] =
    "@(report_host|port|bind_address|socket|pid_file|datadir|@(admin|extra)_"
    "port|offline_mode|rpl_semi_sync_*|"
    "gtid_@(domain_id|*_pos|binlog_state|purged)|@(slave|replica)_"
    "net_timeout|skip_slave_start|slave_skip_errors|log_slave_updates|slave_"
    "preserve_commit_order)";

static const char DURABLE[] =
    "@(sync_binlog|innodb_flush_log_at_trx_commit|flush)";

/* The server might start, but without its data or its logs. */
static const char OF_DATA[] =
    "@(@(log_bin|relay_log)?(_index|_basename)|innodb_@(*_dir|undo_directory|"
    "data_file_path|page_size|force_recovery|read_only)|aria_@(log_dir_path|"
    "block_size)|ignore_builtin_innodb|relay_log_info_file|"
    "lower_case_table_names)";

#define SIZE ":+([0-9])?([kmg])"

static const char TABLESPACE[] =
    "*(+([!:;])" SIZE ";)+([!:;])" SIZE "?(:autoextend?(:max" SIZE
    ")?(:autoshrink))?(;)";

static void need_file(const struct ocf *ocf, const char *directory,
                      const char *name, struct buf *refusal)
{
    const struct smallfile_dir dir = mysql_user_dir(ocf, directory);
    const int fd = mysql_paths_open(&dir, name, O_RDONLY);

    if (fd >= 0)
        close(fd);
    else if (refusal->len == 0)
        buf_printf(refusal, "needs %s: %s", name, strerror(errno));
}

/* A `file` need not exist yet. Changes `path`. */
static void need_writable(const struct ocf *ocf, char *path, bool file,
                          struct buf *refusal)
{
    struct as_user user;

    if (mysql_user_begin(ocf, &user) == 0 && refusal->len == 0 &&
        faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) != 0 &&
        (!file || errno != ENOENT ||
         faccessat(AT_FDCWD, dirname(path), W_OK, AT_EACCESS) != 0))
        buf_printf(refusal, "needs to write to %s: %s", path, strerror(errno));
    as_user_end(&user);
}

/* A file system in memory is empty after a boot, apart from its own root. */
static void judge_volatile(const struct ocf *ocf, const char *directory,
                           struct config_setting *setting)
{
    struct statfs disk;
    struct statx info;

    if (statfs(directory, &disk) == 0 && disk.f_type == TMPFS_MAGIC &&
        statx(AT_FDCWD, directory, 0, STATX_MODE, &info) == 0 &&
        (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0)
        buf_printf(
            &setting->warning,
            "%sA reboot deletes %s, and no server starts without it. "
            "Unless each boot already creates it, add this line to "
            "/etc/tmpfiles.d/mysql-tmpdir.conf on every node: d \"%s\" %04o "
            "%s",
            setting->warning.len > 0 ? " " : "", directory, directory,
            info.stx_mode & 07777U, ocf_text(ocf, MYSQL_USER));
}

/* tmpdir may be a list. */
static void need_directories(const struct ocf *ocf,
                             struct config_setting *setting)
{
    const bool log = !config_task_matches("*tmpdir", setting->name);
    char *copy = strdup(setting->value), *rest = copy, *path;

    while ((path = strsep(&rest, log ? "" : ":")) != NULL) {
        if (*path != '/')
            continue;
        need_writable(ocf, path, log, &setting->refusal);
        if (strcmp(setting->name, "tmpdir") == 0)
            judge_volatile(ocf, path, setting);
    }
    free(copy);
}

/* InnoDB reads this only at a real start, which would delete the running server's file. */
static void judge_temporary(const struct mysql_session *session,
                            struct config_setting *setting)
{
    const char *rest = setting->value, *home = "";
    char name[NAME_MAX + 1];

    if (!config_task_matches(TABLESPACE, rest))
        buf_printf(&setting->refusal,
                   "must have a form such as ibtmp1:12M:autoextend:max:5G, "
                   "with sizes that end in K, M or G");
    if (mysql_conn_exec(session->conn, "SELECT @@innodb_data_home_dir AS dir"))
        home = mysql_conn_text(session->conn, "dir");
    for (int len = 0; setting->refusal.len == 0 &&
                      sscanf(rest, "%255[^:]%*[^;]%n", name, &len) == 1;
         rest += len + (rest[len] == ';')) {
        struct buf path = {0};

        if (*(*home != '\0' ? home : name) != '/')
            buf_printf(&path, "%s/", mysql_paths_datadir(session->ocf));
        buf_printf(&path, "%s%s%s", home, *home != '\0' ? "/" : "", name);
        need_writable(session->ocf, buf_text(&path), true, &setting->refusal);
        buf_free(&path);
    }
}

/* A session accepts the same names as a start. */
static void judge_name(struct mysql_conn *conn, struct config_setting *setting)
{
    const bool zone = strcmp(setting->name, "default_time_zone") == 0;

    if (!mysql_conn_exec(conn, "SET SESSION %s = %s",
                         zone ? "time_zone" : setting->name,
                         mysql_conn_quote(conn, setting->value)))
        buf_printf(&setting->refusal, "is refused: %s%s",
                   mysql_conn_error(conn),
                   zone ? ""
                        : ". If it needs a plugin, load that with a command of "
                          "its own first");
}

static bool is_choice(const char *choices, const char *word, size_t len)
{
    while (strcspn(choices, ",") != len ||
           strncasecmp(choices, word, len) != 0) {
        choices = strchr(choices, ',');
        if (choices == NULL)
            return false;
        choices++;
    }
    return true;
}

/* In a file, MariaDB accepts an abbreviated choice, and any word for a flag. SET GLOBAL does not. */
static void judge_choices(struct mysql_conn *conn,
                          struct config_setting *setting)
{
    if (setting->restarts || setting->refusal.len > 0 ||
        !mysql_conn_is_mariadb(conn) ||
        !mysql_conn_exec(
            conn,
            "SELECT enum_value_list AS choices, CASE variable_type WHEN "
            "'BOOLEAN' THEN '@(0|1|true|false)' WHEN 'SET' THEN "
            "'@(+([0-9])|all)' ELSE '@(+([0-9])|true|false)' END AS others "
            "FROM "
            "information_schema.system_variables WHERE variable_name = %s AND "
            "variable_type IN ('ENUM', 'SET', 'BOOLEAN')",
            mysql_conn_quote(conn, setting->name)) ||
        config_task_matches(mysql_conn_text(conn, "others"), setting->value))
        return;
    const char *choices = mysql_conn_text(conn, "choices");

    for (const char *at = setting->value; *at != '\0' && *choices != '\0';) {
        const size_t len = strcspn(at, ",");

        if (len > 0 && !is_choice(choices, at, len)) {
            buf_printf(&setting->refusal, "has no value \"%.*s\"; allowed: %s",
                       (int)len, at, choices);
            return;
        }
        at += len + (at[len] == ',');
    }
}

/* `which` is a condition on mysql.user. */
static void name_accounts(struct mysql_conn *conn, const char *which,
                          const char *fate, struct config_setting *setting)
{
    if (mysql_conn_exec(
            conn,
            "SELECT GROUP_CONCAT(user, '@', host ORDER BY user, host SEPARATOR "
            "', ') AS names FROM mysql.user WHERE " MYSQL_MARK " NOT IN "
            "(max_questions, max_updates) AND user NOT LIKE 'hotwarm.%%' AND "
            "user NOT LIKE '%%.sys' AND %s",
            which) &&
        *mysql_conn_text(conn, "names") != '\0')
        buf_printf(&setting->warning, "%s%s %s: %s.",
                   setting->warning.len > 0 ? " " : "", setting->name, fate,
                   mysql_conn_text(conn, "names"));
}

/* A login with the agent's accounts shows none of these. */
static void judge_access(struct mysql_conn *conn,
                         struct config_setting *setting)
{
    const bool mariadb = mysql_conn_is_mariadb(conn);
    const int number = atoi(setting->value);
    char which[512];

    if (mysql_variable_turns_on(setting, "require_secure_transport") &&
        mariadb && mysql_conn_count(conn, "SELECT @@have_ssl <> 'YES'") > 0)
        buf_printf(&setting->refusal,
                   "would lock out all clients and standbys, because the "
                   "server has no certificate: first set ssl_cert and "
                   "ssl_key");
    if (strcmp(setting->name, "thread_handling") == 0 &&
        config_task_matches("@(n*|1)", setting->value))
        buf_printf(&setting->refusal,
                   "would serve one connection at a time, so a client or a "
                   "standby would lock out all others");
    if (config_task_matches("@(tls_version|tls_ciphersuites|ssl_cipher)",
                            setting->name) &&
        mysql_preview_is_value(setting->value))
        buf_printf(&setting->warning,
                   "%s locks out clients that support none of these.",
                   setting->name);
    if (mysql_variable_turns_on(setting, "skip_grant_tables"))
        buf_printf(
            &setting->refusal,
            "would admit everybody without a password, and switch off the "
            "agent's accounts. To replace a lost password, run ALTER USER on "
            "the primary, as root on the socket or as another administrator");
    if (mysql_variable_turns_on(setting, "skip_name_resolve")) {
        name_accounts(conn,
                      "host <> 'localhost' AND host REGEXP '^[^:]*[a-z][^:]*$'",
                      "locks out the accounts for host names", setting);
        name_accounts(conn,
                      "host = 'localhost' AND authentication_string NOT REGEXP "
                      "'^$|invalid|INVALID|THISISNOT' AND user NOT IN (SELECT "
                      "user FROM mysql.user WHERE '127.0.0.1' LIKE host)",
                      "admits these accounts only on the socket, and no longer "
                      "over TCP from 127.0.0.1",
                      setting);
    }
    if (strcmp(setting->name, "max_user_connections") == 0 && number > 0) {
        snprintf(which, sizeof which,
                 "max_user_connections = 0 AND user IN (SELECT user FROM "
                 "information_schema.processlist WHERE id <> CONNECTION_ID() "
                 "GROUP BY user HAVING count(*) >= %d)",
                 number);
        name_accounts(conn, which,
                      "refuses new connections of these accounts, which have "
                      "that many already",
                      setting);
    }
    if (strcmp(setting->name, "default_password_lifetime") != 0 || number <= 0)
        return;
    snprintf(
        which, sizeof which,
        mariadb
            ? "(user, host) IN (SELECT user, host FROM mysql.global_priv WHERE "
              "IFNULL(JSON_VALUE(priv, '$.password_lifetime'), -1) = -1 AND "
              "JSON_VALUE(priv, '$.password_last_changed') + 86400 * %d <= "
              "UNIX_TIMESTAMP())"
            : "password_lifetime IS NULL AND account_locked = 'N' AND "
              "password_last_changed + INTERVAL %d DAY <= NOW()",
        number);
    name_accounts(conn, which, "expires these passwords at once", setting);
}

static void judge_losses(struct mysql_conn *conn,
                         struct config_setting *setting)
{
    const double wanted = atof(setting->value);

    if (strcmp(setting->name, "plugin_load") == 0)
        buf_printf(&setting->warning,
                   "plugin_load cancels all earlier lines that load plugins. "
                   "To keep those, set plugin_load_add instead.");
    if (strcmp(setting->name, "max_connections") == 0 &&
        mysql_conn_exec(conn, "SHOW GLOBAL STATUS LIKE 'Threads_connected'") &&
        wanted <= (double)mysql_conn_number(conn, "Value"))
        buf_printf(&setting->warning,
                   "max_connections refuses new clients: %s are connected.",
                   mysql_conn_text(conn, "Value"));
    if (strcmp(setting->name, "max_prepared_stmt_count") == 0 &&
        mysql_conn_exec(conn,
                        "SHOW GLOBAL STATUS LIKE 'Prepared_stmt_count'") &&
        wanted <= (double)mysql_conn_number(conn, "Value"))
        buf_printf(
            &setting->warning,
            "max_prepared_stmt_count refuses new statements: %s are prepared.",
            mysql_conn_text(conn, "Value"));
}

/* Replication goes on until the first write that depends on such a value. A file may abbreviate a choice. */
static void judge_replay(struct config_setting *setting)
{
    static const struct {
        const char *name, *values, *effect, *instead;
    } rows[] = {
        {"secure_timestamp", "@(y*|3)",
         "ignore the primary's times, and stop at a system-versioned table",
         "REPLICATION"},
        {"slave_run_triggers_for_rbr", "@(e*|3)",
         "repeat what the primary's triggers have done", "NO"},
        {"replicate_events_marked_for_skip", "@(f*|1|2)", "miss writes",
         "REPLICATE"},
        {"slave_max_statement_time", "*[1-9]*",
         "stop at a write that takes longer", "0"},
        {"binlog_alter_two_phase", "@(on|1|true)",
         "keep a table locked if the primary fails during its ALTER TABLE",
         "OFF"},
        {"binlog_error_action", "@(i*|0)",
         "miss all writes after an error in the primary's binary log",
         "ABORT_SERVER"}};

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (strcmp(setting->name, rows[i].name) == 0 &&
            config_task_matches(rows[i].values, setting->value))
            buf_printf(&setting->refusal,
                       "would make the standbys %s: set %s=%s instead",
                       rows[i].effect, rows[i].name, rows[i].instead);
    }
}

static double bytes_of(const char *value)
{
    return atof(value) * (double)mysql_variable_unit_of(value);
}

/* An event has a whole row, before and after an update. So max_allowed_packet does not limit its size. */
static void judge_packet(struct config_setting *setting)
{
    if (config_task_matches("@(slave|replica)_max_allowed_packet",
                            setting->name) &&
        bytes_of(setting->value) < bytes_of(buf_text(&setting->running)) &&
        setting->refusal.len == 0)
        buf_printf(&setting->refusal,
                   "would make the standbys stop at a large row: leave it at "
                   "1G, and limit the clients with max_allowed_packet");
}

/* init_slave runs whenever a standby begins to apply writes. The restart of the first standby finds the other faults. */
static void judge_init(struct mysql_conn *conn, struct config_setting *setting)
{
    struct buf fault = {0};

    if (config_task_matches("init_@(slave|replica)", setting->name) &&
        mysql_init_connect_find_fault(
            conn, mysql_conn_quote(conn, setting->value), &fault) &&
        fault.len > 0)
        buf_printf(&setting->refusal,
                   "%s, so no standby could replicate: first try the "
                   "statement in a client",
                   buf_text(&fault));
    buf_free(&fault);
}

/* A standby writes a row's history itself, from the columns that it gets. */
static void judge_row_image(struct mysql_conn *conn,
                            struct config_setting *setting)
{
    if (strcmp(setting->name, "binlog_row_image") == 0 &&
        config_task_matches("@(n*|1)", setting->value) &&
        mysql_conn_count(conn,
                         "SELECT count(*) " MYSQL_INSPECT_VERSIONED_BLOBS) > 0)
        buf_printf(&setting->refusal,
                   "would make the standbys lose the TEXT and BLOB values in "
                   "the history of system-versioned tables: set "
                   "binlog_row_image=MINIMAL instead");
}

/* A restart would reach the replication threads, but it would also empty those tables. */
static void judge_heap(struct mysql_conn *conn, struct config_setting *setting)
{
    if (strcmp(setting->name, "max_heap_table_size") == 0 &&
        mysql_conn_count(conn, "SELECT count(*) FROM information_schema.tables "
                               "WHERE table_schema <> 'information_schema' AND "
                               "engine = 'MEMORY'") > 0)
        buf_printf(&setting->warning,
                   "The standbys apply the old max_heap_table_size until they "
                   "restart, "
                   "and stop replicating if a MEMORY table outgrows it.");
}

/* A session reads these limits once, and so does a replication thread. Either may then have the lower one.
 * The server rounds them to blocks. */
static void judge_cache(const struct ocf *ocf, struct config_setting *setting)
{
    const double change =
        bytes_of(setting->value) - bytes_of(buf_text(&setting->running));

    if (config_task_matches("max_binlog_?(stmt_)cache_size", setting->name) &&
        (change >= 4096 || change <= -4096))
        buf_printf(
            &setting->warning,
            "Open sessions and running standbys keep the old %s, and a standby "
            "needs a full copy after a transaction that exceeds its limit. "
            "Before anybody writes more than the lower value, type: hotwarm "
            "restart %s",
            setting->name, ocf_instance(ocf));
}

/* MariaDB exceeds that limit until it can delete a whole file, which ends with the primary's binary log (overrides.c). */
static void judge_relay_space(struct mysql_conn *conn,
                              struct config_setting *setting)
{
    if (strcmp(setting->name, "relay_log_space_limit") == 0 &&
        mysql_conn_is_mariadb(conn) && bytes_of(setting->value) > 0 &&
        bytes_of(setting->value) <
            (double)mysql_conn_count(conn, "SELECT @@max_binlog_size"))
        buf_printf(&setting->warning,
                   "The relay logs still grow to max_binlog_size, because the "
                   "server deletes only whole files. Lower that too, or leave "
                   "that much room on each node.");
}

/* The data record such a plugin, but a new node has to start before it gets them. */
static void judge_installed(const struct mysql_session *session,
                            struct config_setting *setting)
{
    struct mysql_conn *conn = session->conn;
    struct argv listed = {0};

    if (!setting->loose &&
        mysql_conn_count(conn,
                         "SELECT count(*) FROM mysql.plugin WHERE "
                         "LOCATE(LOWER(name), %s) = 1",
                         mysql_conn_quote(conn, setting->name)) > 0 &&
        (mysql_preview_read(session, mysql_option_files_main(session->ocf),
                            setting->name, &listed) != 0 ||
         *listed.words[0] == '\0'))
        buf_printf(&setting->notes,
                   "warning\t%s belongs to a plugin that was installed with "
                   "SQL, so a node with an empty data directory cannot start "
                   "with this line. Set loose-%s instead.\n",
                   setting->name, setting->name);
    argv_free(&listed);
}

/* The agent's own sessions have no limit. */
static void judge_time_limit(struct config_setting *setting)
{
    const bool in_ms = strcmp(setting->name, "max_execution_time") == 0;
    const double ms = atof(setting->value) * (in_ms ? 1 : 1000);

    if (ms > 0 && ms < 10 &&
        (in_ms || strcmp(setting->name, "max_statement_time") == 0))
        buf_printf(
            &setting->refusal,
            "would be %g ms, which is too short for any client: give it in %s",
            ms, in_ms ? "milliseconds" : "seconds");
}

/* The server keeps some variables only so that old files still work. */
static void judge_unused(struct mysql_conn *conn,
                         struct config_setting *setting)
{
    if (mysql_conn_is_mariadb(conn) &&
        strcmp(setting->value, buf_text(&setting->running)) != 0 &&
        mysql_conn_count(
            conn,
            "SELECT count(*) FROM information_schema.system_variables WHERE "
            "variable_name = %s AND variable_comment REGEXP '^Unused|with no "
            "effect|[(]ignored[)]'",
            mysql_conn_quote(conn, setting->name)) > 0)
        buf_printf(&setting->notes,
                   "warning\t%s has no effect in this version of the server.\n",
                   setting->name);
}

/* SET GLOBAL takes any number, but a start makes room for two files of each table. */
static void judge_open_files(struct mysql_conn *conn,
                             struct config_setting *setting)
{
    const bool tables = strcmp(setting->name, "table_open_cache") == 0;
    const double more =
        bytes_of(setting->value) - bytes_of(buf_text(&setting->running));

    if ((tables || strcmp(setting->name, "max_connections") == 0) && more > 0 &&
        mysql_conn_exec(conn,
                        "SELECT @@max_connections + 2 * @@table_open_cache + "
                        "%.0f AS needed, @@open_files_limit AS most",
                        more * (tables ? 2 : 1)) &&
        mysql_conn_number(conn, "needed") > mysql_conn_number(conn, "most"))
        buf_printf(&setting->warning,
                   "%sWith that %s, the server can need %s open files, and has "
                   "only %s until it restarts. Unless LimitNOFILE of its "
                   "systemd unit allows that many, the next start lowers "
                   "table_open_cache or max_connections.",
                   setting->warning.len > 0 ? " " : "", setting->name,
                   mysql_conn_text(conn, "needed"),
                   mysql_conn_text(conn, "most"));
}

static void judge_memory(struct config_setting *setting)
{
    const double share = bytes_of(setting->value) /
                         (double)sysconf(_SC_PHYS_PAGES) / getpagesize();

    if (!config_task_matches("@(*buffer*_size|query_cache_size)",
                             setting->name))
        return;
    if (share > 1)
        buf_printf(&setting->refusal, "is more than the node's memory");
    else if (share > 0.9)
        buf_printf(&setting->warning,
                   "%s takes over 90%% of the node's memory, so the kernel may "
                   "kill the server once that is in use.",
                   setting->name);
}

/* A server without data finds none of these errors. */
static void judge_value(const struct mysql_session *session,
                        struct config_setting *setting)
{
    const char *name = setting->name, *value = setting->value;
    char word[NAME_MAX + 1], file[NAME_MAX + 4];

    judge_memory(setting);
    /* It would read "many" as 0M. */
    if (mysql_variable_unit_of(buf_text(&setting->running)) == 1 &&
        mysql_variable_unit_of(value + (*value == '-')) == 0)
        buf_printf(&setting->refusal, "must be a number, such as 100 or 64M");
    judge_choices(session->conn, setting);
    judge_access(session->conn, setting);
    judge_losses(session->conn, setting);
    mysql_effects_tables_judge(session, setting);
    judge_replay(setting);
    judge_packet(setting);
    judge_init(session->conn, setting);
    judge_row_image(session->conn, setting);
    judge_heap(session->conn, setting);
    judge_cache(session->ocf, setting);
    judge_relay_space(session->conn, setting);
    judge_installed(session, setting);
    judge_time_limit(setting);
    judge_unused(session->conn, setting);
    judge_open_files(session->conn, setting);
    if (strcmp(name, "back_log") == 0)
        config_task_judge_backlog(setting, session->database->self);
    if (config_task_matches("@(?(slave_load_|replica_load_)tmpdir|log_error|*_"
                            "log_file|log_slow_query_file|"
                            "server_audit_file_path|sql_error_log_filename)",
                            name))
        need_directories(session->ocf, setting);
    if (strcmp(name, "innodb_temp_data_file_path") == 0)
        judge_temporary(session, setting);
    if (config_task_matches("default_@(time_zone|storage_engine)", name) ||
        (config_task_matches("@(default_tmp|enforce)_storage_engine", name) &&
         *value != '\0'))
        judge_name(session->conn, setting);
    if ((config_task_matches(
             "@(ssl_@(ca|cert|key)|init_file|file_key_management_filename)",
             name) &&
         *value != '\0') ||
        (strcmp(name, "ft_stopword_file") == 0 && *value == '/'))
        need_file(session->ocf, mysql_paths_datadir(session->ocf), value,
                  &setting->refusal);
    if (config_task_matches("ssl_@(cert|crl)", name))
        config_certificate_warn(mysql_paths_datadir(session->ocf), value,
                                mysql_user_id(session->ocf), &setting->warning);
    if (strcmp(name, "ssl_cert") == 0)
        config_certificate_warn_successor(
            mysql_paths_datadir(session->ocf), buf_text(&setting->running),
            value, mysql_user_id(session->ocf), &setting->warning);
    if (strcmp(name, "ssl_ca") == 0)
        config_certificate_warn_authorities(
            mysql_paths_datadir(session->ocf), buf_text(&setting->running),
            value, mysql_user_id(session->ocf), &setting->warning);
    if (!config_task_matches("plugin_load*", name) ||
        !mysql_conn_exec(session->conn, "SELECT @@plugin_dir AS dir"))
        return;
    for (int len; sscanf(value, "%255[^;]%n", word, &len) == 1;
         value += len + (value[len] == ';')) {
        snprintf(file, sizeof file, "%s%s",
                 strchr(word, '=') != NULL ? strchr(word, '=') + 1 : word,
                 strstr(word, ".so") != NULL ? "" : ".so");
        need_file(session->ocf, mysql_conn_text(session->conn, "dir"), file,
                  &setting->refusal);
    }
}

static void refuse_persisted(struct config_setting *setting)
{
    buf_printf(&setting->refusal,
               "was set with SET PERSIST, which overrides the file");
    buf_printf(&setting->remedy, "RESET PERSIST %s", setting->name);
}

void mysql_effects_judge(const struct mysql_session *session,
                         struct config_setting *setting)
{
    const bool mysql = !mysql_conn_is_mariadb(session->conn);
    bool passed = config_task_matches(AGENTS, setting->name), given = false;
    char name[CONFIG_NAME_BYTES];
    struct argv options = {0};

    argv_add(&options, "%s=%s", setting->name,
             setting->value != NULL ? setting->value : "0");
    const struct mysql_refusal *refusal =
        mysql_overrides_refusal(&options, true);
    mysql_overrides_add(session->database, mysql, &options);
    if (ocf_given(session->ocf, MYSQL_LOG))
        argv_add(&options, "log_error");
    const size_t agents = options.count;

    argv_add_text(&options, ocf_text(session->ocf, MYSQL_OPTIONS));
    for (size_t i = 1; i < options.count; i++) {
        mysql_variable_name_of(options.words[i] + strspn(options.words[i], "-"),
                               name);
        if (strcmp(name, setting->name) == 0 &&
            strcmp(name, "plugin_load_add") != 0)
            *(i < agents ? &passed : &given) = true;
    }
    argv_free(&options);
    if (config_task_matches("?(super_|tx_|transaction_)read_only",
                            setting->name))
        buf_printf(&setting->refusal,
                   "is set by the agent for each node's role: to keep clients "
                   "from writing, revoke their privileges on the primary");
    else if (config_task_matches("innodb_monitor_@(disable|reset*)",
                                 setting->name) &&
             setting->value != NULL)
        buf_printf(
            &setting->refusal,
            "has no effect in an option file: run SET GLOBAL on each node");
    else if (strcmp(setting->name, "version") == 0 && setting->value != NULL)
        buf_printf(&setting->refusal,
                   "is not allowed, because the agent tells the kind of server "
                   "and its features by it");
    else if (mysql_param_is_semi(session->ocf) &&
             config_task_matches(DURABLE, setting->name))
        config_task_refuse_durable(setting, session->ocf, "sync");
    else if (given && !passed)
        buf_printf(&setting->refusal,
                   "is set by the agent: change the resource's parameter "
                   "additional_parameters instead");
    else if (passed)
        config_task_refuse_agents(
            setting,
            " bind_address=bind_address port=replication_port "
            "socket=socket pid_file=pid log_error=log "
            "extra_port=admin_port admin_port=admin_port ",
            "mariadb");
    else if (refusal != NULL || config_task_matches(OF_DATA, setting->name))
        buf_printf(&setting->refusal, "is not allowed, because %s",
                   refusal != NULL ? refusal->why
                                   : "the existing data depend on it");
    else if (mysql &&
             mysql_conn_count(
                 session->conn,
                 "SELECT count(*) FROM performance_schema.persisted_variables "
                 "WHERE variable_name = %s",
                 mysql_conn_quote(session->conn, setting->name)) > 0)
        refuse_persisted(setting);
    else if (setting->value != NULL)
        judge_value(session, setting);
    else if (strcmp(setting->name, "ft_stopword_file") == 0)
        mysql_effects_tables_judge(session, setting);
    else if (config_task_matches("plugin_load?(_add)", setting->name))
        buf_printf(&setting->warning,
                   "The plugins of these lines no longer load, unless they "
                   "were installed with SQL. That locks out their accounts, "
                   "and makes their tables, or those that they encrypt, "
                   "unreadable.");
}
