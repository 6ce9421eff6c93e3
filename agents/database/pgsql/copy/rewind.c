#include "agents/database/pgsql/copy/rewind.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/argv.h"
#include "agents/common/as_user.h"
#include "agents/database/pgsql/server/script.h"

#define JOB "pgsql_tmp_hotwarm"

enum {
    NAME_BYTES = 128,
    PATH_BYTES = NAME_BYTES + 64,
    BLOCK_BYTES = 65536,
    BATCH_BYTES =
        256
        << 20 /* at most about this much is repeated after an interruption */
};

struct patcher {
    int data; /* the directory */
    FILE *list;
    char name[NAME_BYTES]; /* the line that was read last; "" at the end */
    off_t offset, length;
    char failed[NAME_BYTES]; /* the file to name in an error */

    /* Files of one file system that are patched, but not yet flushed and linked. */
    struct argv batch;
    off_t batch_bytes;
    dev_t device;
    int member; /* one of them, or -1 */
};

/* Functions that return int return 0 or errno. */

static int read_line(struct patcher *patcher)
{
    char line[PATH_BYTES], *rest;
    size_t len;

    patcher->name[0] = '\0';
    if (fgets(line, sizeof line, patcher->list) == NULL)
        return ferror(patcher->list) ? EIO : 0;
    len = strcspn(line, " ");
    if (len == 0 || len >= NAME_BYTES)
        return EINVAL;
    snprintf(patcher->name, NAME_BYTES, "%.*s", (int)len, line);
    patcher->offset = strtoll(line + len, &rest, 10);
    patcher->length = strtoll(rest, &rest, 10);
    return *rest == '\n' ? 0 : EINVAL;
}

static int copy_part(int from, int to, off_t offset, off_t length)
{
    static char block[BLOCK_BYTES];

    while (length > 0) {
        ssize_t count =
            pread(from, block,
                  length < BLOCK_BYTES ? (size_t)length : BLOCK_BYTES, offset);

        if (count > 0)
            count = pwrite(to, block, (size_t)count, offset);
        if (count <= 0)
            return count < 0 ? errno : EIO;
        offset += count;
        length -= count;
    }
    return 0;
}

/*
 * Replaces the sparse files with links to the patched ones. It flushes those
 * first, because after a power cut the sparse files would be the only source of
 * the patches.
 */
static int link_batch(struct patcher *patcher)
{
    char path[PATH_BYTES], spare[PATH_BYTES], *name;
    int rc = 0;

    if (patcher->member < 0)
        return 0;
    if (syncfs(patcher->member) != 0)
        rc = errno;
    for (size_t i = 0; rc == 0 && i < patcher->batch.count; i++) {
        name = patcher->batch.words[i];
        snprintf(path, sizeof path, JOB "/new/%s", name);
        snprintf(spare, sizeof spare, JOB "/new/%s.link", name);
        if ((linkat(patcher->data, name, patcher->data, spare, 0) != 0 &&
             errno != EEXIST) ||
            renameat(patcher->data, spare, patcher->data, path) != 0) {
            rc = errno;
            snprintf(patcher->failed, NAME_BYTES, "%s", name);
        }
    }
    close(patcher->member);
    patcher->member = -1;
    argv_free(&patcher->batch);
    patcher->batch_bytes = 0;
    return rc;
}

/* Opens the old file, and adds it to the batch. *to stays -1 if `from` is that file already. */
static int open_old(struct patcher *patcher, int from, int *to)
{
    struct stat sparse, old;
    int rc = 0;

    if (fstat(from, &sparse) != 0 ||
        fstatat(patcher->data, patcher->name, &old, 0) != 0)
        return errno;
    if (sparse.st_ino == old.st_ino && sparse.st_dev == old.st_dev)
        return 0;
    if (old.st_dev != patcher->device || patcher->batch_bytes >= BATCH_BYTES)
        rc = link_batch(patcher);
    if (rc != 0)
        return rc;
    *to = openat(patcher->data, patcher->name, O_WRONLY | O_CLOEXEC);
    if (*to < 0 ||
        (old.st_size != sparse.st_size && ftruncate(*to, sparse.st_size) != 0))
        return errno;
    patcher->device = old.st_dev;
    argv_add(&patcher->batch, "%s", patcher->name);
    if (patcher->member < 0)
        patcher->member = dup(*to);
    return patcher->member < 0 ? errno : 0;
}

