#include "agents/database/mysql/report/site_lag.h"

#include <stdlib.h>

#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/session.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/event.h"

#define REACHED "reached"

/* MySQL counts it in the size of an encrypted file, but not in offsets. */
enum { ENCRYPTION_HEADER_BYTES = 512 };

static int64_t find_commit_ms(const struct mysql_session *session)
{
    const struct smallfile_dir data = mysql_paths_data(session->ocf);
    struct argv files = {0};
    struct mysql_binlog log;
    int64_t ms = 0;

    mysql_log_files_list(session->conn, &files);
    for (size_t i = files.count;
         ms == 0 && i-- > 0 &&
         mysql_log_files_map(&data, files.words[i], MYSQL_BINLOG_HEADER_BYTES,
                             &log);) {
        ms = mysql_binlog_last_commit_ms(&log);
        mysql_log_files_unmap(&log);
    }
    argv_free(&files);
    return ms > 0 ? ms : -1;
}

/* `source` has the rows of SHOW BINARY LOGS, and `conn` that of mysql_source_query. */
static int64_t count_bytes(struct mysql_conn *source,
                           const struct mysql_conn *conn)
{
    const char *file = mysql_source_text(conn, "Relay_", "_Log_File");
    int64_t bytes =
        -strtoll(mysql_source_text(conn, "Exec_", "_Log_Pos"), NULL, 10);

    while (strcmp(mysql_conn_text(source, "Log_name"), file) != 0) {
        if (!mysql_conn_next(source))
            return -1;
    }
    do {
        bytes += (int64_t)mysql_conn_number(source, "File_size");
        if (strcmp(mysql_conn_text(source, "Encrypted"), "Yes") == 0)
            bytes -= ENCRYPTION_HEADER_BYTES;
    } while (mysql_conn_next(source));
    return bytes > 0 ? bytes : 0;
}

static int64_t find_bytes(const struct mysql_session *session)
{
    struct mysql_conn *source =
        mysql_account_open_donor(session->database, false, SITE_NODE);
    const bool listed = source != NULL && !mysql_log_files_are_held(source) &&
                        mysql_conn_exec(source, "SHOW BINARY LOGS");
    int64_t bytes = -1;

    mysql_conn_set_deadline(session->conn, session->database->deadline_ms);
    if (listed && mysql_source_query(session->conn))
        bytes = count_bytes(source, session->conn);
    mysql_conn_close(source);
    return bytes;
}

/*
 * The time since the relay last had all of the other site's writes, or since
 * its newest commit if that is later. The server's own figure leaves out a slow
 * link, and the age of the newest commit alone would also count the time for
 * which the primary was idle.
 */
static int64_t behind_ms(const struct ocf *ocf, int64_t commit_ms)
{
    char note[RUN_DIR_NOTE_BYTES];
    const int64_t reached_ms =
        strtoll(run_dir_read_note(ocf, REACHED, note), NULL, 10);
    const int64_t since_ms = reached_ms > commit_ms ? reached_ms : commit_ms;

    return since_ms > 0 ? llabs((int64_t)event_now_ms() - since_ms) : -1;
}

void mysql_site_lag_measure(void *context, const struct position *theirs,
                            struct site_lag *lag)
{
    const struct mysql_session *session = context;
    struct mysql_conn *conn = session->conn;
    struct driver_status own = {.stray = false};

    if (conn == NULL)
        return;
    if (theirs->count > 0 && mysql_source_query(conn) &&
        mysql_source_runs(conn, "IO"))
        lag->bytes = find_bytes(session);
    const int64_t commit_ms = find_commit_ms(session);

    if (!mysql_dialect_state(conn) ||
        !mysql_dialect_position(conn, &own.position))
        return;
    /*
     * If somebody has written on the relay, the time of its newest commit says
     * nothing about what has arrived from the other site.
     */
    mysql_errant_detect(session->ocf, conn, &own);
    if (!own.stray && !own.foreign &&
        mysql_errant_note_replay(session->ocf, conn) != 0)
        return;
    mysql_errant_add_filtered(session->ocf, &own);
    if (!own.stray && !own.foreign)
        lag->commit_ms = commit_ms;
    if (theirs->count == 0 || !mysql_source_query(conn))
        return;
    if (position_has(&own.position, theirs)) {
        run_dir_note(session->ocf, REACHED, "%ju", (uintmax_t)event_now_ms());
        lag->ms = lag->bytes == 0
                      ? 0
                      : 1000 * (int64_t)mysql_conn_number(
                                   conn, session->dialect->behind_s);
        return;
    }
    lag->ms = behind_ms(session->ocf, lag->commit_ms);
    /*
     * The relay lacks writes, so 0 bytes is wrong. A backlog from the previous
     * primary has offsets in other files, and cannot be measured.
     */
    if (lag->bytes == 0)
        lag->bytes = -1;
}
