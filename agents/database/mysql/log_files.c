#include "agents/database/mysql/log_files.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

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
