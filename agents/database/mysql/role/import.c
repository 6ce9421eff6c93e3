#include "agents/database/mysql/role/import.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/paths.h"
#include "lib/buf.h"
#include "lib/mem.h"

static const char EXECUTED[] = "hotwarm.executed";

enum { DIGEST_BYTES = 64, HEAD_BYTES = 36 + 1 + 16 + 1 + 1 };

static const char FAILED[] = "cannot check gtid_purged for imported data";

/*
 * Whether a session may be loading data with its binary log turned off. Without
 * performance_schema, the server does not show that. Then any recent activity
 * of an account that could turn its log off counts. True on an error.
 */
static bool may_be_loading(struct mysql_conn *conn)
{
    const char *which =
        mysql_conn_count(conn, "SELECT @@performance_schema") != 0
            ? "id IN (SELECT processlist_id FROM performance_schema.threads "
              "JOIN performance_schema.variables_by_thread USING (thread_id) "
              "WHERE variable_name='sql_log_bin' AND variable_value='OFF')"
            : "(command<>'Sleep' OR time<10) AND CAST(user AS BINARY) IN "
              "(SELECT user FROM mysql.user WHERE super_priv='Y' UNION SELECT "
              "user FROM mysql.global_grants WHERE "
              "priv='SYSTEM_VARIABLES_ADMIN')";

    return !mysql_conn_exec(
               conn,
               "SELECT COUNT(*) AS n FROM information_schema.processlist "
               "WHERE %s AND user<>'" MYSQL_LOGIN_USER "' AND %s",
               MYSQL_CLIENTS_ALL, which) ||
           mysql_conn_number(conn, "n") > 0;
}

/*
 * Makes the Previous_gtids of a log the current row. It tries the oldest log
 * first, because listing the logs needs a lock that waiting commits hold. If
 * somebody has deleted that log by hand, the newest serves as well.
 */
static bool read_logged(struct mysql_conn *conn)
{
    char name[MYSQL_PATH_BYTES];

    if (mysql_conn_exec(conn, "SHOW BINLOG EVENTS LIMIT 1, 1"))
        return true;
    if (!mysql_conn_exec(conn, "SHOW BINARY LOGS"))
        return false;
    do
        snprintf(name, sizeof name, "%s", mysql_conn_text(conn, "Log_name"));
    while (mysql_conn_next(conn));
    return mysql_conn_exec(conn, "SHOW BINLOG EVENTS IN %s LIMIT 1, 1",
                           mysql_conn_quote(conn, name));
}

/* Sets @purged and @unlogged. In this order, a purge in between adds nothing to @unlogged. */
static bool find_unlogged(struct mysql_conn *conn)
{
    return mysql_conn_exec(conn, "SET @purged=@@GLOBAL.gtid_purged") &&
           read_logged(conn) &&
           mysql_conn_exec(
               conn, "SET @unlogged=GTID_SUBTRACT(@purged, %s)",
               mysql_conn_quote(conn, mysql_conn_text(conn, "Info")));
}

/*
 * Sets *found if the newly unlogged GTIDs are from another database. A
 * primary's own writes do not count: they are unlogged too if a power cut has
 * taken them from a log that was not flushed. If an older agent has promoted
 * the server, the set from before the import has no origin mark (gtid_set.h),
 * and gets it now.
 */
static bool find_import(struct mysql_conn *conn, const char *known, bool *found)
{
    char origin[MYSQL_GTID_SET_MARK_BYTES];

    if (!mysql_conn_exec(conn, "SET @added=GTID_SUBTRACT(@unlogged, %s)",
                         mysql_conn_quote(conn, known)) ||
        !mysql_conn_exec(
            conn, "SELECT @added AS added, @@GLOBAL.gtid_executed AS executed, "
                  "GTID_SUBTRACT(@@GLOBAL.gtid_executed, @added) AS earlier"))
        return false;
    *found = mysql_gtid_set_is_foreign(mysql_conn_text(conn, "added"),
                                       mysql_conn_text(conn, "executed"));
    return !*found ||
           !mysql_gtid_set_origin_mark(mysql_conn_text(conn, "earlier"),
                                       origin) ||
           strstr(mysql_conn_text(conn, "executed"), origin) != NULL ||
           mysql_conn_exec(conn, "SET GLOBAL gtid_purged='+%s'", origin);
}

