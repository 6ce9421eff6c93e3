#include "agents/database/mysql/replication/events.h"

#include <stdio.h>
#include <syslog.h>

#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/paths.h"

enum { STATEMENT_BYTES = 2048, DISABLE_MS = 500 };

/*
 * On MariaDB this reads mysql.event, because information_schema.events needs a
 * temporary file, and the tmpdir may be full.
 */
#define EVENTS                                                                 \
    "/*M! (SELECT db AS event_schema, name AS event_name, definer, status, "   \
    "modified AS last_altered, character_set_client, collation_connection "    \
    "FROM mysql.event) */ /*!80000 information_schema.events */ AS events"
#define SAME_EVENT                                                             \
    "db=CAST(event_schema AS BINARY) AND name=CAST(event_name AS BINARY)"
#define JOINED EVENTS " LEFT JOIN mysql.hotwarm_events ON " SAME_EVENT
/* The third status is SLAVESIDE_DISABLED, or REPLICA_SIDE_DISABLED. */
#define DECIDED "status IN ('ENABLED','DISABLED')"
#define CHANGED "UNIX_TIMESTAMP(last_altered)"
#define ENABLED "IF(status='ENABLED', " CHANGED ", 0)"
#define TO_ENABLE "NOT " DECIDED " AND enabled >= " CHANGED
#define TO_DISABLE "status='ENABLED' AND enabled >= " CHANGED
#define DROPPED                                                                \
    "mysql.hotwarm_events WHERE NOT EXISTS (SELECT 1 FROM " EVENTS             \
    " WHERE " SAME_EVENT ")"
#define IDENTIFIER(text) "'`', REPLACE(" text ", '`', '``'), '`'"
#define DEFINER_HOST "SUBSTRING_INDEX(definer, '@', -1)"
#define DEFINER_USER                                                           \
    "LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH(" DEFINER_HOST ") - 1)"

static const char CREATE[] =
    "CREATE TABLE IF NOT EXISTS mysql.hotwarm_events (db VARBINARY(256), "
    "name VARBINARY(256), enabled BIGINT NOT NULL, PRIMARY KEY (db, name)) "
    "ENGINE=InnoDB";
static const char FILL[] =
    "REPLACE INTO mysql.hotwarm_events SELECT event_schema, "
    "event_name, " ENABLED " FROM " EVENTS " WHERE " DECIDED;

/*
 * The list is replicated as rows. As a statement, FILL would run on each
 * standby's own events, which are all disabled.
 */
static const char AS_ROWS[] =
    "sql_log_bin=1, binlog_format=ROW, sql_safe_updates=0";

static bool has_events(struct mysql_conn *conn)
{
    return mysql_conn_count(conn, "SELECT COUNT(*) FROM " EVENTS) > 0;
}

static bool has_list(struct mysql_conn *conn)
{
    return mysql_conn_count(
               conn,
               "SELECT COUNT(*) FROM information_schema.tables WHERE "
               "table_schema='mysql' AND table_name='hotwarm_events'") > 0;
}

/*
 * ALTER EVENT stores the session's user and character sets, so this gives it
 * those of the event. A definer that is a role has no host. Disabling keeps the
 * time of the event's last change, or the next primary would not enable it
 * (events.h).
 */
static bool switch_one(struct mysql_conn *conn, bool on)
{
    char statement[STATEMENT_BYTES];

    if (!mysql_conn_exec(
            conn,
            "SELECT CONCAT('ALTER DEFINER=', %s, IF(%s='', '', CONCAT('@', "
            "%s)), ' EVENT ', %s, '.', %s, ' %s'), character_set_client, "
            "collation_connection, " CHANGED
            " INTO @statement, @charset, @collation, @changed "
            "FROM " JOINED " WHERE %s LIMIT 1",
            IDENTIFIER(DEFINER_USER), DEFINER_HOST, IDENTIFIER(DEFINER_HOST),
            IDENTIFIER("event_schema"), IDENTIFIER("event_name"),
            on ? "ENABLE" : "DISABLE ON SLAVE", on ? TO_ENABLE : TO_DISABLE) ||
        (!on && !mysql_conn_exec(conn, "SET timestamp=@changed")) ||
        !mysql_conn_exec(conn, "SET character_set_client=@charset, "
                               "character_set_results=@charset, "
                               "collation_connection=@collation") ||
        !mysql_conn_exec(conn, "SELECT @statement AS statement"))
        return false;
    snprintf(statement, sizeof statement, "%s",
             mysql_conn_text(conn, "statement"));
    return mysql_conn_exec(conn, "%s", statement) &&
           mysql_conn_exec(conn, "SET NAMES utf8mb4");
}

