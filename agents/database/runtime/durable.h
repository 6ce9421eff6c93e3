/* durable: files that an agent relies on after a power cut.
 *
 * WHAT
 *   Every such file is written and removed here. When a function returns 0, the file and
 *   its directory are on the disk. After a power cut a file has its old or its new content.
 *
 *   The functions act with the caller's rights. In a directory of the server's user, call them
 *   through smallfile.h, or as that user (agents/common/as_user.h).
 *
 * INVARIANTS (tests/unit/agents/database/runtime/test_durable.c)
 *   A failed write leaves the old content.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_DURABLE_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_DURABLE_H

#include <stddef.h>

enum durable_flag {
    /* The replaced file stays as NAME.new and is used for the next write. So a write of
     * the same length succeeds on a full disk. */
    DURABLE_KEEP_SPARE = 1,
    /* The file gets mode 0640. */
    DURABLE_GROUP_READS = 2
};

/* Replaces DIRECTORY/NAME, with mode 0600. 0, or errno. */
int durable_write(const char *directory, const char *name, const void *data,
                  size_t len, unsigned flags);

/* 0, also if there is no such file; or errno. */
int durable_remove(const char *directory, const char *name);

/* Flushes all that was written to the directory's file system, as after a copy or a
 * rename. 0, or errno. */
int durable_flush(const char *directory);

#endif
