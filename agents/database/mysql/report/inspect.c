#include "agents/database/mysql/report/inspect.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "agents/common/launch.h"
#include "agents/database/mysql/replication/skipped.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/replication/status.h"
#include "agents/database/mysql/report/compare.h"
#include "agents/database/mysql/report/encryption.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/hosts.h"
#include "agents/database/mysql/server/init_connect.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/site.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/mysql/start.h"
#include "agents/database/report/inspection.h"
#include "agents/database/runtime/budget.h"

struct check {
    const struct mysql_session *session;
    struct mysql_conn *conn;
    struct inspection *inspection;
    enum precondition row;
    bool mariadb;
};

/* Each column `text` that is not empty is a defect. */
static bool report(const struct check *check, const char *query)
{
    if (!mysql_conn_exec(check->conn, "%s", query))
        return false;
    do {
        const char *text = mysql_conn_text(check->conn, "text");

        if (*text != '\0')
            inspection_fail(check->inspection, check->row, "%s", text);
    } while (mysql_conn_next(check->conn));
    return true;
}

/* The same for a warning that has to read tables. A backup's lock, or very many tables, must not
 * make the database degraded. */
static bool report_briefly(const struct check *check, const char *query)
{
    const char *limit = check->session->dialect->time_limit;

    mysql_conn_exec(check->conn, "SET SESSION %s=%d", limit,
                    check->mariadb ? 1 : 1000);
    if (!report(check, query))
        inspection_keep(check->inspection, check->row);
    return mysql_conn_exec(check->conn, "SET SESSION %s=0", limit);
}

/* --- the binary log --- */

static bool check_log_filter(const struct check *check)
{
    char filter[32];
    const bool known =
        mysql_paths_read(check->session->ocf, MYSQL_IN_RUN,
                         MYSQL_LOGGING_FILTER, filter, sizeof filter);

    if (*filter != '\0')
        inspection_fail(check->inspection, check->row,
                        "the server runs with %s, so its standbys miss writes",
                        filter);
    return known;
}

static bool check_log_reset(const struct check *check)
{
    if (check->session->was_reset)
        inspection_fail(
            check->inspection, check->row,
            "the binary log was reset, so the standbys miss writes");
    return true;
}

static bool check_format(const struct check *check)
{
    char format[16];

    if (check->session->writable ||
        !mysql_paths_read(check->session->ocf, MYSQL_IN_RUN,
                          MYSQL_LOGGING_FORMAT, format, sizeof format)) {
        if (!mysql_conn_exec(check->conn,
                             "SELECT @@GLOBAL.binlog_format AS format"))
            return false;
        snprintf(format, sizeof format, "%s",
                 mysql_conn_text(check->conn, "format"));
    }
    if (strcmp(format, "ROW") != 0)
        inspection_fail(check->inspection, check->row,
                        "binlog_format is %s, so a statement may write other "
                        "rows on a standby",
                        format);
    return true;
}

/* The settings for the expiry differ between versions, so several are tried. */
static bool check_expiry(const struct check *check)
{
    struct mysql_conn *conn = check->conn;

    if (mysql_conn_count(conn, "SELECT @@binlog_expire_logs_seconds /*!80029 "
                               "AND @@binlog_expire_logs_auto_purge */") > 0)
        return true;
    if (!mysql_conn_exec(
            conn,
            "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('expire_logs_days', "
            "'max_binlog_total_size', 'binlog_space_limit') AND Value>0"))
        return false;
    if (*mysql_conn_text(conn, "Value") == '\0')
        inspection_fail(check->inspection, check->row,
                        "binary logs never expire, so they will fill the disk");
    return true;
}

/* --- clients --- */

static bool check_init_connect(const struct check *check)
{
    struct buf why = {0};
    const bool known = mysql_init_connect_check(check->conn, &why);

    if (why.len > 0)
        inspection_fail(check->inspection, check->row, "%s", buf_text(&why));
    buf_free(&why);
    return known;
}

