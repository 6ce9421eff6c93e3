#include "agents/database/mysql/report/compare.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/replication/events.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/report/inspection.h"
#include "agents/database/runtime/budget.h"

static struct mysql_conn *renew(const struct mysql_session *session,
                                struct mysql_conn *conn)
{
    mysql_conn_set_deadline(
        conn,
        budget_within_ms(session->database, BUDGET_WAIT, INSPECTION_WAIT_MS));
    return conn;
}

/* --- settings --- */

/* A standby may have more of these. A server ignores the other one's names. */
static const char LIMITS[] =
    "'max_allowed_packet','max_connections','max_prepared_stmt_count',"
    "'group_concat_max_len','max_heap_table_size','max_join_size',"
    "'max_sort_length','max_sp_recursion_depth','max_recursive_iterations',"
    "'cte_max_recursion_depth','max_session_mem_used','connection_memory_limit'"
    ","
    "'max_binlog_cache_size','max_binlog_stmt_cache_size','sql_select_limit',"
    "'wait_timeout','interactive_timeout','net_read_timeout',"
    "'net_write_timeout','lock_wait_timeout','innodb_lock_wait_timeout'";

/* Includes the limits for which 0 means none. */
static const char EQUAL[] =
    "'sql_mode','old_mode','character_set_server','collation_server',"
    "'character_set_collations','tx_isolation','transaction_isolation',"
    "'innodb_snapshot_isolation','autocommit','completion_type',"
    "'default_storage_engine','default_tmp_storage_engine',"
    "'explicit_defaults_for_timestamp','auto_increment_increment',"
    "'foreign_key_checks','unique_checks','check_constraint_checks',"
    "'sql_safe_updates','sql_auto_is_null','sql_require_primary_key',"
    "'sql_generate_invisible_primary_key','innodb_strict_mode',"
    "'innodb_default_row_format','innodb_rollback_on_timeout',"
    "'div_precision_increment','default_week_format','lc_time_names',"
    "'block_encryption_mode','default_regex_flags','ft_min_word_len',"
    "'innodb_ft_min_token_size','innodb_ft_enable_stopword','local_infile',"
    "'require_secure_transport','activate_all_roles_on_login',"
    "'mandatory_roles','default_password_lifetime','max_user_connections',"
    "'max_statement_time','max_execution_time','idle_transaction_timeout'";

/*
 * The time zone is compared by its offsets. Its name may be SYSTEM, which says
 * nothing, and system_time_zone depends on the season in which the server was
 * started.
 */
#define ZONE_OFFSET(day)                                                       \
    "TIMESTAMPDIFF(MINUTE, '" day "', CONVERT_TZ('" day "', '+00:00', "        \
    "@@GLOBAL.time_zone))"

static void list_settings(const struct mysql_session *session,
                          struct inspection *inspection)
{
    const enum precondition row = PRECONDITION_MYSQL_SETTINGS;
    struct mysql_conn *conn = renew(session, session->conn);
    char zone[96], quoted[80];

    if (!mysql_conn_exec(conn,
                         "SELECT %s AS january, %s AS july, @@init_connect<>'' "
                         "AS init, @@event_scheduler='ON' AS events",
                         ZONE_OFFSET("2026-01-15"), ZONE_OFFSET("2026-07-15")))
        return;
    const bool init = mysql_conn_number(conn, "init") == 1,
               events = mysql_conn_number(conn, "events") == 1 ||
                        mysql_paths_has(session->ocf, MYSQL_IN_RUN,
                                        MYSQL_EVENTS_PAUSED);

    snprintf(zone, sizeof zone,
             "%s minutes from UTC in January, and %s in July",
             mysql_conn_text(conn, "january"), mysql_conn_text(conn, "july"));
    if (!mysql_conn_exec(conn,
                         "SHOW GLOBAL VARIABLES WHERE Variable_name IN (%s,%s)",
                         LIMITS, EQUAL))
        return;
    inspection_trait(inspection, row, "event_scheduler = %s",
                     events ? "ON" : "OFF");
    inspection_trait(inspection, row, "a time_zone that is %s", zone);
    if (init)
        inspection_trait(inspection, row, "an init_connect");
    do {
        const char *name = mysql_conn_text(conn, "Variable_name"),
                   *value = mysql_conn_text(conn, "Value");

        snprintf(quoted, sizeof quoted, "'%s'", name);
        inspection_trait(inspection, row, "%s %s %s", name,
                         strstr(LIMITS, quoted) != NULL ? ">=" : "=",
                         *value != '\0' ? value : "''");
    } while (mysql_conn_next(conn));
}

