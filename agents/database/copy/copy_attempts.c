#include "agents/database/copy/copy_attempts.h"

#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>

#include "agents/common/program.h"
#include "agents/database/copy/copy_cause.h"
#include "agents/database/runtime/smallfile.h"

/* One line: the stage's letter and the count, then a blank and the cause. */
static const char FILE_NAME[] = "copy-attempts";

enum stage { BETWEEN = 'b', RUNNING = 'r', COMPLETE = 'c', SOUND = 's' };

struct attempts {
    char path[PROGRAM_PATH_MAX];
    struct smallfile_dir dir;
    char stage;
    unsigned failed;
    char cause[COPY_ATTEMPTS_CAUSE_BYTES];
};

/* False: no copy has begun since the node last replicated. */
static bool load(const struct ocf *ocf, struct attempts *attempts)
{
    char line[COPY_ATTEMPTS_CAUSE_BYTES + 16], *rest;

    *attempts = (struct attempts){.dir.path = attempts->path, .stage = BETWEEN};
    program_dir(ocf, attempts->path);
    if (!smallfile_read_line(&attempts->dir, FILE_NAME, line, sizeof line) ||
        line[0] == '\0')
        return false;
    attempts->stage = line[0];
    attempts->failed = (unsigned)strtoul(line + 1, &rest, 10);
    snprintf(attempts->cause, sizeof attempts->cause, "%.*s",
             COPY_ATTEMPTS_CAUSE_BYTES - 1, rest + (*rest == ' '));
    return true;
}

static void save(const struct attempts *attempts, enum stage stage)
{
    char line[COPY_ATTEMPTS_CAUSE_BYTES + 16];

    snprintf(line, sizeof line, "%c%u %s\n", (char)stage, attempts->failed,
             attempts->cause);
    smallfile_write(&attempts->dir, FILE_NAME, line);
}

void copy_attempts_begin(const struct ocf *ocf)
{
    struct attempts attempts;

    if (load(ocf, &attempts) && attempts.stage != BETWEEN)
        copy_attempts_fail(ocf, attempts.stage != RUNNING
                                    ? COPY_ATTEMPTS_OUTRUN
                                    : "it was interrupted");
    load(ocf, &attempts);
    save(&attempts, RUNNING);
}

void copy_attempts_fail(const struct ocf *ocf, const char *cause)
{
    struct attempts attempts;

    load(ocf, &attempts);
    attempts.failed++;
    snprintf(attempts.cause, sizeof attempts.cause, "%s", cause);
    ocf_log(ocf, LOG_WARNING, "the attempt failed, and another follows: %s",
            cause);
    save(&attempts, BETWEEN);
}

void copy_attempts_complete(const struct ocf *ocf)
{
    struct attempts attempts;

    if (load(ocf, &attempts))
        save(&attempts, COMPLETE);
}

void copy_attempts_note_sound(const struct ocf *ocf)
{
    struct attempts attempts;

    copy_cause_keep(ocf, NULL);
    if (!load(ocf, &attempts))
        return;
    if (attempts.stage == SOUND)
        smallfile_remove(&attempts.dir, FILE_NAME);
    else
        save(&attempts, SOUND);
}

void copy_attempts_forget(const struct ocf *ocf)
{
    struct attempts attempts;

    if (load(ocf, &attempts))
        smallfile_remove(&attempts.dir, FILE_NAME);
}

unsigned copy_attempts_failed(const struct ocf *ocf,
                              char cause[COPY_ATTEMPTS_CAUSE_BYTES])
{
    struct attempts attempts;

    load(ocf, &attempts);
    snprintf(cause, COPY_ATTEMPTS_CAUSE_BYTES, "%s", attempts.cause);
    return attempts.stage == COMPLETE || attempts.stage == SOUND
               ? 0
               : attempts.failed;
}