static bool check_clients(const struct check *check)
{
    if (mysql_start_is_blank(check->session->ocf))
        return true;
    return report(check, "SELECT CASE WHEN @@skip_networking THEN "
                         "'skip_networking keeps clients and standbys out' "
                         "WHEN @@innodb_force_recovery>0 /*M! +3 */ THEN "
                         "'innodb_force_recovery prevents writes' "
                         "WHEN @@innodb_read_only THEN 'innodb_read_only "
                         "prevents writes' END AS text") &&
           check_init_connect(check);
}

static bool check_closed(const struct check *check)
{
    return report(check,
                  check->mariadb
                      ? "SELECT IF(@@GLOBAL.tx_read_only, 'transactions are "
                        "read-only by default (tx_read_only)', '') AS text"
                      : "SELECT CASE WHEN @@offline_mode THEN 'offline_mode "
                        "admits only administrators' WHEN "
                        "@@GLOBAL.transaction_read_only THEN 'transactions are "
                        "read-only by default (transaction_read_only)' END AS "
                        "text") &&
           report(check,
                  "SELECT 'writes wait for a global lock, such as FLUSH TABLES "
                  "WITH READ LOCK' AS text FROM information_schema.processlist "
                  "WHERE time>=10 AND state IN ('Waiting for global read "
                  "lock', 'Waiting for commit lock' /*M! , 'Waiting for backup "
                  "lock' */) LIMIT 1");
}

#define EXPIRING(accounts)                                                     \
    "SELECT CONCAT('the password of ', user, '@', host, ' is valid only "      \
    "until ', DATE(since + INTERVAL days DAY)) AS text FROM (" accounts        \
    ") accounts WHERE days>0 AND since + INTERVAL days DAY < NOW() + "         \
    "INTERVAL 14 DAY LIMIT 3"

static bool check_passwords(const struct check *check)
{
    return report_briefly(
        check,
        check->mariadb
            ? EXPIRING(
                  "SELECT user, host, FROM_UNIXTIME(NULLIF(JSON_VALUE(priv, "
                  "'$.password_last_changed'), 0)) AS since, "
                  "IFNULL(NULLIF(JSON_VALUE(priv, '$.password_lifetime'), -1), "
                  "@@default_password_lifetime) AS days FROM mysql.global_priv "
                  "WHERE NOT JSON_CONTAINS(priv, '{\"account_locked\":true}')")
            : EXPIRING("SELECT user, host, password_last_changed AS since, "
                       "IFNULL(password_lifetime, @@default_password_lifetime) "
                       "AS days FROM mysql.user WHERE account_locked='N'"));
}

/* --- replication --- */

#define ANONYMOUS "mysql.user WHERE user='' AND host NOT IN ('', 'localhost')"

/* The installer makes one for its own host. The server prefers it to the standbys' accounts, whose hosts are
 * patterns. An account for that host is no way out: it would also be preferred to a lock (lockout.h). */
static bool check_anonymous(const struct check *check)
{
    struct buf hosts = {0};

    /* The server compares the name that a client's address resolves to, which need not be the node's name.
     * The name server is asked only if there is such an account. */
    if (!mysql_conn_exec(check->conn, "SELECT COUNT(*) AS named FROM " ANONYMOUS
                                      " AND NOT @@skip_name_resolve"))
        return false;
    mysql_hosts_list_all(check->session->database,
                         mysql_conn_number(check->conn, "named") > 0, &hosts);
    const bool known = mysql_conn_exec(
        check->conn,
        "SELECT host FROM " ANONYMOUS " AND FIND_IN_SET(host, LOWER(%s))",
        mysql_conn_quote(check->conn, buf_text(&hosts)));

    buf_free(&hosts);
    for (; known && *mysql_conn_text(check->conn, "host") != '\0';
         mysql_conn_next(check->conn))
        inspection_fail(check->inspection, check->row,
                        "the anonymous account ''@'%s' keeps that node from "
                        "logging in as a standby",
                        mysql_conn_text(check->conn, "host"));
    return known;
}

