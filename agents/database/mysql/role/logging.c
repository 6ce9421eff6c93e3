#include "agents/database/mysql/role/logging.h"

#include <endian.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/pulse.h"
#include "agents/database/mysql/server/user.h"

enum { EXPIRY_S = 10 * 24 * 3600, FIRST_EVENT_AT = 4 };

static const char EXPIRY_OPTIONS[] =
    "(expire_logs_days|binlog_expire_logs_seconds)";
static const char EXPIRES[] = "hotwarm.expires";
static const char GAP[] = "hotwarm.gap";
static const char LAST_POSITION[] = "logged", SINCE[] = "logged-since";

/* A list of schemas whose writes are never logged anyway. */
static const char UNWRITTEN[] = "*(information_schema|performance_schema|,)";

/*
 * Stored in place of the last position after a reset. No position includes it,
 * so the reset stays reported however far the new log grows.
 */
static const char WAS_RESET[] = "reset:1";

/* --- settings --- */

/* MySQL has a default expiry of its own. */
void mysql_logging_add_options(const struct ocf *ocf, bool mysql,
                               const char *datadir, struct argv *argv)
{
    const struct smallfile_dir data = mysql_user_dir(ocf, datadir);
    char value[MYSQL_PATH_BYTES];
    const bool configured = mysql_paths_option(ocf, "log_bin", value);

    if (!configured)
        argv_add(argv, "--log-bin=binlog");
    if (mysql || mysql_paths_option(ocf, EXPIRY_OPTIONS, value))
        return;
    if (smallfile_exists(&data, EXPIRES) ||
        (!smallfile_exists(&data, MYSQL_JOINED) &&
         !smallfile_exists(&data, MYSQL_COPY_NOTE) &&
         !smallfile_exists(&data, configured ? "mysql" : "binlog.index")))
        argv_add(argv, "--binlog-expire-logs-seconds=%d", EXPIRY_S);
}

const char *mysql_logging_default(const struct ocf *ocf, const char *name)
{
    static char number[16];
    const bool days = strcmp(name, "expire_logs_days") == 0;

    if (strcmp(name, "binlog_format") == 0)
        return "ROW";
    if ((!days && strcmp(name, "binlog_expire_logs_seconds") != 0) ||
        !mysql_paths_has(ocf, MYSQL_IN_DATA, EXPIRES))
        return NULL;
    snprintf(number, sizeof number, "%d", EXPIRY_S / (days ? 24 * 3600 : 1));
    return number;
}

static void note_defaults(const struct ocf *ocf, struct mysql_conn *conn)
{
    char value[MYSQL_PATH_BYTES];
    const bool chosen = mysql_paths_option(ocf, "binlog_format", value);

    if (!mysql_conn_exec(conn, "SELECT @@GLOBAL.binlog_format AS format, "
                               "@@binlog_expire_logs_seconds AS expiry"))
        return;
    if (!mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_JOINED) &&
        mysql_conn_number(conn, "expiry") == EXPIRY_S &&
        !mysql_paths_option(ocf, EXPIRY_OPTIONS, value))
        mysql_paths_write(ocf, MYSQL_IN_DATA, EXPIRES, "");
    mysql_paths_write(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FORMAT,
                      chosen ? mysql_conn_text(conn, "format") : "ROW");
}

/*
 * Notes what keeps writes out of the log. While commits wait for a standby,
 * that is left to a later call, because they may hold the lock that the
 * statement needs.
 */
static void note_filter(const struct ocf *ocf, struct mysql_conn *conn)
{
    if (mysql_clients_count(conn, MYSQL_CLIENTS_WAITING " AND time>0") > 0 ||
        (!mysql_conn_exec(conn, "SHOW MASTER STATUS") &&
         !mysql_conn_exec(conn, "SHOW BINARY LOG STATUS")))
        return;
    mysql_paths_write(
        ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FILTER,
        *mysql_conn_text(conn, "File") == '\0'           ? "skip_log_bin"
        : *mysql_conn_text(conn, "Binlog_Do_DB") != '\0' ? "binlog_do_db"
        : fnmatch(UNWRITTEN, mysql_conn_text(conn, "Binlog_Ignore_DB"),
                  FNM_EXTMATCH) != 0
            ? "binlog_ignore_db"
            : "");
}

