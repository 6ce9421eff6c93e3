#include "agents/database/support/setback.h"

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
    const uint64_t age_ms = ocf_now_ms() - strtoull(rest, &rest, 10);

    setback->failures = age_ms < MEMORY_MS ? failures : 0;
    snprintf(setback->cause, sizeof setback->cause, "%s",
             rest + (*rest == ' '));
    return age_ms;
}

void setback_note(const struct ocf *ocf)
{
    struct setback setback;

    read_note(ocf, &setback);
    run_dir_note(ocf, NOTE, "%u %" PRIu64 " %s", setback.failures + 1,
                 ocf_now_ms(), ocf_last_reason(ocf));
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
