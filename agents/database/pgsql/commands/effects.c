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

/* --- settings --- */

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
#define TABLESPACE "pg_tablespace WHERE lower(spcname) = lower(n)"
#define IGNORED "names a tablespace that is ignored until it exists"
#define NOT_HERE "makes statements fail in each database that lacks"
/* Each row is an array of a map, a system user and a role. A server starts without that file. */
#define MAPPINGS(file)                                                         \
    "SELECT regexp_matches(translate(encode(pg_read_binary_file(" file ", 0, " \
    "1 << 24, true), 'escape'), '\"', ''), '^[ \\t]*([^\\s#]+)[ \\t]+"         \
    "([^\\s#]+)[ \\t]+([^\\s#]+)', 'gn')"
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
    TIME_LIMIT("transaction_timeout"),
    TIME_LIMIT("idle_session_timeout"),
    TIME_LIMIT("idle_in_transaction_session_timeout"),
    {"default_tablespace", LACKS("btrim(v)", TABLESPACE), IGNORED, false},
    {"temp_tablespaces",
     LACKS("regexp_split_to_table(v, '\"? *, *\"?|^\"|\"$')", TABLESPACE),
     IGNORED, false},
    {"default_table_access_method", LACKS("btrim(v)", "pg_am WHERE amname = n"),
     NOT_HERE, false},
    {"default_text_search_config",
     LACKS("regexp_replace(v, '^.*[.]|\"', '', 'g')",
           "pg_ts_config WHERE lower(cfgname) = lower(n)"),
     NOT_HERE, false},
    {"default_transaction_isolation", "SELECT v WHERE v = 'serializable'",
     "makes every query on a standby fail, unless its client chooses another "
     "level than",
     false},
    {"max_prepared_transactions",
     "SELECT gid FROM pg_prepared_xacts WHERE v::int < (SELECT count(*) FROM "
     "pg_prepared_xacts)",
     "is too low for the prepared transactions", true},
    {"max_replication_slots",
     ORIGINS " AND current_setting('server_version_num')::int < 180000",
     "is too low for the replication origins", true},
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
    {"track_commit_timestamp",
     "SELECT 'pg_xact_commit_timestamp()' WHERE NOT v::bool AND "
     "current_setting('track_commit_timestamp')::bool",
     "= off deletes the times of all past commits, which this function returns",
     false},
    {"max_connections",
     "SELECT count(*) || ' are connected' FROM pg_stat_activity WHERE "
     "backend_type = 'client backend' HAVING count(*) + current_setting("
     "'superuser_reserved_connections')::int >= v::int",
     "leaves no room for a new client", false},
    {"shared_preload_libraries",
     "SELECT regexp_split_to_table(current_setting('shared_preload_libraries'"
     "), '[\", ]+') EXCEPT SELECT regexp_split_to_table(v || ',', '[\", ]+')",
     "no longer loads", false},
    {"unix_socket_permissions",
     "SELECT DISTINCT usename FROM pg_stat_activity WHERE client_port = -1 AND "
     "usesysid <> 10 AND usename <> session_user AND usename !~ '^hotwarm' AND "
     "v !~ '[2367]$'",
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
    ARGV_ADD(&argv, "-C", name, "-D", paths->data, "--log-min-messages=fatal");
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
    if (!answered)
        return ORDER_TASK_FAIL("cannot check %s: %s", effect->name,
                               pgsql_conn_error(conn));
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
    const bool same = pgsql_effects_read(paths, present, name, &old) == 0 &&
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
    const bool is = pgsql_effects_read(paths, path, name, &value) == 0 &&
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

/* A reload takes all files. The agent reloads whenever it writes one of its own. */
static void name_edited_files(struct pgsql_conn *conn)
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

        if (!PGSQL_CONN_HOLDS(session->conn,
                              "current_setting('%s', true) IS NOT NULL", name))
            continue;
        buf_reset(&value);
        rc = pgsql_effects_read(&session->paths, path, name, &value);
        if (rc == 0 &&
            !keeps_value(&session->paths, present, name, buf_text(&value)))
            rc = judge(session->conn, &effects[i], buf_text(&value));
    }
    if (rc == 0 && hoards_wal(session, path) && !hoards_wal(session, present))
        puts("warning\tWith archive_mode and no archive_command, the primary "
             "keeps all WAL until its disk is full.");
    warn_of_wal(session, path, "max_wal_size");
    warn_of_wal(session, path, "wal_keep_size");
    warn_of_standbys(session, path, present);
    name_edited_files(session->conn);
    buf_free(&value);
    return rc;
}

