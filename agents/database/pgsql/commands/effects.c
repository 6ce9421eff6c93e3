#include "agents/database/pgsql/commands/effects.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/order/config_certificate.h"
#include "agents/database/order/config_task.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/server/standby_settings.h"
#include "agents/database/runtime/disk.h"
#include "lib/mem.h"

#define ORIGINS                                                                \
    "SELECT external_id FROM pg_replication_origin_status WHERE v::int < "     \
    "(SELECT count(*) FROM pg_replication_origin_status)"
#define SUBSCRIPTIONS(spare)                                                   \
    "SELECT subname FROM pg_subscription WHERE subenabled AND v::int < "       \
    "(SELECT count(*) + " spare " FROM pg_subscription WHERE subenabled)"

#define BELOW(ms) "SELECT v || ' ms' WHERE v::int BETWEEN 1 AND " #ms " - 1"
#define TIME_LIMIT(name)                                                       \
    {name, BELOW(10),                                                          \
     "is too short for any client, so give a unit, such as s or min; it "      \
     "would be",                                                               \
     true},                                                                    \
    {                                                                          \
        name, BELOW(1000), "ends all that takes longer than", false            \
    }
#define LACKS(names, found)                                                    \
    "SELECT n FROM " names                                                     \
    " n WHERE n <> '' AND NOT EXISTS (SELECT FROM " found ")"
#define SEPARATOR "'([\", ]|[$]libdir/|[.]so\\M)+'"
/* A new list replaces the old one, which may be in an included file, and so not in the plan. */
#define LOSES(name, text)                                                      \
    {                                                                          \
        name,                                                                  \
            "SELECT n FROM regexp_split_to_table(current_setting('" name       \
            "', true), " SEPARATOR                                             \
            ") n WHERE n !~* '^(-.*|none|)$' AND NOT ARRAY[lower(n), 'all'] "  \
            "&& regexp_split_to_array(lower(v), " SEPARATOR ")",               \
            text, false                                                        \
    }
#define PRELOADS(name) LOSES(name, "no longer loads")
/* The names of a list, as the server reads them. */
#define IDENTIFIERS                                                            \
    "unnest(ARRAY(SELECT coalesce(m[1], lower(m[2])) FROM regexp_matches(v, "  \
    "'\"([^\"]*)\"|([^\\s,\"]+)', 'g') m))"
#define NO_DATABASE "names a database that does not exist"
#define NO_ROLE "names a role that does not exist"
#define DELAYS                                                                 \
    "is meant for debuggers, and can make a server count as failed, because "  \
    "the agent's logins also wait"
#define TABLESPACE "pg_tablespace WHERE spcname = n"
#define IGNORED "names a tablespace that is ignored until it exists"
/* The roles `r` that may not use a tablespace `t` of `names`. */
#define BARRED(names, condition)                                               \
    "SELECT DISTINCT rolname FROM pg_roles r, pg_tablespace t, " names         \
    " n WHERE spcname = n AND NOT has_tablespace_privilege(r.oid, t.oid, "     \
    "'CREATE') AND " condition
/* A database's own tablespace needs no privilege. */
#define OWNS_ELSEWHERE                                                         \
    "EXISTS (SELECT FROM pg_database d WHERE dattablespace <> t.oid AND "      \
    "(datdba = r.oid OR d.oid IN (SELECT dbid FROM pg_shdepend WHERE "         \
    "refobjid = r.oid AND deptype = 'o' AND classid IN "                       \
    "('pg_class'::regclass, 'pg_namespace'::regclass))))"
#define NOT_HERE "makes statements fail in each database that lacks"
/* Each row is an array of a map, a system user and a role. A server starts without that file. */
#define MAPPING_FIELD "((?:\"[^\"\\n]*\"|[^\\s#\"])+)"
#define MAPPINGS(file)                                                         \
    "SELECT ARRAY[translate(f[1], '\"', ''), translate(f[2], '\"', ''), "      \
    "translate(f[3], '\"', '')] FROM "                                         \
    "regexp_matches(encode(pg_read_binary_file(" file                          \
    ", 0, 1 << 24, true), 'escape'), '^[ \\t]*" MAPPING_FIELD                  \
    "[ \\t]+" MAPPING_FIELD "[ \\t]+" MAPPING_FIELD "', 'gn') f"
