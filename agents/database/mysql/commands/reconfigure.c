#include "agents/database/mysql/commands/reconfigure.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/mysql/commands/effects.h"
#include "agents/database/mysql/commands/handshake.h"
#include "agents/database/mysql/commands/outcome.h"
#include "agents/database/mysql/commands/preview.h"
#include "agents/database/mysql/commands/trial_login.h"
#include "agents/database/mysql/commands/variable.h"
#include "agents/database/mysql/replication/events.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/init_connect.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/option_files.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"

enum { READ_ONLY = 1238 };

static const char GROUPS[] =
    "\\[*( )@(mysqld|?(client-)server|mariadb?(d)|galera)?(-[0-9]*)*( )\\]*";

/* SET GLOBAL would be wrong for the node's role, or would not have the effect of a start. */
static const char AT_START[] =
    "@(slave_*|replica_*|init_@(slave|replica)|binlog_format|"
    "event_scheduler|" MYSQL_TRUST
    "|old|innodb_buffer_pool_size|ssl_*|tls_*|plugin_load?(_add))";

/* They shape new tables or accounts, and the binary log does not carry them. After SET GLOBAL, a standby's replication
 * threads and the primary's open sessions would keep the old value. */
static const char OF_TABLES[] =
    "@(?(default_|enforce_)storage_engine|alter_algorithm|old_@(mode|"
    "alter_table|passwords)|div_precision_increment|mhnsw_default_*|innodb_@("
    "strict_mode|compression_default|default_encryption_key_id|ft_@(enable_"
    "stopword|user_stopword_table)))";

/* A start derives their defaults from other settings, or has the agent's, and SET GLOBAL = DEFAULT does not. */
static const char DERIVED[] = "@(@(thread|host)_cache_size|table_definition_"
                              "cache|innodb_io_capacity_max|"
                              "extra_max_connections)";

/* Options that are no variables. Most others replace the server's work, or its files. */
#define ONLY_FLAGS                                                             \
    "character_set_client_handshake|allow_suspicious_udfs|safe_user_create|"   \
    "symbolic_links|memlock|stack_trace|log_short_format|"                     \
    "old_style_user_limits|sysdate_is_now|innodb_status_file"

static const char ONLY_OPTIONS[] =
    "@(plugin_load?(_add)|binlog_row_event_max_size|transaction_isolation|"
    "performance_schema_@("
    "instrument|consumer_*)|" ONLY_FLAGS ")";

static const char ENCRYPTING[] =
    "@(innodb_encrypt_@(log|?(temporary_)tables)|aria_encrypt_tables|encrypt_@("
    "binlog|tmp_@(files|disk_tables)))";

static const char ADDITIVE[] =
    "@(plugin_load_add|performance_schema_instrument|ignore_db_dirs)";

/* These variables have no option of their own name. */
static const struct {
    const char *variables, *option;
} spellings[] = {{"time_zone", "default_time_zone"},
                 {"tx_isolation", "transaction_isolation"},
                 {"storage_engine", "default_storage_engine"},
                 {"character_set_@(client|connection|database|results)",
                  "character_set_server"},
                 {"collation_@(connection|database)", "collation_server"}};

enum { SPELLINGS = sizeof spellings / sizeof spellings[0] };

/* SET GLOBAL takes a smaller key cache for its removal, and refuses that. */
enum { LEAST_KEY_CACHE = 4096 };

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

/* Of the last line for a name that matches, with that main file. */
static void find_place(const struct ocf *ocf, const char *path,
                       const char *names, struct buf *place)
{
    struct mysql_option_files files;
    char name[CONFIG_NAME_BYTES];
    bool ours = false;

    mysql_option_files_read_with(ocf, path, &files);
    for (size_t i = 0; i < files.lines.count; i++) {
        const char *line = files.lines.words[i];

        mysql_variable_name_of(line, name);
        if (*line == '[')
            ours = config_task_matches(GROUPS, line);
        if (ours && *name != '\0' && config_task_matches(names, name)) {
            buf_reset(place);
            buf_printf(place, "%s", files.places.words[i]);
        }
    }
    mysql_option_files_free(&files);
}

