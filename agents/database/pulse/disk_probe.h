/* disk_probe: whether a write reaches each file system that a commit needs.
 *
 * WHAT
 *   It overwrites and flushes one block, as the server's user. Its files have no name, so that no
 *   copy, backup or check sees them, and nothing is left after a crash.
 *
 *   A full disk and a lack of rights are answers. An I/O error, and a file system that has become
 *   read-only, are not.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PULSE_DISK_PROBE_H
#define HOTWARM_AGENTS_DATABASE_PULSE_DISK_PROBE_H

#include <limits.h>

#include "agents/database/driver.h"

enum { DISK_PROBE_DISKS = 16 };

/* In the run directory, for `hotwarm doctor`: the server's directories, each ended by NUL. */
#define DISK_PROBE_LIST "directories"

/* Begins as zeros. Another process may share it, to see what the probe waits for. */
struct disk_probe {
    uid_t uid;
    uint64_t search_ms; /* when the directories are looked up again */
    size_t count, current;
    struct probed_disk {
        dev_t device;
        int fd;
        bool failed;
        char path[PATH_MAX];
    } disks[DISK_PROBE_DISKS];
    uint64_t
        writes; /* that the current device had completed at the last look */
};

/* Returns when all have answered. */
void disk_probe_run(struct disk_probe *probe, const struct ocf *ocf);

/*
 * For another process, while disk_probe_run waits: whether the block device has
 * completed any write since the last look. It reads only /sys. False for a file
 * system that has no such device of its own, as NFS.
 */
bool disk_probe_progresses(struct disk_probe *probe);

#endif