static bool check_server_id(const struct check *check)
{
    const struct mysql_session *session = check->session;
    uint64_t id, wanted = mysql_site_server_id(session->database);
    struct record record;

    if (!mysql_conn_exec(check->conn, "SELECT @@GLOBAL.server_id AS id"))
        return false;
    id = mysql_conn_number(check->conn, "id");
    if (mysql_position_is_term_id(id) == session->writable ||
        (!session->writable && inspection_is_promoted(check->inspection)))
        return true;
    if (session->writable) {
        if (!mysql_group_read(session->database, &record))
            return false;
        /* Earlier versions used the term alone. */
        if (id == record.term)
            return true;
        wanted = MYSQL_GTID_TERM_ID + site_term_name(&record);
    }
    inspection_fail(check->inspection, check->row,
                    "server_id is %" PRIu64 " instead of %" PRIu64, id, wanted);
    return true;
}

static bool check_replay(const struct check *check)
{
    static const char *const lists[] = {"replicate_ignore_server_ids",
                                        "replicate_do_domain_ids",
                                        "replicate_ignore_domain_ids"};
    const char *filter;

    if (!mysql_source_query(check->conn))
        return false;
    filter = mysql_source_filter(check->conn);
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        if (*mysql_conn_text(check->conn, lists[i]) != '\0')
            filter = lists[i];
    }
    if (filter != NULL)
        inspection_fail(check->inspection, check->row,
                        "the replication filter %s skips writes", filter);
    if (mysql_conn_number(check->conn, "SQL_Delay") > 0 &&
        !mysql_status_may_delay(check->session->database))
        inspection_fail(check->inspection, check->row,
                        "%s_DELAY holds back each write for %s seconds",
                        check->session->dialect->primary,
                        mysql_conn_text(check->conn, "SQL_Delay"));
    return !check->mariadb ||
           report(
               check,
               "SELECT IF(@@replicate_events_marked_for_skip='REPLICATE', '', "
               "'replicate_events_marked_for_skip skips writes') AS text");
}

static bool check_skipped(const struct check *check)
{
    mysql_skipped_inspect(check->session, check->inspection);
    return true;
}

#define HIDDEN_ERRORS(standby)                                                 \
    "SELECT CASE WHEN @@" standby "_exec_mode='IDEMPOTENT' THEN '" standby     \
    "_exec_mode=IDEMPOTENT hides rows that differ between the nodes' WHEN "    \
    "@@" standby "_type_conversions LIKE '%ALL_LOSSY%' THEN '" standby         \
    "_type_conversions=ALL_LOSSY lets a standby truncate values' END AS text"

static bool check_errors(const struct check *check)
{
    return report(check, check->mariadb ? HIDDEN_ERRORS("slave")
                                        : HIDDEN_ERRORS("replica"));
}

static bool check_apply(const struct check *check)
{
    return report(
        check,
        "SELECT CASE WHEN @@secure_timestamp='YES' THEN 'secure_timestamp=YES "
        "stops a standby at a system-versioned table' WHEN "
        "@@slave_run_triggers_for_rbr='ENFORCE' THEN "
        "'slave_run_triggers_for_rbr=ENFORCE makes a standby repeat what the "
        "triggers of the primary have done' END AS text");
}

static bool check_source(const struct check *check)
{
    struct mysql_conn *conn = check->conn;

    if (!mysql_conn_exec(conn, "SHOW %s STATUS",
                         check->mariadb ? "ALL SLAVES" : "REPLICA"))
        return false;
    do {
        if (*mysql_source_host(conn) != '\0' &&
            !mysql_source_is_stopped(conn, "IO"))
            inspection_fail(
                check->inspection, check->row,
                "it replicates from %s, which its successor will not do",
                mysql_source_host(conn));
    } while (mysql_conn_next(conn));
    return true;
}

/*
 * Tries a new login at the source. The running replication proves nothing: a
 * connection outlives its account, but each failover needs a new one.
 */
static bool check_account(const struct check *check)
{
    const struct database *database = check->session->database;
    struct mysql_conn_failure failure = {.refusal = 0};

    if (!mysql_source_query(check->conn))
        return false;
    const char *source =
        database_node(database, mysql_source_host(check->conn));

    if (mysql_source_runs(check->conn, "IO") &&
        strcmp(source, SITE_NODE) != 0 &&
        mysql_account_is_denied(database, source, &failure))
        inspection_fail(check->inspection, check->row, "%s", failure.why);
    return true;
}

