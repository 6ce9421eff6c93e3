#include "agents/database/mysql/commands/reconfigure.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/option_files.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/mysql/session.h"
#include "agents/database/report/settings.h"

enum { OF_PLUGIN = 1, CONFLICT = 1210, READ_ONLY = 1238, ADJUSTED = 1292 };

#define NO_START "the server does not start with these settings: "

static const char EDITED[] = "edited.cnf"; /* in the run directory */

static const char GROUPS[] =
    "\\[*( )@(mysqld|?(client-)server|mariadb?(d)|galera)?(-[0-9]*)*( )\\]*";

/* Besides those of overrides.h. */
static const char AGENTS[] =
    "@(report_host|port|bind_address|socket|pid_file|datadir|@(admin|extra)_"
    "port|offline_mode|rpl_semi_sync_*|"
    "gtid_@(domain_id|*_pos|binlog_state|purged)|@(slave|replica)_"
    "net_timeout|skip_slave_start|slave_skip_errors|log_slave_updates|slave_"
    "preserve_commit_order)";

/* The server might start, but without its data or its logs. */
static const char OF_DATA[] =
    "@(@(log_bin|relay_log)?(_index|_basename)|innodb_@(*_dir|undo_directory|"
    "data_file_path|page_size|force_recovery|read_only)|aria_log_dir_path|"
    "lower_case_table_names)";

/* SET GLOBAL would be wrong for the node's role, or would not have the effect of a start. */
static const char AT_START[] =
    "@(slave_*|replica_*|binlog_format|event_scheduler|" MYSQL_TRUST
    "|innodb_buffer_pool_size|ssl_*|tls_*|plugin_load?(_add))";

/* A start derives their defaults from other settings, and SET GLOBAL = DEFAULT does not. */
static const char DERIVED[] = "@(@(thread|host)_cache_size|table_definition_"
                              "cache|innodb_io_capacity_max)";

/* Options that are no variables. */
static const char ONLY_OPTIONS[] =
    "@(plugin_load?(_add)|transaction_isolation|performance_schema_@("
    "instrument|consumer_*)|character_set_client_handshake)";

static const char ADDITIVE[] =
    "@(plugin_load_add|performance_schema_instrument)";

static void name_of(const char *line, char name[CONFIG_NAME_BYTES])
{
    char word[CONFIG_NAME_BYTES];

    config_task_name_of(line, word);
    mysql_option_files_name(word, name);
}

static int locate(void *context, bool rules, struct config_file *file)
{
    const struct ocf *ocf = ((struct mysql_session *)context)->ocf;

    *file = (struct config_file){.uid = mysql_user_id(ocf), .trusted = true};
    snprintf(file->path, sizeof file->path, "%s", mysql_option_files_main(ocf));
    return rules;
}

static int connect_server(void *session)
{
    return mysql_session_connect(session);
}

static void list(void *context, struct argv *names)
{
    const struct argv *options =
        &mysql_config_read(((struct mysql_session *)context)->ocf,
                           MYSQL_CONFIG_ASK_MS)
             ->options;

    for (size_t i = 0; i < options->count; i++)
        argv_add(names, "%.*s", (int)strcspn(options->words[i], "="),
                 options->words[i]);
}

static void find_place(const struct ocf *ocf, struct config_setting *setting)
{
    struct mysql_option_files files;
    char name[CONFIG_NAME_BYTES];
    bool ours = false;

    mysql_option_files_read(ocf, &files);
    for (size_t i = 0; i < files.lines.count; i++) {
        const char *line = files.lines.words[i];

        name_of(line, name);
        if (*line == '[')
            ours = config_task_matches(GROUPS, line);
        if (ours && strcmp(name, setting->name) == 0) {
            buf_reset(&setting->place);
            buf_printf(&setting->place, "%s", files.places.words[i]);
        }
    }
    mysql_option_files_free(&files);
}

/* The factor of a size such as 64M; 0 for any other text. */
static uint64_t unit_of(const char *value)
{
    static const char units[] = "kmgtp";
    const char *unit = value + strspn(value, "0123456789");

    if (!config_task_matches("+([0-9])?([kmgtp])", value))
        return 0;
    return *unit == '\0'
               ? 1
               : UINT64_C(1024) << 10 * (strchr(units, *unit | 0x20) - units);
}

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

/* tmpdir may be a list. A log need not exist yet. */
static void need_directories(const struct ocf *ocf,
                             struct config_setting *setting)
{
    const bool log = strcmp(setting->name, "tmpdir") != 0;
    char *copy = strdup(setting->value), *rest = copy, *path;
    struct as_user user;

