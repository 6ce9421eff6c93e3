#include "agents/database/mysql/server/site.h"

#include <syslog.h>

#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/session.h"
#include "agents/database/runtime/run_dir.h"

#define SIDE "side"
#define CONNECTING "connecting"
#define ROTATED "rotated"

#define RELAY "user='" MYSQL_SITE_USER "' AND command LIKE 'Binlog Dump%'"

enum { END_MS = 1000, LIST_MS = 1000 };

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

bool mysql_site_has_server_id(const struct database *database, uint64_t id)
{
    const bool second = is_noted(database->ocf, SIDE);

    for (size_t i = 0; i < database->nodes.count; i++) {
        if (id == MYSQL_GTID_STANDBY_ID +
                      MYSQL_GTID_NODE(database->nodes.list[i].id, second))
            return true;
    }
    return false;
}

/*
 * A connection may keep the id that it began with, and the header of the binary
 * log has the old id too. So the clients are disconnected, and a new log
 * begins.
 */
bool mysql_site_correct_id(const struct database *database,
                           struct mysql_conn *conn)
{
    if (!link_is_set(database->ocf) || mysql_conn_is_mariadb(conn))
        return true;
    const unsigned id = mysql_site_server_id(database);

    return mysql_conn_count(conn, "SELECT @@GLOBAL.server_id") == id ||
           (mysql_conn_exec(conn, "SET GLOBAL server_id=%u", id) &&
            mysql_clients_kill(conn, MYSQL_CLIENTS_ALL) &&
            mysql_conn_exec(conn, "FLUSH LOCAL BINARY LOGS"));
}

/* --- refusals --- */

void mysql_site_note_source(const struct ocf *ocf)
{
    run_dir_note(ocf, CONNECTING, "1");
}

/*
 * Whether a refusal may be temporary. After a failover at the other site, the
 * server reconnects by itself, perhaps before the new primary has caught up.
 * And any source uses the same error number when it cannot read its log for a
 * moment.
 */
static bool may_pass(const struct driver_status *status)
{
    return strcmp(status->source, SITE_NODE) == 0 ||
           (strstr(status->trouble, " GTID") == NULL &&
            strstr(status->trouble, "purged") == NULL);
}

void mysql_site_weigh_refusal(const struct ocf *ocf, bool turned_away,
                              struct driver_status *status)
{
    if (!turned_away) {
        run_dir_remove(ocf, CONNECTING);
    } else if (!is_noted(ocf, CONNECTING) && may_pass(status)) {
        status->refused = false;
        status->stopped = true;
    }
}

/* --- the primary --- */

/* How many of the oldest logs were beyond the server's limits at the last rotation. The log that was
 * closed then does not count, because even a quick relay still needed it. */
static size_t count_overdue(const struct ocf *ocf, struct mysql_conn *conn,
                            const struct argv *files)
{
    const struct stat closed =
        mysql_log_files_stat(ocf, files->words[files->count - 2]);
    const struct mysql_log_files_limits limits =
        mysql_log_files_read_limits(conn);
    uint64_t bytes = (uint64_t)closed.st_size;
    size_t count = files->count - 2;

    for (; count > 0; count--) {
        const struct stat file =
            mysql_log_files_stat(ocf, files->words[count - 1]);

        bytes += (uint64_t)file.st_size;
        if ((limits.bytes > 0 && bytes > limits.bytes) ||
            (limits.lasts_s > 0 && file.st_mtime > 0 &&
             file.st_mtime + limits.lasts_s < closed.st_mtime))
            break;
    }
    return count;
}

/*
 * The listing can hang behind commits that wait for a standby, and a time-out
 * closes its connection. So it gets one of its own: the monitor needs its
 * connection to release those commits.
 */
static bool list_logs(const struct ocf *ocf, struct argv *files)
{
    struct mysql_conn *conn = mysql_login_peek(ocf, ocf_now_ms() + LIST_MS);
    const bool listed = conn != NULL && !mysql_log_files_are_held(conn) &&
                        mysql_log_files_list(conn, files);

    mysql_conn_close(conn);
    return listed;
}

/*
 * At each rotation, the server deletes the logs beyond its limits, up to one
 * that a replica is reading. Behind a link that is too slow, the relay would
 * keep ever more of them. So the agent disconnects it, and deletes those logs.
 */
static void enforce_limits(const struct ocf *ocf, struct mysql_conn *conn)
{
    struct argv files = {0};
    size_t overdue = 0;

    if (mysql_clients_count(conn, RELAY) > 0 && list_logs(ocf, &files) &&
        files.count > 2 &&
        run_dir_note(ocf, ROTATED, "%s",
                     basename(files.words[files.count - 1])))
        overdue = count_overdue(ocf, conn, &files);
    if (overdue > 0) {
        ocf_log(ocf, LOG_WARNING,
                "disconnecting the other site, because %s is beyond the limit "
                "for the age or the size of the binary logs",
                files.words[overdue - 1]);
        mysql_clients_end(conn, RELAY, ocf_now_ms() + END_MS);
        mysql_conn_exec(conn, "PURGE BINARY LOGS TO %s",
                        mysql_conn_quote(conn, basename(files.words[overdue])));
    }
    argv_free(&files);
}

void mysql_site_tend_primary(const struct database *database,
                             struct mysql_conn *conn)
{
    if (link_is_set(database->ocf) && !database->urgent &&
        ocf_meta("interval", 0) > 0)
        enforce_limits(database->ocf, conn);
}
