#include "agents/database/mysql/replication/relay_log.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/position.h"
#include "lib/ocf.h"

enum { PAUSE_MS = 5, BLOCKED_MS = 1000, LISTED_EVENTS = 256, HEAD_EVENTS = 16 };

/* Whether `text` names a transaction that is applied, as in "BEGIN GTID 0-1-7". A translated error
 * may have no space on either side of the number. */
static bool names_applied(const char *text, const struct position *applied)
{
    char gtid[MYSQL_GTID_BYTES];
    struct position named;

    text = strstr(text, "GTID");
    return text != NULL && sscanf(text, "GTID %63[-0-9]", gtid) == 1 &&
           mysql_position_parse(gtid, "", &named) &&
           position_has(applied, &named);
}

struct scan {
    char file[PATH_MAX];
    uint64_t offset;  /* of the last event that was read */
    uint64_t applied; /* of the last applied transaction before it */
    bool passed_end;  /* of any transaction */
    uint64_t end;     /* of the last one, in the primary's binary log */
};

static bool is_event(const struct mysql_conn *conn, const char *type)
{
    return strcmp(mysql_conn_text(conn, "Event_type"), type) == 0;
}

static bool may_end_transaction(const struct mysql_conn *conn)
{
    return is_event(conn, "Xid") || is_event(conn, "XA_prepare") ||
           is_event(conn, "Query") || is_event(conn, "Query_compressed");
}

enum scan_result { SCAN_MORE, SCAN_UNAPPLIED, SCAN_END, SCAN_UNREADABLE };

/*
 * Lists the next events. The statement fails if it reaches a torn event at the
 * end of the file, so it is then repeated for fewer events.
 */
static bool list_events(struct mysql_conn *conn, const struct scan *scan,
                        int events)
{
    const char *file = mysql_conn_quote(conn, scan->file);

    for (; events > 1; events /= 2) {
        if (mysql_conn_exec(
                conn, "SHOW RELAYLOG EVENTS IN %s FROM %" PRIu64 " LIMIT %d",
                file, scan->offset, events))
            return true;
    }
    return false;
}

/* Reads some events, up to the beginning of a transaction that `applied` lacks. */
static enum scan_result scan_events(struct mysql_conn *conn, struct scan *scan,
                                    const struct position *applied)
{
    const uint64_t from = scan->offset;

    if (!list_events(conn, scan, LISTED_EVENTS))
        return SCAN_UNREADABLE;
    for (; mysql_conn_number(conn, "Pos") != 0; mysql_conn_next(conn)) {
        scan->offset = mysql_conn_number(conn, "Pos");
        if (may_end_transaction(conn)) {
            scan->passed_end = true;
            scan->end = mysql_conn_number(conn, "End_log_pos");
        }
        if (!is_event(conn, "Gtid"))
            continue;
        if (!names_applied(mysql_conn_text(conn, "Info"), applied))
            return SCAN_UNAPPLIED;
        scan->applied = scan->offset;
    }
    return scan->offset > from ? SCAN_MORE : SCAN_END;
}

/* Begins at the place that these columns of the current row name. */
static void scan_begin(struct scan *scan, const struct mysql_conn *conn,
                       const char *file, const char *offset)
{
    snprintf(scan->file, sizeof scan->file, "%s", mysql_conn_text(conn, file));
    scan->offset = scan->applied = mysql_conn_number(conn, offset);
    scan->passed_end = false;
}

/* The first event of the file after `file` becomes the current row. False: there is none. */
static bool list_next_file(struct mysql_conn *conn, const char *file)
{
    const char *dot = strrchr(file, '.');
    char next[PATH_MAX + 32];

    if (dot == NULL)
        return false;
    snprintf(next, sizeof next, "%.*s.%06lu", (int)(dot - file), file,
             strtoul(dot + 1, NULL, 10) + 1);
    return mysql_conn_exec(conn, "SHOW RELAYLOG EVENTS IN %s LIMIT 1",
                           mysql_conn_quote(conn, next)) &&
           mysql_conn_number(conn, "Pos") != 0;
}

