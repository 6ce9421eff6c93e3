#include "agents/database/mysql/role/errant_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/runtime/budget.h"

enum { FIRST_EVENT = 4, PAGE_EVENTS = 1000 };

/* The author's number in the text of an event, or 0. `before`: the characters that may precede a GTID. */
static uint64_t number_in(const char *text, const char *before,
                          const char *author)
{
    const size_t len = strlen(author);

    for (const char *at = text; (at = strpbrk(at, before)) != NULL;) {
        at++;
        if (strncmp(at, author, len) == 0 && (at[len] == '-' || at[len] == ':'))
            return strtoull(at + len + 1, NULL, 10);
    }
    return 0;
}

/* Whether the logs before that file are known to have none of them. */
static bool begins_before(struct mysql_conn *conn, const char *path,
                          const struct mysql_errants *errants)
{
    const char *set;

    if (mysql_conn_is_mariadb(conn)) {
        bool more = mysql_conn_exec(conn, "SHOW BINLOG EVENTS IN %s LIMIT 3",
                                    mysql_conn_quote(conn, basename(path)));

        while (more &&
               strcmp(mysql_conn_text(conn, "Event_type"), "Gtid_list") != 0)
            more = mysql_conn_next(conn);
        return more && number_in(mysql_conn_text(conn, "Info"), "[,",
                                 errants->author) <= errants->after;
    }
    set = mysql_log_files_start_set(conn, path);
    return set != NULL &&
           mysql_gtid_set_highest(set, errants->author) <= errants->after;
}

/*
 * Skips other authors' events by reading the file directly, because the server
 * lists events slowly. In an encrypted file, which only the server can read, it
 * skips nothing.
 */
static uint64_t skip_others(const struct ocf *ocf, const char *path,
                            uint64_t offset,
                            const struct mysql_errants *errants)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);
    struct mysql_binlog log = {0};

    if (mysql_log_files_map(&data, path, MYSQL_BINLOG_HEADER_BYTES, &log)) {
        offset = mysql_binlog_seek(&log, (size_t)offset, errants->author,
                                   errants->after);
        mysql_log_files_unmap(&log);
    }
    return offset;
}

struct reading {
    const struct mysql_errants *errants;
    uint64_t awaited; /* the number whose statement is the next event, or 0 */
    uint64_t proven;  /* the last number that was harmless */
    uint64_t first, count;
    bool harmful;
};

/* The current row is an event. A GTID is as "BEGIN GTID 0-1-7", or "SET ... 'UUID:7'". */
static void read_event(const struct mysql_conn *conn, struct reading *reading)
{
    const char *type = mysql_conn_text(conn, "Event_type"),
               *info = mysql_conn_text(conn, "Info");

    if (reading->awaited != 0) {
        reading->harmful = strncmp(type, "Query", strlen("Query")) != 0 ||
                           !mysql_binlog_is_harmless(info);
        if (reading->harmful)
            return;
        reading->proven = reading->awaited;
        reading->awaited = 0;
        reading->count++;
    } else if (strcmp(type, "Gtid") == 0) {
        const uint64_t number = number_in(info, " '", reading->errants->author);

        if (number <= reading->errants->after)
            return;
        reading->awaited = number;
        if (reading->first == 0)
            reading->first = number;
        /*
         * A GTID with BEGIN counts as harmful, because more than one statement
         * may follow it.
         */
        reading->harmful =
            mysql_conn_is_mariadb(conn) && strstr(info, "GTID ") != info;
    }
}

static bool is_decided(const struct reading *reading)
{
    return reading->harmful || reading->proven >= reading->errants->last;
}

/* Each further page begins with the last event of the one before, unless others' writes can be skipped. */
static bool read_file(const struct mysql_session *session, const char *path,
                      struct reading *reading)
{
    struct mysql_conn *conn = session->conn;
    uint64_t offset = FIRST_EVENT;

    for (int known = 0; !is_decided(reading); known = 1) {
        const uint64_t next =
            reading->awaited == 0
                ? skip_others(session->ocf, path, offset, reading->errants)
                : offset;

        if (next != offset)
            known = 0;
        offset = next;
        if (!mysql_conn_exec(
                conn, "SHOW BINLOG EVENTS IN %s FROM %" PRIu64 " LIMIT %d,%d",
                mysql_conn_quote(conn, basename(path)), offset, known,
                PAGE_EVENTS))
            return false;
        if (mysql_conn_number(conn, "Pos") == 0)
            break;
        do {
            offset = mysql_conn_number(conn, "Pos");
            read_event(conn, reading);
        } while (!is_decided(reading) && mysql_conn_next(conn));
        if (budget_is_spent(session->database, BUDGET_STOP))
            return false;
    }
    return true;
}

static struct reading read_log(const struct mysql_session *session,
                               const struct mysql_errants *errants)
{
    struct reading reading = {.errants = errants};
    struct argv files = {0};
    bool readable = false;
    size_t i = mysql_log_files_list(session->conn, &files) ? files.count : 0;

    while (i > 0 && !readable)
        readable = begins_before(session->conn, files.words[--i], errants);
    for (; readable && i < files.count && !is_decided(&reading); i++)
        readable = read_file(session, files.words[i], &reading);
    argv_free(&files);
    return reading;
}

bool mysql_errant_log_is_harmless(const struct mysql_session *session,
                                  const struct mysql_errants *errants)
{
    struct mysql_errants all = *errants;

    /*
     * The search includes the author's earlier writes, which MariaDB's position
     * hides. One of them may have left a gap (displaced.h).
     */
    if (mysql_conn_is_mariadb(session->conn))
        all.after = 0;
    const struct reading reading = read_log(session, &all);

    if (reading.first != 0 && reading.first <= errants->after) {
        /*
         * A failure to mark the data is ignored. The errant transactions stay,
         * so the node still counts as diverged.
         */
        mysql_errant_note_gap(session->ocf, errants->author, reading.first);
        return false;
    }
    /*
     * MySQL's GTIDs may be logged in any order, or be in no log. So each one
     * must have been read, and not only the last.
     */
    if (!reading.harmful && reading.proven == errants->last &&
        (mysql_conn_is_mariadb(session->conn) ||
         reading.count == errants->last - errants->after))
        return true;
    ocf_log(session->ocf, LOG_WARNING,
            "the errant transaction %s%c%" PRIu64 " may have changed data: %s",
            errants->author, mysql_conn_is_mariadb(session->conn) ? '-' : ':',
            reading.harmful ? reading.awaited : errants->last,
            reading.harmful ? "it is not FLUSH, ANALYZE TABLE or OPTIMIZE TABLE"
                            : "the binary log cannot be read that far");
    return false;
}

bool mysql_errant_log_may_have(struct mysql_conn *conn,
                               const struct position_part *write)
{
    struct mysql_errants errants = {.after = write->last - 1};
    struct argv files = {0};

    memcpy(errants.author, write->author, sizeof errants.author);
    const bool has = mysql_log_files_list(conn, &files) && files.count > 0 &&
                     begins_before(conn, files.words[0], &errants);

    argv_free(&files);
    return has || mysql_conn_errno(conn) != 0;
}
