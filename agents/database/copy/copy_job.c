#include "agents/database/copy/copy_job.h"

#include <errno.h>
#include <poll.h>
#include <syslog.h>

#include "agents/database/copy/copy_attempts.h"
#include "agents/database/copy/copy_cause.h"
#include "agents/database/rules/phrases.h"
#include "agents/database/runtime/budget.h"

enum { PAUSE_MS = 50 };

static bool has_failed(const struct database *database,
                       const struct copy_job *job, char *cause)
{
    if (!smallfile_read_line(&job->dir, "failed", cause, DRIVER_TROUBLE_BYTES))
        return false;
    database_trouble(database, PHRASES_LAST_ATTEMPT "failed: %s", cause);
    return true;
}

/* Starts the script unless it is at work. 0: the copy has arrived. */
static int receive(const struct database *database, const struct copy_job *job)
{
    /* Asked first, because the script may finish while its files are read. */
    bool running = job->is_running(job->context);
    uint64_t until_ms = budget_within_ms(database, BUDGET_QUICK, job->wait_ms);
    char cause[DRIVER_TROUBLE_BYTES];

    if (smallfile_exists(&job->dir, "done"))
        return 0;
    const bool failed = has_failed(database, job, cause);

    if (failed)
        copy_attempts_fail(database->ocf, cause);
    else if (running)
        return EINPROGRESS;
    if (job->rewinds != NULL && job->rewinds(job->context))
        copy_cause_report(database->ocf, EVENT_REWIND, job->obstacle);
    else
        copy_cause_report(database->ocf, EVENT_COPY,
                          failed && job->rewinds != NULL ? cause
                                                         : job->obstacle);
    if (job->start(job->context) != 0)
        return 1;
    /*
     * Count the attempt only after the start. An action that is ended while it
     * prepares the start would otherwise count as a failed copy.
     */
    copy_attempts_begin(database->ocf);
    while (!smallfile_exists(&job->dir, "done")) {
        if (ocf_now_ms() >= until_ms || has_failed(database, job, cause))
            return EINPROGRESS;
        poll(NULL, 0, PAUSE_MS);
    }
    return 0;
}

int copy_job_advance(const struct database *database,
                     const struct copy_job *job)
{
    int rc = receive(database, job);

    if (rc != 0 || job->held)
        return rc != 0 ? rc : EINPROGRESS;
    ocf_log(database->ocf, LOG_NOTICE,
            "all data have arrived, and are put in place");
    copy_attempts_complete(database->ocf);
    return program_end(database->ocf) != OCF_SUCCESS ||
           job->swap(job->context) != 0;
}
