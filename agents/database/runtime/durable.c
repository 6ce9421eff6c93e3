#include "agents/database/runtime/durable.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static int open_directory(const char *directory)
{
    return open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Closes `fd`; gives `rc`, or else the error of the flush. */
static int flush_and_close(int fd, int rc)
{
    if (rc == 0 && fsync(fd) != 0)
        rc = errno;
    close(fd);
    return rc;
}

/*
 * Opens the spare file, or creates a new one. The server's user can put a link
 * or another file in the spare's place, so that is checked. The directory is
 * flushed first: until the last exchange is on the disk, a power cut could make
 * the spare the current file again.
 */
static int open_new(int dir, const char *name, bool reuse)
{
    const int flags = O_WRONLY | O_CLOEXEC | O_NOFOLLOW;
    int fd = reuse ? openat(dir, name, flags | O_NONBLOCK) : -1;
    struct stat is;

    if (fd >= 0 && fstat(fd, &is) == 0 && S_ISREG(is.st_mode) &&
        is.st_nlink == 1 && is.st_uid == geteuid() && fsync(dir) == 0)
        return fd;
    if (fd >= 0)
        close(fd);
    if (unlinkat(dir, name, 0) != 0 && errno != ENOENT)
        return -1;
    return openat(dir, name, flags | O_CREAT | O_EXCL, 0600);
}

static int fill(int fd, const void *data, size_t len, unsigned flags)
{
    if ((flags & DURABLE_GROUP_READS) != 0 && fchmod(fd, 0640) != 0)
        return errno;
    errno = ENOSPC; /* of a short write */
    if (write(fd, data, len) != (ssize_t)len || ftruncate(fd, (off_t)len) != 0)
        return errno;
    return 0;
}

int durable_write(const char *directory, const char *name, const void *data,
                  size_t len, unsigned flags)
{
    bool spare = (flags & DURABLE_KEEP_SPARE) != 0;
    char new[NAME_MAX + 1];
    int dir, fd, rc;

    if (snprintf(new, sizeof new, "%s.new", name) >= (int)sizeof new)
        return ENAMETOOLONG;
    dir = open_directory(directory);
    if (dir < 0)
        return errno;
    fd = open_new(dir, new, spare);
    rc = fd >= 0 ? flush_and_close(fd, fill(fd, data, len, flags)) : errno;
    if (rc == 0 &&
        (!spare || renameat2(dir, new, dir, name, RENAME_EXCHANGE) != 0) &&
        renameat(dir, new, dir, name) != 0)
        rc = errno;
    if (rc != 0 && !spare)
        unlinkat(dir, new, 0);
    return flush_and_close(dir, rc);
}

int durable_remove(const char *directory, const char *name)
{
    int dir = open_directory(directory);

    if (dir < 0)
        return errno == ENOENT ? 0 : errno;
    return flush_and_close(
        dir, unlinkat(dir, name, 0) == 0 || errno == ENOENT ? 0 : errno);
}

int durable_flush(const char *directory)
{
    int dir = open_directory(directory);

    if (dir < 0)
        return errno;
    return flush_and_close(dir, syncfs(dir) == 0 ? 0 : errno);
}