/* The newest sequence number in that domain. */
static uintmax_t last_in(const struct position *position, uintmax_t domain)
{
    char author[POSITION_AUTHOR_BYTES];
    const struct position_part *head;

    snprintf(author, sizeof author, "%ju-", domain);
    head = mysql_position_head(position, author);
    return head != NULL ? head->last : 0;
}

/* Whether `applied` has all of `list`, as "[0-1-7,1-2-9]", except in `domain`. Raises `newest` to the highest
 * sequence number of that one. */
static bool has_other_domains(const struct position *applied, const char *list,
                              uintmax_t domain, uintmax_t *newest)
{
    uintmax_t named, number;

    while ((list = strpbrk(list, "[,")) != NULL &&
           sscanf(++list, "%ju-%*u-%ju", &named, &number) == 2) {
        if (named == domain)
            *newest = number > *newest ? number : *newest;
        else if (last_in(applied, named) < number)
            return false;
    }
    return true;
}

/*
 * Whether everything before the transaction in the current row is applied, and
 * so also the partial transaction that `scan` has found. In the row's own
 * domain, its number shows that. For the other domains, the later files show
 * it: the primary lists its domains at the head of each binary log, where a new
 * relay log begins too. On a new connection, it repeats an old list. So a list
 * that ends just before that transaction includes the rest only if a binary log
 * began between the two.
 */
static bool is_rest_applied(struct mysql_conn *conn, struct scan *scan)
{
    const char *gtid = strstr(mysql_conn_text(conn, "Info"), "GTID ");
    const uint64_t offset = mysql_conn_number(conn, "End_log_pos");
    const bool rotated = offset > 0 && offset <= scan->end;
    uintmax_t domain, number, listed = 0;
    struct position applied;

    if (gtid == NULL ||
        sscanf(gtid, "GTID %ju-%*u-%ju", &domain, &number) != 2 ||
        !mysql_dialect_state(conn) || !mysql_dialect_position(conn, &applied))
        return false;
    /*
     * A gap in the numbers alone is normal. It is suspicious only if there is
     * another domain, whose transactions can overtake.
     */
    if (last_in(&applied, domain) + 1 < number &&
        last_in(&applied, domain) != mysql_position_writes(&applied))
        return false;
    while (list_next_file(conn, scan->file)) {
        scan_begin(scan, conn, "Log_name", "Pos");
        for (bool more = list_events(conn, scan, HEAD_EVENTS); more;
             more = mysql_conn_next(conn)) {
            if (is_event(conn, "Gtid_list") &&
                !has_other_domains(&applied, mysql_conn_text(conn, "Info"),
                                   domain, &listed))
                return false;
        }
    }
    return listed > 0 && listed + (rotated ? 1 : 0) >= number;
}

/*
 * Finds the first whole transaction in the relay log, or a new, empty file if
 * there is none. The oldest file may begin with the rest of a transaction,
 * which is normally applied already. But if a transaction of another domain has
 * overtaken it, the server purges its beginning although it is not applied. The
 * recovery then fails.
 */
static bool find_first_transaction(struct mysql_conn *conn, struct scan *scan)
{
    const struct position none = {.count = 0};
    struct scan rest = {.passed_end = false};
    enum scan_result result;

    if (!mysql_conn_exec(conn, "FLUSH LOCAL RELAY LOGS") ||
        !mysql_conn_exec(conn, "SHOW RELAYLOG EVENTS LIMIT 1"))
        return false;
    do {
        scan_begin(scan, conn, "Log_name", "Pos");
        while ((result = scan_events(conn, scan, &none)) == SCAN_MORE)
            continue;
        if (scan->passed_end)
            rest = *scan;
    } while (result == SCAN_END && list_next_file(conn, scan->file));
    if (result != SCAN_UNAPPLIED)
        return result == SCAN_END;
    if (!rest.passed_end || is_rest_applied(conn, &rest))
        return true;
    mysql_conn_set_error(conn, "the oldest file begins within a transaction, "
                               "which another GTID domain may have overtaken");
    return false;
}