/* Fills in the nodes that replicate from this server, and returns their number. */
static size_t list_standbys(const struct mysql_session *session,
                            char names[RECORD_NODES][RECORD_NAME_BYTES])
{
    const struct nodes *nodes = &session->database->nodes;
    struct mysql_conn *conn = session->conn;
    size_t count = 0;

    for (bool more = mysql_conn_exec(conn, "%s", session->dialect->standbys);
         more; more = mysql_conn_next(conn)) {
        const char *host = mysql_conn_text(conn, "Host");

        for (size_t i = 0; i < nodes->count && count < RECORD_NODES; i++) {
            if (strcasecmp(host, nodes->list[i].name) == 0)
                snprintf(names[count++], RECORD_NAME_BYTES, "%s", host);
        }
    }
    return count;
}

/* For a primary on which an older agent has looked for no imports. The server itself refuses a
 * standby that lacks purged GTIDs, but only when that connects. So the connected ones are asked,
 * or else have to connect again. */
static bool find_earlier_import(const struct mysql_session *session,
                                bool *found)
{
    char names[RECORD_NODES][RECORD_NAME_BYTES];
    const size_t count = list_standbys(session, names);
    struct mysql_conn *conn = session->conn;
    bool ok = true, unasked = false;

    for (size_t i = 0; ok && !*found && i < count; i++) {
        struct mysql_conn *standby =
            mysql_account_open_donor(session->database, true, names[i]);
        const bool answered =
            standby != NULL &&
            mysql_conn_exec(standby,
                            "SELECT @@GLOBAL.gtid_executed AS executed");

        mysql_conn_set_deadline(conn, session->database->deadline_ms);
        unasked = unasked || !answered;
        ok = !answered ||
             find_import(conn, mysql_conn_text(standby, "executed"), found);
        mysql_conn_close(standby);
    }
    return ok && (*found || !unasked ||
                  mysql_clients_kill(conn, "command LIKE 'Binlog Dump%'"));
}

static bool add_mark(struct mysql_conn *conn, uint64_t number)
{
    char gtid[MYSQL_GTID_SET_MARK_BYTES];

    if (!mysql_dialect_state(conn))
        return false;
    mysql_gtid_set_import_mark(mysql_conn_text(conn, "id"), number, gtid);
    return mysql_conn_exec(conn, "SET GLOBAL gtid_purged='+%s'", gtid);
}

/* `known`: the GTIDs that are accounted for; NULL: no look has been taken. `newest`: the number of
 * the last mark. */
static int look(struct mysql_session *session, const char *known,
                uint64_t newest, bool writable)
{
    struct mysql_conn *conn = session->conn;
    bool open = newest % 2 == 1, found = false;

    if (!find_unlogged(conn) ||
        (known != NULL ? !find_import(conn, known, &found)
                       : writable && !find_earlier_import(session, &found)))
        return mysql_session_fail(session, FAILED);
    /*
     * Only a primary closes an odd mark. A standby has got it with a copy, and
     * cannot know which rows the load wrote afterwards.
     */
    if (found || (open && writable)) {
        if (writable && may_be_loading(conn))
            return open || add_mark(conn, newest + 1)
                       ? 0
                       : mysql_session_fail(session, FAILED);
        if (!add_mark(conn, newest + (open ? 1 : 2)))
            return mysql_session_fail(session, FAILED);
        ocf_log(session->ocf, LOG_WARNING,
                "data were imported past the binary log (gtid_purged): other "
                "nodes can get them only with a full copy");
    }
    if (!mysql_conn_exec(conn, "SELECT CONCAT(SHA2(@purged, 256), "
                               "CHAR(10), @unlogged) AS text"))
        return mysql_session_fail(session, FAILED);
    return mysql_paths_write(session->ocf, MYSQL_IN_DATA, MYSQL_PURGED,
                             mysql_conn_text(conn, "text"));
}