/*
 * Lists what a standby needs if its primary has it. Built-in plugins differ
 * between versions, and must not hold up an upgrade, so no standby is asked for
 * them. A standby lists its own only as facts (inspection.h): after a
 * promotion, it publishes that list at first, and the others would get false
 * defects.
 */
static bool check_shared(const struct check *check)
{
    if (!mysql_conn_exec(
            check->conn,
            "SELECT CONCAT('lower_case_table_names=', "
            "@@lower_case_table_names) AS text "
            "UNION ALL SELECT CONCAT('innodb_page_size=', @@innodb_page_size) "
            "UNION ALL SELECT 'TLS (ssl_cert)' FROM DUAL WHERE @@ssl_cert<>'' "
            "UNION ALL SELECT CONCAT(IF(plugin_library IS NULL, "
            "'" INSPECTION_FACT "', ''), 'the plugin ', plugin_name) FROM "
            "information_schema.plugins WHERE plugin_status='ACTIVE' AND "
            "(%d OR plugin_library IS NOT NULL) AND (plugin_name LIKE "
            "'provider%%' OR plugin_type IN "
            "('STORAGE ENGINE', 'AUTHENTICATION', 'ENCRYPTION', 'KEYRING', "
            "'FTPARSER', 'DATA TYPE'))",
            !inspection_is_promoted(check->inspection)))
        return false;
    do
        inspection_trait(check->inspection, check->row, "%s",
                         mysql_conn_text(check->conn, "text"));
    while (mysql_conn_next(check->conn));
    return true;
}

/* --- tables and files --- */

static bool check_durability(const struct check *check)
{
    return report(
        check,
        "SELECT CONCAT(CASE WHEN CONCAT(@@innodb_doublewrite) IN ('0', 'OFF') "
        "THEN 'innodb_doublewrite=OFF' "
        "WHEN @@innodb_flush_method='nosync' THEN 'innodb_flush_method=nosync' "
        "END, ' lets a power cut damage tables') AS text");
}

static bool check_engines(const struct check *check)
{
    return report_briefly(
        check, "SELECT CONCAT(IF(engine='MEMORY', '" INSPECTION_MEMORY_TABLE
               "', CONCAT('the ', engine, ' table ')), table_schema, '.', "
               "table_name, IF(engine='MEMORY', "
               "' loses its rows when a server restarts', ' has no crash "
               "recovery')) AS text FROM information_schema.tables WHERE "
               "table_schema NOT IN ('mysql', 'sys', 'information_schema', "
               "'performance_schema') AND table_type='BASE TABLE' AND engine "
               "IN ('MEMORY', 'MyISAM', 'CSV', 'ARCHIVE') ORDER BY "
               "engine<>'MEMORY' LIMIT 3");
}

static bool check_keys(const struct check *check)
{
    if (check->mariadb &&
        !mysql_conn_exec(check->conn,
                         "SHOW GLOBAL STATUS LIKE 'Com_xa_prepare'"))
        return false;
    if (check->mariadb && mysql_conn_number(check->conn, "Value") > 0)
        return report_briefly(
            check,
            "SELECT CONCAT('the table ', database_name, '.', table_name, ' has "
            "no primary key, so an XA transaction that changes it can stop all "
            "standbys') AS text FROM mysql.innodb_index_stats WHERE "
            "index_name='GEN_CLUST_INDEX' AND stat_name='n_diff_pfx01' ORDER "
            "BY stat_value DESC LIMIT 3");
    return report_briefly(
        check,
        "SELECT CONCAT('the table ', database_name, '.', table_name, ' has no "
        "primary key, so a standby may search its ', "
        "stat_value, ' rows for each one that changes') AS text FROM "
        "mysql.innodb_index_stats WHERE index_name='GEN_CLUST_INDEX' AND "
        "stat_name='n_diff_pfx01' AND stat_value>=10000 ORDER BY stat_value "
        "DESC LIMIT 3");
}

/* Reading all tables' columns is slow, so each query has a cheaper one before it. The registry has a row for
 * each transaction that has changed a table with transaction-precise history. */
