#include "agents/database/mysql/relay_log.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/clients.h"
#include "agents/database/mysql/dialect.h"
#include "agents/database/mysql/position.h"
#include "lib/ocf.h"

enum { PAUSE_MS = 5, BLOCKED_MS = 1000, LISTED_EVENTS = 16384 };
enum { ER_GTID_STRICT_OUT_OF_ORDER = 1950 };

/* Whether `text` names a transaction that is applied, as in "BEGIN GTID 0-1-7". */
static bool names_applied(const char *text, const struct position *applied)
{
    char gtid[MYSQL_GTID_BYTES];
    struct position named;

    text = strstr(text, "GTID ");
    return text != NULL && sscanf(text, "GTID %63s", gtid) == 1 &&
           mysql_position_parse(gtid, "", &named) &&
           position_has(applied, &named);
}

/* An offset from `from` on, before which all transactions are applied, and where the next one is too. */
static uint64_t find_last_applied(struct mysql_conn *conn, const char *file,
                                  uint64_t from, const struct position *applied)
{
    bool more = false;

    /* The statement fails if it reaches a torn end. */
    for (int events = LISTED_EVENTS; events > 1 && !more; events /= 2)
        more = mysql_conn_exec(
            conn, "SHOW RELAYLOG EVENTS IN %s FROM %" PRIu64 " LIMIT %d", file,
            from, events);
    for (; more; more = mysql_conn_next(conn)) {
        if (strcmp(mysql_conn_text(conn, "Event_type"), "Gtid") != 0)
            continue;
        if (!names_applied(mysql_conn_text(conn, "Info"), applied))
            break;
        from = mysql_conn_number(conn, "Pos");
    }
    return from;
}

/* Continues after the error "An attempt was made to binlog GTID 0-1-7 which ...", if that transaction
 * is applied. */
static bool skip_applied(struct mysql_conn *conn)
{
    struct position applied;

    if (!mysql_dialect_state(conn) || !mysql_dialect_position(conn, &applied) ||
        !mysql_conn_exec(conn, "SHOW SLAVE STATUS") ||
        mysql_conn_number(conn, "Last_SQL_Errno") !=
            ER_GTID_STRICT_OUT_OF_ORDER ||
        !names_applied(mysql_conn_text(conn, "Last_SQL_Error"), &applied))
        return false;
    const char *file = mysql_conn_quoted(conn, "Relay_Log_File");
    const uint64_t offset = find_last_applied(
        conn, file, mysql_conn_number(conn, "Relay_Log_Pos"), &applied);

    /* The thread reports its error before it has ended. */
    return mysql_conn_exec(conn, "STOP SLAVE") &&
           mysql_conn_exec(
               conn,
               "CHANGE MASTER TO relay_log_file=%s, relay_log_pos=%" PRIu64,
               file, offset) &&
           mysql_conn_exec(conn, "SET GLOBAL sql_slave_skip_counter=1") &&
           mysql_conn_exec(conn, "START SLAVE SQL_THREAD");
}

static int apply_all(struct mysql_conn *conn, uint64_t until_ms)
{
    uint64_t check_ms = ocf_now_ms() + BLOCKED_MS;

    while (mysql_conn_exec(conn, "SHOW SLAVE STATUS")) {
        if (strncmp(mysql_conn_text(conn, "Slave_SQL_Running_State"),
                    "Slave has read all relay log", 28) == 0)
            return 0;
        if (mysql_conn_number(conn, "Last_SQL_Errno") == 0 &&
            ocf_now_ms() >= until_ms)
            return EINPROGRESS;
        if (mysql_conn_number(conn, "Last_SQL_Errno") == 0)
            poll(NULL, 0, PAUSE_MS);
        else if (!skip_applied(conn))
            return 1;
        if (ocf_now_ms() < check_ms)
            continue;
        if (mysql_clients_count(conn, MYSQL_CLIENTS_BLOCKED_REPLAY) > 0)
            return EINPROGRESS;
        check_ms = ocf_now_ms() + BLOCKED_MS;
    }
    return 1;
}

/* Meanwhile master_connect_retry, which is otherwise unused, stores the original
 * slave_parallel_threads plus one. */
int mysql_relay_log_recover(struct mysql_conn *conn, uint64_t until_ms)
{
    bool resumed = strcmp(mysql_conn_text(conn, "Using_Gtid"), "No") == 0;
    bool runs = strcmp(mysql_conn_text(conn, "Slave_SQL_Running"), "Yes") == 0;
    uint64_t position = mysql_conn_number(conn, "Relay_Log_Pos");
    uint64_t threads = mysql_conn_number(conn, "Connect_Retry") - 1;
    const char *file = mysql_conn_quoted(conn, "Relay_Log_File");
    int rc;

    if (!resumed) {
        if (!mysql_conn_exec(conn,
                             "SELECT @@slave_parallel_threads AS threads"))
            return 1;
        threads = mysql_conn_number(conn, "threads");
        if (!mysql_conn_exec(conn,
                             "CHANGE MASTER TO relay_log_file=%s, "
                             "relay_log_pos=%" PRIu64 ", master_use_gtid=no, "
                             "master_delay=0, master_connect_retry=%" PRIu64,
                             file, position, threads + 1))
            return 1;
    }
    rc =
        runs || (mysql_conn_exec(conn, "SET GLOBAL slave_parallel_threads=0") &&
                 mysql_conn_exec(conn, "START SLAVE SQL_THREAD"))
            ? apply_all(conn, until_ms)
            : 1;
    if (rc == EINPROGRESS)
        return rc;
    return !mysql_conn_exec(conn, "STOP SLAVE") ||
           !mysql_conn_exec(conn, "SET GLOBAL slave_parallel_threads=%" PRIu64,
                            threads) ||
           rc != 0;
}