    if (mysql_user_begin(ocf, &user) != 0)
        rest = NULL;
    while ((path = strsep(&rest, log ? "" : ":")) != NULL &&
           setting->refusal.len == 0) {
        if (*path == '/' && faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) != 0 &&
            (!log || errno != ENOENT ||
             faccessat(AT_FDCWD, dirname(path), W_OK, AT_EACCESS) != 0))
            buf_printf(&setting->refusal, "needs to write to %s: %s", path,
                       strerror(errno));
    }
    as_user_end(&user);
    free(copy);
}

/* A session accepts the same names as a start. */
static void judge_name(struct mysql_conn *conn, struct config_setting *setting)
{
    const bool zone = strcmp(setting->name, "default_time_zone") == 0;

    if (!mysql_conn_exec(conn, "SET SESSION %s = %s",
                         zone ? "time_zone" : setting->name,
                         mysql_conn_quote(conn, setting->value)))
        buf_printf(&setting->refusal, "is refused: %s", mysql_conn_error(conn));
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

static bool turns_on(struct config_setting *setting, const char *name)
{
    return strcmp(setting->name, name) == 0 &&
           config_task_matches("@(on|1|true)", setting->value) &&
           strcmp(buf_text(&setting->running), "ON") != 0;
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
        buf_printf(&setting->warning, "%s %s: %s.", setting->name, fate,
                   mysql_conn_text(conn, "names"));
}

/* A login with the agent's accounts shows none of these. */
static void judge_access(struct mysql_conn *conn,
                         struct config_setting *setting)
{
    const bool mariadb = mysql_conn_is_mariadb(conn);
    const int number = atoi(setting->value);
    char which[512];

    if (turns_on(setting, "require_secure_transport")) {
        if (mariadb && mysql_conn_count(conn, "SELECT @@have_ssl <> 'YES'") > 0)
            buf_printf(&setting->refusal,
                       "would lock out all clients and standbys, because the "
                       "server has no certificate: first set ssl_cert and "
                       "ssl_key");
        buf_printf(&setting->warning,
                   "require_secure_transport locks out clients without TLS.");
    }
    if (turns_on(setting, "skip_name_resolve"))
        name_accounts(conn,
                      "host <> 'localhost' AND host REGEXP '^[^:]*[a-z][^:]*$'",
                      "locks out the accounts for host names", setting);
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
    const double wanted = atof(setting->value),
                 present = atof(buf_text(&setting->running));

    if (config_task_matches("@(binlog_expire_logs_seconds|expire_logs_days)",
                            setting->name) &&
        wanted > 0 && (present <= 0 || wanted < present))
        buf_printf(&setting->warning,
                   "%s deletes older binary logs, which a restore to a point "
                   "in time may need.",
                   setting->name);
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
}

/* The agent's own sessions have no limit. */
static void judge_time_limit(struct config_setting *setting)
{
    const bool in_ms = strcmp(setting->name, "max_execution_time") == 0;
    const double ms = atof(setting->value) * (in_ms ? 1 : 1000);

    if (ms <= 0 || (!in_ms && strcmp(setting->name, "max_statement_time") != 0))
        return;
    if (ms < 10)
        buf_printf(
            &setting->refusal,
            "would be %g ms, which is too short for any client: give it in %s",
            ms, in_ms ? "milliseconds" : "seconds");
    else if (ms < 1000)
        buf_printf(&setting->warning,
                   "%s ends all that takes longer than %g ms.", setting->name,
                   ms);
}

/* A server without data finds none of these errors. */
static void judge_value(const struct mysql_session *session,
                        struct config_setting *setting)
{
    const char *name = setting->name, *value = setting->value;
    char word[NAME_MAX + 1], file[NAME_MAX + 4];

    if (config_task_matches("@(*buffer*_size|query_cache_size)", name) &&
        atof(value) * (double)unit_of(value) >
            (double)sysconf(_SC_PHYS_PAGES) * getpagesize())
        buf_printf(&setting->refusal, "is more than the node's memory");
    /* It would read "many" as 0M. */
    if (unit_of(buf_text(&setting->running)) == 1 &&
        unit_of(value + (*value == '-')) == 0)
        buf_printf(&setting->refusal, "must be a number, such as 100 or 64M");
    judge_choices(session->conn, setting);
    judge_access(session->conn, setting);
    judge_losses(session->conn, setting);
    judge_time_limit(setting);
    if (config_task_matches("@(tmpdir|log_error|*_log_file|log_slow_query_file|"
                            "server_audit_file_path|sql_error_log_filename)",
                            name))
        need_directories(session->ocf, setting);
    if (config_task_matches("default_@(time_zone|?(tmp_)storage_engine)", name))
        judge_name(session->conn, setting);
    if (config_task_matches(
            "@(ssl_@(ca|cert|key)|init_file|file_key_management_filename)",
            name) &&
        *value != '\0')
        need_file(session->ocf, mysql_paths_datadir(session->ocf), value,
                  &setting->refusal);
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

static void judge(const struct mysql_session *session,
                  struct config_setting *setting)
{
    const bool mysql = !mysql_conn_is_mariadb(session->conn);
    bool passed = config_task_matches(AGENTS, setting->name);
    char name[CONFIG_NAME_BYTES];
    struct argv options = {0};

    argv_add(&options, "%s=%s", setting->name,
             setting->value != NULL ? setting->value : "0");
    const struct mysql_refusal *refusal =
        mysql_overrides_refusal(&options, true);
    mysql_overrides_add(session->database, mysql, &options);
    argv_add_text(&options, ocf_text(session->ocf, MYSQL_OPTIONS));
    if (ocf_given(session->ocf, MYSQL_LOG))
        argv_add(&options, "log_error");
    for (size_t i = 1; i < options.count; i++) {
        name_of(options.words[i] + strspn(options.words[i], "-"), name);
        passed |= strcmp(name, setting->name) == 0 &&
                  strcmp(name, "plugin_load_add") != 0;
    }
    argv_free(&options);
    if (config_task_matches("?(super_|tx_|transaction_)read_only",
                            setting->name))
        buf_printf(&setting->refusal,
                   "is set by the agent for each node's role: to keep clients "
                   "from writing, revoke their privileges on the primary");
    else if (passed)
        config_task_refuse_agents(
            setting, " bind_address=bind_address port=replication_port "
                     "socket=socket pid_file=pid log_error=log "
                     "extra_port=admin_port admin_port=admin_port ");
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
}

/* In a file, MariaDB would take a name that lacks its last letters. */
static int look(void *context, struct config_setting *setting)
{
    struct mysql_session *session = context;
    struct mysql_conn *conn = session->conn;
    const bool zone = strcmp(setting->name, "default_time_zone") == 0;

    if (!mysql_conn_exec(
            conn, "SHOW GLOBAL VARIABLES WHERE Variable_name = %s",
            mysql_conn_quote(conn, zone ? "time_zone" : setting->name)))
        return mysql_session_fail(session, "cannot read the settings");
    buf_printf(&setting->running, "%s", mysql_conn_text(conn, "Value"));
    setting->known = *mysql_conn_text(conn, "Variable_name") != '\0' ||
                     config_task_matches(ONLY_OPTIONS, setting->name);
    /* The statement changes nothing, and fails in another way for one that is only global. MariaDB counts
     * each user's connections only if it has started with a limit. */
    setting->restarts =
        setting->known &&
        (strcmp(mysql_conn_text(conn, "Variable_name"), setting->name) != 0 ||
         config_task_matches(AT_START, setting->name) ||
         (setting->value == NULL &&
          config_task_matches(DERIVED, setting->name)) ||
         (strcmp(setting->name, "max_user_connections") == 0 &&
          strcmp(buf_text(&setting->running), "0") == 0) ||
         (!mysql_conn_exec(conn, "SET SESSION %s = NULL + 0.5e0",
                           setting->name) &&
          mysql_conn_errno(conn) == READ_ONLY));
    find_place(session->ocf, setting);
    judge(session, setting);
    return 0;
}

static int write_rehearsal(const struct mysql_session *session,
                           const char *path, char rehearsal[MYSQL_PATH_BYTES])
{
    mysql_paths_file(session->ocf, MYSQL_IN_RUN, EDITED, rehearsal);
    return !mysql_accepted_write_rehearsal(session, path, EDITED) &&
           ORDER_TASK_FAIL("cannot write %s", rehearsal);
}

static int try_file(void *context, const char *path, const char *lines)
{
    struct mysql_session *session = context;
    char rehearsal[MYSQL_PATH_BYTES], error[LAUNCH_LINE_MAX];
    struct argv overrides = {0};
    int rc = ETIMEDOUT;

    (void)lines;
    if (session->conn == NULL)
        session->conn =
            mysql_login_peek(session->ocf, session->database->deadline_ms);
    /* Only a server knows its plugins. Without one, the start that follows a copy is the rehearsal. */
    if (session->conn == NULL)
        return 0;
    if (write_rehearsal(session, path, rehearsal) != 0)
        return 1;
    const bool mysql = !mysql_conn_is_mariadb(session->conn);

    if (mysql)
        mysql_overrides_add(session->database, true, &overrides);
    while (rc == ETIMEDOUT)
        rc = mysql_config_validate(session->ocf, mysql, rehearsal, &overrides,
                                   error);
    unlink(rehearsal);
    argv_free(&overrides);
    return rc != 0 && config_task_fail(NO_START, strchr(error, '[') != NULL
                                                     ? strchr(error, '[')
                                                     : error);
}

/* The value in the table that ends the server's help; "" for a plugin's option. */
static void add_listed(const char *help, const char *name, struct argv *values)
{
    const char *table = strstr(help, "\nVariables (--variable-name=value)");
    char row[CONFIG_NAME_BYTES + 2];

    snprintf(row, sizeof row, "\n%s ", name);
    for (char *at = row; (at = strchr(at, '_')) != NULL;)
        *at = '-';
    const char *found = table != NULL ? strstr(table, row) : NULL,
               *value = found != NULL ? found + strlen(row) : "";

    argv_add(values, "%.*s", (int)strcspn(value, "\n"), value);
}

/* Each of the two values is valid alone. */
static int check_format(const char *help)
{
    struct argv values = {0};

    add_listed(help, "binlog_format", &values);
    add_listed(help, "transaction_isolation", &values);
    const int rc =
        config_task_matches("*( )STATEMENT", values.words[0]) &&
        config_task_matches("*( )READ-*", values.words[1]) &&
        ORDER_TASK_FAIL(
            "InnoDB would take no writes with binlog_format=STATEMENT and "
            "transaction_isolation=%s: set binlog_format=ROW",
            values.words[1] + strspn(values.words[1], " "));

    argv_free(&values);
    return rc;
}

/* SET GLOBAL raises the maximum, but a start lowers the capacity. */
static int check_capacity(const char *help)
{
    struct argv values = {0};

    add_listed(help, "innodb_io_capacity", &values);
    add_listed(help, "innodb_io_capacity_max", &values);
    const uintmax_t wanted = strtoull(values.words[0], NULL, 10),
                    most = strtoull(values.words[1], NULL, 10);

    argv_free(&values);
    return most > 0 && wanted > most &&
           ORDER_TASK_FAIL("innodb_io_capacity would be %ju, and "
                           "innodb_io_capacity_max only %ju: set both",
                           wanted, most);
}

/* A start would replace a number that is out of range, with only a warning. */
static int foresee(void *context, const char *path, const struct argv *names,
                   struct argv *values)
{
    const struct mysql_session *session = context;
    char rehearsal[MYSQL_PATH_BYTES], line[LAUNCH_LINE_MAX],
        word[CONFIG_NAME_BYTES + 16];
    struct buf help = {0};
    int rc = write_rehearsal(session, path, rehearsal);

    for (size_t i = 0; rc == 0 && i < names->count; i++) {
        snprintf(word, sizeof word, "option '%s': ", names->words[i]);
        buf_reset(&help);
        rc = mysql_config_list(session->ocf,
                               !mysql_conn_is_mariadb(session->conn), rehearsal,
                               word, &help, line);
        if (rc != 0)
            config_task_fail(NO_START, line);
        else if (strstr(line, word) != NULL)
            rc = config_task_fail("", strstr(line, word));
        else if (config_task_matches("@(binlog_format|transaction_isolation)",
                                     names->words[i]))
            rc = check_format(buf_text(&help));
        else if (config_task_matches("innodb_io_capacity?(_max)",
                                     names->words[i]))
            rc = check_capacity(buf_text(&help));
        add_listed(buf_text(&help), names->words[i], values);
    }
    unlink(rehearsal);
    buf_free(&help);
    return rc;
}

/* SET GLOBAL changes only the flags that it names, and a character set brings its default collation. A
 * start begins with the defaults, and reads each line. */
static bool repeat_lines(const struct mysql_session *session, const char *name)
{
    const struct argv *options =
        &mysql_config_read(session->ocf, MYSQL_CONFIG_ASK_MS)->options;
    char found[MYSQL_CONFIG_NAME_BYTES];
    bool done = true;

    for (size_t i = 0; done && i < options->count; i++) {
        const char *value = mysql_config_split(options->words[i], found);

        if (value != NULL && strcmp(found, name) == 0)
            done = mysql_conn_exec(session->conn, "SET GLOBAL %s = %s", name,
                                   mysql_conn_quote(session->conn, value));
    }
    return done;
}

static bool follow_start(const struct mysql_session *session, const char *name)
{
    char charset[MYSQL_PATH_BYTES];

    if (strcmp(name, "optimizer_switch") == 0)
        return mysql_conn_exec(session->conn,
                               "SET GLOBAL optimizer_switch = 'default'") &&
               repeat_lines(session, name);
    if (!config_task_matches("@(character_set|collation)_server", name))
        return true;
    return (!mysql_paths_option(session->ocf, "character_set_server",
                                charset) ||
            mysql_conn_exec(session->conn,
                            "SET GLOBAL character_set_server = %s",
                            mysql_conn_quote(session->conn, charset))) &&
           repeat_lines(session, "collation_server");
}

/* With `later`, a word that conflicts with another setting is added to that, and does not fail. */
static int set_one(const struct mysql_session *session, const char *word,
                   struct argv *later)
{
    struct mysql_conn *conn = session->conn;
    const char *value = config_task_value_of(word);
    char name[CONFIG_NAME_BYTES], included[MYSQL_PATH_BYTES];

    name_of(word, name);
    if (value == NULL && mysql_paths_option(session->ocf, name, included))
        value = included;
    bool done = mysql_conn_exec(conn, "SET GLOBAL %s = %s", name,
                                value != NULL ? mysql_conn_quote(conn, value)
                                              : "DEFAULT");
    if (!done && value != NULL && unit_of(value) > 1)
        done = mysql_conn_exec(conn, "SET GLOBAL %s = %.*s * %ju", name,
                               (int)strlen(value) - 1, value,
                               (uintmax_t)unit_of(value));
    else if (!done && value != NULL &&
             config_task_matches("@(?(-)+([0-9.])|true|false)", value))
        done = mysql_conn_exec(conn, "SET GLOBAL %s = %s", name, value);
    if (!done || !mysql_conn_exec(conn, "SHOW WARNINGS"))
        return config_task_fail("", mysql_conn_error(conn));
    const uint64_t code = mysql_conn_number(conn, "Code");

    if (code == CONFLICT && later != NULL)
        argv_add(later, "%s", word);
    else if (code == CONFLICT || code == ADJUSTED || code == OF_PLUGIN)
        return config_task_fail("", mysql_conn_text(conn, "Message"));
    if (!follow_start(session, name))
        return config_task_fail("", mysql_conn_error(conn));
    settings_note_applied(session->ocf, name);
    return 0;
}

static int set(void *session, const struct argv *words)
{
    struct argv later = {0};
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < words->count; i++)
        rc = set_one(session, words->words[i], &later);
    for (size_t i = 0; rc == 0 && i < later.count; i++)
        rc = set_one(session, later.words[i], NULL);
    argv_free(&later);
    return rc;
}

static int confirm(void *context)
{
    struct buf why = {0};
    const bool fails =
        mysql_accepted_is_in_use(((struct mysql_session *)context)->ocf, &why);

    if (fails)
        config_task_fail(NO_START, buf_text(&why));
    buf_free(&why);
    return fails;
}

/* The replication account has no privilege that would exempt it from init_connect or a limit. */
static void log_in(void *context, const char *const *words)
{
    const struct database *database =
        ((struct mysql_session *)context)->database;
    struct mysql_conn_failure failure;
    struct mysql_conn *conn =
        mysql_account_await_donor(database, false, database->self, &failure);
    const bool answers =
        conn != NULL &&
        mysql_conn_exec(conn,
                        "SELECT @@%s_read_only AND @@read_only IN ('0', 'OFF') "
                        "AS refuses",
                        mysql_conn_is_mariadb(conn) ? "tx" : "transaction");

    (void)words;
    config_task_report("client", answers        ? ""
                                 : conn != NULL ? mysql_conn_error(conn)
                                                : failure.why);
    if (answers)
        config_task_report("write", mysql_conn_number(conn, "refuses") == 1
                                        ? "its transactions are read-only"
                                        : "");
    mysql_conn_close(conn);
}

static int run(const struct order_call *call)
{
    static const struct config_driver driver = {.equals = " = ",
                                                .heading = "[mysqld]",
                                                .quote = '"',
                                                .groups = GROUPS,
                                                .additive = ADDITIVE,
                                                .loaders = "plugin_load?(_add)",
                                                .name_of = name_of,
                                                .locate = locate,
                                                .connect = connect_server,
                                                .list = list,
                                                .look = look,
                                                .try_file = try_file,
                                                .foresee = foresee,
                                                .log_in = log_in,
                                                .set = set,
                                                .confirm = confirm};

    return config_task_run(call, &driver);
}

const struct order_task mysql_reconfigure_tasks[] = {{"config-*", 2, run}, {0}};
