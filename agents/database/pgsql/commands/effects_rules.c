#include "agents/database/pgsql/commands/effects_rules.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/order/config_task.h"
#include "agents/database/pgsql/commands/effects.h"
#include "agents/database/pgsql/server/param.h"

/* The words of the line `bare`. Blanks within quotes, or after a comma, do not end one. */
#define FIELDS                                                                 \
    "CAST(ARRAY(SELECT m[1] FROM regexp_matches(bare, "                        \
    "'(?:\"[^\"]*\"|,\\s*|[^\\s\"])+', 'g') m) AS text[])"

/* Takes the path. A rule with quotes before its options, or an inclusion, is `vague`. encode() doubles the
 * backslash of a continued line. Without TLS, hostssl matches nobody. A `masked` address has its netmask in
 * the next column. inet refuses one with fewer than four numbers, which the server accepts. */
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
    "regexp_split_to_table(regexp_replace(encode(pg_read_binary_file(%s), "    \
    "'escape'), '\\\\\\\\\\r*\\n', '', 'g'), '\\n') "                          \
    "WITH ORDINALITY t (line, n), btrim(regexp_replace(line, '#.*', ''), "     \
    "E' \\t\\r') bare, " FIELDS " f, "                                         \
    "textregexeq(f[4] || ' ' || f[5], '^[0-9a-fA-F:.]+ [0-9a-fA-F]*[:.]') "    \
    "masked, "                                                                 \
    "lower(f[4 + (f[1] <> 'local')::int + (masked IS TRUE)::int]) method, "    \
    "textregexeq(regexp_replace(bare, '\\s[a-z_]+=.*', ''), "                  \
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
    "'^(ident|peer|ldap|pam|gss|radius|oauth)$' OR NOT vague AND method = "    \
    "'cert' AND NOT c.uncertified THEN method END AS external, "               \
    "encode(sha256(textsend(f[array_position(f, method):]::text)), 'hex') AS " \
    "options FROM rule WHERE CASE WHEN " FAILS " THEN " MATCHES                \
    " ELSE " MAY_MATCH " END ORDER BY n LIMIT 1) verdict"

/* A word that stays the same if only the rule's method changes. */
#define HASH                                                                   \
    "left(encode(sha256(textsend(CASE WHEN vague THEN f ELSE f[:4] "           \
    "END::text)), 'hex'), 12)"

/* The client `c`, and after a tab a word for each rule that may be the one that admits it: a hash, or "sure"
 * for the rule that certainly matches. NULL if there is none. */
#define ENTRANCES                                                              \
    "(SELECT client || E'\\t' || string_agg(CASE WHEN " MATCHES                \
    " THEN 'sure' ELSE " HASH " END, ' ') FROM rule WHERE " MAY_MATCH          \
    " AND NOT " FAILS                                                          \
    " AND n <= coalesce((SELECT min(n) FROM rule WHERE " MATCHES "), n))"

/* A row for each rule that may refuse the client `c` before another one certainly matches: a hash of it, and
 * those of the earlier rules that may admit the client. */
#define BARRIERS                                                               \
    "(SELECT words FROM (SELECT bars, concat_ws(' ', encode(sha256(textsend("  \
    "f::text)), 'hex'), string_agg(" HASH ", ' ') FILTER (WHERE NOT bars) "    \
    "OVER (ORDER BY n)) AS words FROM rule, LATERAL (SELECT " FAILS            \
    " OR vague AND ('reject' = ANY (f) OR type ~ '^include')) r (bars) "       \
    "WHERE " MAY_MATCH " AND n < ALL (SELECT n FROM rule WHERE " MATCHES       \
    ")) doubtful WHERE bars) b (barrier)"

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
        ", E'\\n') AS entrances, string_agg(DISTINCT client || E'\\t' || "
        "barrier, E'\\n') AS barriers, string_agg(DISTINCT concat(client, "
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
        "LEFT JOIN LATERAL " VERDICT " ON true LEFT JOIN LATERAL " BARRIERS
        " ON true",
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

static bool has_all_words(const char *text, const char *words)
{
    char word[16];

    for (int len; sscanf(words, "%15s%n", word, &len) == 1; words += len) {
        if (strstr(text, word) == NULL)
            return false;
    }
    return true;
}

/* Each line of the lists has a client, a hash after a tab, and perhaps further words. Names the clients of
 * the lines that are new, or have lost a word. */
static void name_new(const struct argv *present, const char *wanted,
                     const char *risk)
{
    struct argv clients = {0};
    struct buf list = {0};
    const char *last = "";

    config_file_split(wanted, &clients);
    for (size_t i = 0; i < clients.count; i++) {
        const char *line = clients.words[i];
        const size_t len = strcspn(line, "\t"),
                     key = len + strcspn(line + len, " ");
        const char *before = find_line(present, line, key);

        if ((before != NULL && has_all_words(line + key, before)) ||
            strncmp(line, last, len + 1) == 0)
            continue;
        buf_printf(&list, "%s%.*s", list.len > 0 ? ", " : "", (int)len, line);
        last = line;
    }
    if (list.len > 0)
        printf("warning\tThese connected clients %s: %s.\n", risk,
               buf_text(&list));
    argv_free(&clients);
    buf_free(&list);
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
            !has_all_words(rules, line + len) &&
            find_line(&entrances, line, strlen(line) + 1) == NULL)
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

