#include "agents/database/support/incident.h"

#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

#include "agents/database/support/run_dir.h"

static const char NOTED[] = "incidents", LOADED[] = "incidents.loaded",
                  SERVING[] = "serving";

void incident_note(const struct ocf *ocf, enum event_kind kind,
                   const char *format, ...)
{
    char text[EVENT_TEXT_BYTES], path[PATH_MAX];
    struct buf line = {0};
    struct event event;
    va_list list;

    va_start(list, format);
    vsnprintf(text, sizeof text, format, list);
    va_end(list);
    event_make(&event, kind, "%s", text);
    ocf_log(ocf, event_kinds[kind].priority, "%s", event.text);
    event_print(&event, &line);
    event_store(run_dir_path(ocf, NOTED, path), &line);
    buf_free(&line);
}

/* A note cannot be empty. */
void incident_note_serving(const struct ocf *ocf)
{
    run_dir_note(ocf, SERVING, ".");
}

void incident_keep_reason(const struct ocf *ocf)
{
    char note[RUN_DIR_NOTE_BYTES];

    if (*run_dir_read_note(ocf, SERVING, note) != '\0')
        run_dir_note(ocf, SERVING, ".%.200s", ocf_last_reason(ocf));
}

void incident_note_closing(const struct ocf *ocf, const char *why)
{
    char note[RUN_DIR_NOTE_BYTES];

    if (*run_dir_read_note(ocf, SERVING, note) != '\0' &&
        run_dir_remove(ocf, SERVING))
        incident_note(ocf, EVENT_CLOSED, "the primary stops serving%s%s%s%s",
                      *why != '\0' ? ": " : "", why,
                      note[1] != '\0' ? ". Its last result was: " : "",
                      note + 1);
}

bool incident_load(const struct ocf *ocf, struct buf *lines)
{
    char noted[PATH_MAX], loaded[PATH_MAX];

    run_dir_path(ocf, NOTED, noted);
    run_dir_path(ocf, LOADED, loaded);
    return (access(loaded, F_OK) == 0 || rename(noted, loaded) == 0) &&
           event_load(loaded, lines) == 0;
}

void incident_forget(const struct ocf *ocf)
{
    run_dir_remove(ocf, LOADED);
}
