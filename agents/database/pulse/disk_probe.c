#include "agents/database/pulse/disk_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/common/callback.h"
#include "agents/common/runfile.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/buf.h"

enum { BLOCK_BYTES = 4096, SEARCH_MS = 10000, PAUSE_MS = 300 };

static void close_file(struct probed_disk *disk)
{
    if (disk->fd >= 0)
        close(disk->fd);
    disk->fd = -1;
}

static void add_disk(struct disk_probe *probe, const char *path)
{
    struct probed_disk *disk = &probe->disks[probe->count];
    struct stat info = {.st_dev = 0};

    *disk = (struct probed_disk){.fd = -1};
    snprintf(disk->path, sizeof disk->path, "%s", path);
    probe->current = probe->count;
    if (stat(path, &info) != 0 && errno != EIO)
        return;
    for (size_t i = 0; i < probe->count; i++) {
        if (probe->disks[i].device == info.st_dev)
            return;
    }
    disk->device = info.st_dev;
    probe->count++;
}

static void store_list(const struct ocf *ocf, const struct argv *paths)
{
    struct buf text = {0};
    char path[PATH_MAX];

    for (size_t i = 0; i < paths->count; i++) {
        buf_printf(&text, "%s", paths->words[i]);
        buf_u8(&text, 0);
    }
    if (text.len > 0)
        callback_store(run_dir_path(ocf, DISK_PROBE_LIST, path), &text);
    buf_free(&text);
}

static void search(struct disk_probe *probe, const struct ocf *ocf)
{
    const struct database_kind *kind = ocf_kind(ocf);
    struct argv paths = {0};
    struct as_user user;

    while (probe->count > 0) {
        probe->current = --probe->count;
        close_file(&probe->disks[probe->current]);
    }
    probe->uid = kind->list_disks(ocf, &paths);
    store_list(ocf, &paths);
    if (as_user_begin(&user, probe->uid, AS_USER_GROUP) == 0) {
        for (size_t i = 0; i < paths.count && probe->count < DISK_PROBE_DISKS;
             i++)
            add_disk(probe, paths.words[i]);
    }
    as_user_end(&user);
    argv_free(&paths);
    probe->search_ms = ocf_now_ms() + SEARCH_MS;
}

/* 0 or errno. The content changes, so that no storage can skip the write. */
static int write_block(int fd)
{
    const uint64_t block[BLOCK_BYTES / sizeof(uint64_t)] = {ocf_now_ms()};

    return fd < 0 || pwrite(fd, block, sizeof block, 0) < 0 ||
                   fdatasync(fd) != 0
               ? errno
               : 0;
}

/* For a file system without O_TMPFILE. PostgreSQL's copies and backups skip such a name. */
static int write_named(const char *directory)
{
    char path[PATH_MAX + 32];
    int fd, rc;

    snprintf(path, sizeof path, "%s/pgsql_tmp_hotwarm.pulse", directory);
    fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    rc = write_block(fd);
    if (fd >= 0)
        close(fd);
    unlink(path);
    return rc;
}

static bool answers(struct probed_disk *disk)
{
    int rc;

    if (disk->fd < 0)
        disk->fd = open(disk->path, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
    rc = write_block(disk->fd);
    if (rc == EOPNOTSUPP)
        rc = write_named(disk->path);
    if (rc != 0)
        close_file(disk);
    return rc != EIO && rc != EROFS;
}

void disk_probe_run(struct disk_probe *probe, const struct ocf *ocf)
{
    struct as_user user;

    if (ocf_now_ms() >= probe->search_ms)
        search(probe, ocf);
    if (as_user_begin(&user, probe->uid, AS_USER_GROUP) == 0) {
        for (size_t i = 0; i < probe->count; i++) {
            probe->current = i;
            while (!answers(&probe->disks[i])) {
                probe->disks[i].failed = true;
                poll(NULL, 0, PAUSE_MS);
            }
            probe->disks[i].failed = false;
        }
    }
    as_user_end(&user);
}

/*
 * The kernel counts a write that has failed as completed, so a disk that has
 * returned an error makes no progress.
 */
bool disk_probe_progresses(struct disk_probe *probe)
{
    const struct probed_disk *disk = &probe->disks[probe->current];
    uint64_t before = probe->writes;
    char text[256];

    runfile_head(text, sizeof text, "/sys/dev/block/%u:%u/stat",
                 major(disk->device), minor(disk->device));
    return sscanf(text, "%*s %*s %*s %*s %" SCNu64, &probe->writes) == 1 &&
           probe->writes != before && !disk->failed;
}
