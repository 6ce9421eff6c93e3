/* log_files: the files of the binary log. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_LOG_FILES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_LOG_FILES_H

#include <sys/stat.h>

#include "agents/database/mysql/server/binlog.h"
#include "agents/database/mysql/server/conn.h"
#include "agents/database/mysql/server/paths.h"

/* Adds their paths, the oldest first. False: see mysql_conn_error. On a primary, it can wait for as long as commits
 * wait for a standby, and stays in the server after its deadline. */
bool mysql_log_files_list(struct mysql_conn *conn, struct argv *paths);

/* Whether an earlier listing still waits. Another one would only use up a connection. */
bool mysql_log_files_are_held(struct mysql_conn *conn);

/* The writes before that file. MariaDB: the newest one of each domain; false if it is not known. MySQL:
 * their GTID set, which lasts until the next statement; NULL if it is not known. */
bool mysql_log_files_start(struct mysql_conn *conn, const char *path,
                           struct position *start);
const char *mysql_log_files_start_set(struct mysql_conn *conn,
                                      const char *path);

/* All zero if it cannot be read. */
struct stat mysql_log_files_stat(const struct ocf *ocf, const char *path);

/* The server's limits for their age and their total size; 0: none. */
struct mysql_log_files_limits {
    time_t lasts_s;
    uint64_t bytes;
};
struct mysql_log_files_limits mysql_log_files_read_limits(
    struct mysql_conn *conn);

/* Opens a file as the directory's user, for a scan. False, with errno: also if it has only `least` bytes. */
bool mysql_log_files_map(const struct smallfile_dir *data, const char *name,
                         size_t least, struct mysql_binlog *log);
void mysql_log_files_unmap(const struct mysql_binlog *log);

#endif