void mysql_logging_note(const struct ocf *ocf, struct mysql_conn *conn)
{
    if (mysql_conn_is_mariadb(conn) &&
        !mysql_paths_has(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FORMAT))
        note_defaults(ocf, conn);
    if (!mysql_paths_has(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FILTER))
        note_filter(ocf, conn);
}

int mysql_logging_forget(const struct ocf *ocf)
{
    return mysql_paths_remove(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FORMAT) != 0 ||
           mysql_paths_remove(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FILTER) != 0 ||
           mysql_logging_end_term(ocf) != 0;
}

bool mysql_logging_set_format(const struct ocf *ocf, struct mysql_conn *conn,
                              bool primary)
{
    char format[16];

    return !mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FORMAT, format,
                             sizeof format) ||
           mysql_conn_exec(conn, "SET GLOBAL binlog_format=%s",
                           mysql_conn_quote(conn, primary ? format : "MIXED"));
}

/* --- RESET MASTER on MariaDB --- */

/* When the log with the number 1 was begun; 0 if there is none. */
static int64_t first_log_s(const struct ocf *ocf)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);
    char logs[MYSQL_PATH_BYTES], path[MYSQL_PATH_BYTES + 8];
    uint32_t begun;
    int fd;

    mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_PULSE_LOGS, logs, sizeof logs);
    snprintf(path, sizeof path, "%.*s.000001", (int)strcspn(logs, "\n"), logs);
    fd = mysql_paths_open(&data, path, O_RDONLY);
    if (fd < 0)
        return 0;
    if (pread(fd, &begun, sizeof begun, FIRST_EVENT_AT) != sizeof begun)
        begun = 0;
    close(fd);
    return le32toh(begun);
}

/*
 * Detects a reset by a new log with the number 1. The position alone may not
 * show it: by the next monitor, a busy server's new log may have passed the old
 * position.
 */
static bool has_new_first_log(const struct ocf *ocf)
{
    const int64_t begun = first_log_s(ocf);
    char text[24];
    const bool known =
        mysql_paths_read(ocf, MYSQL_IN_RUN, SINCE, text, sizeof text);

    if (known && begun <= strtoll(text, NULL, 10))
        return false;
    snprintf(text, sizeof text, "%" PRId64,
             begun > 0 ? begun : (int64_t)time(NULL));
    mysql_paths_write(ocf, MYSQL_IN_RUN, SINCE, text);
    return known;
}

/*
 * Detects a reset that happened under an earlier version of the agent. That
 * left the record as it was, so the primary lacks the record's base.
 */
static bool lacks_base(const struct database *database,
                       const struct position *position)
{
    struct record record;

    return position->count < POSITION_FULL &&
           !mysql_paths_has(database->ocf, MYSQL_IN_RUN, SINCE) &&
           mysql_group_read(database, &record) &&
           record_is_primary(&record, database->self) &&
           !position_has(position, &record.base);
}

/*
 * After a reset, the standbys stay connected but receive nothing, so they are
 * disconnected. Their copies need a position, which a probe creates if there is
 * none. gtid_slave_pos is corrected too, or a copy would resume from its old
 * value. False: the next status tries again.
 */
static bool prepare_copies(const struct mysql_session *session,
                           const struct position *position)
{
    struct mysql_conn *conn = session->conn;
    struct record record;

    if (position->count == 0) {
        if (mysql_errant_is_promoted(session->ocf, conn))
            mysql_sync_probe(session->database, conn);
        return false;
    }
    if (!mysql_group_read(session->database, &record) || !record.unlogged)
        return false;
    ocf_log(session->ocf, LOG_WARNING,
            "the binary log was reset: the standbys will be rebuilt from a "
            "full copy");
    if (mysql_conn_exec(conn, "SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos") &&
        mysql_clients_kill(conn, "command LIKE 'Binlog Dump%'"))
        return true;
    ocf_log(session->ocf, LOG_WARNING, "cannot prepare that copy yet: %s",
            mysql_conn_error(conn));
    return false;
}

