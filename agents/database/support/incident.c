#include "agents/database/support/incident.h"

#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

#include "agents/database/support/run_dir.h"

static const char NOTED[] = "incidents", LOADED[] = "incidents.loaded";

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