static bool check_history(const struct check *check)
{
    struct mysql_conn *conn = check->conn;

    if (!check->mariadb)
        return true;
    if (mysql_conn_count(conn, "SELECT @@GLOBAL.binlog_row_image='NOBLOB'") >
            0 &&
        !report_briefly(check,
                        "SELECT DISTINCT CONCAT('binlog_row_image=NOBLOB keeps "
                        "values out of the history of ', "
                        "table_schema, '.', table_name, ' on the standbys') AS "
                        "text " MYSQL_INSPECT_VERSIONED_BLOBS " LIMIT 3"))
        return false;
    if (mysql_conn_count(
            conn,
            "SELECT NOT EXISTS (SELECT 1 FROM mysql.transaction_registry)") > 0)
        return true;
    return report_briefly(
        check,
        "SELECT CONCAT('the table ', table_schema, '.', table_name, ' has "
        "transaction-precise history, so its changes are logged as "
        "statements') AS text FROM information_schema.columns WHERE "
        "data_type='bigint' AND generation_expression='ROW START' LIMIT 3");
}

static bool check_outside(const struct check *check)
{
    return report_briefly(
        check, "SELECT CONCAT('a full copy cannot replace the tablespace ', "
               "path, ', which is outside the data directory') AS text "
               "FROM information_schema.innodb_datafiles WHERE path LIKE "
               "'/%.ibd' AND INSTR(path, @@datadir)<>1 LIMIT 3");
}

/* 0 or errno. */
static int try_directory(const char *path)
{
    enum { LEAST_BYTES = 1 << 20 };
    struct statvfs disk;

    if (faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) != 0 ||
        statvfs(path, &disk) != 0)
        return errno;
    return (disk.f_blocks > 0 &&
            (uint64_t)disk.f_bavail * disk.f_frsize < LEAST_BYTES) ||
                   (disk.f_files > 0 && disk.f_favail == 0)
               ? ENOSPC
               : 0;
}

/*
 * tmpdir is a list. The server uses its directories in turn, so each one has to
 * work.
 */
static bool check_tmpdir(const struct check *check)
{
    char list[MYSQL_PATH_BYTES], *rest = list;
    struct as_user user;

    if (!mysql_conn_exec(check->conn, "SELECT @@tmpdir AS list"))
        return false;
    snprintf(list, sizeof list, "%s", mysql_conn_text(check->conn, "list"));
    const bool known = mysql_user_begin(check->session->ocf, &user) == 0;

    while (known && rest != NULL) {
        const char *path = strsep(&rest, ":");
        const int error = *path == '/' ? try_directory(path) : 0;

        if (error != 0)
            inspection_fail(check->inspection, check->row,
                            "large transactions and sorts fail in the server's "
                            "tmpdir %s: %s",
                            path, strerror(error));
    }
    as_user_end(&user);
    return known;
}

/*
 * Checks the programs that hotwarm-mariadb-copy runs, as the donor or as the
 * receiver.
 */
static bool check_copy(const struct check *check)
{
    static const char *const programs[] = {"mariabackup", "mbstream",
                                           "mariadb"};

    for (size_t i = 0; i < sizeof programs / sizeof programs[0]; i++) {
        if (!launch_is_installed(programs[i])) {
            inspection_fail(check->inspection, check->row,
                            "a full copy needs the program %s, which is not "
                            "in %s",
                            programs[i], LAUNCH_PATH);
            break;
        }
    }
    return true;
}

static bool check_certificate(const struct check *check)
{
    if (!mysql_conn_exec(check->conn,
                         "SELECT IF(LEFT(@@ssl_cert, 1) IN ('', '/'), "
                         "@@ssl_cert, CONCAT(@@datadir, @@ssl_cert)) AS path"))
        return false;
    inspection_certificate(check->inspection,
                           mysql_conn_text(check->conn, "path"),
                           mysql_user_id(check->session->ocf));
    return true;
}

static bool check_connections(const struct check *check)
{
    const uint64_t most =
        mysql_conn_count(check->conn, "SELECT @@max_connections");

    if (!mysql_conn_exec(check->conn,
                         "SHOW GLOBAL STATUS LIKE 'Threads_connected'"))
        return false;
    inspection_connections(check->inspection,
                           mysql_conn_number(check->conn, "Value"), most);
    return true;
}

