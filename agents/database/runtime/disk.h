/* disk: whether the file system of a server's data has free space, and what fills it.
 *
 * WHAT
 *   A server on a full disk refuses writes but often keeps running, so that only its clients
 *   would notice. The monitor of a primary then fails, if a standby can take over. Starts
 *   fail until there is space; Pacemaker tries one each time that failure-timeout expires.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_DISK_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_DISK_H

#include <sys/types.h>

#include "lib/ocf.h"

enum {
    DISK_ENOUGH_BYTES = 1024 * 1024, /* with less, a disk is full */
    DISK_TEXT_BYTES = 384
};

/* Something that takes space. Begins as {0}. */
struct disk_use {
    uint64_t bytes;
    char what[128]; /* words that a size can follow, as "slot a retains" */
};

/* Whether less than that is free for others than root. */
bool disk_lacks(const char *directory, uint64_t bytes);

/* Replaces *use by the largest entry of the directory whose name begins with `prefix`, if that is
 * larger. Numbered files, as of a binary log, count as one. It reads as the server's user `uid`,
 * stays on its file system, and gives up after two seconds. */
void disk_find_largest(const char *directory, uid_t uid, const char *prefix,
                       struct disk_use *use);

/* Whether that is at least a tenth of the used space. */
bool disk_is_filled_by(const char *directory, const struct disk_use *use);

/* Says that the disk is full, and names `use` if it fills it. */
void disk_describe_full(const char *directory, const struct disk_use *use,
                        char text[DISK_TEXT_BYTES]);

/* True, with a reason, if nobody but root can write there. */
bool disk_refuse(const struct ocf *ocf, const char *directory, uid_t uid);

#endif