/* --- tables --- */

enum { BUCKETS = 64 };

/* The server counts a statement when it begins, whether it is logged or not. */
static bool count_ddl(struct mysql_conn *conn, uint64_t *count)
{
    if (!mysql_conn_exec(
            conn, "SHOW GLOBAL STATUS WHERE Variable_name IN ("
                  "'Com_create_table','Com_drop_table','Com_alter_table',"
                  "'Com_rename_table','Com_create_view','Com_drop_view',"
                  "'Com_create_sequence','Com_drop_sequence','Com_create_db',"
                  "'Com_drop_db')"))
        return false;
    *count = 0;
    do
        *count += mysql_conn_number(conn, "Value");
    while (mysql_conn_next(conn));
    return true;
}

static bool may_run_ddl(struct mysql_conn *conn)
{
    return mysql_conn_count(
               conn,
               "SELECT COUNT(*)=0 FROM information_schema.processlist "
               "WHERE id<>CONNECTION_ID() AND LOWER(LEFT(info, 4096)) RLIKE "
               "'(^|[^a-z_])(create|drop|alter|rename)[^a-z_]'") == 0;
}

/* Opens no table. MariaDB shows other directories as schemas with the prefix #mysql50#. */
static bool query_tables(const struct mysql_session *session)
{
    return mysql_conn_exec(
        renew(session, session->conn),
        "%s CRC32(table_schema) %% %d AS bucket, COUNT(*) AS total, "
        "SUM(CRC32(CONCAT(table_schema, '.', table_name))) AS digest, "
        "MIN(table_schema) AS one, MAX(table_schema) AS other FROM "
        "information_schema.tables WHERE table_schema NOT IN ('mysql', 'sys', "
        "'information_schema', 'performance_schema') AND table_schema NOT LIKE "
        "'#mysql50#%%' AND table_name NOT LIKE '#%%' GROUP BY 1 ORDER BY 1",
        mysql_conn_is_mariadb(session->conn)
            ? "SET STATEMENT max_statement_time=1.5 FOR SELECT"
            : "SELECT /*+ MAX_EXECUTION_TIME(1500) */",
        BUCKETS);
}

/* The facts are "DDL", and then "BUCKET TOTAL DIGEST SCHEMAS". False: try again soon. */
static bool publish_tables(const struct mysql_session *session,
                           struct inspection *inspection)
{
    const enum precondition row = PRECONDITION_MYSQL_TABLES;
    struct mysql_conn *conn = renew(session, session->conn);
    uint64_t ddl;

    inspection_checked(inspection, row);
    if (!count_ddl(conn, &ddl) || may_run_ddl(conn))
        return false;
    if (!query_tables(session))
        return true;
    inspection_trait(inspection, row, INSPECTION_FACT "%" PRIu64, ddl);
    for (; mysql_conn_number(conn, "total") > 0; mysql_conn_next(conn)) {
        const char *one = mysql_conn_text(conn, "one");

        inspection_trait(
            inspection, row, INSPECTION_FACT "%s %s %s %s%s",
            mysql_conn_text(conn, "bucket"), mysql_conn_text(conn, "total"),
            mysql_conn_text(conn, "digest"), one,
            strcmp(one, mysql_conn_text(conn, "other")) != 0 ? " or another one"
                                                             : "");
    }
    return true;
}