static bool check_configuration(const struct check *check)
{
    return mysql_accepted_inspect(check->session, check->inspection);
}

/* --- the list --- */

enum scope { ANY, WRITABLE, READ_ONLY, MARIADB, MYSQL };

static const struct {
    enum precondition row;
    enum scope scope;
    bool (*run)(const struct check *check); /* false: there is no result */
} checks[] = {{PRECONDITION_MYSQL_LOG_FILTER, ANY, check_log_filter},
              {PRECONDITION_MYSQL_LOG_RESET, WRITABLE, check_log_reset},
              {PRECONDITION_MYSQL_SKIPPED, ANY, check_skipped},
              {PRECONDITION_MYSQL_CLIENTS, ANY, check_clients},
              {PRECONDITION_MYSQL_CLOSED, WRITABLE, check_closed},
              {PRECONDITION_MYSQL_SERVER_ID, MARIADB, check_server_id},
              {PRECONDITION_MYSQL_REPLAY, READ_ONLY, check_replay},
              {PRECONDITION_MYSQL_ERRORS, ANY, check_errors},
              {PRECONDITION_MYSQL_APPLY, MARIADB, check_apply},
              {PRECONDITION_MYSQL_SHARED, ANY, check_shared},
              {PRECONDITION_MYSQL_FORMAT, ANY, check_format},
              {PRECONDITION_MYSQL_EXPIRY, ANY, check_expiry},
              {PRECONDITION_MYSQL_DURABILITY, ANY, check_durability},
              {PRECONDITION_MYSQL_TMPDIR, ANY, check_tmpdir},
              {PRECONDITION_MYSQL_SOURCE, WRITABLE, check_source},
              {PRECONDITION_MYSQL_COPY, MARIADB, check_copy},
              {PRECONDITION_CONNECTIONS, ANY, check_connections},
              {PRECONDITION_CERTIFICATE, ANY, check_certificate},
              {PRECONDITION_CONFIGURATION, ANY, check_configuration},
              {PRECONDITION_MYSQL_ACCOUNT, READ_ONLY, check_account},
              {PRECONDITION_MYSQL_ANONYMOUS, WRITABLE, check_anonymous},
              {PRECONDITION_MYSQL_PASSWORDS, WRITABLE, check_passwords},
              {PRECONDITION_MYSQL_KEYS, WRITABLE, check_keys},
              {PRECONDITION_MYSQL_HISTORY, WRITABLE, check_history},
              {PRECONDITION_MYSQL_OUTSIDE, MYSQL, check_outside},
              {PRECONDITION_MYSQL_ENGINES, WRITABLE, check_engines}};

static bool applies(const struct check *check, enum scope scope)
{
    return scope == ANY ||
           scope == (check->session->writable ? WRITABLE : READ_ONLY) ||
           scope == (check->mariadb ? MARIADB : MYSQL);
}

bool mysql_inspect(void *context, struct inspection *inspection)
{
    const struct mysql_session *session = context;
    struct check check = {
        .session = session, .conn = session->conn, .inspection = inspection};

    inspection_checked(inspection, PRECONDITION_MYSQL_LOGIN);
    if (session->denied)
        inspection_fail(
            inspection, PRECONDITION_MYSQL_LOGIN,
            "the server admits neither the agent's account nor test_user, as "
            "after loading another server's accounts");
    if (check.conn == NULL || !session->has_status)
        return false;
    check.mariadb = mysql_conn_is_mariadb(check.conn);
    for (size_t i = 0; i < sizeof checks / sizeof checks[0]; i++) {
        check.row = checks[i].row;
        if (!applies(&check, checks[i].scope) ||
            !inspection_is_due(inspection, check.row))
            continue;
        mysql_conn_set_deadline(check.conn,
                                budget_within_ms(session->database, BUDGET_WAIT,
                                                 INSPECTION_WAIT_MS));
        if (checks[i].run(&check))
            inspection_checked(inspection, check.row);
    }
    mysql_compare(session, inspection);
    mysql_encryption_inspect(session, inspection);
    return true;
}