/* --- rules --- */

/* Takes the path. A line with quotes before its options, a continuation or an inclusion is `vague`. Without TLS,
 * hostssl matches nobody. A `masked` address has its netmask in the next column. inet refuses
 * one with fewer than four numbers, which the server accepts. */
#define RULES                                                                  \
    "WITH rule AS (SELECT n, f[1] AS type, string_to_array(f[2], ',') AS "     \
    "dbs, string_to_array(f[3], ',') AS users, f[4] AS address, CASE WHEN "    \
    "vague THEN NULL WHEN masked AND f[4] || f[5] ~ ':|([.].*){6}' THEN "      \
    "set_masklen(f[4]::inet, masklen("                                         \
    "inet_merge(f[5]::inet, f[5]::inet | ~ f[5]::inet))) WHEN "                \
    "f[4] ~ '^[0-9a-fA-F:.]+/[0-9]+$' AND f[4] ~ ':|([.].*){3}' THEN "         \
    "f[4]::inet END AS "                                                       \
    "net, method, method = 'reject' AND NOT vague AS rejects, "                \
    "f[1] = 'hostssl' AND array_to_string(f[5:], ' ') ~ '(^| )(cert( "         \
    "|$)|clientcert=)' AS certifies, f, vague FROM "                           \
    "regexp_split_to_table(encode(pg_read_binary_file(%s), 'escape'), '\\n') " \
    "WITH ORDINALITY t (line, n), btrim(regexp_replace(line, '#.*', ''), "     \
    "E' \\t\\r') bare, regexp_split_to_array(bare, '\\s+') f, "                \
    "textregexeq(f[4] || ' ' || f[5], '^[0-9a-fA-F:.]+ [0-9a-fA-F]*[:.]') "    \
    "masked, "                                                                 \
    "lower(f[4 + (f[1] <> 'local')::int + (masked IS TRUE)::int]) method, "    \
    "textregexeq(regexp_replace(bare, '\\s[a-z_]+=.*[^\\\\]$', ''), "          \
    "'[\"\\\\]|,\\s|^include') vague WHERE (bare ~ "                           \
    "'^(host|local|include)' OR "                                              \
    "vague) AND (f[1] <> 'hostssl' OR current_setting('ssl')::bool)) "

/* Whether the client `c` fails if this rule matches it. */
#define FAILS                                                                  \
    "coalesce(NOT vague AND (rejects OR certifies AND c.uncertified OR "       \
    "method IN ('scram-sha-256', 'md5', 'password') AND c.passwordless), "     \
    "false)"

/* Whether this rule matches the client `c`, as it is connected now. MAY_MATCH also holds for what only the
 * server can tell: host names, samenet, lists in files, patterns, and vague lines. */
#define FITS_TYPE                                                              \
    "type !~ CASE WHEN c.address IS NULL THEN '^host' WHEN c.ssl THEN "        \
    "'^(local|hostnossl)' ELSE '^(local|hostssl)' END"
#define MATCHES                                                                \
    "(" FITS_TYPE " AND NOT vague AND type !~ 'gssenc' AND dbs && c.dbs AND "  \
    "users && c.names AND (type = 'local' OR address = 'all' OR c.address "    \
    "<<= net))"
#define MAY_MATCH                                                              \
    "(" FITS_TYPE " AND (vague OR (dbs && c.dbs OR dbs::text ~ '[@/]') AND "   \
    "(users && c.names OR users::text ~ '[@/]') AND coalesce(c.address <<= "   \
    "net, true)))"

