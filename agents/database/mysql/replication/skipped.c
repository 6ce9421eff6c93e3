#include "agents/database/mysql/replication/skipped.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"

static const char SKIPPED[] = "hotwarm.skipped";
static const char BOOKMARK[] = "bookmark";

enum { PAGE_EVENTS = 1000, SCAN_MS = INSPECTION_WAIT_MS / 2 };

struct bookmark {
    /* How often replication had been started: here, and at the bookmark before. */
    uint64_t starts, earlier_starts;
    uint64_t offset;
    char file[MYSQL_PATH_BYTES];
    char newest[MYSQL_GTID_BYTES]; /* at the offset, or a little after it */
};

static bool read_bookmark(const struct ocf *ocf, struct bookmark *mark)
{
    char text[2 * sizeof *mark];

    return mysql_paths_read(ocf, MYSQL_IN_RUN, BOOKMARK, text, sizeof text) &&
           sscanf(text, "%" SCNu64 " %" SCNu64 " %" SCNu64 " %511s %511[^\n]",
                  &mark->starts, &mark->earlier_starts, &mark->offset,
                  mark->newest, mark->file) == 5;
}

static void write_bookmark(const struct ocf *ocf, const struct bookmark *mark)
{
    char text[2 * sizeof *mark];

    snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64 " %" PRIu64 " %s %s",
             mark->starts, mark->earlier_starts, mark->offset, mark->newest,
             mark->file);
    mysql_paths_write(ocf, MYSQL_IN_RUN, BOOKMARK, text);
}

/*
 * For MySQL, a checksum is enough, because it only matters whether the GTIDs
 * change.
 */
static bool query_newest(struct mysql_conn *conn)
{
    return mysql_conn_exec(conn, "SELECT %s AS newest",
                           mysql_conn_is_mariadb(conn)
                               ? "@@gtid_binlog_pos"
                               : "CRC32(@@GLOBAL.gtid_executed)");
}

/*
 * Finds the end of MySQL's binary log, for which it has no status variables.
 * The statement waits while a commit hangs. So it is not sent while an earlier
 * one still runs, or they would pile up.
 */
static bool query_end(struct mysql_conn *conn, struct bookmark *mark)
{
    if (mysql_clients_count(
            conn, "info IN ('SHOW BINARY LOG STATUS', 'SHOW MASTER STATUS')") >
            0 ||
        (!mysql_conn_exec(conn, "SHOW BINARY LOG STATUS") &&
         !mysql_conn_exec(conn, "SHOW MASTER STATUS")))
        return false;
    snprintf(mark->file, sizeof mark->file, "%s",
             mysql_conn_text(conn, "File"));
    mark->offset = mysql_conn_number(conn, "Position");
    return true;
}

/* The GTIDs are read after the offset, or the writes in between would look like a gap. */
static bool query_bookmark(struct mysql_conn *conn, struct bookmark *mark)
{
    if (!mysql_conn_exec(conn,
                         "SHOW GLOBAL STATUS WHERE Variable_name IN "
                         "('Binlog_snapshot_file', 'Binlog_snapshot_position', "
                         "'Com_start_slave', 'Com_start_all_slaves', "
                         "'Com_replica_start')"))
        return false;
    *mark = (struct bookmark){.starts = 0};
    do {
        const char *name = mysql_conn_text(conn, "Variable_name");

        if (strstr(name, "_file") != NULL)
            snprintf(mark->file, sizeof mark->file, "%s",
                     mysql_conn_text(conn, "Value"));
        else if (strstr(name, "_position") != NULL)
            mark->offset = mysql_conn_number(conn, "Value");
        else
            mark->starts += mysql_conn_number(conn, "Value");
    } while (mysql_conn_next(conn));
    if ((!mysql_conn_is_mariadb(conn) && !query_end(conn, mark)) ||
        !query_newest(conn))
        return false;
    snprintf(mark->newest, sizeof mark->newest, "%s",
             mysql_conn_text(conn, "newest"));
    return true;
}

/*
 * Advances `seen` by a GTID event, and tells whether numbers are missing before
 * it. That counts only for a primary's write, because servers outside the
 * cluster may number theirs as they like.
 */
static bool follows_gap(const char *info, struct position *seen,
                        char gap[PRECONDITION_TEXT_BYTES])
{
    const char *word = strstr(info, "GTID ");
    const struct position_part *head;
    struct position next;
    char gtid[64];

    if (word == NULL || sscanf(word, "GTID %63s", gtid) != 1 ||
        !mysql_position_parse(gtid, "", &next))
        return false;
    head = mysql_position_head(seen, next.parts[0].author);
    if (head == NULL || next.parts[0].last <= head->last)
        return false;
    const uint64_t missing = next.parts[0].last - head->last - 1;

    seen->parts[head - seen->parts].last = next.parts[0].last;
    if (missing == 0 ||
        !mysql_position_is_term_id(mysql_position_server_id(&next.parts[0])))
        return false;
    snprintf(gap, PRECONDITION_TEXT_BYTES, "%" PRIu64 " %s before GTID %s",
             missing, missing == 1 ? "transaction" : "transactions", gtid);
    return true;
}