#define PRESENT_MAPPINGS MAPPINGS("current_setting('ident_file')")
#define NEW_MAPPINGS MAPPINGS("v")

/* Each query gets the new value as `v`, and lists what that would harm. */
static const struct effect {
    const char *name, *sql, *text;
    bool refuses;
} effects[] = {
    {"default_transaction_read_only",
     "SELECT 'ALTER ROLE ALL SET default_transaction_read_only = on' WHERE "
     "v::bool",
     "in a file counts as a fault, because the primary takes no writes. For a "
     "read-only default, run on the primary",
     true},
    TIME_LIMIT("statement_timeout"),
    {"statement_timeout",
     "SELECT DISTINCT format('%s in %s', usename, datname) FROM "
     "pg_stat_activity WHERE backend_type = 'client backend' AND state = "
     "'active' AND v::int > 0 AND now() - query_start > v::int * interval '1 "
     "ms'",
     "is less than the present statements of these clients have already taken",
     false},
    TIME_LIMIT("transaction_timeout"),
    TIME_LIMIT("idle_session_timeout"),
    TIME_LIMIT("idle_in_transaction_session_timeout"),
    {"default_tablespace", LACKS("btrim(v)", TABLESPACE), IGNORED, false},
    {"temp_tablespaces", LACKS(IDENTIFIERS, TABLESPACE), IGNORED, false},
    {"default_tablespace",
     "SELECT datname FROM pg_database d JOIN pg_tablespace t ON t.oid = "
     "dattablespace WHERE spcname = v AND d.oid >= 16384",
     "makes the creation of partitioned tables and their indexes fail where it "
     "names the database's own tablespace. An empty value does not. Those "
     "databases are",
     false},
    {"cron.database_name", LACKS("btrim(v)", "pg_database WHERE datname = n"),
     NO_DATABASE, false},
    {"pg_partman_bgw.dbname",
     LACKS(IDENTIFIERS, "pg_database WHERE datname = n"), NO_DATABASE, false},
    {"pg_partman_bgw.role", LACKS("btrim(v)", "pg_roles WHERE rolname = n"),
     NO_ROLE, false},
    {"pgaudit.role", LACKS("btrim(v)", "pg_roles WHERE rolname = n"), NO_ROLE,
     false},
    {"default_tablespace", BARRED("btrim(v)", OWNS_ELSEWHERE),
     "makes CREATE TABLE and CREATE INDEX fail for these owners, until you "
     "GRANT CREATE ON TABLESPACE to them",
     false},
    {"temp_tablespaces",
     BARRED(IDENTIFIERS, "rolcanlogin AND NOT rolreplication AND rolname !~ "
                         "'^hotwarm' AND spcname <> 'pg_default'"),
     "has a tablespace that is silently skipped for these roles, until you "
     "GRANT CREATE ON TABLESPACE to them",
     false},
    {"default_table_access_method", LACKS("btrim(v)", "pg_am WHERE amname = n"),
     NOT_HERE, false},
    {"default_text_search_config",
     LACKS("regexp_replace(v, '^.*[.]|\"', '', 'g')",
           "pg_ts_config WHERE lower(cfgname) = lower(n)"),
     NOT_HERE, false},
    {"default_text_search_config",
     "SELECT datname FROM pg_database WHERE oid >= 16384 AND NOT datistemplate "
     "OR datname = current_database() AND EXISTS (SELECT FROM pg_attribute "
     "WHERE atttypid = 'tsvector'::regtype)",
     "changes the words that to_tsvector() and to_tsquery() produce, so "
     "searches can miss the rows of earlier vectors. Recompute any in these "
     "databases",
     false},
    {"client_encoding",
     "SELECT datname FROM pg_database WHERE datallowconn AND v <> 'SQL_ASCII' "
     "AND encoding NOT IN (0, pg_char_to_encoding(v))",
     "garbles or refuses the text of clients that choose no encoding, and send "
     "that of their database, in",
     false},
    {"pre_auth_delay", "SELECT v || ' s' WHERE v::int > 0", DELAYS, true},
    {"post_auth_delay", "SELECT v || ' s' WHERE v::int > 0", DELAYS, true},
    {"db_user_namespace", "SELECT session_user WHERE v::bool",
     "appends the database to the name in each login, and so locks out the "
     "standbys and the agent's role",
     true},
    {"max_prepared_transactions",
     "SELECT gid FROM pg_prepared_xacts WHERE v::int < (SELECT count(*) FROM "
     "pg_prepared_xacts)",
     "is too low for the prepared transactions", true},
    {"max_replication_slots",
     ORIGINS " AND current_setting('server_version_num')::int < 180000",
     "is too low for the replication origins", true},
    {"max_replication_slots",
     "SELECT n FROM (SELECT greatest(count(*) FILTER (WHERE slot_name !~ "
     "'^hotwarm_') + 2, count(*) + 1) AS n "
     "FROM pg_replication_slots WHERE NOT temporary) s WHERE v::int BETWEEN 1 "
     "AND n - 1",
     "leaves too few slots for the agent, so a full copy of a standby can "
     "lose its WAL, and fail. Set at least",
     false},
    {"max_wal_senders",
     "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'walsender' "
     "HAVING count(*) >= greatest(v::int, 20)",
     "leaves no room beside the present connections for replication, whose "
     "number is",
     false},
    {"max_active_replication_origins", ORIGINS,
     "is too low for the replication origins", true},
    {"max_logical_replication_workers", SUBSCRIPTIONS("0"),
     "stops some of these subscriptions", false},
    {"max_worker_processes", SUBSCRIPTIONS("1"),
     "stops some of these subscriptions", false},
    {"max_slot_wal_keep_size",
     "SELECT slot_name FROM pg_replication_slots WHERE CASE WHEN NOT "
     "pg_is_in_recovery() AND v::int >= 0 THEN pg_current_wal_lsn() - "
     "restart_lsn > v::numeric * 1048576 END",
     "can invalidate these slots at the next checkpoint", false},
    {"output_plugin_libraries",
     "SELECT slot_name FROM pg_replication_slots WHERE plugin <> ALL "
     "(regexp_split_to_array(v, '[\", ]+'))",
     "lacks the plugins of these slots, whose consumers then fail unless their "
     "roles have another list",
     false},
    PRELOADS("shared_preload_libraries"),
    PRELOADS("session_preload_libraries"),
    PRELOADS("local_preload_libraries"),
    LOSES("log_destination", "no longer writes to"),
    LOSES("pgaudit.log", "no longer lists"),
    LOSES("pg_partman_bgw.dbname", "no longer maintains the partitions in"),
    {"unix_socket_permissions",
     "SELECT DISTINCT usename FROM pg_stat_activity WHERE client_port = -1 AND "
     "usesysid <> 10 AND usename <> session_user AND usename !~ '^hotwarm' AND "
     "v::int & 2 = 0",
     "locks out these clients of the socket, unless they run as root, as the "
     "server's user, or in a group that it admits",
     false},
    {"ssl_ca_file",
     "SELECT DISTINCT unnest(user_name) FROM pg_hba_file_rules WHERE v = '' "
     "AND "
     "(auth_method = 'cert' OR options::text ~ 'clientcert=') AND user_name[1] "
     "!~ '^hotwarm'",
     "is needed by the rules of pg_hba.conf that demand a certificate of these "
     "users",
     true},
    {"ident_file",
     "SELECT array_to_string(m, ' ') FROM (" PRESENT_MAPPINGS
     " EXCEPT " NEW_MAPPINGS ") lost (m) WHERE 'map=' || m[1] IN (SELECT "
     "unnest(options) FROM pg_hba_file_rules)",
     "names a file that is missing on a node, or lacks these lines, which "
     "pg_hba.conf uses",
     false},
    {"ssl_min_protocol_version",
     "SELECT DISTINCT format('%s from %s', usename, host(client_addr)) FROM "
     "pg_stat_activity JOIN pg_stat_ssl USING (pid) WHERE version < v COLLATE "
     "\"C\"",
     "locks out these connected clients, which use an older version", false},
    {"ssl",
     "SELECT DISTINCT unnest(user_name) FROM pg_hba_file_rules WHERE type = "
     "'hostssl' AND auth_method <> 'reject' AND user_name[1] !~ '^hotwarm' "
     "AND database <> '{replication,postgres}' AND NOT v::bool",
     "= off ends the hostssl rules of pg_hba.conf for these users", false}};

