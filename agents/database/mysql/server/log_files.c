#include "agents/database/mysql/server/log_files.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/position.h"

bool mysql_log_files_list(struct mysql_conn *conn, struct argv *paths)
{
    char base[MYSQL_PATH_BYTES];
    const char *directory;

    if (!mysql_conn_exec(conn, "SELECT @@log_bin_basename AS base"))
        return false;
    snprintf(base, sizeof base, "%s", mysql_conn_text(conn, "base"));
    directory = dirname(base);
    if (!mysql_conn_exec(conn, "SHOW BINARY LOGS"))
        return false;
    do
        argv_add(paths, "%s/%s", directory, mysql_conn_text(conn, "Log_name"));
    while (mysql_conn_next(conn));
    return true;
}

bool mysql_log_files_are_held(struct mysql_conn *conn)
{
    return mysql_clients_count(conn, "info='SHOW BINARY LOGS' AND time>1") > 0;
}

static const char *quote_name(struct mysql_conn *conn, const char *path)
{
    const char *slash = strrchr(path, '/');

    return mysql_conn_quote(conn, slash != NULL ? slash + 1 : path);
}

bool mysql_log_files_start(struct mysql_conn *conn, const char *path,
                           struct position *start)
{
    return mysql_conn_exec(
               conn, "SELECT IFNULL(BINLOG_GTID_POS(%s, 4), '?') AS start",
               quote_name(conn, path)) &&
           mysql_position_parse(mysql_conn_text(conn, "start"), "", start);
}

const char *mysql_log_files_start_set(struct mysql_conn *conn, const char *path)
{
    return mysql_conn_exec(conn, "SHOW BINLOG EVENTS IN %s LIMIT 1,1",
                           quote_name(conn, path))
               ? mysql_conn_text(conn, "Info")
               : NULL;
}

struct stat mysql_log_files_stat(const struct ocf *ocf, const char *path)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);
    const int fd = mysql_paths_open(&data, path, O_RDONLY);
    struct stat file = {0};

    if (fd >= 0) {
        fstat(fd, &file);
        close(fd);
    }
    return file;
}

struct mysql_log_files_limits mysql_log_files_read_limits(
    struct mysql_conn *conn)
{
    struct mysql_log_files_limits limits = {0};

    limits.lasts_s = (time_t)mysql_conn_count(
        conn, "SELECT ROUND(/*M!100601 @@binlog_expire_logs_seconds + 0 * */ "
              "/*M! 86400 * @@expire_logs_days */ "
              "/*!80000 @@binlog_expire_logs_seconds */ /*!80029 * "
              "@@binlog_expire_logs_auto_purge */)");
    /* Another name of max_binlog_total_size, which MariaDB has since 11.4. */
    if (mysql_conn_exec(conn,
                        "SHOW GLOBAL VARIABLES LIKE 'binlog_space_limit'"))
        limits.bytes = mysql_conn_number(conn, "Value");
    return limits;
}

bool mysql_log_files_map(const struct smallfile_dir *data, const char *name,
                         size_t least, struct mysql_binlog *log)
{
    const int fd = mysql_paths_open(data, name, O_RDONLY);
    void *bytes = MAP_FAILED;
    struct stat info;

    if (fd < 0)
        return false;
    errno = EBADMSG;
    if (fstat(fd, &info) == 0 && S_ISREG(info.st_mode) &&
        (size_t)info.st_size > least)
        bytes = mmap(NULL, (size_t)info.st_size, PROT_READ, MAP_SHARED, fd, 0);
    close(fd);
    if (bytes == MAP_FAILED)
        return false;
    *log = (struct mysql_binlog){.bytes = bytes, .size = (size_t)info.st_size};
    return true;
}

void mysql_log_files_unmap(const struct mysql_binlog *log)
{
    if (log->bytes != NULL)
        munmap((void *)log->bytes, log->size);
}
