#include "agents/database/mysql/report/encryption.h"

#include <string.h>

#include "agents/database/runtime/budget.h"

enum {
    UNKNOWN_TABLE = 1109,
    UNKNOWN_VARIABLE = 1193,
    CORRUPT_TABLE = 1877,
    NOT_IN_ENGINE = 1932
};

static const enum precondition ROW = PRECONDITION_MYSQL_ENCRYPTION;

/* InnoDB writes the special characters of a name with "@", so "/" and "#" are its own. It appends "@@@"
 * to the name of a device, such as "con". */
#define QUOTED(part)                                                           \
    "'`', REPLACE(CONVERT(CONVERT(BINARY " part                                \
    " USING filename) USING utf8mb4), '`', '``'), '`'"
#define SCHEMA QUOTED("SUBSTRING_INDEX(path, '/', 1)")
#define TABLE QUOTED("SUBSTRING_INDEX(path, '/', -1)")

/* Three for each key, because one may be locked, or have lost its definition. */
static const char SAMPLES[] =
    "SELECT id, CONCAT(" SCHEMA ", '.', " TABLE
    ") AS quoted FROM (SELECT current_key_id AS id, "
    "REPLACE(SUBSTRING_INDEX(name, '#', 1), '@@@', '') AS path, ROW_NUMBER() "
    "OVER (PARTITION BY current_key_id ORDER BY MIN(space)) AS place "
    "FROM information_schema.innodb_tablespaces_encryption WHERE "
    "min_key_version>0 AND name LIKE '%/%' "
    "AND BINARY name NOT RLIKE '/(FTS_|#)' GROUP BY id, path) samples WHERE "
    "place<=3 ORDER BY place, id LIMIT 100";

/* Appends the key's number and the table's name for each, both with their NUL. */
static bool list_samples(struct mysql_conn *conn, struct buf *samples)
{
    if (!mysql_conn_exec(conn, "DO @@file_key_management_filename"))
        return mysql_conn_errno(conn) == UNKNOWN_VARIABLE;
    if (!mysql_conn_exec(conn, "%s", SAMPLES))
        return mysql_conn_errno(conn) == UNKNOWN_TABLE; /* it is a plugin too */
    for (bool more = *mysql_conn_text(conn, "id") != '\0'; more;
         more = mysql_conn_next(conn))
        buf_printf(samples, "%s%c%s%c", mysql_conn_text(conn, "id"), 0,
                   mysql_conn_text(conn, "quoted"), 0);
    return true;
}

/* False: the server has not answered. */
static bool open_samples(struct mysql_conn *conn, const struct buf *samples,
                         struct inspection *inspection)
{
    bool failed = false, locked = false;

    for (size_t at = 0; at < samples->len;) {
        const char *key = (const char *)samples->data + at,
                   *table = key + strlen(key) + 1;

        at += strlen(key) + strlen(table) + 2;
        if (mysql_conn_exec(conn,
                            "SET STATEMENT lock_wait_timeout=0 FOR SELECT 1 "
                            "FROM %s LIMIT 0",
                            table))
            continue;
        if (!mysql_conn_is_refusal(conn))
            return false;
        const unsigned error = mysql_conn_errno(conn);

        locked = locked || error == MYSQL_LOCK_TIMEOUT;
        if (error != CORRUPT_TABLE && error != NOT_IN_ENGINE)
            continue;
        inspection_fail(inspection, ROW,
                        "the encrypted table %s does not open, so key %s is "
                        "probably missing or wrong",
                        table, key);
        failed = true;
    }
    if (locked && !failed)
        inspection_keep(inspection, ROW);
    else
        inspection_checked(inspection, ROW);
    return true;
}

void mysql_encryption_inspect(const struct mysql_session *session,
                              struct inspection *inspection)
{
    struct mysql_conn *conn = session->conn;
    struct buf samples = {0};

    if (!mysql_conn_is_mariadb(conn) || !inspection_is_due(inspection, ROW))
        return;
    mysql_conn_set_deadline(
        conn,
        budget_within_ms(session->database, BUDGET_WAIT, INSPECTION_WAIT_MS));
    if (!list_samples(conn, &samples) ||
        !open_samples(conn, &samples, inspection))
        inspection_postpone(inspection, ROW, ocf_now_ms());
    buf_free(&samples);
}