int pgsql_effects_read(const struct pgsql_paths *paths, const char *path,
                       const char *name, struct buf *value)
{
    struct buf output = {0};
    struct argv argv = {0};

    argv_add(&argv, "%s/postgres", paths->bin);
    ARGV_ADD(&argv, "-C", name, "-D", paths->data);
    /* The program calls a library's setting unknown if the file lacks it. */
    argv_add(&argv, "--log-min-messages=%s",
             strchr(name, '.') != NULL ? "panic" : "fatal");
    argv_add(&argv, "--config-file=%s", path);
    argv_add(&argv, "--data-directory=%s", paths->data);
    const int rc = config_file_capture(
        paths->dir.uid, NULL, (const char *const *)argv.words, &output);

    buf_printf(value, "%.*s", (int)strcspn(buf_text(&output), "\n"),
               buf_text(&output));
    argv_free(&argv);
    buf_free(&output);
    return rc;
}

/* A library's setting that the file lacks is empty. */
static int read_or_empty(const struct pgsql_paths *paths, const char *path,
                         const char *name, struct buf *value)
{
    const int rc = pgsql_effects_read(paths, path, name, value);

    return strchr(name, '.') != NULL ? 0 : rc;
}

static int judge(struct pgsql_conn *conn, const struct effect *effect,
                 const char *value)
{
    char *quoted = mem_calloc(2, strlen(value) + 2);
    const bool answered = pgsql_conn_query(
        conn,
        "SELECT string_agg(item::text, ', ' ORDER BY item) AS list FROM "
        "CAST(%s AS text) v, LATERAL (%s) harm (item)",
        pgsql_conn_quote(value, quoted), effect->sql);
    const char *list = pgsql_conn_text(conn, "list");

    free(quoted);
    if (!answered && effect->refuses)
        return ORDER_TASK_FAIL("cannot check %s: %s", effect->name,
                               pgsql_conn_error(conn));
    /* The change may be the repair, as of a file that the server cannot read. */
    if (!answered) {
        printf("warning\tThe effect of %s is unknown: %s.\n", effect->name,
               pgsql_conn_error(conn));
        return 0;
    }
    if (*list != '\0' && effect->refuses)
        return ORDER_TASK_FAIL("%s %s: %s", effect->name, effect->text, list);
    if (*list != '\0')
        printf("warning\t%s %s: %s.\n", effect->name, effect->text, list);
    return 0;
}

