/* copy_job: a whole copy that a script receives in the background.
 *
 * WHAT
 *   A copy may take longer than any action. So a script of the driver receives it as the
 *   server's user, while the server runs read-only, and reports by files in a directory of
 *   its own below the data:
 *
 *      (nothing) --start--> running --> done --swap--> (nothing)
 *                   ^          '------> failed       its first line is the cause
 *                   '---------------------'          also if the script was killed
 *
 *   The script flushes the new data before it creates `done`. The driver's next start
 *   finishes a swap that was interrupted.
 *
 * NOT HERE
 *   A server that copies by itself, as Redis does. What becomes of the replaced data:
 *   old_data.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_COPY_COPY_JOB_H
#define HOTWARM_AGENTS_DATABASE_COPY_COPY_JOB_H

#include "agents/database/driver.h"
#include "agents/database/runtime/smallfile.h"

struct copy_job {
    struct smallfile_dir dir; /* the script's */
    uint64_t
        wait_ms; /* after a start, for a small database to arrive at once */
    bool held;   /* receive the new data, but do not swap yet */
    /* Whether the script fetches only what differs, which it may give up. May be NULL. */
    bool (*rewinds)(void *context);
    const char *obstacle; /* why it does not, for copy_cause.h; may be NULL */
    void *context;

    bool (*is_running)(void *context);

    /* Both return 0, or another number with a reason. `start` empties the directory first.
     * `swap` is called when the server has been stopped, and puts the new data in place. */
    int (*start)(void *context);
    int (*swap)(void *context);
};

/* Does the next step. 0: the data were replaced; EINPROGRESS: call again; 1: with a reason.
 * The cause of a failed attempt goes to database_trouble and copy_attempts.h. */
int copy_job_advance(const struct database *database,
                     const struct copy_job *job);

#endif