/* Of the first rule that may admit the client `c`, or certainly refuses it. With an
 * `external` method, something other than the server decides. */
#define VERDICT                                                                \
    "(SELECT NOT " FAILS " AS admitted, CASE WHEN NOT vague AND method ~ "     \
    "'^(ident|peer|ldap|pam|gss|radius|oauth)$' THEN method END AS external, " \
    "encode(sha256(textsend(f[array_position(f, method):]::text)), 'hex') AS " \
    "options FROM rule WHERE CASE WHEN " FAILS " THEN " MATCHES                \
    " ELSE " MAY_MATCH " END ORDER BY n LIMIT 1) verdict"

/* The client `c`, and after a tab a word for each rule that may be the one that admits it: a hash, or "sure"
 * for the rule that certainly matches. NULL if there is none. */
#define ENTRANCES                                                              \
    "(SELECT client || E'\\t' || string_agg(CASE WHEN " MATCHES                \
    " THEN 'sure' ELSE "                                                       \
    "left(encode(sha256(textsend(CASE WHEN vague THEN f ELSE f[:4] "           \
    "END::text)), 'hex'), 12) END, ' ') FROM rule WHERE " MAY_MATCH            \
    " AND NOT " FAILS                                                          \
    " AND n <= coalesce((SELECT min(n) FROM rule WHERE " MATCHES "), n))"

/* The role `r` and its groups, as a rule names them. pg_has_role() would count a superuser into each. */
#define GROUPS                                                                 \
    "ARRAY(WITH RECURSIVE g (id) AS (SELECT r.oid UNION SELECT roleid FROM "   \
    "pg_auth_members JOIN g ON member = id) SELECT '+' || "                    \
    "pg_get_userbyid(id) FROM g)"

/* The agent's own rules admit the standbys, and on the socket the first superuser. A physical WAL sender
 * has no database, and matches only the keyword replication. */
static bool ask(const struct pgsql_session *session, const char *path)
{
    char quoted[2 * PATH_MAX + 64];

    return pgsql_conn_query(
        session->conn,
        RULES
        "SELECT string_agg(DISTINCT client || ' (' || external || E')\\t' || "
        "options, E'\\n') AS external, string_agg(DISTINCT " ENTRANCES
        ", E'\\n') AS entrances, string_agg(DISTINCT concat(client, "
        "' (without ' || "
        "nullif(concat_ws(' or ', CASE WHEN NOT ssl AND address IS NOT NULL "
        "THEN 'TLS' END, CASE WHEN passwordless THEN 'a valid password' END), "
        "'') || ')'), ', ') FILTER (WHERE admitted IS NOT TRUE) AS refused, "
        "coalesce((SELECT NOT coalesce(rejects, "
        "false) FROM rule WHERE type <> 'local' AND rejects IS NOT TRUE OR "
        "type = 'host' AND dbs = "
        "'{all}' AND users = '{all}' AND address IN ('all', '0.0.0.0/0') ORDER "
        "BY n LIMIT 1), false)::int AS admits "
        "FROM (SELECT DISTINCT usename::text, "
        "ARRAY['all', usename::text] || roles, "
        "coalesce(datname::text, 'replication'), CASE WHEN datname IS NULL "
        "THEN '{replication}' ELSE ARRAY['all', datname::text] || CASE WHEN "
        "datname = usename THEN ARRAY['sameuser'] END || CASE WHEN '+' || "
        "datname = ANY (roles) THEN ARRAY['samerole', 'samegroup'] END END, "
        "client_addr, ssl, ssl AND client_dn IS NULL, rolpassword IS NULL OR "
        "rolvaliduntil < now() FROM pg_stat_activity JOIN pg_stat_ssl USING "
        "(pid) JOIN pg_authid r ON r.oid = usesysid, LATERAL (SELECT " GROUPS
        ") g (roles) WHERE (backend_type = "
        "'client backend' OR backend_type = 'walsender' AND usename <> '%s') "
        "AND (client_addr IS NOT NULL OR usename <> session_user AND "
        "usesysid <> 10) AND usename !~ '^hotwarm' AND "
        "application_name !~ '^hotwarm') c (name, names, db, dbs, address, "
        "ssl, uncertified, passwordless) CROSS JOIN format('%%s to %%s from "
        "%%s', name, db, coalesce(host(address), 'the socket')) client "
        "LEFT JOIN LATERAL " VERDICT " ON true",
        pgsql_conn_quote(path, quoted), ocf_text(session->ocf, PGSQL_REPUSER));
}