/*
 * Needs the row of SHOW SLAVE STATUS. Transactions of different domains
 * overtake each other, so the saved position may be after one that is not
 * applied. A server that has restarted does not know which domains it has
 * received. In both cases, the recovery starts at the first transaction of the
 * relay log.
 */
static bool find_start(struct mysql_conn *conn, struct scan *scan)
{
    const char *received = mysql_conn_text(conn, "Gtid_IO_Pos");

    if (*received == '\0' || strchr(received, ',') != NULL)
        return find_first_transaction(conn, scan);
    scan_begin(scan, conn, "Relay_Log_File", "Relay_Log_Pos");
    return true;
}

/* Continues after the error "An attempt was made to binlog GTID 0-1-7 which ...", if that transaction
 * is applied. Such a one is refused before its rows, whose errors begin with a table's name. */
static bool skip_applied(struct mysql_conn *conn, uint64_t until_ms)
{
    struct position applied;
    struct scan scan = {.offset = 0};

    if (!mysql_dialect_state(conn) || !mysql_dialect_position(conn, &applied) ||
        !mysql_conn_exec(conn, "SHOW SLAVE STATUS") ||
        mysql_conn_number(conn, "Last_SQL_Errno") != MYSQL_OUT_OF_ORDER ||
        strstr(mysql_conn_text(conn, "Last_SQL_Error"), "Could not execute") !=
            NULL ||
        !names_applied(mysql_conn_text(conn, "Last_SQL_Error"), &applied))
        return false;
    scan_begin(&scan, conn, "Relay_Log_File", "Relay_Log_Pos");
    while (scan_events(conn, &scan, &applied) == SCAN_MORE &&
           ocf_now_ms() < until_ms)
        continue;
    /*
     * STOP SLAVE waits for the SQL thread, which reports its error before it
     * has ended.
     */
    return mysql_conn_exec(conn, "STOP SLAVE") &&
           mysql_conn_exec(
               conn,
               "CHANGE MASTER TO relay_log_file=%s, relay_log_pos=%" PRIu64,
               mysql_conn_quote(conn, scan.file), scan.applied) &&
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
        if (mysql_conn_number(conn, "Last_SQL_Errno") == 0)
            poll(NULL, 0, PAUSE_MS);
        else if (!skip_applied(conn, until_ms))
            return 1;
        if (ocf_now_ms() >= until_ms)
            return EINPROGRESS;
        if (ocf_now_ms() < check_ms)
            continue;
        if (mysql_clients_count(conn, MYSQL_CLIENTS_BLOCKED_REPLAY) > 0)
            return EINPROGRESS;
        check_ms = ocf_now_ms() + BLOCKED_MS;
    }
    return 1;
}

/*
 * The recovery may take several actions, and has to restore
 * slave_parallel_threads at its end. So it stores that value plus one in
 * master_connect_retry, which is unused meanwhile.
 */
int mysql_relay_log_recover(struct mysql_conn *conn, uint64_t until_ms)
{
    bool resumed = strcmp(mysql_conn_text(conn, "Using_Gtid"), "No") == 0;
    bool runs = strcmp(mysql_conn_text(conn, "Slave_SQL_Running"), "Yes") == 0;
    uint64_t threads = mysql_conn_number(conn, "Connect_Retry") - 1;
    int rc;

    if (!resumed) {
        struct scan start = {.offset = 0};

        if (!find_start(conn, &start) ||
            !mysql_conn_exec(conn,
                             "SELECT @@slave_parallel_threads AS threads"))
            return 1;
        threads = mysql_conn_number(conn, "threads");
        if (!mysql_conn_exec(conn,
                             "CHANGE MASTER TO relay_log_file=%s, "
                             "relay_log_pos=%" PRIu64 ", master_use_gtid=no, "
                             "master_delay=0, master_connect_retry=%" PRIu64,
                             mysql_conn_quote(conn, start.file), start.offset,
                             threads + 1))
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
