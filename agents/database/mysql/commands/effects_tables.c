#include "agents/database/mysql/commands/effects_tables.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "agents/database/mysql/commands/variable.h"

enum { OPEN_TABLES_MS = 30000 };

/* The server does not record with which values it has built a FULLTEXT index. */
static void judge_indexes(struct mysql_conn *conn,
                          struct config_setting *setting)
{
    const bool innodb =
        config_task_matches("innodb_ft_m??_token_size", setting->name);

    if ((!innodb && !config_task_matches("ft_@(m??_word_len|stopword_file)",
                                         setting->name)) ||
        (setting->value != NULL &&
         strcmp(setting->value, buf_text(&setting->running)) == 0))
        return;
    if (mysql_conn_exec(
            conn,
            "SELECT GROUP_CONCAT(DISTINCT table_schema, '.', table_name ORDER "
            "BY table_schema, table_name SEPARATOR ', ') AS names FROM "
            "information_schema.statistics WHERE index_type = 'FULLTEXT' AND "
            "table_schema <> 'mysql' AND (table_schema, table_name) IN (SELECT "
            "table_schema, table_name FROM information_schema.tables WHERE "
            "engine %s 'InnoDB')",
            innodb ? "=" : "<>") &&
        *mysql_conn_text(conn, "names") != '\0')
        buf_printf(&setting->warning,
                   "%s no longer fits the existing FULLTEXT indexes, so %s. "
                   "After the restart, run %s on the primary for each of: %s.",
                   setting->name,
                   innodb ? "searches miss rows"
                          : "searches miss rows, and writes can mark a table "
                            "as crashed",
                   innodb ? "ALTER TABLE name FORCE"
                          : "REPAIR TABLE name QUICK",
                   mysql_conn_text(conn, "names"));
}

/* The server applies that rule to old tables too, whenever it rebuilds one. */
static void judge_keys(struct mysql_conn *conn, struct config_setting *setting)
{
    if (mysql_variable_turns_on(setting, "innodb_force_primary_key") &&
        mysql_conn_exec(
            conn, "SELECT GROUP_CONCAT(DISTINCT database_name, '.', "
                  "SUBSTRING_INDEX(table_name, '#P#', 1) ORDER BY "
                  "database_name, table_name SEPARATOR ', ') AS names FROM "
                  "mysql.innodb_index_stats WHERE index_name = "
                  "'GEN_CLUST_INDEX' AND stat_name = 'size'") &&
        *mysql_conn_text(conn, "names") != '\0')
        buf_printf(&setting->warning,
                   "innodb_force_primary_key makes ALTER TABLE, OPTIMIZE TABLE "
                   "and the load of a dump fail for these tables, until they "
                   "have a primary key: %s.",
                   mysql_conn_text(conn, "names"));
}

/* MariaDB lists each algorithm as a choice, but most need a plugin, which Debian packages separately. */
static void judge_compression(const struct mysql_session *session,
                              struct config_setting *setting)
{
    struct mysql_conn *conn = session->conn;

    if (strcmp(setting->name, "innodb_compression_algorithm") == 0 &&
        mysql_conn_exec(conn,
                        "SELECT LOWER(SUBSTR(variable_name, 13)) AS name FROM "
                        "information_schema.global_status WHERE variable_name "
                        "= CONCAT('INNODB_HAVE_', UPPER(%s)) AND "
                        "variable_value = 'OFF'",
                        mysql_conn_quote(conn, setting->value)) &&
        *mysql_conn_text(conn, "name") != '\0')
        buf_printf(&setting->refusal,
                   "needs the plugin provider_%s: first install it on every "
                   "node, on Debian with the package "
                   "mariadb-plugin-provider-%s, and type: hotwarm restart %s",
                   mysql_conn_text(conn, "name"), mysql_conn_text(conn, "name"),
                   ocf_instance(session->ocf));
}

/* The server applies these settings to old tables too, even if their own options say otherwise. */
static void judge_table_options(struct mysql_conn *conn,
                                struct config_setting *setting)
{
    static const struct {
        const char *name, *values, *which, *effect;
    } rows[] = {
        {"innodb_encrypt_tables", "@(f|fo*|2)",
         "UPPER(create_options) LIKE '%ENCRYPTED_=_NO%'",
         "makes ALTER TABLE, OPTIMIZE TABLE and the load of a dump fail for "
         "these tables, until they have ENCRYPTED=DEFAULT"},
        {"innodb_read_only_compressed", "@(on|1|true)",
         "row_format = 'Compressed'",
         "refuses all writes to these tables, until they have another "
         "ROW_FORMAT"}};

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (strcmp(setting->name, rows[i].name) == 0 &&
            config_task_matches(rows[i].values, setting->value) &&
            mysql_conn_exec(
                conn,
                "SELECT GROUP_CONCAT(table_schema, '.', table_name ORDER BY "
                "table_schema, table_name SEPARATOR ', ') AS names FROM "
                "information_schema.tables WHERE engine = 'InnoDB' AND %s",
                rows[i].which) &&
            *mysql_conn_text(conn, "names") != '\0')
            buf_printf(&setting->warning, "%s %s: %s.", setting->name,
                       rows[i].effect, mysql_conn_text(conn, "names"));
    }
}

