/* incident: tells the log and a database's history what has happened on this node, and why.
 *
 * WHAT
 *   The replica group may be the cause of an incident, so nothing here waits for it. The event stays in
 *   the run directory until an action has stored it in the group (node/events.h). A reboot before
 *   that leaves only the line in the log.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_INCIDENT_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_INCIDENT_H

#include "lib/event.h"
#include "lib/ocf.h"

/* From any action or process of the agent. `kind` is one of event_is_incident. */
void incident_note(const struct ocf *ocf, enum event_kind kind,
                   const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The server takes writes. */
void incident_note_serving(const struct ocf *ocf);

/*
 * Keeps this action's exit reason, which the incident will name if Pacemaker
 * closes the primary for it.
 */
void incident_keep_reason(const struct ocf *ocf);

/* The filter has kept clients out since then (ocf_now_ms); 0: it no longer does. A closing has the duration as blocked_ms. */
void incident_note_blocked(const struct ocf *ocf, uint64_t since_ms);

/* The server has ended, or is about to be closed. Only the first call after incident_note_serving is an incident. */
void incident_note_closing(const struct ocf *ocf, const char *why);

/* Adds the lines that wait, and gives the same ones until incident_forget. False: there are none. */
bool incident_load(const struct ocf *ocf, struct buf *lines);
void incident_forget(const struct ocf *ocf);

#endif
