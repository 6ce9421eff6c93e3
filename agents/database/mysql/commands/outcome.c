#include "agents/database/mysql/commands/outcome.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/commands/preview.h"
#include "agents/database/mysql/commands/variable.h"

/* A start lowers them to the system's limit, and never rounds them. */
static const char OF_FILES[] =
    "@(open_files_limit|max_connections|table_open_cache)";

/* A setting does not work while `other` matches `values`. Without those, `other` is its upper limit. */
static const struct dependence {
    const char *names, *other, *values, *effect;
} dependences[] = {
    {"@(long_query_time|log_queries_not_using_indexes|log_slow_!(query)|"
     "slow_query_log_file|min_examined_row_limit)",
     "slow_query_log", "FALSE", "has no effect"},
    {"general_log_file", "general_log", "FALSE", "has no effect"},
    {"server_audit_*", "server_audit_logging", "FALSE", "has no effect"},
    {"performance_schema_*", "performance_schema", "FALSE", "has no effect"},
    {"thread_pool_*", "thread_handling", "one-thread*", "has no effect"},
    {"query_cache_*", "query_cache_size", "0", "has no effect"},
    {"slave_@(parallel_@(mode|max_queued)|domain_parallel_threads)",
     "slave_parallel_threads", "0", "has no effect"},
    {"innodb_@(undo_log_truncate|max_undo_log_size)", "innodb_undo_tablespaces",
     "[01]", "has no effect"},
    {"innodb_encrypt_tables", "innodb_encryption_threads", "0",
     "encrypts no existing table"},
    {"tmp_?(memory_)table_size", "max_heap_table_size", NULL, "is cut to less"},
    {"join_buffer_size", "join_buffer_space_limit", NULL, "is cut to less"}};

/* `listed` is the setting's own value in the help. */
static void note_dependence(const struct dependence *row, const char *help,
                            const char *name, const char *listed)
{
    struct argv values = {0};

    mysql_preview_add(help, row->other, &values);
    const char *other = values.words[0];

    if (row->values != NULL ? config_task_matches(row->values, other)
                            : *other != '\0' && atof(listed) > atof(other))
        printf("note\t%s %s while %s is %s.\n", name, row->effect, row->other,
               strcmp(other, "FALSE") == 0 ? "OFF" : other);
    argv_free(&values);
}

/* The last complaint about that option, or NULL. A plugin's options are spelled with dashes there. */
static const char *find_complaint(const char *messages, const char *name)
{
    char quoted[64], found[CONFIG_NAME_BYTES];
    const char *last = NULL;

    for (const char *at = messages; (at = strstr(at, "option '")) != NULL;
         at++) {
        int len = 0;

        if (sscanf(at, "option '%63[^']': %n", quoted, &len) != 1 || len == 0)
            continue;
        mysql_variable_name_of(quoted, found);
        if (strcmp(found, name) == 0)
            last = at;
    }
    return last;
}

/*
 * A start replaces a number that is out of range, and takes an unknown word for
 * OFF, with only a warning. That warning may also be about an earlier line,
 * which no longer counts. A size below one block becomes 0 without a warning.
 */
static int check_value(const char *messages, const char *name,
                       const char *value, const char *listed)
{
    const char *complaint = find_complaint(messages, name);
    const uint64_t unit = mysql_variable_unit_of(value);
    const double change =
        atof(value) * (double)(unit > 0 ? unit : 1) - atof(listed);

    if (complaint != NULL &&
        (config_task_matches("@(TRUE|FALSE)", listed)
             ? !config_task_matches("@(on|off|1|0|true|false)", value)
             : change > 0 || change < 0))
        return config_task_fail("", complaint);
    return config_task_matches("!(*_chunk)_size", name) &&
           strcmp(listed, "0") == 0 && change > 0 &&
           ORDER_TASK_FAIL("the server would round %s down to 0: give it in "
                           "bytes, or with a unit such as M",
                           name);
}

/* The value of the first word; NULL if it has none, or if a later word names that setting again. */
static const char *final_value(const char *const *words, const char *name)
{
    char other[CONFIG_NAME_BYTES];

    for (size_t i = 1; words[i] != NULL; i++) {
        mysql_variable_name_of(words[i], other);
        if (strcmp(other, name) == 0)
            return NULL;
    }
    return config_task_value_of(*words);
}

