#include "agents/database/support/disk.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "agents/common/as_user.h"

enum { MEASURE_MS = 2000, DEPTH = 16, BLOCK_BYTES = 512 };

struct walk {
    dev_t device;
    uint64_t until_ms;
};

bool disk_lacks(const char *directory, uint64_t bytes)
{
    struct statvfs disk;

    return statvfs(directory, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize < bytes;
}

static int is_entry(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

/* NOLINTNEXTLINE(misc-no-recursion): at most DEPTH levels */
static uint64_t measure(const struct walk *walk, int parent, const char *name,
                        unsigned depth)
{
    const struct dirent *entry;
    struct stat info;
    uint64_t bytes;
    DIR *directory;
    int fd;

    if (fstatat(parent, name, &info, AT_SYMLINK_NOFOLLOW) != 0 ||
        info.st_dev != walk->device)
        return 0;
    bytes = (uint64_t)info.st_blocks * BLOCK_BYTES;
    if (!S_ISDIR(info.st_mode) || depth == DEPTH)
        return bytes;
    fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    directory = fd >= 0 ? fdopendir(fd) : NULL;
    if (directory == NULL) {
        if (fd >= 0)
            close(fd);
        return bytes;
    }
    while (ocf_now_ms() < walk->until_ms &&
           (entry = readdir(directory)) != NULL) {
        if (is_entry(entry))
            bytes += measure(walk, fd, entry->d_name, depth + 1);
    }
    closedir(directory);
    return bytes;
}

/* A name such as binlog.000012 becomes "binlog.*". */
static void name_use(const char *name, struct disk_use *use)
{
    const char *dot = strrchr(name, '.');

    if (dot != NULL && dot[1] != '\0' &&
        dot[1 + strspn(dot + 1, "0123456789")] == '\0')
        snprintf(use->what, sizeof use->what, "%.*s.* takes",
                 (int)(dot - name < 100 ? dot - name : 100), name);
    else
        snprintf(use->what, sizeof use->what, "%.100s takes", name);
}

static void find_largest(int fd, const char *prefix, const struct walk *walk,
                         struct disk_use *largest)
{
    struct disk_use sum = {0}, one = {0};
    struct dirent **entries = NULL;
    int count = scandirat(fd, ".", &entries, is_entry, alphasort);

    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;

        if (strncmp(name, prefix, strlen(prefix)) == 0) {
            name_use(name, &one);
            if (strcmp(one.what, sum.what) != 0)
                sum = one;
            sum.bytes += measure(walk, fd, name, 0);
            if (sum.bytes > largest->bytes)
                *largest = sum;
        }
        free(entries[i]);
    }
    free((void *)entries);
}

void disk_find_largest(const char *directory, uid_t uid, const char *prefix,
                       struct disk_use *use)
{
    struct as_user user;
    struct stat info;
    int fd = -1;

    if (as_user_begin(&user, uid, AS_USER_GROUP) == 0)
        fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0 && fstat(fd, &info) == 0)
        find_largest(fd, prefix,
                     &(struct walk){.device = info.st_dev,
                                    .until_ms = ocf_now_ms() + MEASURE_MS},
                     use);
    if (fd >= 0)
        close(fd);
    as_user_end(&user);
}

bool disk_is_filled_by(const char *directory, const struct disk_use *use)
{
    struct statvfs disk;

    return use->bytes > 0 && statvfs(directory, &disk) == 0 &&
           use->bytes >=
               (uint64_t)(disk.f_blocks - disk.f_bfree) * disk.f_frsize / 10;
}

void disk_describe_full(const char *directory, const struct disk_use *use,
                        char text[DISK_TEXT_BYTES])
{
    static const char *const units[] = {"kB", "MB", "GB", "TB"};
    uint64_t size = use->bytes / 1024;
    size_t unit = 0;
    size_t len = (size_t)snprintf(text, DISK_TEXT_BYTES,
                                  "the disk of %.160s is full: free some space",
                                  directory);

    for (; size >= 10000 && unit + 1 < sizeof units / sizeof units[0]; unit++)
        size /= 1024;
    if (disk_is_filled_by(directory, use))
        snprintf(text + len, DISK_TEXT_BYTES - len, "; %s %" PRIu64 " %s",
                 use->what, size, units[unit]);
}

bool disk_refuse(const struct ocf *ocf, const char *directory, uid_t uid)
{
    struct disk_use use = {0};
    char text[DISK_TEXT_BYTES];

    if (!disk_lacks(directory, DISK_ENOUGH_BYTES))
        return false;
    disk_find_largest(directory, uid, "", &use);
    disk_describe_full(directory, &use, text);
    return OCF_FAIL(ocf, true, "%s", text);
}