/* The name of a loaded plugin is an option too, which says whether the server may run without it. */
static void look_for_plugin(struct mysql_conn *conn,
                            struct config_setting *setting)
{
    if (!mysql_conn_exec(
            conn,
            "SELECT load_option AS choice FROM information_schema.plugins "
            "WHERE "
            "plugin_library IS NOT NULL AND LOWER(plugin_name) = %s",
            mysql_conn_quote(conn, setting->name)) ||
        *mysql_conn_text(conn, "choice") == '\0')
        return;
    setting->known = true;
    buf_printf(&setting->running, "%s", mysql_conn_text(conn, "choice"));
    if (setting->value != NULL &&
        !config_task_matches("@(on|force?(_plus_permanent))", setting->value))
        buf_printf(
            &setting->refusal,
            "must be ON, FORCE or FORCE_PLUS_PERMANENT. To remove the plugin, "
            "uninstall it, or reset the setting that loads it");
}

/* SET GLOBAL takes no list of InnoDB's counters, and turns none off. */
static bool needs_start_for_counters(struct config_setting *setting)
{
    return strcmp(setting->name, "innodb_monitor_enable") == 0 &&
           (setting->value == NULL || strpbrk(setting->value, ",; ") != NULL ||
            setting->running.len > 0);
}

static bool has_keys(struct mysql_conn *conn)
{
    return mysql_conn_count(conn,
                            "SELECT count(*) FROM information_schema.plugins "
                            "WHERE plugin_type = 'ENCRYPTION'") > 0;
}

/* The same command may load the keys, which only a start does. */
static bool needs_start_for_keys(struct mysql_conn *conn,
                                 const struct config_setting *setting)
{
    return config_task_matches(ENCRYPTING, setting->name) &&
           setting->value != NULL &&
           !config_task_matches(CONFIG_CAUTION_OFF, setting->value) &&
           !has_keys(conn);
}

static bool is_no_key_cache(const char *size)
{
    return size != NULL &&
           atof(size) * (double)mysql_variable_unit_of(size) < LEAST_KEY_CACHE;
}

/* The running value counts too, because an undo has to set it again. */
static bool needs_start_for_key_cache(struct config_setting *setting)
{
    return strcmp(setting->name, "key_buffer_size") == 0 &&
           (is_no_key_cache(setting->value) ||
            is_no_key_cache(buf_text(&setting->running)));
}

/* The name under which a server shows that option, if it has no variable of the option's name. */
static const char *variable_of(const char *option)
{
    if (strcmp(option, "default_time_zone") == 0)
        return "time_zone";
    return strcmp(option, "transaction_isolation") == 0 ? "tx_isolation"
                                                        : option;
}

/* A line that has such a name can still be reset. */
static void refuse_spelling(struct config_setting *setting)
{
    for (size_t i = 0; i < SPELLINGS; i++) {
        if (config_task_matches(spellings[i].variables, setting->name) &&
            (setting->value != NULL || setting->place.len == 0)) {
            buf_reset(&setting->refusal);
            buf_printf(&setting->refusal,
                       "is only a variable, and no option file can set it: %s "
                       "%s instead",
                       setting->value != NULL ? "set" : "reset",
                       spellings[i].option);
        }
    }
}

/* In a file, MariaDB would take a name that lacks its last letters. */
static int look(void *context, struct config_setting *setting)
{
    char names[MYSQL_VARIABLE_PATTERN_BYTES];
    struct mysql_session *session = context;
    struct mysql_conn *conn = session->conn;

    if (!mysql_conn_exec(
            conn, "SHOW GLOBAL VARIABLES WHERE Variable_name IN (%s, %s)",
            mysql_conn_quote(conn, setting->name),
            mysql_conn_quote(conn, variable_of(setting->name))))
        return mysql_session_fail(session, "cannot read the settings");
    buf_printf(&setting->running, "%s", mysql_conn_text(conn, "Value"));
    setting->known = *mysql_conn_text(conn, "Variable_name") != '\0' ||
                     config_task_matches(ONLY_OPTIONS, setting->name);
    setting->rereads =
        config_task_matches(MYSQL_VARIABLE_TLS_FILES, setting->name) &&
        setting->value != NULL && *setting->value != '\0' &&
        strcmp(setting->value, buf_text(&setting->running)) == 0;
    /* The statement changes nothing, and fails in another way for one that is only global. MariaDB counts
     * each user's connections only if it has started with a limit. */
    setting->restarts =
        setting->known && !setting->rereads &&
        (strcmp(mysql_conn_text(conn, "Variable_name"), setting->name) != 0 ||
         config_task_matches(AT_START, setting->name) ||
         (mysql_conn_is_mariadb(conn) &&
          config_task_matches(OF_TABLES, setting->name)) ||
         strcmp(setting->name, "default_storage_engine") == 0 ||
         needs_start_for_counters(setting) ||
         needs_start_for_keys(conn, setting) ||
         needs_start_for_key_cache(setting) ||
         (setting->value == NULL &&
          config_task_matches(DERIVED, setting->name)) ||
         (strcmp(setting->name, "max_user_connections") == 0 &&
          strcmp(buf_text(&setting->running), "0") == 0) ||
         (!mysql_conn_exec(conn, "SET SESSION %s = NULL + 0.5e0",
                           setting->name) &&
          mysql_conn_errno(conn) == READ_ONLY));
    /* A promotion turns a paused scheduler on again. */
    setting->rereads |=
        strcmp(setting->name, "event_scheduler") == 0 &&
        mysql_paths_has(session->ocf, MYSQL_IN_RUN, MYSQL_EVENTS_PAUSED);
    /* A start would take any other word for OFF. */
    if (config_task_matches("@(" ONLY_FLAGS ")", setting->name) &&
        setting->value != NULL &&
        !config_task_matches("@(on|off|1|0|true|false)", setting->value))
        buf_printf(&setting->refusal, "must be ON or OFF");
    if (!setting->known) {
        look_for_plugin(conn, setting);
        setting->restarts = setting->known;
    }
    find_place(session->ocf, mysql_option_files_main(session->ocf),
               setting->name, &setting->place);
    mysql_effects_judge(session, setting);
    refuse_spelling(setting);
    mysql_variable_rehearse(conn, setting);
    /* A line under another name counts too, but not for the refusal above. */
    const bool has_own = setting->place.len > 0;

    mysql_variable_spellings(setting->name, names);
    find_place(session->ocf, mysql_option_files_main(session->ocf), names,
               &setting->place);
    if (setting->value == NULL && !has_own && setting->place.len > 0 &&
        setting->refusal.len == 0)
        buf_printf(&setting->refusal,
                   "has another name in %s: reset only that name",
                   buf_text(&setting->place));
    return 0;
}