/* Returns the rest of the first line that begins with `len` bytes of `start`, or NULL. They may include the NUL. */
static const char *find_line(const struct argv *lines, const char *start,
                             size_t len)
{
    for (size_t i = 0; i < lines->count; i++) {
        if (strncmp(lines->words[i], start, len) == 0)
            return lines->words[i] + len;
    }
    return NULL;
}

/* Each list has a line for each client that an external method judges, with a hash of the method's options
 * after a tab. The agent cannot try their logins. */
static void name_new_methods(const struct argv *present, const char *wanted)
{
    struct argv clients = {0};
    struct buf list = {0};

    config_file_split(wanted, &clients);
    for (size_t i = 0; i < clients.count; i++) {
        if (find_line(present, clients.words[i],
                      strlen(clients.words[i]) + 1) == NULL)
            buf_printf(&list, "%s%.*s", list.len > 0 ? ", " : "",
                       (int)strcspn(clients.words[i], "\t"), clients.words[i]);
    }
    if (list.len > 0)
        printf("warning\tThese connected clients would have to log in by "
               "another method or with other options, which this command "
               "cannot try: %s.\n",
               buf_text(&list));
    argv_free(&clients);
    buf_free(&list);
}

static bool has_all_words(const char *text, const char *words)
{
    char word[16];

    for (int len; sscanf(words, "%15s%n", word, &len) == 1; words += len) {
        if (strstr(text, word) == NULL)
            return false;
    }
    return true;
}

/* Takes the lines of ENTRANCES. A client without a new line is refused, or has gone. */
static void name_doubtful(const struct argv *present, const char *wanted)
{
    struct argv entrances = {0};
    struct buf list = {0};

    config_file_split(wanted, &entrances);
    for (size_t i = 0; i < present->count; i++) {
        const char *line = present->words[i];
        const size_t len = strcspn(line, "\t");
        const char *rules =
            line[len] != '\0' ? find_line(&entrances, line, len + 1) : NULL;

        if (rules != NULL && strstr(rules, "sure") == NULL &&
            !has_all_words(rules, line + len))
            buf_printf(&list, "%s%.*s", list.len > 0 ? ", " : "", (int)len,
                       line);
    }
    if (list.len > 0)
        printf("warning\tThese connected clients lose a rule that may have "
               "admitted them, and this command cannot tell whether another "
               "one does: %s.\n",
               buf_text(&list));
    argv_free(&entrances);
    buf_free(&list);
}

/* Such a rule matches the account, and then cannot verify its password. */
static void name_old_hashes(struct pgsql_conn *conn, const char *path,
                            const char *present)
{
    char quoted[2][2 * PATH_MAX + 64];

    if (pgsql_conn_query(
            conn,
            "SELECT string_agg(rolname, ', ' ORDER BY rolname) AS list FROM "
            "pg_authid r WHERE rolcanlogin AND rolpassword ^@ 'md5' AND EXISTS "
            "(SELECT FROM ((" RULES "SELECT users, f FROM rule) EXCEPT (" RULES
            "SELECT users, f FROM rule)) added "
            "WHERE 'scram-sha-256' = ANY (f[5:6]) AND users && (ARRAY['all', "
            "rolname::text] || " GROUPS "))",
            pgsql_conn_quote(path, quoted[0]),
            pgsql_conn_quote(present, quoted[1])) &&
        *pgsql_conn_text(conn, "list") != '\0')
        printf("warning\tA rule with scram-sha-256 refuses these roles until "
               "their MD5 passwords are set again: %s.\n",
               pgsql_conn_text(conn, "list"));
}

