#include "agents/database/mysql/commands/variable.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/commands/preview.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/option_files.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/synonyms.h"
#include "agents/database/mysql/session.h"
#include "agents/database/order/config_secret.h"
#include "agents/database/report/settings.h"

enum {
    OF_PLUGIN = 1,
    UNKNOWN_CHARSET = 1115,
    CONFLICT = 1210,
    ONLY_SESSION = 1238,
    NO_QUERY_CACHE = 1282,
    ADJUSTED = 1292
};

/* The server checks all assignments of a statement, in their order, before it makes the first. This one fails. */
static const char ONLY_CHECK[] = ", SESSION character_set_results = '?'";

/* Without a line, a start derives them from other settings or the machine, and SET GLOBAL = DEFAULT does not. */
static const char DERIVED[] = "@(log_slow_@(filter|*_statements)|log_queries_"
                              "not_using_indexes|thread_pool_size)";

/* Their plugin warns also if it has only taken a user from its other list. */
static const char REMARKED[] = "server_audit_@(in|ex)cl_users";
static const char AUDIT_SWITCH[] = "server_audit_logging";

void mysql_variable_name_of(const char *line, char name[CONFIG_NAME_BYTES])
{
    char word[CONFIG_NAME_BYTES];

    config_task_name_of(line, word);
    mysql_option_files_name(word, name);
}