/*
 * If the present file cannot be read, the value counts as changed. That file
 * may have an error, which the new one repairs.
 */
static bool keeps_value(const struct pgsql_paths *paths, const char *present,
                        const char *name, const char *value)
{
    struct buf old = {0};
    const bool same = read_or_empty(paths, present, name, &old) == 0 &&
                      strcmp(buf_text(&old), value) == 0;

    buf_free(&old);
    return same;
}

static bool hoards_wal(const struct pgsql_session *session, const char *path)
{
    struct buf mode = {0}, command = {0};

    pgsql_effects_read(&session->paths, path, "archive_mode", &mode);
    if (config_task_matches("@(on|always)", buf_text(&mode))) {
        pgsql_effects_read(&session->paths, path, "archive_command", &command);
        if (PGSQL_CONN_HOLDS(
                session->conn,
                "current_setting('archive_library', true) IS NOT NULL"))
            pgsql_effects_read(&session->paths, path, "archive_library",
                               &command);
    }
    const bool hoards = config_task_matches("@(on|always)", buf_text(&mode)) &&
                        command.len == 0;

    buf_free(&mode);
    buf_free(&command);
    return hoards;
}

/* The WAL grows to the size of that setting only with writes, so no try shows this. */
static void warn_of_wal(const struct pgsql_session *session, const char *path,
                        const char *name)
{
    struct buf size = {0}, directory = {0};

    buf_printf(&directory, "%s/pg_wal", session->paths.data);
    if (pgsql_effects_read(&session->paths, path, name, &size) == 0 &&
        pgsql_conn_query(
            session->conn,
            "SELECT greatest(mb * 1048576 - (SELECT sum(size) FROM "
            "pg_ls_waldir()), 0) AS more FROM pg_settings, CAST(%ju AS bigint) "
            "mb WHERE name = '%s' AND mb > setting::int",
            strtoumax(buf_text(&size), NULL, 10), name) &&
        disk_lacks(buf_text(&directory),
                   pgsql_conn_number(session->conn, "more")))
        printf("warning\tOn %s, %s is more than %s has room for, so many "
               "writes can fill the disk and stop the server.\n",
               session->database->self, name, buf_text(&directory));
    buf_free(&size);
    buf_free(&directory);
}

