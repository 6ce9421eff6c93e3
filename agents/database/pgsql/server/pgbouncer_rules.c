#include "agents/database/pgsql/server/pgbouncer_rules.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <stddef.h>

/*
 * pg_hba_file_rules does not tell a keyword, such as all, from the same word in
 * quotes. So `quoted` finds those lines in the file itself.
 */
#define RULES                                                                  \
    "h AS (SELECT *, coalesce(to_jsonb(r)->>'file_name', "                     \
    "current_setting('hba_file')) AS file, auth_method IN ('trust', "          \
    "'password', 'md5', 'scram-sha-256') AND NOT EXISTS (SELECT FROM "         \
    "unnest(options) o WHERE o LIKE 'clientcert%%') AS admits "                \
    "FROM pg_hba_file_rules() WITH ORDINALITY r), "                            \
    "quoted AS (SELECT file, n FROM (SELECT DISTINCT file FROM h) f, "         \
    "unnest(string_to_array(encode(pg_read_binary_file(file), 'escape'), "     \
    "chr(10))) WITH ORDINALITY l (line, n) WHERE line ~ "                      \
    "'^[^#]*\"(all|same[a-z]*|replication|[+][^\"]*)\"')"

/* For the database `d` and the user `u` of a rule. Takes whether this node is delayed. */
#define WORDS                                                                  \
    "SELECT (file, line_number) IN (TABLE quoted) OR (pg_is_in_recovery() "    \
    "AND %s AND "                                                              \
    "(d ~ '^(/|samerole$|samegroup$)' OR u ~ '^[+/]')) AS vague, "             \
    "patterns AND left(d, 1) = '/' AS d_pattern, "                             \
    "patterns AND left(u, 1) = '/' AS u_pattern FROM (SELECT "                 \
    "current_setting('server_version_num')::int >= 160000) v (patterns)"

/* Each database that `d` means, with the role to which its users must belong. */
#define DATABASES                                                              \
    "SELECT 'all', NULL::oid WHERE vague UNION ALL "                           \
    "SELECT CASE WHEN d IN ('all', 'sameuser') THEN d "                        \
    "ELSE '\"' || replace(d, '\"', '\"\"') || '\"' END, NULL "                 \
    "WHERE NOT vague AND NOT d_pattern AND "                                   \
    "d NOT IN ('replication', 'samerole', 'samegroup') UNION ALL "             \
    "SELECT '\"' || replace(datname, '\"', '\"\"') || '\"', "                  \
    "CASE WHEN NOT d_pattern THEN to_regrole(quote_ident(datname)) END "       \
    "FROM pg_database WHERE NOT vague AND datname !~ '[[:cntrl:]]' AND "       \
    "CASE WHEN d_pattern THEN datname ~ substr(d, 2) "                         \
    "ELSE d IN ('samerole', 'samegroup') AND "                                 \
    "to_regrole(quote_ident(datname)) IS NOT NULL END"

/* The users that `u` means. Superusers count as members of every group, but cannot use the pooler. */
#define USERS                                                                  \
    "SELECT CASE WHEN vague OR (u = 'all' AND team IS NULL) THEN 'all' "       \
    "WHEN team IS NULL AND left(u, 1) <> '+' AND NOT u_pattern "               \
    "THEN '\"' || replace(u, '\"', '\"\"') || '\"' "                           \
    "ELSE (SELECT string_agg('\"' || replace(rolname, '\"', '\"\"') || '\"', " \
    "',' ORDER BY rolname) FROM pg_roles r WHERE NOT rolsuper AND "            \
    "rolname !~ '[[:cntrl:]]' AND (team IS NULL OR "                           \
    "pg_has_role(r.oid, team, 'MEMBER')) AND CASE WHEN u = 'all' THEN true "   \
    "WHEN left(u, 1) = '+' THEN pg_has_role(r.oid, "                           \
    "to_regrole(quote_ident(substr(u, 2))), 'MEMBER') "                        \
    "WHEN u_pattern THEN rolname ~ substr(u, 2) ELSE rolname = u END) END"

/* Takes this node's addresses, each with its mask. PgBouncer needs the host's bits to be 0. */
#define NETWORKS                                                               \
    "SELECT host(split_part(address, '%%', 1)::inet & netmask::inet) || ' ' "  \
    "|| netmask WHERE netmask IS NOT NULL UNION "                              \
    "SELECT unnest('{0.0.0.0/0,::/0}'::text[]) WHERE netmask IS NULL AND "     \
    "(address = 'all' OR NOT (admits OR address IN ('samehost', 'samenet'))) " \
    "UNION SELECT CASE address WHEN 'samehost' THEN host(own)::inet::text "    \
    "ELSE network(own)::text END FROM unnest('{%s}'::inet[]) own "             \
    "WHERE address IN ('samehost', 'samenet') AND "                            \
    "(address = 'samenet' AND masklen(own) NOT IN (32, 128) OR "               \
    "host(own)::inet <> '%s')"

static void list_addresses(struct buf *list)
{
    struct ifaddrs *all;
    char text[INET6_ADDRSTRLEN];

    if (getifaddrs(&all) != 0)
        return;
    for (const struct ifaddrs *one = all; one != NULL; one = one->ifa_next) {
        const int family = one->ifa_addr != NULL ? one->ifa_addr->sa_family : 0;
        const size_t at = family == AF_INET
                              ? offsetof(struct sockaddr_in, sin_addr)
                              : offsetof(struct sockaddr_in6, sin6_addr);
        int bits = 0;

        if ((family != AF_INET && family != AF_INET6) ||
            one->ifa_netmask == NULL)
            continue;
        for (size_t i = 0; i < (family == AF_INET ? 4U : 16U); i++)
            bits += __builtin_popcount(
                ((const unsigned char *)one->ifa_netmask)[at + i]);
        inet_ntop(family, (const char *)one->ifa_addr + at, text, sizeof text);
        buf_printf(list, "%s%s/%d", list->len > 0 ? "," : "", text, bits);
    }
    freeifaddrs(all);
}

/*
 * The query turns JIT off, because the planner expects thousands of rules, and
 * would compile the query for seconds.
 */
int pgsql_pgbouncer_rules_add(struct pgsql_conn *conn, const char *moving,
                              bool delayed, struct buf *text)
{
    struct buf own = {0};

    list_addresses(&own);
    const bool good = pgsql_conn_query(
        conn,
        "SET LOCAL jit = off; WITH " RULES
        " SELECT (SELECT count(*) FROM h WHERE type IS NULL) AS errors, "
        "string_agg(concat_ws(' ', replace(type, 'nogssenc', ''), db, users, "
        "net, CASE WHEN admits THEN 'scram-sha-256' ELSE 'reject' END), "
        "chr(10) ORDER BY ordinality, db, users, net) AS rules FROM h, "
        "unnest(database) d, unnest(user_name) u, "
        "LATERAL (" WORDS ") w, "
        "LATERAL (" DATABASES ") b (db, team), LATERAL (" USERS ") s (users), "
        "LATERAL (" NETWORKS ") n (net) "
        "WHERE type NOT IN ('local', 'hostgssenc') AND users IS NOT NULL AND "
        "NOT (vague AND admits)",
        delayed ? "true" : "false", buf_text(&own), moving);

    buf_free(&own);
    if (!good || pgsql_conn_number(conn, "errors") > 0)
        return good ? EINVAL : EIO;
    buf_printf(text, "%s\n", pgsql_conn_text(conn, "rules"));
    return 0;
}
