/* last_good: the last configuration that the server accepted, for a start while its files have an error.
 *
 * WHAT
 *   1. The driver takes a fingerprint of the administrator's files, and recalls the verdict on it.
 *   2. If there is none, the server's program rehearses the files, and that verdict is remembered.
 *   3. If the files are accepted, a copy of them is kept in the data directory.
 *   4. A start uses the copy in place of files that are rejected.
 *
 * INVARIANTS (tests/unit/agents/database/server/test_last_good.c)
 *   Files are kept only if the server has accepted them, and the agent does not refuse them.
 *   Files with a remembered verdict are not rehearsed. A refusal is never remembered.
 *   No verdict is remembered while `keep` asks for another attempt, because it would prevent that.
 *
 * NOT HERE
 *   Step 4 and the stored formats, which differ: a driver's accepted.h, or PostgreSQL's config.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SERVER_LAST_GOOD_H
#define HOTWARM_AGENTS_DATABASE_SERVER_LAST_GOOD_H

#include "agents/database/runtime/smallfile.h"

/* Redis' driver stores these numbers. */
enum last_good { LAST_GOOD_UNDECIDED, LAST_GOOD_ACCEPTED, LAST_GOOD_REJECTED };

/* Each call gets the driver's `files`, and leaves the text of an error there. */
struct last_good_calls {
    /* Both are NULL if `rehearse` remembers by itself. False: no verdict applies to these files. */
    bool (*recall)(void *files, enum last_good *verdict);
    void (*remember)(void *files, enum last_good verdict);
    enum last_good (*rehearse)(void *files);
    /* Optional: finds what prevents a start although the server has not rejected the files. */
    bool (*is_refused)(void *files);
    /* It is also called after a recalled verdict. False: it needs another attempt. */
    bool (*keep)(void *files);
};

/* Steps 1 and 2, and with `keeps` step 3. Files that the agent refuses count as rejected. */
enum last_good last_good_judge(const struct last_good_calls *calls, void *files,
                               bool keeps);

/* Writes one file of the copy, unless it has that text already. 0, or errno. */
int last_good_store(const struct smallfile_dir *dir, const char *name,
                    const char *text);

#endif