/* MariaDB takes the beginning of a name for the whole, so such a line would outlast the reset. Only the
 * server knows which beginnings are unique. It spells some names with dashes. */
static int check_abbreviation(const struct mysql_session *session,
                              const char *path, const char *name,
                              struct buf *help)
{
    char word[CONFIG_NAME_BYTES + 16], line[LAUNCH_LINE_MAX];
    char abbreviation[64];

    snprintf(word, sizeof word, "full name '%s'", name);
    for (int spelling = 0; spelling < 2; spelling++) {
        buf_reset(help);
        if (mysql_preview_list(session, path, word, help, line) != 0)
            return 1;
        if (strstr(line, word) != NULL &&
            sscanf(line, "%*[^']'%63[^']", abbreviation) == 1)
            return ORDER_TASK_FAIL("a line sets %s under the shorter name %s, "
                                   "and would count at the next start: reset "
                                   "both names together",
                                   name, abbreviation);
        for (char *at = word; (at = strchr(at, '_')) != NULL;)
            *at = '-';
    }
    return 0;
}

/* Each of the two values is valid alone. */
static int check_format(const char *help)
{
    struct argv values = {0};

    mysql_preview_add(help, "binlog_format", &values);
    mysql_preview_add(help, "transaction_isolation", &values);
    const int rc =
        config_task_matches("STATEMENT", values.words[0]) &&
        config_task_matches("READ-*", values.words[1]) &&
        ORDER_TASK_FAIL(
            "InnoDB would take no writes with binlog_format=STATEMENT and "
            "transaction_isolation=%s: set binlog_format=ROW",
            values.words[1]);

    argv_free(&values);
    return rc;
}

/* SET GLOBAL raises the maximum, but a start lowers the capacity. */
static int check_capacity(const char *help)
{
    struct argv values = {0};

    mysql_preview_add(help, "innodb_io_capacity", &values);
    mysql_preview_add(help, "innodb_io_capacity_max", &values);
    const uintmax_t wanted = strtoull(values.words[0], NULL, 10),
                    most = strtoull(values.words[1], NULL, 10);

    argv_free(&values);
    return most > 0 && wanted > most &&
           ORDER_TASK_FAIL("innodb_io_capacity would be %ju, and "
                           "innodb_io_capacity_max only %ju: set both",
                           wanted, most);
}

/* Only a start with the data asks for a key. `help` has the options of the plugins that it would load. */
static int check_keys(struct mysql_conn *conn, const char *name,
                      const char *help)
{
    struct argv values = {0};

    mysql_preview_add(help, name, &values);
    const bool encrypts =
        config_task_matches("@(true|on|force)", values.words[0]);

    argv_free(&values);
    return encrypts && strstr(help, "-key-management") == NULL &&
           !has_keys(conn) &&
           ORDER_TASK_FAIL("%s needs keys: also set "
                           "plugin_load_add=file_key_management and "
                           "file_key_management_filename",
                           name);
}