static bool is_reset(const struct mysql_session *session,
                     const struct driver_status *status)
{
    const struct ocf *ocf = session->ocf;
    char before[POSITION_TEXT_BYTES], now[POSITION_TEXT_BYTES];
    struct position previous = {0};
    bool reset = false;

    if (mysql_paths_read(ocf, MYSQL_IN_RUN, LAST_POSITION, before,
                         sizeof before))
        reset = (position_parse(before, &previous) &&
                 !position_has(&status->position, &previous)) ||
                lacks_base(session->database, &status->position);
    else if (!status->writable)
        return false;
    reset = has_new_first_log(ocf) || reset;
    reset = reset &&
            !(status->writable && prepare_copies(session, &status->position));
    position_print(&status->position, now);
    if (strcmp(before, reset ? WAS_RESET : now) != 0)
        mysql_paths_write(ocf, MYSQL_IN_RUN, LAST_POSITION,
                          reset ? WAS_RESET : now);
    return reset;
}

int mysql_logging_end_term(const struct ocf *ocf)
{
    return mysql_paths_remove(ocf, MYSQL_IN_RUN, LAST_POSITION) != 0 ||
           mysql_paths_remove(ocf, MYSQL_IN_RUN, SINCE) != 0;
}

/* --- both servers --- */

/*
 * Detects a reset on MySQL, which also removes the mark of the term
 * (gtid_set.h) until the next promotion.
 */
static bool lacks_mark(const struct mysql_session *session)
{
    char mark[MYSQL_GTID_SET_MARK_BYTES];

    mysql_gtid_set_term_mark(mysql_conn_text(session->conn, "id"), 1, mark);
    mark[strcspn(mark, ":")] = '\0';
    return strstr(mysql_conn_text(session->conn, "all_gtids"), mark) == NULL;
}

#define BARRIER "mysql.hotwarm_needs_copy_%llu"

/*
 * Keeps data that lack the unlogged writes from replicating any further. The
 * record knows neither backups nor the other site's nodes, and their GTIDs look
 * complete. So the agent creates a table without logging that, and then logs a
 * write to it, which only a new copy can apply. That write is in the log even
 * while it waits for a standby. False: the next status tries again.
 */
static bool bar_older_data(const struct mysql_session *session, const char *gap)
{
    const unsigned long long id = strtoull(gap, NULL, 10);
    struct mysql_conn *conn = session->conn;
    char insert[96];

    snprintf(insert, sizeof insert, "INSERT INTO " BARRIER " VALUES (1)", id);
    return mysql_conn_exec(conn,
                           "CREATE TABLE IF NOT EXISTS " BARRIER
                           " (unused INT PRIMARY KEY) ENGINE=InnoDB",
                           id) &&
           (!mysql_sync_write(session->database, conn, "sql_log_bin=1",
                              insert) ||
            mysql_conn_count(conn, "SELECT COUNT(*) FROM " BARRIER, id) > 0) &&
           mysql_paths_remove(session->ocf, MYSQL_IN_DATA, GAP) == 0;
}

int mysql_logging_note_gap(const struct ocf *ocf)
{
    char now[24];

    snprintf(now, sizeof now, "%" PRId64, (int64_t)time(NULL));
    return !mysql_paths_has(ocf, MYSQL_IN_DATA, GAP) &&
           mysql_paths_write(ocf, MYSQL_IN_DATA, GAP, now) != 0;
}

void mysql_logging_check(struct mysql_session *session,
                         struct driver_status *status)
{
    char filter[32], gap[24];

    session->was_reset = mysql_conn_is_mariadb(session->conn)
                             ? is_reset(session, status)
                             : status->writable && lacks_mark(session);
    const bool known =
        mysql_paths_read(session->ocf, MYSQL_IN_RUN, MYSQL_LOGGING_FILTER,
                         filter, sizeof filter);

    status->unlogged = session->was_reset || *filter != '\0';
    if (!status->writable)
        return;
    if (mysql_paths_read(session->ocf, MYSQL_IN_DATA, GAP, gap, sizeof gap)) {
        status->unlogged =
            status->unlogged || !known ||
            !mysql_errant_is_promoted(session->ocf, session->conn) ||
            mysql_clients_hold_grants(session->conn, DRIVER_DOUBT_MS) ||
            !bar_older_data(session, gap);
    } else if (*filter != '\0' ||
               (session->was_reset &&
                *ocf_text(session->ocf, MYSQL_BACKUP_REPOSITORY) != '\0')) {
        /* The archive must not take the GTIDs after a reset for those that it has. */
        mysql_logging_note_gap(session->ocf);
    }
}