/* No command gives pg_ident.conf to the other nodes. If that file includes others, any map may exist. */
static void name_missing_maps(const struct pgsql_session *session,
                              const char *path, const char *present)
{
    struct pgsql_conn *conn = session->conn;
    char quoted[2][2 * PATH_MAX + 64];

    if (pgsql_conn_query(
            conn,
            "SELECT string_agg(DISTINCT map, ', ') AS list, "
            "current_setting('ident_file') AS file FROM ((" RULES
            "SELECT f FROM rule) EXCEPT (" RULES "SELECT f FROM rule)) added, "
            "unnest(f[5:]) word, substring(word, '^map=\"?([^\",]+)\"?$') map "
            "WHERE NOT EXISTS (SELECT FROM regexp_matches(encode("
            "pg_read_binary_file(current_setting('ident_file'), 0, 1 << 24, "
            "true), 'escape'), '^[ \\t]*\"?([^\\s\"#]+)', 'gn') m WHERE m[1] = "
            "map OR m[1] ^@ 'include')",
            pgsql_conn_quote(path, quoted[0]),
            pgsql_conn_quote(present, quoted[1])) &&
        *pgsql_conn_text(conn, "list") != '\0')
        printf("warning\tOn %s, a new rule refuses its clients until you add "
               "these maps to %s, and reload the server: %s.\n",
               session->database->self, pgsql_conn_text(conn, "file"),
               pgsql_conn_text(conn, "list"));
}

/* The server loads such a rule, and then refuses each client that it matches. */
static bool adds_unverifiable(struct pgsql_conn *conn, const char *path,
                              const char *present)
{
    char quoted[2][2 * PATH_MAX + 64];

    return PGSQL_CONN_HOLDS(
        conn,
        "current_setting('ssl_ca_file') = '' AND EXISTS ((" RULES
        "SELECT f FROM rule WHERE certifies) EXCEPT (" RULES
        "SELECT f FROM rule))",
        pgsql_conn_quote(path, quoted[0]),
        pgsql_conn_quote(present, quoted[1]));
}

static int check_clients(const struct pgsql_session *session, const char *path,
                         const char *present)
{
    struct pgsql_conn *conn = session->conn;
    const bool admitted =
        ask(session, present) && pgsql_conn_number(conn, "admits") == 1;
    struct argv external = {0}, entrances = {0};
    int rc = 0;

    config_file_split(pgsql_conn_text(conn, "external"), &external);
    config_file_split(pgsql_conn_text(conn, "entrances"), &entrances);
    if (!ask(session, path))
        rc = ORDER_TASK_FAIL("cannot compare the rules with the clients: %s",
                             pgsql_conn_error(conn));
    else if (admitted && pgsql_conn_number(conn, "admits") == 0)
        rc = ORDER_TASK_FAIL("these rules would lock out every client that "
                             "uses TCP: keep a rule that admits one");
    else if (*pgsql_conn_text(conn, "refused") != '\0')
        printf("warning\tThese connected clients could not log in again: %s.\n",
               pgsql_conn_text(conn, "refused"));
    if (rc == 0) {
        name_new_methods(&external, pgsql_conn_text(conn, "external"));
        name_doubtful(&entrances, pgsql_conn_text(conn, "entrances"));
    }
    argv_free(&external);
    argv_free(&entrances);
    return rc;
}

int pgsql_effects_check_rules(const struct pgsql_session *session,
                              const char *path, const char *present)
{
    struct pgsql_conn *conn = session->conn;

    if (adds_unverifiable(conn, path, present))
        return ORDER_TASK_FAIL(
            "a rule that demands a certificate would lock out "
            "its clients, because the server has no authority "
            "to verify it: first set ssl_ca_file");
    if (check_clients(session, path, present) != 0)
        return 1;
    name_old_hashes(conn, path, present);
    name_missing_maps(session, path, present);
    name_edited_files(conn);
    return 0;
}