/* For a setting that is set or reset, and depends on others. */
static int check_together(const struct mysql_session *session, const char *name,
                          const char *help)
{
    if (config_task_matches("@(binlog_format|transaction_isolation)", name))
        return check_format(help);
    if (config_task_matches("innodb_io_capacity?(_max)", name))
        return check_capacity(help);
    if (config_task_matches(ENCRYPTING, name))
        return check_keys(session->conn, name, help);
    return config_task_matches("@(ssl_*|tls_version)", name)
               ? mysql_handshake_try(session, help)
               : 0;
}

/* MySQL lists its default logs with the data directory of the rehearsal, which is not the real one. */
static const char *without_datadir(const char *value, const char *datadir)
{
    const size_t len = strlen(datadir);

    return strncmp(value, datadir, len) == 0 ? value + len : value;
}

/* The value that counts after a reset has the effects of one that is set. */
static int check_resets(struct mysql_session *session, const char *path,
                        const char *const *words)
{
    struct buf help = {0};
    struct argv values = {0};
    int rc = 0;

    for (; rc == 0 && *words != NULL; words++) {
        struct config_setting setting = {.value = NULL};

        if (config_task_value_of(*words) != NULL)
            continue;
        mysql_variable_name_of(*words, setting.name);
        rc = check_abbreviation(session, path, setting.name, &help);
        mysql_preview_add(buf_text(&help), setting.name, &values);
        mysql_preview_add(buf_text(&help), "datadir", &values);
        setting.value = without_datadir(values.words[values.count - 2],
                                        values.words[values.count - 1]);
        if (rc == 0 && *setting.value != '\0')
            rc = look(session, &setting);
        if (rc == 0 && setting.refusal.len > 0 &&
            mysql_preview_is_value(setting.value))
            rc = ORDER_TASK_FAIL("with the value that a reset leaves, %s %s",
                                 setting.name, buf_text(&setting.refusal));
        if (rc == 0)
            rc = check_together(session, setting.name, buf_text(&help));
        if (setting.warning.len > 0)
            printf("warning\t%s\n", buf_text(&setting.warning));
        config_task_free_setting(&setting);
    }
    argv_free(&values);
    buf_free(&help);
    return rc;
}

/* A line with a size turns the query cache on, whatever its type is set to. */
static int check_query_cache(const struct mysql_session *session,
                             const char *path, const char *const *words)
{
    struct argv type = {0};

    while (*words != NULL &&
           !config_task_matches("?(loose?)query?cache?type=@(0|off|false)",
                                *words))
        words++;
    const int rc =
        *words != NULL &&
        (mysql_preview_read(session, path, "query_cache_type", &type) != 0 ||
         (config_task_matches("ON", type.words[0]) &&
          ORDER_TASK_FAIL("the next start would turn the query cache on again, "
                          "because it has a size: also set "
                          "query_cache_size=0")));

    argv_free(&type);
    return rc;
}

/* The server calls a variable unknown if it has no option, although SHOW VARIABLES lists it. */
static int refuse_start(struct mysql_conn *conn, const char *error,
                        const char *const *words)
{
    const char *unknown = strstr(error, "unknown variable '");
    char name[64] = "", given[CONFIG_NAME_BYTES] = "-";

    if (unknown != NULL)
        sscanf(unknown, "unknown variable '%63[a-z0-9_]", name);
    for (; *words != NULL && strcmp(given, name) != 0; words++)
        mysql_variable_name_of(*words, given);
    if (strcmp(given, name) == 0 &&
        mysql_conn_exec(conn, "SELECT @@GLOBAL.%s, @@SESSION.%s", name, name))
        return ORDER_TASK_FAIL("%s is only a variable, and no option file can "
                               "set it: let the clients set it in their "
                               "sessions, or use init_connect",
                               name);
    return config_task_fail(MYSQL_PREVIEW_NO_START, strchr(error, '[') != NULL
                                                        ? strchr(error, '[')
                                                        : error);
}

