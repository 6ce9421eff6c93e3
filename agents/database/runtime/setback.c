#include "agents/database/runtime/setback.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { FIRST_PAUSE_MS = 10000, LONGEST_PAUSE_MS = 60000, MEMORY_MS = 600000 };

/* "FAILURES TIME CAUSE" */
static const char NOTE[] = "setback";

/* Returns the age of the last failure. */
static uint64_t read_note(const struct ocf *ocf, struct setback *setback)
{
    char note[RUN_DIR_NOTE_BYTES], *rest;
    const unsigned failures =
        (unsigned)strtoul(run_dir_read_note(ocf, NOTE, note), &rest, 10);
    const uint64_t now_ms = ocf_now_ms(), at_ms = strtoull(rest, &rest, 10),
                   age_ms = now_ms > at_ms ? now_ms - at_ms : 0;

    setback->failures = age_ms < MEMORY_MS ? failures : 0;
    snprintf(setback->cause, sizeof setback->cause, "%s",
             rest + (*rest == ' '));
    return age_ms;
}

static void add_failure(const struct ocf *ocf, uint64_t at_ms,
                        const char *cause)
{
    struct setback setback;

    read_note(ocf, &setback);
    run_dir_note(ocf, NOTE, "%u %" PRIu64 " %s", setback.failures + 1, at_ms,
                 cause);
}

void setback_note(const struct ocf *ocf)
{
    add_failure(ocf, ocf_now_ms(), ocf_last_reason(ocf));
}

void setback_begin(const struct ocf *ocf, char before[RUN_DIR_NOTE_BYTES])
{
    run_dir_read_note(ocf, NOTE, before);
    add_failure(ocf, ocf_deadline_ms(ocf), "the promotion timed out");
}

void setback_end(const struct ocf *ocf, const char *before)
{
    if (*before != '\0')
        run_dir_note(ocf, NOTE, "%s", before);
    else
        setback_forget(ocf);
}

void setback_forget(const struct ocf *ocf)
{
    run_dir_remove(ocf, NOTE);
}

bool setback_pauses(const struct ocf *ocf, struct setback *setback)
{
    const uint64_t age_ms = read_note(ocf, setback);
    uint64_t pause_ms = FIRST_PAUSE_MS;

    for (unsigned i = 2; i < setback->failures && pause_ms < LONGEST_PAUSE_MS;
         i++)
        pause_ms *= 2;
    return setback->failures >= 2 && age_ms < pause_ms &&
           age_ms < LONGEST_PAUSE_MS;
}
