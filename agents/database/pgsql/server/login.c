#include "agents/database/pgsql/server/login.h"

#include <string.h>
#include <syslog.h>

#include "agents/database/pgsql/server/config.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/start.h"

#define PADDED(key, pad)                                                       \
    "(SELECT decode(string_agg(lpad(to_hex(CASE WHEN i < length(" key ") "     \
    "THEN get_byte(" key ", i) ELSE 0 END # " pad "), 2, '0'), '' ORDER BY "   \
    "i), 'hex') FROM generate_series(0, 63) i)"
#define HMAC(key, text)                                                        \
    "sha256(" PADDED(key, "92") " || sha256(" PADDED(key, "54") " || '" text   \
                                                                "'::bytea))"
#define SALTED_PASSWORD HMAC("secret", "hotwarm\\000\\000\\000\\001")
#define CLIENT_KEY HMAC("salted", "Client Key")
#define SERVER_KEY HMAC("salted", "Server Key")

/* RFC 5802 with one iteration, which is enough for a random password. The server's own 4096 would
 * make each of the agent's logins costly. The password is in no statement, and so in no log. */
static const char verifier[] =
    "(SELECT 'SCRAM-SHA-256$1:' || encode('hotwarm', 'base64') || '$' || "
    "encode(sha256(" CLIENT_KEY "), 'base64') || ':' || encode(" SERVER_KEY
    ", 'base64') FROM convert_to(substring(pg_read_file('" PGSQL_CONN_SECRET
    "') FROM '^[!-~]{32,64}'), 'SQL_ASCII') secret, LATERAL "
    "(SELECT " SALTED_PASSWORD ") s (salted))";

static bool has_role(struct pgsql_conn *conn)
{
    return PGSQL_CONN_HOLDS(
        conn,
        "SELECT rolsuper AND rolcanlogin AND coalesce(rolvaliduntil > now(), "
        "true) AND rolpassword = %s FROM pg_authid WHERE rolname = "
        "'" PGSQL_CONN_ROLE "'",
        verifier);
}

/*
 * The comment 'hotwarm' marks the role as the agent's. A hand-back drops the
 * replication roles that have it.
 */
static bool make_role(struct pgsql_conn *conn)
{
    return pgsql_conn_query(
        conn,
        "SET LOCAL lock_timeout = 500; DO $do$ BEGIN IF "
        "to_regrole('" PGSQL_CONN_ROLE "') IS NULL THEN "
        "CREATE ROLE " PGSQL_CONN_ROLE "; COMMENT ON ROLE " PGSQL_CONN_ROLE
        " IS 'hotwarm'; END IF; "
        "IF shobj_description(to_regrole('" PGSQL_CONN_ROLE
        "'), 'pg_authid') = 'hotwarm' THEN "
        "EXECUTE 'ALTER ROLE " PGSQL_CONN_ROLE
        " LOGIN SUPERUSER REPLICATION VALID UNTIL ''infinity'' "
        "PASSWORD ' || quote_literal(%s); END IF; END $do$",
        verifier);
}

bool pgsql_login_restrict(const struct pgsql_paths *paths,
                          struct pgsql_conn *conn)
{
    struct launch launch;

    if (pgsql_conn_uses_role(paths))
        return true;
    return pgsql_paths_has(paths, PGSQL_CONN_SECRET) &&
           (has_role(conn) || (pgsql_start_is_primary(paths) &&
                               make_role(conn) && has_role(conn))) &&
           pgsql_config_prepare_reload(paths, conn) &&
           pgsql_script_ask(paths, "log_in_as", "role", &launch);
}

void pgsql_login_recover(const struct pgsql_paths *paths, const char *why)
{
    struct launch launch;

    if (strncmp(why, PGSQL_CONN_DENIED, strlen(PGSQL_CONN_DENIED)) != 0)
        return;
    ocf_log(paths->ocf, LOG_WARNING, "%s; using the server's user", why);
    pgsql_script_ask(paths, "log_in_as", "user", &launch);
}