/* If undo logs are left, a start keeps the old number, with only a line in its log. */
static void judge_undo(struct mysql_conn *conn, struct config_setting *setting)
{
    if (strcmp(setting->name, "innodb_undo_tablespaces") == 0 &&
        strcmp(setting->value, buf_text(&setting->running)) != 0 &&
        mysql_conn_is_mariadb(conn) &&
        mysql_conn_count(conn, "SELECT @@innodb_fast_shutdown") > 0)
        buf_printf(&setting->refusal,
                   "changes only after a slow shutdown: first set "
                   "innodb_fast_shutdown=0, and reset that afterwards");
}

/* Other engines may need another machine. A table has no engine if the plugin is missing. */
static const char OPEN_TABLES[] =
    "BEGIN NOT ATOMIC SET @failed = 0, @corrupt = 0; "
    "FOR t IN (SELECT CONCAT('`', REPLACE(table_schema, '`', "
    "'``'), '`.`', REPLACE(table_name, '`', '``'), '`') name FROM "
    "information_schema.tables WHERE table_type <> 'VIEW' AND IFNULL(engine, "
    "'Aria') IN ('InnoDB', 'Aria') AND table_schema <> 'information_schema') "
    "DO BEGIN DECLARE CONTINUE HANDLER FOR 1146, 1205 BEGIN END; "
    "DECLARE CONTINUE HANDLER FOR 1877 SET @failed = @failed + 1, @corrupt = "
    "1, @example = t.name; "
    "DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET @failed = @failed + 1, "
    "@example = IF(@corrupt, @example, t.name); "
    "EXECUTE IMMEDIATE CONCAT('SET STATEMENT lock_wait_timeout=0 FOR SELECT 1 "
    "INTO @any FROM ', t.name, ' LIMIT 0'); END; END FOR; END";

int mysql_effects_tables_open(const struct mysql_session *session)
{
    struct mysql_conn *conn = session->conn;
    const uint64_t until_ms = ocf_now_ms() + OPEN_TABLES_MS;

    mysql_conn_set_deadline(conn, until_ms);
    const bool ended =
        mysql_conn_exec(conn, "%s", OPEN_TABLES) &&
        mysql_conn_exec(conn, "SELECT @failed AS failed, @corrupt AS corrupt, "
                              "@example AS example");

    mysql_conn_set_deadline(conn, session->database->deadline_ms);
    return ended ? 0 : ocf_now_ms() >= until_ms ? ETIMEDOUT : EIO;
}

/* The data do not record their algorithm. If tables seem corrupt already, the change may repair that. */
static void judge_algorithm(const struct mysql_session *session,
                            struct config_setting *setting)
{
    if (strcmp(setting->name, "file_key_management_encryption_algorithm") ==
            0 &&
        setting->known &&
        strcasecmp(setting->value, buf_text(&setting->running)) != 0 &&
        mysql_conn_count(
            session->conn,
            "SELECT @@encrypt_binlog OR @@aria_encrypt_tables OR EXISTS "
            "(SELECT 1 FROM information_schema.innodb_tablespaces_encryption "
            "WHERE min_key_version > 0)") > 0 &&
        (mysql_effects_tables_open(session) != 0 ||
         mysql_conn_number(session->conn, "corrupt") == 0))
        buf_printf(&setting->refusal,
                   "would make the encrypted tables and binary logs "
                   "unreadable: first decrypt all tables, and turn off "
                   "encrypt_binlog and aria_encrypt_tables");
}

void mysql_effects_tables_judge(const struct mysql_session *session,
                                struct config_setting *setting)
{
    judge_indexes(session->conn, setting);
    if (setting->value == NULL)
        return;
    judge_keys(session->conn, setting);
    judge_compression(session, setting);
    judge_table_options(session->conn, setting);
    judge_undo(session->conn, setting);
    judge_algorithm(session, setting);
}
