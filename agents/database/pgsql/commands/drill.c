/* The client and the scratch data of hotwarm drill. */
#include <string.h>

#include "agents/database/order/drill_task.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/pgbouncer.h"
#include "agents/database/pgsql/server/pgbouncer_logins.h"
#include "agents/database/pgsql/session.h"

/* Before PostgreSQL 17, no setting turns off all event triggers. So the transaction disables them, and enables them
 * as they were before it commits. */
#define WITHOUT_TRIGGERS                                                       \
    "DO $do$ DECLARE t record; undo text := ''; BEGIN FOR t IN SELECT * FROM " \
    "pg_event_trigger WHERE evtenabled <> 'D' LOOP EXECUTE format('ALTER "     \
    "EVENT TRIGGER %I DISABLE', t.evtname); undo := undo || format('ALTER "    \
    "EVENT TRIGGER %I ENABLE %s;', t.evtname, CASE t.evtenabled WHEN 'A' "     \
    "THEN 'ALWAYS' WHEN 'R' THEN 'REPLICA' END); END LOOP; PERFORM "           \
    "set_config('hotwarm.undo', undo, true); END $do$; "
#define WITH_TRIGGERS                                                          \
    "; DO $do$ BEGIN EXECUTE current_setting('hotwarm.undo'); END $do$"

/*
 * The administrator's defaults for the database postgres must not fail the
 * drill. They say nothing about what the application would see.
 */
#define OWN_OPTIONS                                                            \
    "-cdefault_transaction_read_only=off -cstatement_timeout=0 "               \
    "-csearch_path=pg_catalog"

/* Puts `escape` before itself and before `quote`. */
static void add_quoted(struct buf *to, const char *lead, const char *text,
                       char quote, char escape)
{
    buf_printf(to, "%s%c", lead, quote);
    for (; *text != '\0'; text++)
        buf_printf(to, "%.*s%c", *text == quote || *text == escape,
                   (char[]){escape, 0}, *text);
    buf_printf(to, "%c", quote);
}

static bool is_pooled(const struct drill_link *link)
{
    return strcmp(link->host, DRILL_POOLER) == 0;
}

static bool scratch(struct drill_link *link, enum drill_scratch what)
{
    struct pgsql_session *session = link->context;
    const char *role = *link->user != '\0' ? link->user
                       : is_pooled(link)
                           ? PGSQL_PGBOUNCER_ROLE
                           : ocf_text(session->ocf, PGSQL_REPUSER);
    struct buf sql = {0};

    if (!pgsql_session_find_paths(session))
        return false;
    struct pgsql_conn *conn =
        pgsql_session_connect(session, link->database, link->why);
    if (conn == NULL)
        return false;
    /* A database without any may lack PL/pgSQL. */
    const bool triggers =
        PGSQL_CONN_HOLDS(conn, "EXISTS (SELECT FROM pg_event_trigger)");

    buf_printf(&sql,
               "%sDROP TABLE IF EXISTS " DRILL_TABLE
               "; DROP SCHEMA IF EXISTS " DRILL_NAME,
               triggers ? WITHOUT_TRIGGERS : "");
    if (what == DRILL_CREATE)
        add_quoted(&sql,
                   "; CREATE SCHEMA " DRILL_NAME
                   " CREATE TABLE writes (number int); GRANT USAGE ON "
                   "SCHEMA " DRILL_NAME
                   " TO PUBLIC; GRANT INSERT, SELECT ON " DRILL_TABLE " TO ",
                   role, '"', '"');
    if (what != DRILL_REMOVE &&
        PGSQL_CONN_HOLDS(conn,
                         "SELECT bool_or(puballtables) FROM pg_publication"))
        drill_task_fail(link, "it publishes all tables: name another database "
                              "with --login USER --database DBNAME");
    else if (what != DRILL_CHECK &&
             !pgsql_conn_query(conn, "%s%s", buf_text(&sql),
                               triggers ? WITH_TRIGGERS : ""))
        drill_task_fail(link, pgsql_conn_error(conn));
    pgsql_conn_close(conn);
    buf_free(&sql);
    return *link->why == '\0';
}

static bool open_conn(struct drill_link *link)
{
    struct pgsql_session *session = link->context;
    const struct database_kind *kind = ocf_kind(session->ocf);
    char own[PGSQL_SESSION_CONNINFO_BYTES] = "", dir[PATH_MAX];
    const bool pooled = is_pooled(link);
    struct buf text = {0};

    if (link->settings == NULL) {
        if (!pgsql_session_find_paths(session))
            return false;
        if (*link->user == '\0' && pooled) {
            buf_printf(&text,
                       "user=" PGSQL_PGBOUNCER_ROLE " passfile=%s/pgpass ",
                       pgsql_pgbouncer_dir(session->ocf, dir));
        } else if (*link->user == '\0') {
            pgsql_session_conninfo(session, session->database->self, DRILL_NAME,
                                   own);
        } else {
            add_quoted(&text, "user=", link->user, '\'', '\\');
            add_quoted(&text, " password=", link->password, '\'', '\\');
        }
        /*
         * Replaces the options of the agent's connection string. Those are
         * meant for a copy, and would let the drill's commits wait for no
         * standby.
         */
        buf_printf(&text, "%s options='%s' hostaddr='' port=%u", own,
                   *own != '\0' ? OWN_OPTIONS : "",
                   pooled
                       ? (unsigned)ocf_number(session->ocf, PGSQL_POOLER_PORT)
                       : kind->port(session));
        /* A node's certificate need not name the floating address. */
        if (strstr(own, "verify-full") != NULL)
            buf_printf(&text, " sslmode=verify-ca");
        add_quoted(&text, " host=",
                   pooled ? database_address(session->database,
                                             session->database->self)
                          : link->host,
                   '\'', '\\');
        add_quoted(&text, " dbname=", link->database, '\'', '\\');
        link->settings = buf_text(&text);
    }
    link->conn =
        pgsql_libpq_open(link->settings, pooled ? NULL : "false",
                         session->paths.dir.uid, link->deadline_ms, link->why);
    return link->conn != NULL;
}

static bool query(struct drill_link *link, unsigned number)
{
    char sql[128] = "SELECT string_agg(number::text, ' ') FROM " DRILL_TABLE;

    if (number > 0)
        snprintf(sql, sizeof sql, DRILL_INSERT " RETURNING ''", number);
    pgsql_libpq_set_deadline(link->conn, link->deadline_ms);
    const char *all = pgsql_libpq_value(link->conn, sql);
    if (all != NULL)
        buf_printf(&link->numbers, "%s", all);
    return all != NULL || drill_task_fail(link, pgsql_libpq_error(link->conn));
}

const struct drill_driver pgsql_drill = {scratch, open_conn, query};