static int try_file(void *context, const char *path, const char *const *words)
{
    struct mysql_session *session = context;
    char rehearsal[MYSQL_PATH_BYTES], error[LAUNCH_LINE_MAX];
    struct argv overrides = {0};
    int rc = ETIMEDOUT;

    if (session->conn == NULL)
        session->conn =
            mysql_login_peek(session->ocf, session->database->deadline_ms);
    /* Only a server knows its plugins. Without one, the start that follows a copy is the rehearsal. */
    if (session->conn == NULL)
        return 0;
    if (mysql_preview_write(session, path, rehearsal) != 0)
        return 1;
    const bool mysql = !mysql_conn_is_mariadb(session->conn);

    if (mysql)
        mysql_overrides_add(session->database, true, &overrides);
    while (rc == ETIMEDOUT)
        rc = mysql_config_validate(session->ocf, mysql, rehearsal, &overrides,
                                   error);
    unlink(rehearsal);
    argv_free(&overrides);
    if (rc != 0)
        return refuse_start(session->conn, error, words);
    return check_query_cache(session, path, words) != 0 ||
           check_resets(session, path, words) != 0 ||
           mysql_outcome_check(session, path, words) != 0;
}

static int foresee(void *context, const char *path, const struct argv *names,
                   struct argv *values)
{
    const struct mysql_session *session = context;
    char line[LAUNCH_LINE_MAX];
    struct buf help = {0};
    int rc = mysql_preview_list(session, path, "[ERROR]", &help, line);

    for (size_t i = 0; rc == 0 && i < names->count; i++) {
        rc = check_together(session, names->words[i], buf_text(&help));
        mysql_preview_add(buf_text(&help), names->words[i], values);
    }
    buf_free(&help);
    return rc;
}

static const struct config_caution cautions[] = {
#include "agents/database/mysql/commands/cautions.def"
    {0}};

/* The help spells a flag as TRUE, and none as words. It lacks the options of a plugin that was installed with SQL. */
static void judge(void *context, const char *path,
                  struct config_setting *setting, struct buf *warnings)
{
    const char *old = buf_text(&setting->running), *new = setting->value;
    const struct ocf *ocf = ((struct mysql_session *)context)->ocf;
    const char *agents = mysql_logging_default(ocf, setting->name);
    struct buf place = {0};
    struct argv listed = {0};
    char number[32];

    mysql_preview_read(context, path, setting->name, &listed);
    if (strcmp(setting->name, "optimizer_switch") == 0)
        mysql_outcome_judge_flags(setting, listed.words[0], warnings);
    /* mysql_config_list overrides that one. */
    if (*listed.words[0] != '\0' &&
        strcmp(setting->name, "log_error_verbosity") != 0)
        new = mysql_preview_is_value(listed.words[0]) ? listed.words[0] : "";
    if (agents != NULL)
        find_place(ocf, path,
                   strstr(setting->name, "expire") != NULL
                       ? "*expire_logs_@(days|seconds)"
                       : setting->name,
                   &place);
    /* Without a line, the help has the server's own default. */
    if (agents != NULL && place.len == 0)
        new = agents;
    if (new != NULL && mysql_variable_unit_of(new) > 1) {
        snprintf(number, sizeof number, "%.0f",
                 atof(new) * (double)mysql_variable_unit_of(new));
        new = number;
    }
    if (new != NULL && config_task_matches("@(on|off)", old) &&
        config_task_matches("@(true|false|1|0)", new))
        new = config_task_matches("@(true|1)", new) ? "ON" : "OFF";
    config_caution_judge(cautions, setting->name, setting->known ? old : NULL,
                         new, warnings);
    argv_free(&listed);
    buf_free(&place);
}

static int confirm(void *context, const char *const *words)
{
    const struct mysql_session *session = context;
    struct buf why = {0};
    const bool fails = mysql_accepted_is_in_use(session->ocf, &why);

    if (fails)
        config_task_fail(MYSQL_PREVIEW_NO_START, buf_text(&why));
    buf_free(&why);
    return fails || mysql_outcome_confirm(session->conn, words) != 0;
}

static int run(const struct order_call *call)
{
    static const struct config_driver driver = {.equals = " = ",
                                                .heading = "[mysqld]",
                                                .quote = '"',
                                                .groups = GROUPS,
                                                .additive = ADDITIVE,
                                                .loaders = "plugin_load?(_add)",
                                                .name_of =
                                                    mysql_variable_name_of,
                                                .locate = locate,
                                                .connect = connect_server,
                                                .list = list,
                                                .look = look,
                                                .try_file = try_file,
                                                .foresee = foresee,
                                                .cautions = cautions,
                                                .judge = judge,
                                                .log_in = mysql_trial_login_run,
                                                .set = mysql_variable_set,
                                                .confirm = confirm};

    return config_task_run(call, &driver);
}

int mysql_reconfigure_try(void *context, const char *path)
{
    return try_file(context, path, (const char *const[]){NULL});
}

const struct order_task mysql_reconfigure_tasks[] = {{"config-*", 2, run}, {0}};
