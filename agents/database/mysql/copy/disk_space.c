#include "agents/database/mysql/copy/disk_space.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <syslog.h>
#include <time.h>

#include "agents/database/mysql/copy/backup.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/user.h"

enum {
    /* After these times the donor is asked again: its data may have shrunk. */
    ASK_AGAIN_S = 300,
    ASK_AGAIN_IN_PLACE_S = 20,
    FRESH_S = 30,
    ANSWER_MS = 2000,
    EMPTY_SERVER_MB = 48
};

/* Whole databases that only the administrator deletes (kept_writes.h). */
#define KEPT_FOR_GOOD MYSQL_COPY_KEPT "/hotwarm-kept-[0-9]*"

/* The script's file `needs`, and the free space now. */
struct needs {
    uint64_t copy_mb, own_mb, free_mb;
    int primary_runs;
    struct position donor;
    time_t age_s;
};

static bool read_needs(const struct smallfile_dir *dir, struct needs *needs)
{
    char text[POSITION_TEXT_BYTES + 64];
    struct as_user user;
    struct statvfs disk;
    struct stat info;
    int len = 0;
    bool found = as_user_begin(&user, dir->uid, dir->gid) == 0 &&
                 stat(dir->path, &info) == 0 && statvfs(dir->path, &disk) == 0;

    as_user_end(&user);
    if (!found || !smallfile_exists(dir, "failed") ||
        !smallfile_read_line(dir, "needs", text, sizeof text) ||
        sscanf(text, "%" SCNu64 " %" SCNu64 " %d %n", &needs->copy_mb,
               &needs->own_mb, &needs->primary_runs, &len) != 3)
        return false;
    needs->free_mb = (uint64_t)disk.f_bavail * disk.f_frsize >> 20;
    needs->age_s = labs(time(NULL) - info.st_mtime);
    if (!mysql_position_parse("", text + len, &needs->donor))
        needs->donor = (struct position){0};
    return true;
}

/*
 * Whether both positions have an author that the agent has assigned. A small
 * server_id proves nothing, because servers outside the cluster may have the
 * same one by chance.
 */
static bool shares_a_term(const struct position *own,
                          const struct position *donor)
{
    for (size_t i = 0; i < own->count; i++) {
        if (mysql_position_server_id(&own->parts[i]) >= MYSQL_GTID_ORIGIN_ID &&
            position_find(donor, own->parts[i].author) != NULL)
            return true;
    }
    return false;
}

/* Finds the binary log in which the writes begin that the donor lacks. False if there is none. */
static bool find_own_writes(struct mysql_conn *conn,
                            const struct position *donor,
                            char keep[MYSQL_PATH_BYTES])
{
    struct position own, shared, start;
    char theirs[POSITION_TEXT_BYTES], *dot;

    keep[0] = '\0';
    if (!mysql_dialect_state(conn) || !mysql_dialect_position(conn, &own) ||
        !shares_a_term(&own, donor))
        return false;
    if (position_has(donor, &own))
        return true;
    mysql_position_state(donor, theirs);
    if (!mysql_position_share(mysql_conn_text(conn, "all_gtids"), theirs,
                              &shared) ||
        !mysql_conn_exec(conn, "SHOW MASTER STATUS"))
        return false;
    snprintf(keep, MYSQL_PATH_BYTES, "%.400s", mysql_conn_text(conn, "File"));
    dot = strrchr(keep, '.');
    while (dot != NULL && mysql_log_files_start(conn, keep, &start)) {
        if (mysql_position_precedes(&start, &shared))
            return true;
        snprintf(dot, 32, ".%06llu", strtoull(dot + 1, NULL, 10) - 1);
    }
    return false;
}

/*
 * Whether that node's server runs. The agent's account is only local, so the
 * login fails, but a refusal is enough of an answer.
 */
