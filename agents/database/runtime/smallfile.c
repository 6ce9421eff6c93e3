#include "agents/database/runtime/smallfile.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/runtime/durable.h"
#include "lib/buf.h"

/* One access to a file, between `enter` and `leave`. */
struct access {
    char path[PATH_MAX];
    struct as_user user;
};

/* 0, or errno. `leave` follows in either case. */
static int enter(struct access *file, const struct smallfile_dir *dir,
                 const char *name)
{
    int rc = as_user_begin(&file->user, dir->uid, dir->gid);

    if (snprintf(file->path, sizeof file->path, "%s/%s", dir->path, name) >=
        (int)sizeof file->path)
        return ENAMETOOLONG;
    return rc;
}

/* Returns `rc`, and sets errno to it. */
static int leave(struct access *file, int rc)
{
    as_user_end(&file->user);
    errno = rc;
    return rc;
}

/* Cuts the path down to the file's directory, and returns the file's name in it. */
static const char *split(struct access *file)
{
    char *slash = strrchr(file->path, '/');

    *slash = '\0';
    return slash + 1;
}

/* Adds at most `max` bytes of the file. 0, or errno. */
static int load(const struct access *file, size_t max, struct buf *content)
{
    int fd = open(file->path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    char bytes[4096];
    ssize_t len;
    int rc;

    if (fd < 0)
        return errno;
    while ((len = read(fd, bytes, max < sizeof bytes ? max : sizeof bytes)) >
           0) {
        buf_bytes(content, bytes, (size_t)len);
        max -= (size_t)len;
    }
    rc = len < 0 ? errno : 0;
    close(fd);
    return rc;
}

bool smallfile_exists(const struct smallfile_dir *dir, const char *name)
{
    struct access file;
    int rc = enter(&file, dir, name);

    if (rc == 0 && faccessat(AT_FDCWD, file.path, F_OK, AT_EACCESS) != 0)
        rc = errno;
    return leave(&file, rc) == 0;
}

bool smallfile_read(const struct smallfile_dir *dir, const char *name,
                    char *text, size_t size)
{
    struct buf content = {0};
    struct access file;
    int rc = enter(&file, dir, name);

    if (rc == 0)
        rc = load(&file, size - 1, &content);
    memcpy(text, buf_text(&content), content.len);
    text[rc == 0 ? content.len : 0] = '\0';
    buf_free(&content);
    return leave(&file, rc) == 0;
}

bool smallfile_read_line(const struct smallfile_dir *dir, const char *name,
                         char *text, size_t size)
{
    bool found = smallfile_read(dir, name, text, size);

    text[strcspn(text, "\n")] = '\0';
    return found;
}

static unsigned flags_of(const struct smallfile_dir *dir)
{
    return dir->group_reads ? DURABLE_GROUP_READS : 0;
}

int smallfile_write(const struct smallfile_dir *dir, const char *name,
                    const char *text)
{
    struct access file;
    int rc = enter(&file, dir, name);

    if (rc == 0)
        rc = durable_write(file.path, split(&file), text, strlen(text),
                           flags_of(dir));
    return leave(&file, rc);
}

int smallfile_append(const struct smallfile_dir *dir, const char *name,
                     const char *text)
{
    struct buf content = {0};
    struct access file;
    int rc = enter(&file, dir, name);

    if (rc == 0)
        rc = load(&file, SIZE_MAX, &content);
    buf_bytes(&content, text, strlen(text));
    if (rc == 0 || rc == ENOENT)
        rc = durable_write(file.path, split(&file), content.data, content.len,
                           flags_of(dir));
    buf_free(&content);
    return leave(&file, rc);
}

int smallfile_remove(const struct smallfile_dir *dir, const char *name)
{
    struct access file;
    int rc = enter(&file, dir, name);

    if (rc == 0)
        rc = durable_remove(file.path, split(&file));
    return leave(&file, rc);
}

void smallfile_boot_id(char id[SMALLFILE_BOOT_ID_BYTES])
{
    const struct smallfile_dir random = {.path = "/proc/sys/kernel/random"};

    smallfile_read_line(&random, "boot_id", id, SMALLFILE_BOOT_ID_BYTES);
}