uint64_t mysql_variable_unit_of(const char *value)
{
    static const char units[] = "kmgtp";
    const char *unit = value + strspn(value, "0123456789");

    if (!config_task_matches("+([0-9])?([kmgtp])", value))
        return 0;
    return *unit == '\0'
               ? 1
               : UINT64_C(1024) << 10 * (strchr(units, *unit | 0x20) - units);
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

/* A line with a size turns the query cache on, but only at a start. */
static bool follow_query_cache(const struct mysql_session *session)
{
    struct argv type = {0};
    const bool done =
        mysql_preview_read(session, mysql_option_files_main(session->ocf),
                           "query_cache_type", &type) == 0 &&
        mysql_conn_exec(session->conn, "SET GLOBAL query_cache_type = %s",
                        mysql_conn_quote(session->conn, type.words[0]));

    argv_free(&type);
    return done;
}

static bool follow_start(const struct mysql_session *session, const char *name)
{
    char charset[MYSQL_PATH_BYTES];

    if (config_task_matches("query_cache_@(size|type)", name))
        return follow_query_cache(session);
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

static bool set_global(struct mysql_conn *conn, const char *name,
                       const char *sql, bool rehearses)
{
    return mysql_conn_exec(conn, "SET GLOBAL %s = %s%s", name, sql,
                           rehearses ? ONLY_CHECK : "") ||
           (rehearses && mysql_conn_errno(conn) == UNKNOWN_CHARSET);
}

/* `value` is spelled as in a file, or NULL for the default. Some variables show NULL as empty, and take only that. */
static bool assign_or_rehearse(struct mysql_conn *conn, const char *name,
                               const char *value, bool rehearses)
{
    char product[64];

    if (value == NULL)
        return set_global(conn, name, "DEFAULT", rehearses);
    if (set_global(conn, name, mysql_conn_quote(conn, value), rehearses))
        return true;
    if (*value == '\0')
        return set_global(conn, name, "NULL", rehearses);
    const uint64_t unit = mysql_variable_unit_of(value);

    if (unit > 1) {
        snprintf(product, sizeof product, "%ju * %ju",
                 strtoumax(value, NULL, 10), (uintmax_t)unit);
        return set_global(conn, name, product, rehearses);
    }
    return config_task_matches("@(?(-)+([0-9.])|true|false)", value) &&
           set_global(conn, name, value, rehearses);
}

static bool assign(struct mysql_conn *conn, const char *name, const char *value)
{
    return assign_or_rehearse(conn, name, value, false);
}

void mysql_variable_rehearse(struct mysql_conn *conn,
                             struct config_setting *setting)
{
    const char *value = setting->value;

    /* InnoDB takes that table as soon as it checks the name. */
    if (strcmp(setting->name, "innodb_ft_aux_table") == 0 ||
        !mysql_conn_is_mariadb(conn) || !setting->known || setting->restarts ||
        setting->rereads || setting->refusal.len > 0 ||
        (value != NULL && strcmp(value, buf_text(&setting->running)) == 0) ||
        assign_or_rehearse(conn, setting->name, value, true) ||
        !mysql_conn_is_refusal(conn))
        return;
    /* Without Galera, its settings are refused whatever their values. */
    setting->restarts = value == NULL || *value == '\0' ||
                        mysql_conn_errno(conn) == ONLY_SESSION ||
                        config_task_matches("wsrep_*", setting->name);
    if (setting->restarts)
        return;
    buf_printf(&setting->refusal, "is refused: ");
    config_secret_hide(mysql_conn_error(conn), &setting->refusal);
}

/*
 * The text lasts until the next statement. MariaDB keeps an earlier statement's
 * warnings until one uses a table, so this one does.
 */
static const char *show(struct mysql_conn *conn, const char *name)
{
    mysql_conn_exec(conn, "SELECT @@GLOBAL.%s AS value FROM (SELECT 1) t",
                    name);
    return mysql_conn_text(conn, "value");
}

bool mysql_variable_is_near(const char *wanted, const char *got)
{
    const double number = atof(wanted) * (double)mysql_variable_unit_of(wanted);

    return number > 0 && atof(got) > number * 0.9 && atof(got) < number * 1.1;
}

/*
 * Judges the warnings of an assignment. A plugin has one code for a failure and
 * for a remark, and may show the new value after either. So only a known remark
 * passes, and only if the value has changed. With `later`, a word that
 * conflicts with another setting is added to that, and does not fail.
 */
static void judge_warnings(struct mysql_conn *conn, const char *word,
                           const char *value, const char *before,
                           struct argv *later, struct buf *error)
{
    char name[CONFIG_NAME_BYTES];
    struct buf message = {0};

    if (!mysql_conn_exec(conn, "SHOW WARNINGS")) {
        buf_printf(error, "%s", mysql_conn_error(conn));
        return;
    }
    const uint64_t code = mysql_conn_number(conn, "Code");

    mysql_variable_name_of(word, name);
    buf_printf(&message, "%s", mysql_conn_text(conn, "Message"));
    if (code == CONFLICT && later != NULL)
        argv_add(later, "%s", word);
    else if (code == ADJUSTED && value != NULL &&
             mysql_variable_is_near(value, show(conn, name)))
        printf("note\tThe server rounds %s to %s.\n", name, show(conn, name));
    else if (code == CONFLICT || code == ADJUSTED || code == NO_QUERY_CACHE ||
             (code == OF_PLUGIN && (!config_task_matches(REMARKED, name) ||
                                    strcmp(show(conn, name), before) == 0)))
        buf_printf(error, "%s", buf_text(&message));
    else if (code == OF_PLUGIN)
        printf("note\tThe server has taken %s, with a warning: %.*s\n", name,
               (int)strcspn(buf_text(&message), "\n"), buf_text(&message));
    buf_free(&message);
}

void mysql_variable_spellings(const char *name,
                              char pattern[MYSQL_VARIABLE_PATTERN_BYTES])
{
    static const char *const synonyms[] = {MYSQL_SYNONYMS, NULL};

    snprintf(pattern, MYSQL_VARIABLE_PATTERN_BYTES,
             "?(skip_|disable_|enable_)%s", settings_family_of(synonyms, name));
}

/* The last option of the files that sets the variable, under either of its names; or NULL. */
static const char *find_last(const struct ocf *ocf, const char *name)
{
    const struct argv *options =
        &mysql_config_read(ocf, MYSQL_CONFIG_ASK_MS)->options;
    char pattern[MYSQL_VARIABLE_PATTERN_BYTES], found[CONFIG_NAME_BYTES];

    mysql_variable_spellings(name, pattern);
    for (size_t i = options->count; i-- > 0;) {
        mysql_variable_name_of(options->words[i], found);
        if (config_task_matches(pattern, found))
            return options->words[i];
    }
    return NULL;
}

/*
 * After a reset, a start reads the last line that remains for the variable. Adds
 * that line's value, if there is one, and sets `name` to its name. Only the
 * server knows what a line without a value means: log_warnings counts up.
 */
static int find_remaining(const struct mysql_session *session,
                          char name[CONFIG_NAME_BYTES], struct argv *value)
{
    const char *option = find_last(session->ocf, name);
    struct argv listed = {0};

    if (config_task_matches(DERIVED, name))
        return mysql_preview_read(
            session, mysql_option_files_main(session->ocf), name, value);
    if (option == NULL)
        return 0;
    if (config_task_value_of(option) != NULL) {
        mysql_variable_name_of(option, name);
        argv_add(value, "%s", config_task_value_of(option));
        return 0;
    }
    const int rc = mysql_preview_read(
        session, mysql_option_files_main(session->ocf), name, &listed);

    if (*listed.words[0] != '\0')
        argv_add(value, "%s", listed.words[0]);
    else
        argv_add(value, "%d",
                 !config_task_matches("?(loose?)@(skip|disable)?*", option));
    argv_free(&listed);
    return rc;
}

static bool is_auditing(struct mysql_conn *conn, const char *name)
{
    return config_task_matches("server_audit_*", name) &&
           strcmp(show(conn, AUDIT_SWITCH), "1") == 0;
}

/* After a value that the plugin cannot use, the old one alone does not resume the audit. */
static bool resume_audit(struct mysql_conn *conn, const char *name,
                         const char *before)
{
    assign(conn, name, before);
    assign(conn, AUDIT_SWITCH, "ON");
    return is_auditing(conn, name);
}

static int set_one(const struct mysql_session *session, const char *word,
                   struct argv *later)
{
    struct mysql_conn *conn = session->conn;
    const char *value = config_task_value_of(word);
    char name[CONFIG_NAME_BYTES], spelled[CONFIG_NAME_BYTES];
    struct buf before = {0}, error = {0};
    struct argv remaining = {0};

    mysql_variable_name_of(word, name);
    memcpy(spelled, name, sizeof name);
    if (value == NULL && find_remaining(session, spelled, &remaining) != 0) {
        argv_free(&remaining);
        return 1;
    }
    if (remaining.count > 0)
        value = remaining.words[0];
    else if (value == NULL)
        value = mysql_logging_default(session->ocf, name);
    const bool audited = is_auditing(conn, name);

    buf_printf(&before, "%s", show(conn, name));
    if (assign(conn, spelled, value))
        judge_warnings(conn, word, value, buf_text(&before), later, &error);
    else
        buf_printf(&error, "%s", mysql_conn_error(conn));
    const int rc = error.len > 0 && config_task_fail("", buf_text(&error));

    if (rc != 0 && audited && !is_auditing(conn, name) &&
        !resume_audit(conn, name, buf_text(&before)))
        printf("harm\tthe audit has stopped, and the old value does not "
               "resume it. Correct what the server's log names, and run on "
               "that server: SET GLOBAL %s = ON\n",
               AUDIT_SWITCH);
    buf_free(&before);
    buf_free(&error);
    argv_free(&remaining);
    if (rc != 0)
        return rc;
    if (!follow_start(session, name))
        return config_task_fail("", mysql_conn_error(conn));
    settings_note_applied(session->ocf, name);
    return 0;
}

/* If one of the files has a new name, they may not fit together before the restart. */
static int reread_tls(const struct mysql_session *session, const char *name)
{
    static const char *const pair[] = {"ssl_cert", "ssl_key"};
    struct mysql_conn *conn = session->conn;
    char path[MYSQL_PATH_BYTES];

    for (size_t i = 0; i < sizeof pair / sizeof pair[0]; i++) {
        if (mysql_paths_option(session->ocf, pair[i], path) &&
            strcmp(path, show(conn, pair[i])) != 0)
            return 0;
    }
    if (!mysql_conn_exec(conn, "%s",
                         mysql_conn_is_mariadb(conn)
                             ? "FLUSH LOCAL SSL"
                             : "ALTER INSTANCE RELOAD TLS"))
        return config_task_fail("", mysql_conn_error(conn));
    settings_note_applied(session->ocf, name);
    return 0;
}

int mysql_variable_set(void *session, const struct argv *words)
{
    char name[CONFIG_NAME_BYTES];
    struct argv later = {0};
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < words->count; i++) {
        mysql_variable_name_of(words->words[i], name);
        rc = config_task_matches(MYSQL_VARIABLE_TLS_FILES, name)
                 ? reread_tls(session, name)
                 : set_one(session, words->words[i], &later);
    }
    for (size_t i = 0; rc == 0 && i < later.count; i++)
        rc = set_one(session, later.words[i], NULL);
    argv_free(&later);
    return rc;
}

bool mysql_variable_turns_on(struct config_setting *setting, const char *name)
{
    return strcmp(setting->name, name) == 0 &&
           config_task_matches("@(on|1|true)", setting->value) &&
           strcmp(buf_text(&setting->running), "ON") != 0;
}
