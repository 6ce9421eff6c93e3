/* handback_files: changes a server's configuration files, and removes the agent's own files.
 *
 * WHAT
 *   Each function returns 0, or 1 with a reason. Changes are atomic and durable.
 *
 * INVARIANTS (tests/ocf/run-redis-leave)
 *   The work is done as the server's user. Root only changes a file that the administrator has
 *   named, on a path that no other user can change.
 */
#ifndef HOTWARM_AGENTS_DATABASE_HANDBACK_HANDBACK_FILES_H
#define HOTWARM_AGENTS_DATABASE_HANDBACK_HANDBACK_FILES_H

#include "agents/database/runtime/smallfile.h"
#include "lib/ocf.h"

struct handback_file {
    const char *path;
    uid_t uid;    /* the server's user */
    bool trusted; /* the path is a parameter or a default */
    bool secret;  /* other users must no longer read it */
    const char
        *unwanted; /* a pattern (FNM_EXTMATCH) of lines to remove, or NULL */
};

/* Makes the file end with `text`. With NULL, it only checks that it may. */
int handback_files_append(const struct ocf *ocf,
                          const struct handback_file *file, const char *text);

/* Removes the entries that match the pattern (FNM_EXTMATCH), with all that is in them. */
int handback_files_remove(const struct ocf *ocf,
                          const struct smallfile_dir *dir, const char *pattern);

#endif