/* How many connections a server with that file leaves to roles without a reserve. The parameter start_opt overrides the file. */
static intmax_t count_unreserved(const struct pgsql_session *session,
                                 const char *path)
{
    struct pgsql_conn *conn = session->conn;
    struct buf value = {0};
    intmax_t count = 0;

    for (bool more = pgsql_conn_query(
             conn, "SELECT name, CASE WHEN source = 'command line' THEN "
                   "setting END AS passed FROM pg_settings WHERE name ~ "
                   "'^(max|(superuser_)?reserved)_connections$'");
         more; more = pgsql_conn_next(conn)) {
        const char *name = pgsql_conn_text(conn, "name");

        buf_reset(&value);
        if (strstr(ocf_text(session->ocf, PGSQL_START_OPT), name) != NULL)
            buf_printf(&value, "%s", pgsql_conn_text(conn, "passed"));
        if (value.len == 0)
            pgsql_effects_read(&session->paths, path, name, &value);
        count += atoi(buf_text(&value)) *
                 (strcmp(name, "max_connections") == 0 ? 1 : -1);
    }
    buf_free(&value);
    return count;
}

/* A restart ends the clients' connections, so the test login after it finds room. */
static void warn_of_connections(const struct pgsql_session *session,
                                const char *path, const char *present)
{
    struct pgsql_conn *conn = session->conn;

    if (!pgsql_conn_query(conn, "SELECT count(*) FROM pg_stat_activity WHERE "
                                "backend_type = 'client backend'"))
        return;
    const intmax_t connected = (intmax_t)pgsql_conn_number(conn, "count"),
                   room = count_unreserved(session, path);

    if (connected >= room && room != count_unreserved(session, present))
        printf("warning\tThe limits on connections leave no room for a new "
               "client: %jd "
               "are connected, and %jd connections are not reserved.\n",
               connected, room);
}

/* A standby stops replaying when its primary starts with a higher limit. The agents raise those of the nodes,
 * also at the other site. A client that only stores WAL reports no replay. */