/* Uses a second connection, since switch_one changes the session. */
static void switch_listed(const struct ocf *ocf, struct mysql_conn *conn,
                          bool on, uint64_t until_ms)
{
    uint64_t count =
        mysql_conn_count(conn, "SELECT COUNT(*) FROM " JOINED " WHERE %s",
                         on ? TO_ENABLE : TO_DISABLE);
    struct mysql_conn_failure failure;
    struct mysql_conn *other;

    if (count == 0)
        return;
    other = mysql_login_open(ocf, until_ms, &failure);
    while (other != NULL && count > 0 && switch_one(other, on))
        count--;
    if (count > 0)
        ocf_log(ocf, LOG_WARNING, "cannot %s a scheduled event: %s",
                on ? "enable" : "disable",
                other != NULL ? mysql_conn_error(other) : failure.why);
    mysql_conn_close(other);
}

void mysql_events_update(const struct database *database,
                         struct mysql_conn *conn)
{
    if (!has_events(conn) ||
        (!has_list(conn) && !mysql_sync_write(database, conn, AS_ROWS, CREATE)))
        return;
    switch_listed(database->ocf, conn, true, database->deadline_ms);
    if (mysql_conn_count(conn, "SELECT COUNT(*) FROM " JOINED " WHERE " DECIDED
                               " AND NOT enabled <=> " ENABLED) > 0)
        mysql_sync_write(database, conn, AS_ROWS, FILL);
    if (mysql_conn_count(conn, "SELECT COUNT(*) FROM " DROPPED) > 0)
        mysql_sync_write(database, conn, AS_ROWS, "DELETE FROM " DROPPED);
}

bool mysql_events_adopt(struct mysql_conn *conn)
{
    return !has_events(conn) ||
           (mysql_conn_exec(conn, "SET SESSION %s", AS_ROWS) &&
            mysql_conn_exec(conn, "%s", CREATE) &&
            mysql_conn_exec(conn, "%s", FILL) &&
            mysql_conn_exec(conn, "SET SESSION sql_log_bin=0"));
}

bool mysql_events_pause(const struct ocf *ocf, struct mysql_conn *conn)
{
    /*
     * This gets only a short time, because a failover may be waiting. The next
     * monitor disables the remaining events.
     */
    if (mysql_conn_is_mariadb(conn) && has_events(conn) && has_list(conn))
        switch_listed(ocf, conn, false, ocf_now_ms() + DISABLE_MS);
    if (!mysql_conn_exec(conn, "SELECT @@event_scheduler='ON' AS runs"))
        return false;
    return mysql_conn_number(conn, "runs") == 0 ||
           (mysql_paths_write(ocf, MYSQL_IN_RUN, MYSQL_EVENTS_PAUSED, "") ==
                0 &&
            mysql_conn_exec(conn, "SET GLOBAL event_scheduler=OFF"));
}

static void log_undecided(const struct ocf *ocf, struct mysql_conn *conn,
                          const char *from)
{
    mysql_conn_exec(conn,
                    "SELECT CONCAT(event_schema, '.', event_name) AS "
                    "event FROM %s NOT " DECIDED,
                    from);
    for (; *mysql_conn_text(conn, "event") != '\0'; mysql_conn_next(conn))
        ocf_log(ocf, LOG_WARNING,
                "a scheduled event stays disabled, because its state on the "
                "last primary is unknown. To run it: ALTER EVENT %s ENABLE",
                mysql_conn_text(conn, "event"));
}

bool mysql_events_resume(const struct database *database,
                         struct mysql_conn *conn)
{
    const struct ocf *ocf = database->ocf;

    if (has_list(conn)) {
        switch_listed(database->ocf, conn, true, database->deadline_ms);
        log_undecided(ocf, conn, JOINED " WHERE NOT enabled <=> 0 AND");
    } else {
        log_undecided(ocf, conn, EVENTS " WHERE");
    }
    return !mysql_paths_has(ocf, MYSQL_IN_RUN, MYSQL_EVENTS_PAUSED) ||
           (mysql_conn_exec(conn, "SET GLOBAL event_scheduler=ON") &&
            mysql_paths_remove(ocf, MYSQL_IN_RUN, MYSQL_EVENTS_PAUSED) == 0);
}