/* Such a rule matches the account, and then cannot verify its password. Only the server knows whom a list in a
 * file or a pattern names. */
static void name_old_hashes(struct pgsql_conn *conn, const char *path,
                            const char *present)
{
    char quoted[2][2 * PATH_MAX + 64];

    for (bool more = pgsql_conn_query(
             conn,
             "WITH added AS MATERIALIZED (SELECT coalesce(m[1], m[2]) AS name "
             "FROM ((" RULES "SELECT f, method FROM rule) EXCEPT (" RULES
             "SELECT f, method FROM rule)) a, "
             "regexp_matches(f[3], '\"([^\"]*)\"|([^\\s,\"]+)', 'g') m WHERE "
             "method = 'scram-sha-256') "
             "SELECT sure::int, string_agg(rolname, ', ' ORDER BY rolname) AS "
             "list FROM "
             "(SELECT rolname, ARRAY(TABLE added) && (ARRAY['all', "
             "rolname::text] || " GROUPS ") AS sure "
             "FROM pg_authid r WHERE rolcanlogin AND rolpassword ^@ 'md5') old "
             "WHERE sure OR EXISTS (SELECT FROM added WHERE name ~ '^[@/]') "
             "GROUP BY old.sure",
             pgsql_conn_quote(path, quoted[0]),
             pgsql_conn_quote(present, quoted[1]));
         more && *pgsql_conn_text(conn, "list") != '\0';
         more = pgsql_conn_next(conn))
        printf("warning\t%s refuses these roles until their MD5 passwords are "
               "set again: %s.\n",
               pgsql_conn_number(conn, "sure") == 1
                   ? "A rule with scram-sha-256"
                   : "If its list or pattern names them, a rule with "
                     "scram-sha-256",
               pgsql_conn_text(conn, "list"));
}

/* The texts of the rules `r` and `e`. Options are left out, since they may have a password. */
#define BOTH                                                                   \
    "array_to_string(r.f[:array_position(r.f, r.method)], ' ') AS r, "         \
    "array_to_string(e.f[:array_position(e.f, e.method)], ' ') AS e"

/* Whether this rule matches all clients of the rule `r`. */
#define COVERS                                                                 \
    "NOT vague AND NOT r.vague AND (type = r.type OR type = 'host' AND "       \
    "r.type <> 'local') AND (dbs @> r.dbs OR 'all' = ANY (dbs) AND "           \
    "'replication' <> ALL (r.dbs)) AND (users @> r.users OR 'all' = ANY "      \
    "(users)) AND (type = 'local' OR address = 'all' OR coalesce(r.net <<= "   \
    "net, address = r.address))"

/* The method of that rule, with its options. */
#define DEMANDS(rule) rule ".f[array_position(" rule ".f, " rule ".method):]"

/* The server loads a rule that an earlier one hides, and never uses it. One of the two must be new. */
static void name_hidden_rules(struct pgsql_conn *conn, const char *path,
                              const char *present)
{
    char quoted[2][2 * PATH_MAX + 64];

    for (bool more = pgsql_conn_query(
             conn,
             RULES
             ", former AS (" RULES "SELECT f FROM rule) SELECT " BOTH
             ", (r.f IN (TABLE former))::int AS old, (e.method = "
             "r.method)::int AS alike FROM rule r, LATERAL (SELECT * FROM "
             "rule WHERE n < r.n AND " COVERS " ORDER BY n LIMIT "
             "1) e WHERE " DEMANDS("e") " <> " DEMANDS(
                 "r") " AND (r.f NOT IN (TABLE former) OR e.f NOT IN (TABLE "
                      "former)) ORDER BY r.n",
             pgsql_conn_quote(path, quoted[0]),
             pgsql_conn_quote(present, quoted[1]));
         more && *pgsql_conn_text(conn, "r") != '\0';
         more = pgsql_conn_next(conn)) {
        const char *hidden = pgsql_conn_text(conn, "r"),
                   *earlier = pgsql_conn_text(conn, "e");
        const bool alike = pgsql_conn_number(conn, "alike") == 1;

        if (pgsql_conn_number(conn, "old") == 1)
            printf("note\tThe rule \"%s\" no longer counts, because the new "
                   "\"%s\" comes earlier and matches all its clients.\n",
                   hidden, earlier);
        else
            printf("%s\tThe rule \"%s\" has no effect, because \"%s\"%s comes "
                   "earlier and matches all its clients. To put it at the top, "
                   "use hba add --first.\n",
                   alike ? "note" : "warning", hidden, earlier,
                   alike ? " with other options" : "");
    }
}