/* MySQL: whether a session of this server has used another one's GTID, in the current row's event.
 * A replicated transaction keeps the server_id of its origin. */
static bool is_injected(const struct mysql_conn *conn, uint64_t own_id,
                        const char *own_uuid, char gap[PRECONDITION_TEXT_BYTES])
{
    char gtid[128];

    if (mysql_conn_number(conn, "Server_id") != own_id ||
        sscanf(mysql_conn_text(conn, "Info"), "%*[^']'%127[^']", gtid) != 1 ||
        strncmp(gtid, own_uuid, strlen(own_uuid)) == 0)
        return false;
    snprintf(gap, PRECONDITION_TEXT_BYTES,
             "GTID %s, which a session here had used as gtid_next", gtid);
    return true;
}

/* Reads from the bookmark to the end of the log. The server does that, as it may be encrypted. */
static bool find_gap(struct mysql_conn *conn, struct bookmark at,
                     char gap[PRECONDITION_TEXT_BYTES])
{
    const uint64_t until_ms = ocf_now_ms() + SCAN_MS;
    const bool mariadb = mysql_conn_is_mariadb(conn);
    struct position seen = {0};
    char uuid[40];
    bool more =
        mariadb ? mysql_position_parse(at.newest, "", &seen)
                : mysql_conn_exec(
                      conn, "SELECT @@server_id AS id, @@server_uuid AS uuid");
    const uint64_t id = mysql_conn_number(conn, "id");

    snprintf(uuid, sizeof uuid, "%s", mysql_conn_text(conn, "uuid"));
    while (more && ocf_now_ms() < until_ms &&
           mysql_conn_exec(
               conn, "SHOW BINLOG EVENTS IN %s FROM %" PRIu64 " LIMIT %d",
               mysql_conn_quote(conn, at.file), at.offset, PAGE_EVENTS)) {
        unsigned events = 0;

        do {
            const char *type = mysql_conn_text(conn, "Event_type"),
                       *info = mysql_conn_text(conn, "Info");

            if (mariadb
                    ? strcmp(type, "Gtid") == 0 && follows_gap(info, &seen, gap)
                    : strncmp(type, "Gtid", strlen("Gtid")) == 0 &&
                          is_injected(conn, id, uuid, gap))
                return true;
            at.offset = mysql_conn_number(conn, "Pos");
            more = ++events == PAGE_EVENTS;
            if (strcmp(type, "Rotate") == 0)
                more = sscanf(info, "%511[^;];pos=%" SCNu64, at.file,
                              &at.offset) == 2;
        } while (mysql_conn_next(conn));
    }
    return false;
}

/* The primary's format is taken to be the one that is configured here. */
static bool receives_rows(const struct ocf *ocf)
{
    char format[16];

    mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FORMAT, format,
                     sizeof format);
    return strcmp(format, "ROW") == 0;
}

static void watch(const struct ocf *ocf, struct mysql_conn *conn,
                  char gap[PRECONDITION_TEXT_BYTES])
{
    struct bookmark last, now;
    const bool known = read_bookmark(ocf, &last);
    bool halted = false;

    if (!query_newest(conn) ||
        strcmp(mysql_conn_text(conn, "newest"), known ? last.newest : "") ==
            0 ||
        !query_bookmark(conn, &now))
        return;
    /*
     * MySQL logs a skipped GTID before replication is started again, so the log
     * is read while the SQL thread is stopped too.
     */
    if (!mysql_conn_is_mariadb(conn)) {
        if (!mysql_source_query(conn) || *mysql_source_host(conn) == '\0')
            return;
        halted = !mysql_source_runs(conn, "SQL");
    }
    /* If the gap cannot be recorded, the next monitor finds it again. */
    if (known && (halted || now.starts > last.earlier_starts) &&
        find_gap(conn, last, gap) &&
        mysql_paths_write(ocf, MYSQL_IN_DATA, SKIPPED, gap) != 0)
        return;
    now.earlier_starts = known ? last.starts : now.starts;
    write_bookmark(ocf, &now);
}

void mysql_skipped_inspect(const struct mysql_session *session,
                           struct inspection *inspection)
{
    const struct ocf *ocf = session->ocf;
    char gap[PRECONDITION_TEXT_BYTES];

    if (!mysql_paths_read(ocf, MYSQL_IN_DATA, SKIPPED, gap, sizeof gap) &&
        !session->writable &&
        (!mysql_conn_is_mariadb(session->conn) || receives_rows(ocf)))
        watch(ocf, session->conn, gap);
    if (*gap != '\0')
        inspection_fail(inspection, PRECONDITION_MYSQL_SKIPPED,
                        "replication has skipped %s", gap);
}

int mysql_skipped_rebase(const struct ocf *ocf)
{
    return mysql_paths_remove(ocf, MYSQL_IN_RUN, BOOKMARK);
}
