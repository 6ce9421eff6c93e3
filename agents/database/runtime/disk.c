#include "agents/database/runtime/disk.h"

#include <fts.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "agents/common/as_user.h"

enum { MEASURE_MS = 2000, DEPTH = 16, BLOCK_BYTES = 512 };

bool disk_lacks(const char *directory, uint64_t bytes)
{
    struct statvfs disk;

    return statvfs(directory, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize < bytes;
}

/* Only the top level needs an order, in which numbered files are adjacent. */
static int by_name(const FTSENT **a, const FTSENT **b)
{
    return (*a)->fts_level == 1 ? strcmp((*a)->fts_name, (*b)->fts_name) : 0;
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

static void find_largest(FTS *walk, dev_t device, const char *prefix,
                         struct disk_use *largest)
{
    const uint64_t until_ms = ocf_now_ms() + MEASURE_MS;
    struct disk_use sum = {0}, one = {0};
    struct stat info;

    for (FTSENT *entry; (entry = fts_read(walk)) != NULL;) {
        bool top = entry->fts_level == 1, late = ocf_now_ms() >= until_ms,
             counts;

        /* A directory is returned again after its contents, or if it cannot be read. */
        if (entry->fts_level == 0 || entry->fts_info == FTS_DP ||
            entry->fts_info == FTS_DNR)
            continue;
        counts = (top ? strncmp(entry->fts_name, prefix, strlen(prefix)) == 0
                      : !late) &&
                 lstat(entry->fts_path, &info) == 0 && info.st_dev == device;
        if (!counts || late || entry->fts_level > DEPTH)
            fts_set(walk, entry, FTS_SKIP);
        if (!counts)
            continue;
        if (top)
            name_use(entry->fts_name, &one);
        if (strcmp(one.what, sum.what) != 0)
            sum = one;
        sum.bytes += (uint64_t)info.st_blocks * BLOCK_BYTES;
        if (sum.bytes > largest->bytes)
            *largest = sum;
    }
}

void disk_find_largest(const char *directory, uid_t uid, const char *prefix,
                       struct disk_use *use)
{
    /* FTS_NOSTAT, so that the time limit also holds within a large directory. */
    const int options = FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR | FTS_NOSTAT;
    const char *const paths[] = {directory, NULL};
    struct as_user user;
    struct stat info;
    FTS *walk = NULL;

    if (as_user_begin(&user, uid, AS_USER_GROUP) == 0 &&
        stat(directory, &info) == 0)
        walk = fts_open((char *const *)paths, options, by_name);
    if (walk != NULL) {
        find_largest(walk, info.st_dev, prefix, use);
        fts_close(walk);
    }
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