/* Takes the path. RULES has none of these while TLS is off. */
#define TLS_RULES                                                              \
    "SELECT regexp_matches(encode(pg_read_binary_file(%s), 'escape'), '^[ "    \
    "\\t]*hostssl\\s.*', 'gn')"

/* The server loads a new rule that can match nobody. Its database or role may be created later. */
static void name_idle_rules(struct pgsql_conn *conn, const char *path,
                            const char *present)
{
    char quoted[2][2 * PATH_MAX + 64];
    const char *wanted = pgsql_conn_quote(path, quoted[0]),
               *former = pgsql_conn_quote(present, quoted[1]);

    if (PGSQL_CONN_HOLDS(
            conn,
            "NOT current_setting('ssl')::bool AND EXISTS (" TLS_RULES
            " EXCEPT " TLS_RULES ")",
            wanted, former))
        puts("warning\tA new hostssl rule has no effect while ssl is off.");
    if (pgsql_conn_query(
            conn,
            RULES
            ", added AS (SELECT * FROM rule WHERE NOT vague AND f NOT IN "
            "(" RULES "SELECT f FROM rule)) "
            "SELECT array_to_string((array_agg(name ORDER BY name))[:20], ', "
            "') || CASE WHEN count(*) > 20 THEN ', and others' ELSE '' END AS "
            "list FROM (SELECT "
            "'database ' || d FROM added, unnest(dbs) d WHERE d !~ "
            "'^(all|replication|same(user|role|group))$|^[@/]' AND d NOT IN "
            "(SELECT datname FROM pg_database) "
            "UNION SELECT 'role ' || u FROM added, unnest(users) u WHERE u !~ "
            "'^all$|^[@/]' AND NOT EXISTS (SELECT FROM pg_roles WHERE u = '+' "
            "|| rolname OR u = rolname AND rolcanlogin)) idle (name)",
            wanted, former) &&
        *pgsql_conn_text(conn, "list") != '\0')
        printf(
            "note\tA new rule names what does not exist or cannot log in: %s. "
            "Letter case counts, and the members of a group are +GROUP.\n",
            pgsql_conn_text(conn, "list"));
}

/* An old file may have a rule twice in different spellings, or a wider one too. Only admissions are named,
 * and no new rule, which the administrator intends. */
static void name_remaining_rules(struct pgsql_conn *conn, const char *path,
                                 const char *present)
{
    char quoted[2][2 * PATH_MAX + 64];

    for (bool more = pgsql_conn_query(
             conn,
             RULES
             ", former AS (" RULES
             "SELECT * FROM rule), kept AS MATERIALIZED (SELECT * FROM rule "
             "WHERE f IN (SELECT f FROM former)) SELECT " BOTH
             " FROM former r, LATERAL (SELECT * FROM kept WHERE " COVERS
             " ORDER BY n LIMIT 1) e WHERE r.f NOT IN (SELECT f FROM rule) AND "
             "NOT e.rejects AND NOT r.rejects AND NOT EXISTS (SELECT FROM rule "
             "WHERE n < e.n AND " COVERS ") ORDER BY r.n",
             pgsql_conn_quote(path, quoted[0]),
             pgsql_conn_quote(present, quoted[1]));
         more && *pgsql_conn_text(conn, "r") != '\0';
         more = pgsql_conn_next(conn))
        printf("note\tThe rule \"%s\" stays, and matches all clients of the "
               "removed rule \"%s\".\n",
               pgsql_conn_text(conn, "e"), pgsql_conn_text(conn, "r"));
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
    struct argv external = {0}, entrances = {0}, barriers = {0};
    int rc = 0;

    config_file_split(pgsql_conn_text(conn, "external"), &external);
    config_file_split(pgsql_conn_text(conn, "entrances"), &entrances);
    config_file_split(pgsql_conn_text(conn, "barriers"), &barriers);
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
        name_new(&external, pgsql_conn_text(conn, "external"),
                 "would have to log in by another method or with other "
                 "options, which this command cannot try");
        name_new(&barriers, pgsql_conn_text(conn, "barriers"),
                 "would be refused if a rule matches them that is new, or "
                 "now comes first, which this command cannot tell");
        name_doubtful(&entrances, pgsql_conn_text(conn, "entrances"));
    }
    argv_free(&external);
    argv_free(&barriers);
    argv_free(&entrances);
    return rc;
}

int pgsql_effects_rules_check(const struct pgsql_session *session,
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
    name_hidden_rules(conn, path, present);
    name_idle_rules(conn, path, present);
    name_remaining_rules(conn, path, present);
    name_old_hashes(conn, path, present);
    name_missing_maps(session, path, present);
    pgsql_effects_name_edited_files(conn);
    return 0;
}