int mysql_outcome_check(const struct mysql_session *session, const char *path,
                        const char *const *words)
{
    char name[CONFIG_NAME_BYTES], line[LAUNCH_LINE_MAX];
    struct buf help = {0}, messages = {0};
    struct argv values = {0};
    int rc = 0;

    for (; rc == 0 && *words != NULL; words++) {
        mysql_variable_name_of(*words, name);
        const char *value = final_value(words, name);

        if (value == NULL)
            continue;
        if (help.len == 0)
            rc = mysql_preview_list(session, path, "[ERROR]", &help, line) ||
                 mysql_preview_messages(session, path, &messages);
        mysql_preview_add(buf_text(&help), name, &values);
        const char *listed = values.words[values.count - 1];

        rc = rc || check_value(buf_text(&messages), name, value, listed);
        if (rc != 0 || !mysql_conn_is_mariadb(session->conn) ||
            config_task_matches("@(FALSE|OFF|0)", listed))
            continue;
        for (size_t i = 0; i < sizeof dependences / sizeof *dependences; i++) {
            if (config_task_matches(dependences[i].names, name))
                note_dependence(&dependences[i], buf_text(&help), name, listed);
        }
    }
    argv_free(&values);
    buf_free(&help);
    buf_free(&messages);
    return rc;
}

/* The server starts without a plugin that fails, such as one that cannot read its keys. */
static int check_plugins(struct mysql_conn *conn, const char *const *words)
{
    char name[CONFIG_NAME_BYTES], item[NAME_MAX + 1];

    for (; *words != NULL; words++) {
        const char *rest = config_task_value_of(*words);

        mysql_variable_name_of(*words, name);
        if (rest == NULL || !config_task_matches("plugin_load?(_add)", name))
            continue;
        for (int len; sscanf(rest, "%255[^;]%n", item, &len) == 1;
             rest += len + (rest[len] == ';')) {
            if (mysql_conn_count(
                    conn,
                    "SELECT count(*) = 0 FROM information_schema.plugins WHERE "
                    "plugin_status = 'ACTIVE' AND "
                    "LOCATE(SUBSTRING_INDEX(plugin_library, '.', 1), %s) > 0",
                    mysql_conn_quote(conn, item)) > 0)
                return ORDER_TASK_FAIL(
                    "the server has started without the plugin %s: correct "
                    "what its log names, and set the plugin's options in the "
                    "same command",
                    item);
        }
    }
    return 0;
}

/* A start lowers what the system does not grant, such as open files, with only a line in its log. */
static int check_granted(struct mysql_conn *conn, const char *const *words)
{
    const char *wanted = NULL;
    char name[CONFIG_NAME_BYTES], other[CONFIG_NAME_BYTES];

    mysql_variable_name_of(*words, name);
    for (; *words != NULL; words++) {
        mysql_variable_name_of(*words, other);
        if (strcmp(other, name) == 0)
            wanted = config_task_value_of(*words);
    }
    if (wanted == NULL ||
        !mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES WHERE Variable_name = %s",
                         mysql_conn_quote(conn, name)))
        return 0;
    const char *got = mysql_conn_text(conn, "Value");

    return mysql_variable_unit_of(got) == 1 &&
           atof(got) < atof(wanted) * (double)mysql_variable_unit_of(wanted) &&
           (config_task_matches(OF_FILES, name) ||
            !mysql_variable_is_near(wanted, got)) &&
           ORDER_TASK_FAIL(
               "the server has started with %s=%s instead of %s: "
               "set at most that, or first raise the limit that its "
               "log names, such as LimitNOFILE of its systemd unit",
               name, got, wanted);
}

int mysql_outcome_confirm(struct mysql_conn *conn, const char *const *words)
{
    int rc = check_plugins(conn, words);

    for (; rc == 0 && *words != NULL; words++)
        rc = check_granted(conn, words);
    return rc;
}

/* Whether an item of the list, between its commas, matches NAME=STATE. */
static bool has_flag(const char *list, const char *name, const char *state)
{
    char pattern[128];

    snprintf(pattern, sizeof pattern, "?(*,)*( )%s=%s?(,*)", name, state);
    return config_task_matches(pattern, list);
}

/* SET GLOBAL would keep the flags that the value does not name, but a line replaces the old one. The help omits
 * the last flags if they are off. */
void mysql_outcome_judge_flags(struct config_setting *setting,
                               const char *listed, struct buf *warnings)
{
    const char *rest = buf_text(&setting->running), *value = setting->value;
    char name[64], state[4];
    struct buf lost = {0};

    if (value == NULL || *listed == '\0' ||
        config_task_matches("?(*,)default?(,*)", value))
        return;
    for (int len; sscanf(rest, "%63[^=]=%3[onf]%n", name, state, &len) == 2;
         rest += len + (rest[len] == ',')) {
        if (!has_flag(value, name, "*") &&
            has_flag(listed, name, "on") != (strcmp(state, "on") == 0))
            buf_printf(&lost, ",%s=%s", name, state);
    }
    if (lost.len > 0)
        buf_printf(warnings,
                   "warning\t%s also changes flags that it does not name, "
                   "unlike SET GLOBAL. To keep them, add to the value: %s\n",
                   setting->name, buf_text(&lost) + 1);
    buf_free(&lost);
}
