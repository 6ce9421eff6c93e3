#include "agents/database/copy/copy_cause.h"

#include "agents/database/runtime/run_dir.h"

static const char CAUSE[] = "copy-cause", REPORTED[] = "copy-reported";

void copy_cause_keep(const struct ocf *ocf, const char *why)
{
    char known[RUN_DIR_NOTE_BYTES];

    if (why == NULL) {
        run_dir_remove(ocf, REPORTED);
        run_dir_remove(ocf, CAUSE);
    } else if (*run_dir_read_note(ocf, CAUSE, known) == '\0') {
        run_dir_note(ocf, CAUSE, "%s", why);
    }
}

void copy_cause_report(const struct ocf *ocf, enum event_kind kind,
                       const char *obstacle)
{
    const char *work = kind == EVENT_REWIND ? "a rewind" : "a full copy";
    char why[RUN_DIR_NOTE_BYTES];

    if (!run_dir_note(ocf, REPORTED, "%s", work))
        return;
    run_dir_read_note(ocf, CAUSE, why);
    if (obstacle == NULL)
        incident_note(ocf, kind, "%s begins: %s", work, why);
    else
        incident_note(ocf, kind, "%s begins: %s; %s", work, why, obstacle);
}