static void warn_of_standbys(struct pgsql_session *session, const char *path,
                             const char *present)
{
    struct pgsql_conn *conn = session->conn;
    struct buf value = {0};

    for (bool more = pgsql_conn_query(
             conn,
             "SELECT name, setting, list FROM pg_settings, (SELECT "
             "string_agg(concat_ws(' at ', application_name, "
             "host(client_addr)), ', ') FROM pg_stat_replication WHERE "
             "replay_lsn IS NOT NULL AND application_name <> '" PGSQL_SITE_NAME
             "' AND pid IN (SELECT pid FROM pg_stat_activity WHERE datid IS "
             "NULL) AND pid NOT IN (%s)) s (list) WHERE name "
             "~ " PGSQL_STANDBY_SETTINGS_LIMITS,
             pgsql_session_node_senders(session));
         more && *pgsql_conn_text(conn, "list") != '\0';
         more = pgsql_conn_next(conn)) {
        const char *name = pgsql_conn_text(conn, "name");

        buf_reset(&value);
        if (pgsql_effects_read(&session->paths, path, name, &value) == 0 &&
            strtoumax(buf_text(&value), NULL, 10) >
                pgsql_conn_number(conn, "setting") &&
            !keeps_value(&session->paths, present, name, buf_text(&value)))
            printf("warning\tThese standbys are outside the cluster, and stop "
                   "replaying unless you first restart them with %s of at "
                   "least %s: %s.\n",
                   name, buf_text(&value), pgsql_conn_text(conn, "list"));
    }
    buf_free(&value);
}

static bool will_be(const struct pgsql_paths *paths, const char *path,
                    const char *name, const char *pattern)
{
    struct buf value = {0};
    const bool is = read_or_empty(paths, path, name, &value) == 0 &&
                    config_task_matches(pattern, buf_text(&value));

    buf_free(&value);
    return is;
}

bool pgsql_effects_tls_needs_start(const struct pgsql_session *session,
                                   const char *path)
{
    const struct pgsql_paths *paths = &session->paths;
    struct buf key = {0};

    if (!will_be(paths, path, "ssl_passphrase_command", "?*") ||
        !will_be(paths, path, "ssl_passphrase_command_supports_reload",
                 "off") ||
        !will_be(paths, path, "ssl", "on"))
        return false;
    pgsql_effects_read(paths, path, "ssl_key_file", &key);
    char *quoted = mem_calloc(2, key.len + 2);
    const bool plain = PGSQL_CONN_HOLDS(
        session->conn, "position('ENCRYPTED' IN pg_read_binary_file(%s)) = 0",
        pgsql_conn_quote(buf_text(&key), quoted));

    free(quoted);
    buf_free(&key);
    return !plain;
}

/* The settings that match `names` and `value` do nothing while `other` matches `idle`. */
static const struct need {
    const char *names, *value, *other, *idle, *lack;
} needs[] = {
    {"log_@(directory|filename|file_mode|rotation_*|truncate_on_rotation)", "*",
     "logging_collector", "off", "is off"},
    {"log_destination", "*@(csv|json)log*", "logging_collector", "off",
     "is off"},
    {"log_rotation_size", "!(0)", "log_filename", "!(*%[HIRST]*)",
     "has no time of day"},
    {"log_rotation_age", "[1-9]?([0-9])?([0-9])", "log_filename",
     "!(*%[HIRST]*)", "has no time of day"},
    {"auto_explain.!(log_min_duration)", "*", "auto_explain.log_min_duration",
     "?(-1)", "is -1"},
    {"auto_explain.log_@(buffers|timing|triggers|wal)", CONFIG_CAUTION_ON,
     "auto_explain.log_analyze", "?(" CONFIG_CAUTION_OFF ")", "is off"},
    {"jit_*", "*", "jit", "off", "is off"},
    {"geqo_*", "*", "geqo", "off", "is off"},
    {"autovacuum_@(naptime|*_threshold|*_scale_factor)", "*", "autovacuum",
     "off", "is off"},
    {"huge_page_size", "!(0)", "huge_pages", "off", "is off"},
    {"ssl_@(ciphers|dh_params_file)", "?*", "ssl_min_protocol_version",
     "TLSv1.3", "is TLSv1.3"},
    {"syslog_*", "*", "log_destination", "!(*syslog*)", "lacks syslog"},
    {"log_statement_sample_rate", "*", "log_min_duration_sample", "-1",
     "is -1"},
    {"archive_@(command|library)", "?*", "archive_mode", "off", "is off"},
    {"ssl_*", "?*", "ssl", "off", "is off"},
    {"ssl_crl_*", "?*", "ssl_ca_file", "", "is empty"},
    {"autovacuum", "on", "track_counts", "off", "is off"},
    {"sync_replication_slots", "on", "hot_standby_feedback", "off", "is off"},
    {"sync_replication_slots", "on", "wal_level", "replica", "is replica"},
    {"wal_summary_keep_time", "*", "summarize_wal", "off", "is off"},
    {"io_workers", "*", "io_method", "!(worker)", "is not worker"}};

