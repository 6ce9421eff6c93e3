#include "agents/database/mysql/replication/log_reset.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/server/user.h"
#include "lib/mem.h"

enum { PAUSE_MS = 5, REPLICAS_MS = 1000, PARSE_ERROR = 1064 };

static const char GTIDS[] = "hotwarm.gtids", KEPT[] = "hotwarm.before-reset.";

#define REPLICAS "command LIKE 'Binlog Dump%'"

/* `error` is 0, or errno. */
static bool succeeds(struct mysql_conn *conn, const char *file, int error)
{
    char text[MYSQL_ERROR_BYTES];

    if (error == 0)
        return true;
    snprintf(text, sizeof text, "%.400s: %s", file, strerror(error));
    mysql_conn_set_error(conn, text);
    return false;
}

/* 0, or errno. Somebody may have deleted a log by hand. */
static int replace_links(const struct argv *files)
{
    const char *first = files->words[0];
    char name[MYSQL_PATH_BYTES];
    const struct dirent *entry;
    int error = 0;
    DIR *dir;

    snprintf(name, sizeof name, "%.*s", (int)(basename(first) - first), first);
    dir = opendir(name);
    if (dir == NULL)
        return errno;
    while ((entry = readdir(dir)) != NULL) {
        if (strncmp(entry->d_name, KEPT, strlen(KEPT)) == 0)
            unlinkat(dirfd(dir), entry->d_name, 0);
    }
    for (size_t i = 0; error == 0 && i < files->count; i++) {
        snprintf(name, sizeof name, "%s%s", KEPT, basename(files->words[i]));
        if (linkat(AT_FDCWD, files->words[i], dirfd(dir), name, 0) != 0 &&
            errno != ENOENT)
            error = errno;
    }
    closedir(dir);
    return error;
}

static bool keep_logs(const struct ocf *ocf, struct mysql_conn *conn)
{
    struct argv files = {0};
    struct as_user user;
    int error;

    if (!mysql_log_files_list(conn, &files))
        return false;
    error = mysql_user_begin(ocf, &user);
    if (error == 0)
        error = replace_links(&files);
    as_user_end(&user);
    argv_free(&files);
    return succeeds(conn, KEPT, error);
}

/*
 * Waits briefly until the replicas have all of the old logs. One that lacks a
 * part of them cannot continue after the reset.
 */
