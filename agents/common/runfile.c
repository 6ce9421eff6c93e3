#include "agents/common/runfile.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

int runfile_read(const char *path, struct buf *text)
{
    int rc, fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    char bytes[4096];
    ssize_t len;

    if (fd < 0)
        return errno;
    while ((len = read(fd, bytes, sizeof bytes)) > 0)
        buf_bytes(text, bytes, (size_t)len);
    rc = len < 0 ? errno : 0;
    close(fd);
    return rc;
}

int runfile_write(const char *path, const void *data, size_t len)
{
    const int flags = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW;
    int rc, fd = open(path, flags, 0600);

    if (fd < 0)
        return errno;
    errno = ENOSPC; /* of a short write */
    rc = write(fd, data, len) == (ssize_t)len ? 0 : errno;
    close(fd);
    return rc;
}

void runfile_head(char *text, size_t size, const char *format, ...)
{
    struct buf all = {0};
    char path[PATH_MAX];
    va_list list;

    va_start(list, format);
    vsnprintf(path, sizeof path, format, list);
    va_end(list);
    runfile_read(path, &all);
    snprintf(text, size, "%s", buf_text(&all));
    buf_free(&all);
}