static bool answers(const struct database *database, const char *node)
{
    const struct mysql_conn_target target = {
        .remote = true,
        .host = database_address(database, node),
        .port = database_port(
            database, node,
            (unsigned)ocf_number(database->ocf, MYSQL_REPLICATION_PORT)),
        .user = MYSQL_LOGIN_USER,
        .password = "",
        .deadline_ms = ocf_now_ms() + ANSWER_MS};
    struct mysql_conn_failure failure = {.refusal = 0};
    struct mysql_conn *conn = mysql_conn_open(&target, &failure);
    bool answered = conn != NULL || failure.refusal != 0;

    mysql_conn_close(conn);
    return answered;
}

/* Why the data must stay; NULL if they may be deleted. */
static const char *find_obstacle(const struct ocf *ocf, struct mysql_conn *conn,
                                 const struct needs *needs,
                                 char keep[MYSQL_PATH_BYTES])
{
    if (needs->free_mb + needs->own_mb < needs->copy_mb + EMPTY_SERVER_MB)
        return "it would not fit in place either";
    if (!needs->primary_runs)
        return "the old data stay while no primary runs";
    if ((mysql_backup_is_stuck(ocf, conn) ||
         mysql_backup_is_unused(ocf, conn)) &&
        mysql_paths_has(ocf, MYSQL_IN_DATA, ".hotwarm-kept"))
        return "first move .hotwarm-kept away, or delete it";
    if (mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_UNIQUE) ||
        !find_own_writes(conn, &needs->donor, keep))
        return "the old data may exist nowhere else: move them away";
    return NULL;
}

static bool has_kept_databases(const struct ocf *ocf)
{
    char pattern[MYSQL_PATH_BYTES];
    struct as_user user;
    glob_t found;
    bool any;

    mysql_paths_file(ocf, MYSQL_IN_DATA, KEPT_FOR_GOOD, pattern);
    any = mysql_user_begin(ocf, &user) == 0 &&
          glob(pattern, 0, NULL, &found) == 0;
    as_user_end(&user);
    if (any)
        globfree(&found);
    return any;
}

int mysql_disk_space_check(const struct mysql_session *session,
                           const char *source, const struct smallfile_dir *dir,
                           char keep[MYSQL_PATH_BYTES])
{
    const struct ocf *ocf = session->ocf;
    const bool in_place = ocf_number(ocf, MYSQL_COPY_IN_PLACE) != 0;
    char text[DRIVER_TROUBLE_BYTES], advice[DRIVER_TROUBLE_BYTES / 2];
    struct needs needs;

    if (!read_needs(dir, &needs) || needs.free_mb >= needs.copy_mb)
        return 0;
    /* Only the first monitor after the donor's report acts on it. */
    if (smallfile_read_line(dir, "refused", text, sizeof text)) {
        if (needs.age_s >= (in_place ? ASK_AGAIN_IN_PLACE_S : ASK_AGAIN_S))
            return 0;
    } else {
        const char *obstacle = find_obstacle(ocf, session->conn, &needs, keep);

        if (obstacle == NULL && in_place) {
            if (needs.age_s > FRESH_S &&
                needs.age_s > 2 * (time_t)ocf_meta("interval", 0) / 1000)
                return 0;
            if (answers(session->database, source))
                return MYSQL_DISK_SPACE_DELETE;
            obstacle = "the old data stay while the primary does not answer";
        }
        if (has_kept_databases(ocf))
            snprintf(advice, sizeof advice,
                     ": move the earlier databases " KEPT_FOR_GOOD
                     " from there to another disk");
        else if (obstacle == NULL)
            snprintf(advice, sizeof advice,
                     ", or type: pcs resource update %.60s copy_in_place=true",
                     ocf_instance(ocf));
        else
            snprintf(advice, sizeof advice, " (%s)", obstacle);
        snprintf(text, sizeof text,
                 "the copy needs %" PRIu64 " MB, and %.50s has %" PRIu64
                 " MB free. Free some space%s",
                 needs.copy_mb, mysql_paths_datadir(ocf), needs.free_mb,
                 advice);
        ocf_log(ocf, LOG_WARNING, "%s", text);
        smallfile_write(dir, "refused", text);
    }
    database_trouble(session->database, "%s", text);
    return EINPROGRESS;
}