static void await_replicas(struct mysql_conn *conn)
{
    const uint64_t until_ms = ocf_now_ms() + REPLICAS_MS;

    while (mysql_clients_count(conn, REPLICAS
                               " AND state NOT LIKE '%has sent all%'") > 0 &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
}

/* MariaDB refuses to delete a log that a replica reads, and a replica connects again at once. */
static bool exec_without_replicas(struct mysql_conn *conn,
                                  const char *statement, const char *value)
{
    const uint64_t until_ms = ocf_now_ms() + REPLICAS_MS;

    while (mysql_clients_end(conn, REPLICAS, until_ms)) {
        if (mysql_conn_exec(conn, "%s%s", statement, value))
            return true;
        if (ocf_now_ms() >= until_ms)
            break;
        poll(NULL, 0, PAUSE_MS);
    }
    return false;
}

/* The newest log's path without its number, and that number. 0: see mysql_conn_error. */
static unsigned long find_newest(struct mysql_conn *conn,
                                 char base[MYSQL_PATH_BYTES])
{
    struct argv files = {0};
    unsigned long number = 0;

    if (mysql_log_files_list(conn, &files)) {
        snprintf(base, MYSQL_PATH_BYTES, "%s", files.words[files.count - 1]);
        char *dot = strrchr(base, '.');

        if (dot != NULL) {
            *dot = '\0';
            number = strtoul(dot + 1, NULL, 10);
        }
        succeeds(conn, base, number == 0 ? EINVAL : 0);
    }
    argv_free(&files);
    return number;
}

static bool empty_log(struct mysql_conn *conn)
{
    char base[MYSQL_PATH_BYTES], next[24];
    const unsigned long newest = find_newest(conn, base);

    if (newest == 0)
        return false;
    snprintf(next, sizeof next, "%lu", newest + 1);
    if (mysql_conn_is_mariadb(conn))
        return exec_without_replicas(conn, "RESET MASTER TO ", next);
    return mysql_conn_exec(conn, "RESET BINARY LOGS AND GTIDS TO %s", next) ||
           (mysql_conn_errno(conn) == PARSE_ERROR &&
            mysql_conn_exec(conn, "RESET MASTER TO %s", next));
}

/*
 * Sets gtid_binlog_state. MariaDB resets the log again for that, and continues
 * after the highest number that it finds in the directory. So an empty file
 * supplies that number meanwhile. Its name has more zeros than a log's, so that
 * it replaces none.
 */
static bool set_state(const struct ocf *ocf, struct mysql_conn *conn,
                      const char *quoted)
{
    char base[MYSQL_PATH_BYTES], name[MYSQL_PATH_BYTES + 32];
    const unsigned long newest = find_newest(conn, base);

    if (newest == 0 || !mysql_dialect_state(conn))
        return false;
    snprintf(name, sizeof name, "%s.%012lu", basename(base), newest - 1);
    base[basename(base) - base] = '\0';
    const struct smallfile_dir logs = mysql_user_dir(ocf, base);
    const bool done =
        *mysql_conn_text(conn, "all_gtids") != '\0' ||
        (succeeds(conn, name, smallfile_write(&logs, name, "")) &&
         exec_without_replicas(conn, "SET GLOBAL gtid_binlog_state=", quoted));

    smallfile_remove(&logs, name);
    return done;
}

/* Changes no GTID if the log was not emptied, or has them already. */
static bool set_gtids(const struct ocf *ocf, struct mysql_conn *conn,
                      const char *quoted)
{
    if (mysql_conn_is_mariadb(conn))
        return set_state(ocf, conn, quoted);
    return mysql_conn_exec(conn,
                           "SET GLOBAL gtid_purged=CONCAT('+', "
                           "GTID_SUBTRACT(%s, @@GLOBAL.gtid_executed))",
                           quoted) &&
           mysql_clients_kill(conn, REPLICAS) &&
           mysql_conn_exec(conn, "FLUSH LOCAL ENGINE LOGS");
}

bool mysql_log_reset_is_pending(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, GTIDS);
}

bool mysql_log_reset_finish(const struct ocf *ocf, struct mysql_conn *conn)
{
    char *gtids;
    bool done;

    if (!mysql_log_reset_is_pending(ocf))
        return true;
    const struct smallfile_dir data = mysql_paths_data(ocf);

    gtids = mem_calloc(1, MYSQL_GTID_SET_BYTES);
    done = smallfile_read(&data, GTIDS, gtids, MYSQL_GTID_SET_BYTES)
               ? set_gtids(ocf, conn, mysql_conn_quote(conn, gtids))
               : succeeds(conn, GTIDS, EIO);
    free(gtids);
    /*
     * MYSQL_PURGED goes too. Otherwise all GTIDs, which are now in no log,
     * would count as an import (import.h).
     */
    return done &&
           succeeds(conn, MYSQL_PURGED,
                    smallfile_remove(&data, MYSQL_PURGED)) &&
           succeeds(conn, GTIDS, smallfile_remove(&data, GTIDS));
}

bool mysql_log_reset(const struct ocf *ocf, struct mysql_conn *conn,
                     const char *gtids)
{
    await_replicas(conn);
    if (!keep_logs(ocf, conn))
        return false;
    const struct smallfile_dir data = mysql_paths_data(ocf);

    return succeeds(conn, GTIDS, smallfile_write(&data, GTIDS, gtids)) &&
           empty_log(conn) && mysql_log_reset_finish(ocf, conn);
}