/*
 * Notes the server's GTIDs for the time after a restart (import.h). It needs a
 * row of `state` in which every import is marked. A failure costs at most a
 * copy.
 */
static void note_executed(const struct ocf *ocf, const struct mysql_conn *conn)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);
    char head[HEAD_BYTES], before[HEAD_BYTES];
    struct buf text = {0};

    /*
     * The file is written only if this line changes. That is rare, because the
     * digest leaves out the primary's own writes.
     */
    snprintf(head, sizeof head, "%.36s %016" PRIx64 "\n",
             mysql_conn_text(conn, "id"),
             mysql_gtid_set_foreign_digest(mysql_conn_text(conn, "all_gtids")));
    smallfile_read(&data, EXECUTED, before, sizeof before);
    if (strcmp(head, before) == 0)
        return;
    buf_printf(&text, "%s%s", head, mysql_conn_text(conn, "all_gtids"));
    smallfile_write(&data, EXECUTED, buf_text(&text));
    buf_free(&text);
}

/*
 * Appends the GTIDs from before a restart to `known`. If the server has not
 * restarted, they are not appended: they can then become unlogged only if
 * somebody resets the GTIDs and loads a dump of this very database, which is an
 * import. Needs the row of `state`.
 */
static void add_executed(const struct ocf *ocf, const struct mysql_conn *conn,
                         char *known, size_t size)
{
    const char *id = mysql_conn_text(conn, "id");
    char *text = mem_calloc(1, MYSQL_GTID_SET_BYTES);
    const size_t len = strlen(known);

    mysql_paths_read(ocf, MYSQL_IN_DATA, EXECUTED, text, MYSQL_GTID_SET_BYTES);
    if (strlen(text) >= HEAD_BYTES && strncmp(text, id, strlen(id)) != 0)
        snprintf(known + len, size - len, ",%s", text + HEAD_BYTES - 1);
    free(text);
}

int mysql_import_mark(struct mysql_session *session)
{
    struct mysql_conn *conn = session->conn;
    const size_t size = 2 * (size_t)MYSQL_GTID_SET_BYTES;
    const struct position_part *import;
    struct position position;
    bool writable, known;
    char *text;
    int rc = 0;

    if (mysql_conn_is_mariadb(conn) || !mysql_dialect_position(conn, &position))
        return 0;
    writable = mysql_conn_number(conn, "is_read_only") == 0;
    import = position_import(&position);
    text = mem_calloc(1, size);
    known = mysql_paths_read(session->ocf, MYSQL_IN_DATA, MYSQL_PURGED, text,
                             MYSQL_GTID_SET_BYTES) &&
            strlen(text) > DIGEST_BYTES;
    if (known &&
        strncmp(text, mysql_conn_text(conn, "purged"), DIGEST_BYTES) == 0 &&
        !(writable && position_is_importing(&position))) {
        free(text);
        note_executed(session->ocf, conn);
        return 0;
    }
    if (known)
        add_executed(session->ocf, conn, text, size);
    /*
     * Commits that wait for a standby may hold the binary log's lock. The
     * search would hang then, so it is left to a later call.
     */
    if (mysql_clients_count(conn, MYSQL_CLIENTS_WAITING " AND time>1") == 0)
        rc = look(session, known ? text + DIGEST_BYTES + 1 : NULL,
                  import != NULL ? import->last : 0, writable);
    free(text);
    return rc != 0 || mysql_dialect_state(conn)
               ? rc
               : mysql_session_fail(session, FAILED);
}
