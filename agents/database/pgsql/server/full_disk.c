#include "agents/database/pgsql/server/full_disk.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "agents/common/as_user.h"

enum {
    NAME_BYTES = 64,
    PATH_BYTES = PGSQL_PATHS_BYTES + 320,
    SEGMENT_NAME = 24,
    SEGMENT_MAX_BYTES = 1 << 30
};

/* The beginning of a slot's state file. `invalid` is an LSN in version 15, and a smaller field later. */
struct slot_state {
    uint8_t before[96];
    uint64_t restart;
    uint32_t invalid;
};

/* Segments are numbered from the start of the WAL, on all timelines. */
struct wal {
    uint64_t segment_bytes; /* 0: it has no segment */
    uint64_t count, oldest;
    uint64_t older; /* how many precede the first one that recovery needs */
};

/* --- the WAL --- */

static DIR *open_directory(const struct pgsql_paths *paths, const char *name)
{
    char path[PATH_BYTES];

    snprintf(path, sizeof path, "%s/%s", paths->data, name);
    return opendir(path);
}

static bool is_segment(const char *name, const char *suffix)
{
    return strspn(name, "0123456789ABCDEF") == SEGMENT_NAME &&
           strcmp(name + SEGMENT_NAME, suffix) == 0;
}

static uint64_t count_segments(const struct pgsql_paths *paths,
                               const char *name, const char *suffix)
{
    DIR *directory = open_directory(paths, name);
    const struct dirent *entry;
    uint64_t count = 0;

    if (directory == NULL)
        return 0;
    while ((entry = readdir(directory)) != NULL)
        count += is_segment(entry->d_name, suffix);
    closedir(directory);
    return count;
}

static void read_wal(const struct pgsql_paths *paths, struct wal *wal)
{
    DIR *directory = open_directory(paths, "pg_wal");
    uint64_t redo = pgsql_paths_control(paths).redo;
    const struct dirent *entry;
    struct stat info;

    *wal = (struct wal){.oldest = UINT64_MAX};
    if (directory == NULL)
        return;
    while ((entry = readdir(directory)) != NULL) {
        uint64_t digits, number;

        if (!is_segment(entry->d_name, ""))
            continue;
        if (wal->segment_bytes == 0 &&
            fstatat(dirfd(directory), entry->d_name, &info, 0) == 0)
            wal->segment_bytes = (uint64_t)info.st_size;
        if (wal->segment_bytes == 0)
            continue;
        digits = strtoull(entry->d_name + 8, NULL, 16);
        number =
            (digits >> 32 << 32) / wal->segment_bytes + (digits & UINT32_MAX);
        wal->count++;
        wal->older += number < redo / wal->segment_bytes;
        if (number < wal->oldest)
            wal->oldest = number;
    }
    closedir(directory);
}

bool pgsql_full_disk_measure(const struct pgsql_paths *paths,
                             struct pgsql_full_disk_wal *result)
{
    char path[PATH_BYTES];
    struct statvfs disk = {0};
    struct wal wal = {0};
    struct as_user user;

    snprintf(path, sizeof path, "%s/pg_wal", paths->data);
    if (as_user_begin(&user, paths->dir.uid, paths->dir.gid) == 0 &&
        statvfs(path, &disk) == 0)
        read_wal(paths, &wal);
    as_user_end(&user);
    if (wal.count == 0)
        return false;
    *result = (struct pgsql_full_disk_wal){
        .oldest = wal.oldest * wal.segment_bytes,
        .bytes = (int64_t)(wal.count * wal.segment_bytes),
        .free_bytes = (int64_t)disk.f_bavail * (int64_t)disk.f_frsize,
        .disk_bytes = (int64_t)disk.f_blocks * (int64_t)disk.f_frsize};
    return true;
}

/* 0 if the slot retains nothing. The anchor is a duplicate of another slot. */
static uint64_t read_restart(const struct pgsql_paths *paths, const char *slot)
{
    char name[PATH_BYTES], bytes[sizeof(struct slot_state) + 1] = "";
    struct slot_state state;

    if (slot[0] == '.' || strstr(slot, "hotwarm_anchor_") == slot)
        return 0;
    snprintf(name, sizeof name, "pg_replslot/%s/state", slot);
    smallfile_read(&paths->dir, name, bytes, sizeof bytes);
    memcpy(&state, bytes, sizeof state);
    return state.invalid == 0 ? state.restart : 0;
}