/* `schemas` becomes "" if nothing is missing. */
static bool find_missing(const struct mysql_session *session,
                         const struct inspection *inspection,
                         char schemas[PRECONDITION_TEXT_BYTES])
{
    struct mysql_conn *conn = session->conn;
    uint64_t totals[BUCKETS] = {0}, digests[BUCKETS] = {0}, bucket, total,
             digest;
    const char *fact;

    if (!query_tables(session))
        return false;
    do {
        bucket = mysql_conn_number(conn, "bucket") % BUCKETS;
        totals[bucket] = mysql_conn_number(conn, "total");
        digests[bucket] = mysql_conn_number(conn, "digest");
    } while (mysql_conn_next(conn));
    for (size_t i = 1;
         (fact = inspection_fact(inspection, PRECONDITION_MYSQL_TABLES, i)) !=
         NULL;
         i++) {
        if (sscanf(fact, "%" SCNu64 " %" SCNu64 " %" SCNu64 " %300[^\n]",
                   &bucket, &total, &digest, schemas) == 4 &&
            bucket < BUCKETS && total >= totals[bucket] &&
            digest != digests[bucket])
            return true;
    }
    *schemas = '\0';
    return true;
}

static bool catch_up(const struct mysql_session *session,
                     struct mysql_conn *primary)
{
    const bool mariadb = mysql_conn_is_mariadb(primary);

    return mysql_conn_exec(renew(session, primary),
                           "SELECT @@GLOBAL.%s AS gtid",
                           mariadb ? "gtid_binlog_pos" : "gtid_executed") &&
           mysql_conn_count(
               renew(session, session->conn), "SELECT %s(%s, 1)=0",
               mariadb ? "MASTER_GTID_WAIT" : "WAIT_FOR_EXECUTED_GTID_SET",
               mysql_conn_quote(session->conn,
                                mysql_conn_text(primary, "gtid"))) == 1;
}

/* Calls find_missing again. True: both lists are of the same point in the binary log. */
static bool confirm(const struct mysql_session *session,
                    const struct inspection *inspection, uint64_t listed_at,
                    char schemas[PRECONDITION_TEXT_BYTES])
{
    struct mysql_conn *conn = renew(session, session->conn), *primary;
    uint64_t ddl;

    if (!mysql_source_query(conn) || !mysql_source_runs(conn, "IO") ||
        !mysql_source_runs(conn, "SQL"))
        return false;
    primary = mysql_account_open_donor(
        session->database, false,
        database_node(session->database, mysql_source_host(conn)));
    const bool certain = primary != NULL && catch_up(session, primary) &&
                         find_missing(session, inspection, schemas) &&
                         count_ddl(renew(session, primary), &ddl) &&
                         ddl == listed_at;

    mysql_conn_close(primary);
    return certain;
}

/* Returns as publish_tables. */
static bool compare_tables(const struct mysql_session *session,
                           struct inspection *inspection)
{
    const enum precondition row = PRECONDITION_MYSQL_TABLES;
    const char *fact = inspection_fact(inspection, row, 0);
    char schemas[PRECONDITION_TEXT_BYTES] = "";
    uint64_t ddl;

    if (fact == NULL || sscanf(fact, "%" SCNu64, &ddl) != 1 ||
        !find_missing(session, inspection, schemas) ||
        (*schemas != '\0' && !confirm(session, inspection, ddl, schemas))) {
        inspection_keep(inspection, row);
        return *schemas == '\0';
    }
    inspection_checked(inspection, row);
    if (*schemas != '\0')
        inspection_fail(inspection, row,
                        "a failover would lose tables of the schema %s: the "
                        "binary log has not brought them here, as with "
                        "sql_log_bin=0",
                        schemas);
    return true;
}

void mysql_compare(const struct mysql_session *session,
                   struct inspection *inspection)
{
    const enum precondition row = PRECONDITION_MYSQL_TABLES;
    uint64_t ddl;

    if (inspection_is_due(inspection, PRECONDITION_MYSQL_SETTINGS)) {
        list_settings(session, inspection);
        if (session->writable && count_ddl(session->conn, &ddl))
            inspection_watch(inspection, row, ddl);
        else
            inspection_watch(inspection, row, 0);
    }
    /* A standby site's relay has no list to compare with. */
    if (inspection_is_promoted(inspection) != session->writable ||
        !inspection_is_due(inspection, row))
        return;
    /* No real stamp has this value, so the row is due again in a minute. */
    if (!(session->writable ? publish_tables : compare_tables)(session,
                                                               inspection))
        inspection_watch(inspection, row, UINT64_MAX);
}
