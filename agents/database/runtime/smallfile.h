/* smallfile: the markers and notes that an agent keeps beside a server's data.
 *
 * WHAT
 *   A name is relative to a struct smallfile_dir, and may have a subdirectory in it. Changes
 *   survive a power cut (durable.h). A file that is a link is not followed, and a FIFO does
 *   not block.
 *
 * INVARIANTS (tests/unit/agents/database/runtime/test_smallfile.c)
 *   Each function returns with the effective user that it was called with.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_SMALLFILE_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_SMALLFILE_H

#include <stdbool.h>
#include <sys/types.h>

enum { SMALLFILE_BOOT_ID_BYTES = 40 };

struct smallfile_dir {
    const char *path;
    /* Root reads and writes as this user and group. 0: as itself. */
    uid_t uid;
    gid_t gid;
    bool group_reads; /* the files that are written */
};

bool smallfile_exists(const struct smallfile_dir *dir, const char *name);

/* At most size - 1 bytes; or only the first line, without its end. False, with "" and
 * errno: it cannot be read. */
bool smallfile_read(const struct smallfile_dir *dir, const char *name,
                    char *text, size_t size);
bool smallfile_read_line(const struct smallfile_dir *dir, const char *name,
                         char *text, size_t size);

/* Each returns 0 or errno. A missing file is created, or counts as removed. */
int smallfile_write(const struct smallfile_dir *dir, const char *name,
                    const char *text);
int smallfile_append(const struct smallfile_dir *dir, const char *name,
                     const char *text);
int smallfile_remove(const struct smallfile_dir *dir, const char *name);

/* The kernel's id of this boot, without a line end; "" if it is unknown. */
void smallfile_boot_id(char id[SMALLFILE_BOOT_ID_BYTES]);

#endif
