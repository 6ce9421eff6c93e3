#include "agents/database/runtime/incident.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "agents/database/runtime/run_dir.h"
#include "lib/shorten.h"

static const char NOTED[] = "incidents", LOADED[] = "incidents.loaded",
                  SERVING[] = "serving", BLOCKED[] = "blocked";

static void keep(const struct ocf *ocf, const struct event *event)
{
    char path[PATH_MAX];
    struct buf line = {0};

    ocf_log(ocf, event_kinds[event->kind].priority, "%s", event->text);
    event_print(event, &line);
    event_store(run_dir_path(ocf, NOTED, path), &line);
    buf_free(&line);
}

void incident_note(const struct ocf *ocf, enum event_kind kind,
                   const char *format, ...)
{
    char text[EVENT_TEXT_BYTES];
    struct event event;
    va_list list;

    va_start(list, format);
    shorten_vformat(text, sizeof text, format, list);
    va_end(list);
    event_make(&event, kind, "%s", text);
    keep(ocf, &event);
}

/*
 * The note is a dot, because a symbolic link cannot be empty.
 * incident_keep_reason appends to it.
 */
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

void incident_note_blocked(const struct ocf *ocf, uint64_t since_ms)
{
    if (since_ms != 0)
        run_dir_note(ocf, BLOCKED, "%" PRIu64, since_ms);
    else
        run_dir_remove(ocf, BLOCKED);
}

void incident_note_closing(const struct ocf *ocf, const char *why)
{
    char note[RUN_DIR_NOTE_BYTES];
    const uint64_t since_ms =
        strtoull(run_dir_read_note(ocf, BLOCKED, note), NULL, 10);
    struct event event;

    if (*run_dir_read_note(ocf, SERVING, note) == '\0' ||
        !run_dir_remove(ocf, SERVING))
        return;
    event_make(&event, EVENT_CLOSED, "the primary stops serving%s%s%s%s",
               *why != '\0' ? ": " : "", why,
               note[1] != '\0' ? ". Its last result was: " : "", note + 1);
    event_add_number(&event, "blocked_ms",
                     since_ms != 0 ? ocf_now_ms() - since_ms : 0);
    keep(ocf, &event);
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