/* Returns the LSN from which it retains WAL, or UINT64_MAX. */
static uint64_t find_oldest_slot(const struct pgsql_paths *paths,
                                 char name[NAME_BYTES])
{
    DIR *directory = open_directory(paths, "pg_replslot");
    uint64_t oldest = UINT64_MAX;
    const struct dirent *entry;

    if (directory == NULL)
        return oldest;
    while ((entry = readdir(directory)) != NULL) {
        uint64_t restart = read_restart(paths, entry->d_name);

        if (restart != 0 && restart < oldest) {
            oldest = restart;
            snprintf(name, NAME_BYTES, "%.63s", entry->d_name);
        }
    }
    closedir(directory);
    return oldest;
}

/* A checkpoint can leave one segment more than anything needs. A former primary has its
 * unarchived files in a directory of their own: see hotwarm-postgresql-archive. */
static void find_retainer(const struct pgsql_paths *paths,
                          const struct wal *wal, struct disk_use *use)
{
    char name[NAME_BYTES] = "";
    uint64_t slot = find_oldest_slot(paths, name) / wal->segment_bytes;
    uint64_t ready = count_segments(paths, "pg_wal/archive_status", ".ready");
    uint64_t saved =
        count_segments(paths, "pg_wal/pgsql_tmp_hotwarm.unarchived", "");

    if (strcmp(name, "hotwarm_keeper") == 0 &&
        pgsql_paths_has(paths, PGSQL_FILE("slots.oldest")))
        smallfile_read(&paths->dir, PGSQL_FILE("slots.oldest"), name,
                       sizeof name);
    if (wal->older > 1 && slot <= wal->oldest + 1) {
        snprintf(use->what, sizeof use->what, "slot %s retains", name);
        use->bytes = wal->count * wal->segment_bytes;
    } else if (saved > wal->older || (ready > 1 && ready + 1 >= wal->older)) {
        snprintf(use->what, sizeof use->what,
                 "archive_command has not archived");
        use->bytes = (saved > ready ? saved : ready) * wal->segment_bytes;
    } else if (wal->older > 1 && 2 * wal->older >= wal->count) {
        snprintf(use->what, sizeof use->what,
                 "wal_keep_size or a pending checkpoint retains");
        use->bytes = wal->older * wal->segment_bytes;
    }
}

/* --- the two disks --- */

static bool is_same_disk(const char *a, const char *b)
{
    struct stat first, second;

    return stat(a, &first) == 0 && stat(b, &second) == 0 &&
           first.st_dev == second.st_dev;
}

/* As the server's user. */
static bool describe(const struct pgsql_paths *paths,
                     char text[DISK_TEXT_BYTES])
{
    char wal_path[PATH_BYTES];
    const char *full = paths->data;
    struct disk_use use = {0};
    struct wal wal = {0};

    snprintf(wal_path, sizeof wal_path, "%s/pg_wal", paths->data);
    if (disk_lacks(wal_path, SEGMENT_MAX_BYTES))
        read_wal(paths, &wal);
    if (disk_lacks(wal_path, DISK_ENOUGH_BYTES) ||
        disk_lacks(wal_path, wal.segment_bytes)) {
        if (wal.segment_bytes > 0)
            find_retainer(paths, &wal, &use);
        if (!is_same_disk(paths->data, wal_path))
            full = wal_path;
    } else if (!disk_lacks(paths->data, DISK_ENOUGH_BYTES)) {
        return false;
    }
    if (full == paths->data) {
        disk_find_largest(full, paths->dir.uid, "pgsql_tmp_hotwarm", &use);
    } else if (use.bytes == 0) {
        snprintf(use.what, sizeof use.what, "max_wal_size allows WAL of");
        use.bytes = wal.count * wal.segment_bytes;
    }
    if (!disk_is_filled_by(full, &use))
        disk_find_largest(full, paths->dir.uid, "", &use);
    disk_describe_full(full, &use, text);
    return true;
}

bool pgsql_full_disk_describe(const struct pgsql_paths *paths,
                              char text[DISK_TEXT_BYTES])
{
    struct as_user user;
    bool full;

    text[0] = '\0';
    full = as_user_begin(&user, paths->dir.uid, paths->dir.gid) == 0 &&
           describe(paths, text);
    as_user_end(&user);
    return full;
}

bool pgsql_full_disk_explain(const struct pgsql_paths *paths)
{
    char text[DISK_TEXT_BYTES];

    return pgsql_full_disk_describe(paths, text) &&
           OCF_FAIL(paths->ocf, true, "%s", text);
}

bool pgsql_full_disk_refuse(const struct pgsql_paths *paths)
{
    char wal[PATH_BYTES];

    snprintf(wal, sizeof wal, "%s/pg_wal", paths->data);
    return (disk_lacks(paths->data, DISK_ENOUGH_BYTES) ||
            disk_lacks(wal, DISK_ENOUGH_BYTES)) &&
           pgsql_full_disk_explain(paths);
}