/* The server shows any value of `name`, but uses at most that percentage of `limit`. */
static const struct cap {
    const char *name, *limit;
    int percent;
} caps[] = {
    {"max_@(parallel|logical_replication)_workers", "max_worker_processes",
     100},
    {"max_parallel_@(workers_per_gather|maintenance_workers)",
     "max_parallel_workers", 100},
    {"max_*_workers_per_subscription", "max_logical_replication_workers", 100},
    {"autovacuum_max_workers", "autovacuum_worker_slots", 100},
    {"io_combine_limit", "io_max_combine_limit", 100},
    {"min_wal_size", "max_wal_size", 100},
    {"vacuum_freeze_min_age", "autovacuum_freeze_max_age", 50},
    {"vacuum_freeze_table_age", "autovacuum_freeze_max_age", 95},
    {"vacuum_multixact_freeze_min_age", "autovacuum_multixact_freeze_max_age",
     50},
    {"vacuum_multixact_freeze_table_age", "autovacuum_multixact_freeze_max_age",
     95}};

static void note_caps(const struct pgsql_session *session, const char *path,
                      const char *name)
{
    for (size_t i = 0; i < sizeof caps / sizeof caps[0]; i++) {
        const struct cap *cap = &caps[i];
        struct buf value = {0}, limit = {0};

        if (config_task_matches(cap->name, name) &&
            PGSQL_CONN_HOLDS(session->conn,
                             "current_setting('%s', true) IS NOT NULL",
                             cap->limit) &&
            pgsql_effects_read(&session->paths, path, name, &value) == 0 &&
            pgsql_effects_read(&session->paths, path, cap->limit, &limit) ==
                0 &&
            atoll(buf_text(&value)) * 100 >
                atoll(buf_text(&limit)) * cap->percent)
            printf("note\tThe new %s does not work in full until you raise %s, "
                   "which limits it.\n",
                   name, cap->limit);
        buf_free(&value);
        buf_free(&limit);
    }
}

/* It is only a note, because the other setting often follows in a second command. The command line overrides the file. */
void pgsql_effects_note_needs(const struct pgsql_session *session,
                              const char *path, const char *const *words)
{
    const struct pgsql_paths *paths = &session->paths;
    char name[CONFIG_NAME_BYTES];

    for (; *words != NULL; words++) {
        if (strchr(*words, '=') == NULL)
            continue;
        snprintf(name, sizeof name, "%.*s", (int)strcspn(*words, "="), *words);
        note_caps(session, path, name);
        for (size_t i = 0; i < sizeof needs / sizeof needs[0]; i++) {
            const struct need *need = &needs[i];

            if (config_task_matches(need->names, name) &&
                will_be(paths, path, name, need->value) &&
                will_be(paths, path, need->other, need->idle) &&
                !PGSQL_CONN_HOLDS(session->conn,
                                  "(SELECT source FROM pg_settings WHERE name "
                                  "= '%s') = 'command line'",
                                  need->other))
                printf("note\tThe new %s does not work while %s %s.\n", name,
                       need->other, need->lack);
        }
    }
}