/* Applies all lines of the next file. pg_rewind has removed those that the source lacks. */
static int patch_file(struct patcher *patcher)
{
    char name[NAME_BYTES], path[PATH_BYTES];
    int from, to = -1, rc;

    memcpy(name, patcher->name, NAME_BYTES);
    memcpy(patcher->failed, name, NAME_BYTES);
    snprintf(path, sizeof path, JOB "/new/%s", name);
    from = openat(patcher->data, path, O_RDONLY | O_CLOEXEC);
    if (from < 0)
        rc = errno == ENOENT ? 0 : errno;
    else
        rc = open_old(patcher, from, &to);
    while (rc == 0 && strcmp(patcher->name, name) == 0) {
        if (to >= 0) {
            rc = copy_part(from, to, patcher->offset, patcher->length);
            patcher->batch_bytes += patcher->length;
        }
        if (rc == 0)
            rc = read_line(patcher);
    }
    if (from >= 0)
        close(from);
    if (to >= 0)
        close(to);
    return rc;
}

static int patch_all(struct patcher *patcher, const char *data)
{
    char path[PGSQL_PATHS_BYTES + 32];
    int rc;

    snprintf(path, sizeof path, "%s/" JOB "/patch", data);
    patcher->list = fopen(path, "re");
    if (patcher->list == NULL)
        return errno;
    patcher->data = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    rc = patcher->data < 0 ? errno : read_line(patcher);
    while (rc == 0 && patcher->name[0] != '\0')
        rc = patch_file(patcher);
    if (rc == 0)
        rc = link_batch(patcher);
    if (patcher->member >= 0)
        close(patcher->member);
    if (patcher->data >= 0)
        close(patcher->data);
    fclose(patcher->list);
    argv_free(&patcher->batch);
    return rc;
}

/* Acts as the server's user, who wrote the list. */
int pgsql_rewind_finish(const struct pgsql_paths *paths)
{
    struct patcher patcher = {.member = -1, .failed = JOB "/patch"};
    struct as_user user;
    int rc;

    if (!pgsql_paths_has(paths, JOB "/patching") ||
        pgsql_paths_has(paths, JOB "/patched"))
        return OCF_SUCCESS;
    rc = as_user_begin(&user, paths->dir.uid, paths->dir.gid);
    if (rc == 0)
        rc = patch_all(&patcher, paths->data);
    as_user_end(&user);
    if (rc == 0)
        return PGSQL_SCRIPT(paths, "end_rewind", paths->data);
    return OCF_FAIL(paths->ocf, OCF_ERR_GENERIC,
                    "cannot finish the rewind of %s/%s: %s", paths->data,
                    patcher.failed, strerror(rc));
}

/* --- a standby site --- */

/* Offsets in pg_control, from PostgreSQL 13 to 18, where 64-bit numbers are aligned as such. */
enum {
    CHECKPOINT_TIMELINE = 48,
    RECOVERY_LSN = 136,
    RECOVERY_TIMELINE = 144,
    CONTROL_BYTES = 512
};

static uint32_t crc32c(const unsigned char *bytes, size_t len)
{
    uint32_t crc = UINT32_MAX;

    for (size_t i = 0; i < len; i++) {
        crc ^= bytes[i];
        for (int bit = 0; bit < 8; bit++)
            crc = crc >> 1 ^ (crc & 1) * 0x82F63B78U;
    }
    return ~crc;
}

/*
 * The checksum's place depends on the version, so this searches for the offset
 * at which the checksum matches.
 */
static bool disguise(unsigned char control[CONTROL_BYTES], uint64_t lsn)
{
    const uint32_t timeline = 0x7FFFFFFF; /* as in hotwarm-postgresql-rewind */

    for (size_t end = RECOVERY_TIMELINE; end < CONTROL_BYTES;
         end += sizeof timeline) {
        uint32_t crc = crc32c(control, end);

        if (memcmp(control + end, &crc, sizeof crc) != 0)
            continue;
        memcpy(control + CHECKPOINT_TIMELINE, &timeline, sizeof timeline);
        memcpy(control + RECOVERY_LSN, &lsn, sizeof lsn);
        memcpy(control + RECOVERY_TIMELINE, &timeline, sizeof timeline);
        crc = crc32c(control, end);
        memcpy(control + end, &crc, sizeof crc);
        return sizeof(struct pgsql_control) == CHECKPOINT_TIMELINE;
    }
    return false;
}

void pgsql_rewind_disguise(const struct pgsql_paths *paths, uint64_t lsn)
{
    char path[PGSQL_PATHS_BYTES + 32];
    unsigned char control[CONTROL_BYTES];
    struct as_user user;
    int fd = -1;

    snprintf(path, sizeof path, "%s/" PGSQL_FILE("control"), paths->data);
    if (as_user_begin(&user, paths->dir.uid, paths->dir.gid) == 0)
        fd = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    as_user_end(&user);
    if (fd < 0 || pread(fd, control, sizeof control, 0) != CONTROL_BYTES ||
        !disguise(control, lsn) ||
        pwrite(fd, control, sizeof control, 0) != CONTROL_BYTES)
        ocf_log(paths->ocf, LOG_WARNING, "cannot prepare %s for pg_rewind",
                path);
    if (fd >= 0)
        close(fd);
}
