#include "agents/database/mysql/server/socket.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/user.h"

void mysql_socket_find(const struct ocf *ocf, char path[MYSQL_PATH_BYTES])
{
    char configured[MYSQL_PATH_BYTES];
    size_t len = 0;

    if (ocf_given(ocf, MYSQL_SOCKET) ||
        !mysql_paths_option(ocf, "socket", configured) || configured[0] == '\0')
        snprintf(configured, sizeof configured, "%s",
                 ocf_text(ocf, MYSQL_SOCKET));
    if (configured[0] != '/') {
        mysql_paths_find_datadir(ocf, path);
        len = strlen(path);
    }
    snprintf(path + len, MYSQL_PATH_BYTES - len, "%s%.255s", len > 0 ? "/" : "",
             configured);
}

/* Also for files that do not exist yet, as in /run and /var/run. */
static bool is_same_name(const char *path, const char *other)
{
    char one[MYSQL_PATH_BYTES], two[MYSQL_PATH_BYTES];
    struct stat first, second;

    snprintf(one, sizeof one, "%s", path);
    snprintf(two, sizeof two, "%s", other);
    return strcmp(basename(one), basename(two)) == 0 &&
           stat(dirname(one), &first) == 0 &&
           stat(dirname(two), &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

/*
 * The file's type is checked first. A connection to a regular file is refused
 * too, and that file must not be replaced.
 */
static bool is_abandoned(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct stat info;
    bool abandoned;
    int fd;

    if (lstat(path, &info) != 0 || strlen(path) >= sizeof address.sun_path ||
        !(S_ISSOCK(info.st_mode) || S_ISLNK(info.st_mode)))
        return false;
    memcpy(address.sun_path, path, strlen(path));
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return false;
    abandoned =
        connect(fd, (const struct sockaddr *)&address, sizeof address) != 0 &&
        (errno == ECONNREFUSED || errno == ENOENT);
    close(fd);
    return abandoned;
}

void mysql_socket_link(const struct ocf *ocf)
{
    const char *target = ocf_text(ocf, MYSQL_SOCKET);
    char path[MYSQL_PATH_BYTES];
    struct as_user user;
    int error;

    mysql_socket_find(ocf, path);
    if (strcmp(path, target) == 0)
        return;
    error = mysql_user_begin(ocf, &user);
    if (error == 0 && !is_same_name(path, target) &&
        ((is_abandoned(path) && unlink(path) != 0) ||
         symlink(target, path) != 0))
        error = errno;
    as_user_end(&user);
    if (error != 0)
        ocf_log(ocf, LOG_WARNING,
                "cannot make the configured socket %s a link to %s: %s", path,
                target, strerror(error));
}

void mysql_socket_unlink(const struct ocf *ocf)
{
    char path[MYSQL_PATH_BYTES], target[MYSQL_PATH_BYTES] = "";
    struct as_user user;

    mysql_socket_find(ocf, path);
    if (mysql_user_begin(ocf, &user) == 0 &&
        readlink(path, target, sizeof target - 1) > 0 &&
        strcmp(target, ocf_text(ocf, MYSQL_SOCKET)) == 0)
        unlink(path);
    as_user_end(&user);
}
