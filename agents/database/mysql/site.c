#include "agents/database/mysql/site.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/mysql/account.h"
#include "agents/database/mysql/clients.h"
#include "agents/database/mysql/log_files.h"
#include "agents/database/mysql/position.h"
#include "agents/database/mysql/session.h"
#include "agents/database/support/run_dir.h"

#define SIDE "side"
#define CONNECTING "connecting"
#define ROTATED "rotated"

#define RELAY "user='" MYSQL_SITE_USER "' AND command LIKE 'Binlog Dump%'"

enum { END_MS = 1000 };

static bool is_noted(const struct ocf *ocf, const char *name)
{
    char note[RUN_DIR_NOTE_BYTES];

    return *run_dir_read_note(ocf, name, note) == '1';
}

/* --- the server_id --- */

void mysql_site_note(void *context, const struct record_site *site)
{
    const struct mysql_session *session = context;

    if (site->epoch > 0)
        run_dir_note(session->ocf, SIDE, "%d", site->side != 0);
}

unsigned mysql_site_server_id(const struct database *database)
{
    return MYSQL_GTID_STANDBY_ID +
           MYSQL_GTID_NODE(database->self_id, is_noted(database->ocf, SIDE));
}

/* A connection may keep the id that it began with. */
bool mysql_site_correct_id(const struct database *database,
                           struct mysql_conn *conn)
{
    if (!link_is_set(database->ocf) || mysql_conn_is_mariadb(conn))
        return true;
    const unsigned id = mysql_site_server_id(database);

    return mysql_conn_count(conn, "SELECT @@GLOBAL.server_id") == id ||
           (mysql_conn_exec(conn, "SET GLOBAL server_id=%u", id) &&
            mysql_clients_kill(conn, MYSQL_CLIENTS_ALL));
}

/* --- the relay --- */

void mysql_site_note_source(const struct ocf *ocf, const char *node)
{
    if (strcmp(node, SITE_NODE) == 0)
        run_dir_note(ocf, CONNECTING, "1");
}

/* After a failover there, the server reconnects by itself, perhaps before the new primary has caught
 * up. A refusal means a copy, so it counts only after the agent's own attempt. */
void mysql_site_tend_relay(const struct ocf *ocf, bool turned_away,
                           struct driver_status *status)
{
    if (strcmp(status->source, SITE_NODE) != 0)
        return;
    if (!turned_away) {
        run_dir_remove(ocf, CONNECTING);
    } else if (!is_noted(ocf, CONNECTING)) {
        status->refused = false;
        status->stopped = true;
    }
}

/* --- the primary --- */

/* 0: not known. */
static time_t closed_at(const struct ocf *ocf, const char *path)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);
    const int fd = mysql_paths_open(&data, path, O_RDONLY);
    struct stat file = {0};

    if (fd >= 0) {
        fstat(fd, &file);
        close(fd);
    }
    return file.st_mtime;
}

/* At each rotation, the server deletes the expired logs, up to one that a replica is reading. Behind
 * a link that is too slow, the relay would keep ever more of them. */
static void enforce_expiry(const struct ocf *ocf, struct mysql_conn *conn)
{
    const time_t lasts_s = (time_t)mysql_conn_count(
        conn, "SELECT ROUND(/*M!100601 @@binlog_expire_logs_seconds + 0 * */ "
              "/*M! 86400 * @@expire_logs_days */ "
              "/*!80000 @@binlog_expire_logs_seconds */ /*!80029 * "
              "@@binlog_expire_logs_auto_purge */)");
    struct argv files = {0};

    if (lasts_s > 0 && mysql_log_files_list(conn, &files) && files.count > 2 &&
        run_dir_note(ocf, ROTATED, "%s",
                     basename(files.words[files.count - 1]))) {
        const time_t oldest = closed_at(ocf, files.words[0]);

        if (oldest > 0 &&
            oldest + lasts_s < closed_at(ocf, files.words[files.count - 2]) &&
            mysql_clients_count(conn, RELAY) > 0) {
            ocf_log(ocf, LOG_WARNING,
                    "disconnecting the other site, so that the expired %s can "
                    "be deleted",
                    files.words[0]);
            mysql_clients_end(conn, RELAY, ocf_now_ms() + END_MS);
            mysql_conn_exec(
                conn, "PURGE BINARY LOGS BEFORE NOW() - INTERVAL %jd SECOND",
                (intmax_t)lasts_s);
        }
    }
    argv_free(&files);
}

void mysql_site_tend_primary(const struct database *database,
                             struct mysql_conn *conn)
{
    if (link_is_set(database->ocf) && !database->urgent &&
        ocf_meta("interval", 0) > 0)
        enforce_expiry(database->ocf, conn);
}
