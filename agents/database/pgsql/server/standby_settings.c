#include "agents/database/pgsql/server/standby_settings.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/pgsql/server/script.h"

enum { VALUE_BYTES = 128 };

/* An older agent added a line with the spelling `older`, and saved nothing. */
static const struct setting {
    const char *name, *value, *older;
} timeout = {"wal_receiver_timeout", "10s", "10000000us"},
  zeros = {"wal_init_zero", "off", "of"};

/*
 * Before version 17, ALTER SYSTEM accepts only a name that the session knows,
 * so SET introduces it first. It uses DEFAULT, because a value in the session
 * would hide the file's value from the rest of this action.
 */
static bool alter(struct pgsql_conn *conn, const char *prefix, const char *name,
                  const char *value)
{
    char quoted[2 * VALUE_BYTES + 4];

    return (*prefix == '\0' ||
            pgsql_conn_query(conn, "SET %s%s TO DEFAULT", prefix, name)) &&
           pgsql_conn_query(conn, "ALTER SYSTEM SET %s%s = %s", prefix, name,
                            value != NULL ? pgsql_conn_quote(value, quoted)
                                          : "DEFAULT");
}

/* Returns whether it has tried a change. */
static bool apply(struct pgsql_session *session, const struct setting *setting,
                  bool overrides)
{
    struct pgsql_conn *conn = session->conn;
    const char *name = setting->name;
    char theirs[VALUE_BYTES];
    bool saved, same, ours, good;

    /*
     * After a syntax error in postgresql.conf, the server does not read
     * postgresql.auto.conf, and the query finds no lines. The agent then
     * changes nothing, because it cannot see the administrator's value.
     */
    if (!pgsql_conn_query(
            conn,
            "SELECT count(*) AS lines, coalesce((array_agg(setting ORDER BY "
            "seqno DESC) FILTER (WHERE lower(name) = n AND setting <> o))[1], "
            "'default') AS last, max(setting) FILTER (WHERE name = "
            "'hotwarm.saved_' || n) AS saved, count(*) FILTER (WHERE name = n "
            "AND setting = o) AS older FROM pg_show_all_file_settings(), "
            "(VALUES ('%s', '%s')) v (n, o) WHERE sourcefile LIKE "
            "'%%/" PGSQL_PATHS_AUTO_CONF "'",
            name, setting->older) ||
        pgsql_conn_number(conn, "lines") == 0)
        return false;
    saved = *pgsql_conn_text(conn, "saved") != '\0';
    same = saved && strcmp(pgsql_conn_text(conn, "last"), setting->value) == 0;
    ours = same || (saved && *setting->value == '+' &&
                    *pgsql_conn_text(conn, "last") == '+');
    if (pgsql_conn_number(conn, "older") == 0 && (overrides ? same : !saved))
        return false;
    snprintf(theirs, sizeof theirs, "%s",
             pgsql_conn_text(conn, ours ? "saved" : "last"));
    if (overrides)
        good = (strcmp(theirs, pgsql_conn_text(conn, "saved")) == 0 ||
                alter(conn, "hotwarm.saved_", name, theirs)) &&
               alter(conn, "", name, setting->value);
    else
        good = alter(conn, "", name,
                     strcmp(theirs, "default") != 0 ? theirs : NULL) &&
               alter(conn, "hotwarm.saved_", name, NULL);
    if (!good)
        ocf_log(session->ocf, LOG_WARNING, "cannot set %s: %s", name,
                pgsql_conn_error(conn));
    return true;
}

void pgsql_standby_settings_join(struct pgsql_session *session)
{
    apply(session, &zeros, true);
}

bool pgsql_standby_settings_apply(struct pgsql_session *session, bool standby)
{
    bool changed = apply(session, &zeros, false);

    return apply(session, &timeout, standby) || changed;
}

bool pgsql_standby_settings_keep_wal(struct pgsql_session *session, int64_t mb)
{
    char value[VALUE_BYTES];

    snprintf(value, sizeof value, "+%" PRId64 "MB", mb);
    return apply(session, &(struct setting){"wal_keep_size", value, ""},
                 mb >= 0);
}

bool pgsql_standby_settings_are_outgrown(const struct pgsql_session *session)
{
    struct launch launch;

    return pgsql_conn_query(
               session->conn,
               "SELECT string_agg(name || '=' || setting, ' ') AS limits FROM "
               "pg_settings WHERE name ~ " PGSQL_STANDBY_SETTINGS_LIMITS) &&
           pgsql_script_ask(&session->paths, "is_outgrown",
                            pgsql_conn_text(session->conn, "limits"), &launch);
}

/*
 * The script needs a value for every limit, and takes the first one that it
 * finds for each. So `name` comes first, and the others are too high to matter.
 */
bool pgsql_standby_settings_need(const struct pgsql_paths *paths,
                                 const char *name, long value)
{
    struct launch launch;
    char limits[256];

    snprintf(limits, sizeof limits,
             "%s=%ld max_connections=%d max_worker_processes=%d "
             "max_wal_senders=%d max_prepared_transactions=%d "
             "max_locks_per_transaction=%d",
             name, value - 1, INT_MAX, INT_MAX, INT_MAX, INT_MAX, INT_MAX);
    return pgsql_script_ask(paths, "is_outgrown", limits, &launch);
}
