#include "agents/database/mysql/replication/retention.h"

#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/session.h"
#include "agents/database/report/details.h"
#include "agents/database/runtime/budget.h"

struct search {
    struct mysql_conn *conn;
    const struct position *own, *theirs;
    bool failed;
};

/* MySQL: whether the member has these GTIDs. */
static bool has_set(const struct search *search, const char *set)
{
    for (size_t i = 0; i < search->own->count; i++) {
        const char *author = search->own->parts[i].author;

        if (mysql_gtid_set_highest(set, author) >
            position_last(search->theirs, author))
            return false;
    }
    return true;
}

static bool has_all_before(struct search *search, const char *path)
{
    struct mysql_conn *conn = search->conn;
    struct position start = {0};

    if (!mysql_conn_is_mariadb(conn)) {
        const char *set = mysql_log_files_start_set(conn, path);

        search->failed |= set == NULL;
        return set != NULL && has_set(search, set);
    }
    search->failed |= !mysql_log_files_start(conn, path, &start);
    return mysql_position_precedes(&start, search->theirs);
}

/* The member needs the last of these files, and all later ones. 0: also writes before the first. */
static size_t count_reached(struct search *search, const struct argv *files)
{
    size_t low = 0, high = files->count;

    /*
     * The first file of a clone does not list the GTIDs that came before it, so
     * gtid_purged is checked first.
     */
    if (!mysql_conn_is_mariadb(search->conn)) {
        search->failed |= !mysql_conn_exec(
            search->conn, "SELECT @@GLOBAL.gtid_purged AS purged");
        if (!has_set(search, mysql_conn_text(search->conn, "purged")))
            return 0;
    }
    while (low < high && !search->failed) {
        const size_t middle = (low + high) / 2;

        if (has_all_before(search, files->words[middle]))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void measure_files(const struct mysql_session *session,
                          const struct argv *files, size_t first,
                          struct retention_member *member)
{
    const struct mysql_log_files_limits limits =
        mysql_log_files_read_limits(session->conn);
    const time_t now = time(NULL);
    time_t closed = now;

    member->kept = 0;
    for (size_t i = first; i < files->count; i++) {
        const struct stat file =
            mysql_log_files_stat(session->ocf, files->words[i]);

        member->kept += file.st_size;
        if (i == first && i + 1 < files->count)
            closed = file.st_mtime;
    }
    if (limits.bytes > 0)
        member->room_bytes = MAX(0, (int64_t)limits.bytes - member->kept);
    if (limits.lasts_s > 0)
        member->room_ms = 1000 * (int64_t)MAX(0, closed + limits.lasts_s - now);
}

static void measure(const struct mysql_session *session,
                    const struct position *own, struct retention_member *member)
{
    struct search search = {
        .conn = session->conn, .own = own, .theirs = &member->position};
    struct argv files = {0};
    size_t reached = 0;

    search.failed = mysql_log_files_are_held(session->conn) ||
                    !mysql_log_files_list(session->conn, &files);
    if (position_has_imports(&member->position, own))
        reached = count_reached(&search, &files);
    if (!search.failed && reached == 0)
        member->kept = RETENTION_GONE;
    else if (!search.failed)
        measure_files(session, &files, reached - 1, member);
    argv_free(&files);
}

/*
 * The text names every possible cause, because the server does not record why
 * it has removed a file.
 */
static const char *name_limit(struct mysql_conn *conn)
{
    return mysql_log_files_read_limits(conn).bytes > 0
               ? "by the binary logs' size limit, expiry or PURGE"
               : "by binary log expiry or PURGE";
}

void mysql_retention_measure(void *context, struct retention *retention)
{
    const struct mysql_session *session = context;

    if (session->conn == NULL || !retention->promoted)
        return;
    mysql_conn_set_deadline(
        session->conn,
        budget_within_ms(session->database, BUDGET_WAIT, DETAILS_WAIT_MS));
    for (size_t i = 0; i < retention->count; i++) {
        if (retention->members[i].presence == RETENTION_AWAY)
            measure(session, retention->own, &retention->members[i]);
        if (retention->members[i].kept == RETENTION_GONE)
            retention->limit = name_limit(session->conn);
    }
}
