#include "agents/database/mysql/reconfigure.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/mysql/option_files.h"
#include "agents/database/mysql/overrides.h"
#include "agents/database/mysql/param.h"
#include "agents/database/mysql/paths.h"
#include "agents/database/mysql/session.h"
#include "agents/database/mysql/user.h"
#include "agents/database/report/settings.h"

enum { READ_ONLY = 1238, ADJUSTED = 1292 };

/* Besides those of overrides.h. */
static const char AGENTS[] =
    "@(report_host|port|bind_address|socket|pid_file|datadir|@(admin|extra)_"
    "port|offline_mode|rpl_semi_sync_*|"
    "tx_read_only|gtid_@(domain_id|*_pos|binlog_state|purged)|@(slave|replica)_"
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

static void name_of(const char *line, char name[CONFIG_NAME_BYTES])
{
    char word[CONFIG_NAME_BYTES];

    config_step_name_of(line, word);
    mysql_option_files_name(word, name);
}

static int locate(void *context, bool rules, struct config_file *file)
{
    const struct ocf *ocf = ((struct mysql_session *)context)->ocf;

    *file = (struct config_file){.uid = mysql_user_id(ocf), .trusted = true};
    snprintf(file->path, sizeof file->path, "%s",
             *ocf_text(ocf, MYSQL_CONFIG) != '\0' ? ocf_text(ocf, MYSQL_CONFIG)
             : access("/etc/mysql/my.cnf", F_OK) == 0 ? "/etc/mysql/my.cnf"
                                                      : "/etc/my.cnf");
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
            ours = config_step_matches(
                "\\[@(mysqld|server|mariadb?(d))?(-[0-9]*)\\]*", line);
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

    if (!config_step_matches("+([0-9])?([kmgtp])", value))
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
        config_step_matches(mysql_conn_text(conn, "others"), setting->value))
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

/* A server without data finds none of these errors. */
static void judge_value(const struct mysql_session *session,
                        struct config_setting *setting)
{
    const char *name = setting->name, *value = setting->value;
    char word[NAME_MAX + 1], file[NAME_MAX + 4];

    if (config_step_matches("@(*buffer*_size|query_cache_size)", name) &&
        atof(value) * (double)unit_of(value) >
            (double)sysconf(_SC_PHYS_PAGES) * getpagesize())
        buf_printf(&setting->refusal, "is more than the node's memory");
    /* It would read "many" as 0M. */
    if (unit_of(buf_text(&setting->running)) == 1 &&
        unit_of(value + (*value == '-')) == 0)
        buf_printf(&setting->refusal, "must be a number, such as 100 or 64M");
    judge_choices(session->conn, setting);
    if (config_step_matches("@(ssl_@(ca|cert|key)|init_file)", name) &&
        *value != '\0')
        need_file(session->ocf, mysql_paths_datadir(session->ocf), value,
                  &setting->refusal);
    if (!config_step_matches("plugin_load*", name) ||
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

static void judge(const struct mysql_session *session,
                  struct config_setting *setting)
{
    const bool mysql = !mysql_conn_is_mariadb(session->conn);
    bool passed = config_step_matches(AGENTS, setting->name);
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
    if (passed)
        buf_printf(&setting->refusal, CONFIG_AGENTS);
    else if (refusal != NULL || config_step_matches(OF_DATA, setting->name))
        buf_printf(&setting->refusal, "is not allowed, because %s",
                   refusal != NULL ? refusal->why
                                   : "the existing data depend on it");
    else if (mysql &&
             mysql_conn_count(
                 session->conn,
                 "SELECT count(*) FROM performance_schema.persisted_variables "
                 "WHERE variable_name = %s",
                 mysql_conn_quote(session->conn, setting->name)) > 0)
        buf_printf(&setting->refusal,
                   "was set with SET PERSIST, which overrides the file. Run "
                   "this there: RESET PERSIST %s",
                   setting->name);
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
    setting->known =
        *mysql_conn_text(conn, "Variable_name") != '\0' ||
        config_step_matches("@(plugin_load?(_add)|transaction_isolation)",
                            setting->name);
    /* This changes nothing, and fails in another way for one that is only global. */
    setting->restarts =
        setting->known &&
        (strcmp(mysql_conn_text(conn, "Variable_name"), setting->name) != 0 ||
         config_step_matches(AT_START, setting->name) ||
         (!mysql_conn_exec(conn, "SET SESSION %s = NULL + 0.5e0",
                           setting->name) &&
          mysql_conn_errno(conn) == READ_ONLY));
    find_place(session->ocf, setting);
    judge(session, setting);
    return 0;
}

/* Without the data, the server lacks the options of installed plugins. So it gets only the new lines, and
 * no such one. */
static int try_file(void *context, const char *path, const char *lines)
{
    const struct mysql_session *session = context;
    char trial[MYSQL_PATH_BYTES], name[CONFIG_NAME_BYTES],
        error[LAUNCH_LINE_MAX];
    struct argv each = {0};
    struct buf text = {0};
    int rc = ETIMEDOUT;

    (void)path;
    if (*lines == '\0')
        return 0;
    config_file_split(lines, &each);
    for (size_t i = 0; i < each.count; i++) {
        name_of(each.words[i], name);
        if (strchr(name, '.') == NULL &&
            mysql_conn_count(
                session->conn,
                "SELECT count(*) FROM information_schema.plugins WHERE "
                "plugin_library IS NOT NULL AND instr(%s, lower(plugin_name))",
                mysql_conn_quote(session->conn, name)) == 0)
            buf_printf(&text, "[mysqld]\n%s\n", each.words[i]);
    }
    argv_free(&each);
    mysql_paths_file(session->ocf, MYSQL_IN_RUN, "edited.cnf", trial);
    const bool written =
        mysql_paths_share(session->ocf, "edited.cnf", buf_text(&text)) == 0;
    while (written && rc == ETIMEDOUT)
        rc = mysql_config_validate(session->ocf,
                                   !mysql_conn_is_mariadb(session->conn), trial,
                                   &(struct argv){0}, error);
    unlink(trial);
    buf_free(&text);
    return !written || (rc != 0 && ORDER_STEP_FAIL("%s", error));
}

static int set(void *context, const struct config_setting *setting)
{
    struct mysql_session *session = context;
    struct mysql_conn *conn = session->conn;
    const char *name = setting->name, *value = setting->value;
    char included[MYSQL_PATH_BYTES];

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
             config_step_matches("@(?(-)+([0-9.])|true|false)", value))
        done = mysql_conn_exec(conn, "SET GLOBAL %s = %s", name, value);
    if (!done || !mysql_conn_exec(conn, "SHOW WARNINGS"))
        return ORDER_STEP_FAIL("%s", mysql_conn_error(conn));
    if (mysql_conn_number(conn, "Code") == ADJUSTED)
        return ORDER_STEP_FAIL("%s", mysql_conn_text(conn, "Message"));
    settings_note_applied(session->ocf, name);
    return 0;
}

static int confirm(void *context)
{
    return mysql_paths_has(((struct mysql_session *)context)->ocf, MYSQL_IN_RUN,
                           "accepted.cnf") &&
           ORDER_STEP_FAIL(
               "the server does not start with these settings: see its log");
}

static int run(const struct order_call *call)
{
    static const struct config_driver driver = {
        " = ", "[mysqld]", '"',      name_of, locate, connect_server,
        list,  look,       try_file, set,     NULL,   confirm};

    return config_step_run(call, &driver);
}

const struct order_step mysql_reconfigure_steps[] = {{"config-*", 2, run}, {0}};