/* A process keeps the locales, limits, groups and mounts of its start. A reload only logs what fails. */
int pgsql_effects_try_running(const struct pgsql_session *session,
                              const char *path, const char *const *words)
{
    struct pgsql_conn *conn = session->conn;
    char name[CONFIG_NAME_BYTES];
    bool works = true;

    for (; works && *words != NULL; words++) {
        const char *value = config_task_value_of(*words);

        if (value == NULL || *value == '\0')
            continue;
        char *quoted = mem_calloc(2, strlen(value) + 2);

        config_task_name_of(*words, name);
        if (config_task_matches("@(lc_+([a-z])|max_stack_depth)", name))
            works = pgsql_conn_query(conn, "SELECT set_config('%s', %s, true)",
                                     name, pgsql_conn_quote(value, quoted));
        else if (config_task_matches("ssl_+([a-z_])_file", name) &&
                 will_be(&session->paths, path, "ssl", "on"))
            works =
                pgsql_conn_query(conn, "SELECT pg_read_binary_file(%s, 0, 0)",
                                 pgsql_conn_quote(value, quoted));
        free(quoted);
    }
    if (!works && (!pgsql_conn_refused(conn) ||
                   strstr(pgsql_conn_error(conn), "No such file") != NULL))
        return ORDER_TASK_FAIL("%s: %s", name, pgsql_conn_error(conn));
    return !works && ORDER_TASK_FAIL("only a newly started server can use this "
                                     "%s (%s). First type: hotwarm restart %s",
                                     name, pgsql_conn_error(conn),
                                     ocf_instance(session->ocf));
}

void pgsql_effects_warn_of_lists(const struct pgsql_paths *paths,
                                 const char *path)
{
    struct buf lists = {0}, authorities = {0}, warning = {0};

    pgsql_effects_read(paths, path, "ssl_crl_file", &lists);
    if (lists.len > 0 && !will_be(paths, path, "ssl_crl_dir", "?*") &&
        pgsql_effects_read(paths, path, "ssl_ca_file", &authorities) == 0)
        config_certificate_warn_unlisted(paths->data, buf_text(&authorities),
                                         buf_text(&lists), paths->dir.uid,
                                         &warning);
    if (warning.len > 0)
        printf("warning\t%s\n", buf_text(&warning));
    buf_free(&lists);
    buf_free(&authorities);
    buf_free(&warning);
}

/* The agent reloads whenever it writes one of its own. */
void pgsql_effects_name_edited_files(struct pgsql_conn *conn)
{
    if (pgsql_conn_query(
            conn, "SELECT string_agg(f, ', ' ORDER BY f) AS list FROM (SELECT "
                  "DISTINCT sourcefile FROM pg_file_settings) s (f) "
                  "WHERE (pg_stat_file(f, true)).modification > "
                  "pg_conf_load_time() AND f !~ '/hotwarm[^/]*$'") &&
        *pgsql_conn_text(conn, "list") != '\0')
        printf("warning\tThe changes in these files since the last reload take "
               "effect too: %s.\n",
               pgsql_conn_text(conn, "list"));
}

int pgsql_effects_check_settings(struct pgsql_session *session,
                                 const char *path, const char *present)
{
    struct buf value = {0};
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < sizeof effects / sizeof effects[0]; i++) {
        const char *name = effects[i].name;

        if (strchr(name, '.') == NULL &&
            !PGSQL_CONN_HOLDS(session->conn,
                              "current_setting('%s', true) IS NOT NULL", name))
            continue;
        buf_reset(&value);
        rc = read_or_empty(&session->paths, path, name, &value);
        if (rc == 0 &&
            !keeps_value(&session->paths, present, name, buf_text(&value)))
            rc = judge(session->conn, &effects[i], buf_text(&value));
    }
    if (rc == 0 && hoards_wal(session, path) && !hoards_wal(session, present))
        puts("warning\tWith archive_mode and no archive_command, the primary "
             "keeps all WAL until its disk is full.");
    warn_of_wal(session, path, "max_wal_size");
    warn_of_wal(session, path, "wal_keep_size");
    warn_of_connections(session, path, present);
    warn_of_standbys(session, path, present);
    pgsql_effects_name_edited_files(session->conn);
    buf_free(&value);
    return rc;
}
