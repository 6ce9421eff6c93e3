/* event: something that happened, as a line of a history and an entry of the journal.
 *
 * WHAT
 *   The wall clock in ms, the kind, fields, and a sentence for people:
 *
 *      1766622790123 leader node=2 leader=1 epoch=5 : node 1 leads, in epoch 5
 *
 *   A history is a file of such lines. When it has EVENT_FILE_BYTES it is renamed to
 *   NAME.old, so two files are kept. It is not flushed: that would delay the flushes
 *   of a failover, and the other nodes have theirs.
 *
 * INVARIANTS (tests/unit/lib/test_event.c)
 *   What event_print writes, event_parse reads. A line that was torn, or is of a kind
 *   that this build does not know, is refused and spoils no other.
 *   Each kind has an entry in the journal's catalogue (tests/daemon/journal).
 *
 * NOT HERE
 *   The journal: journal.h. Sources of events: daemon/watch/, supervise/, tools/alert.c.
 */
#ifndef HOTWARM_LIB_EVENT_H
#define HOTWARM_LIB_EVENT_H

#include <stdbool.h>

#include "lib/buf.h"

/* A replica's history, in its state directory; and the alert agent's. */
#define EVENT_REPLICA_FILE "history"
#define EVENT_ALERT_FILE "/var/lib/pacemaker/hotwarm-history"

enum {
    EVENT_FILE_BYTES = 1024 * 1024,
    EVENT_FIELDS = 16,
    EVENT_TEXT_BYTES = 400
};

enum event_kind {
    /* of a replica */
    EVENT_STARTED,
    EVENT_STOPPED,
    EVENT_FAILED,
    EVENT_LEADER,
    EVENT_PROMOTED,
    EVENT_DEMOTED,
    EVENT_FAILOVER,
    EVENT_INTERRUPTION,
    EVENT_VOTERS,
    EVENT_QUARANTINED,
    EVENT_REFUSED,
    EVENT_DISK_FULL,
    EVENT_DISK_FREE,
    EVENT_DATA_LOST,
    EVENT_SNAPSHOT_RECEIVED,
    EVENT_FORCED,
    EVENT_RESET,
    EVENT_RESTORED,
    /* of a supervisor */
    EVENT_DIED,
    /* of Pacemaker */
    EVENT_NODE_LOST,
    EVENT_NODE_JOINED,
    EVENT_FENCED,
    EVENT_FENCING_FAILED,
    EVENT_ACTION,
    EVENT_ACTION_FAILED,
    /* incidents of a database */
    EVENT_CLOSED,
    EVENT_REWIND,
    EVENT_COPY,
    EVENT_GIVEN_UP,
    EVENT_KINDS
};

/* Whether it costs a database service or redundancy. Its text then gives the reason. */
bool event_is_incident(enum event_kind kind);

extern const struct event_row {
    const char *name;
    int priority;   /* of syslog(3) */
    const char *id; /* the journal's MESSAGE_ID */
} event_kinds[EVENT_KINDS];

struct event {
    uint64_t at_ms;
    enum event_kind kind;
    size_t count;
    struct {
        char name[24];
        char value[256];
    } fields[EVENT_FIELDS];
    char text[EVENT_TEXT_BYTES];
};

/* The wall clock, in ms since 1970. */
uint64_t event_now_ms(void);

/* An event of now, without fields. What is too long is cut. */
void event_make(struct event *event, enum event_kind kind, const char *format,
                ...) __attribute__((format(printf, 3, 4)));

/* One more field. Blanks in a value become '_'. */
void event_add(struct event *event, const char *name, const char *value);
void event_add_number(struct event *event, const char *name, uint64_t value);

/* A field's value; "" or 0 if there is none. */
const char *event_get(const struct event *event, const char *name);
uint64_t event_get_number(const struct event *event, const char *name);

/* Adds its line, with the line's end. */
void event_print(const struct event *event, struct buf *lines);

/* The next event of `lines` from *at on, which moves. False: there is no more. */
bool event_parse(const struct buf *lines, size_t *at, struct event *event);

/* Appends whole lines to that history; several processes may. 0 or errno. */
int event_store(const char *path, const struct buf *lines);

/* Adds the lines of both its files. Follows no link in their place, and reads only
 * plain files. 0; ENOENT: there is none; errno. */
int event_load(const char *path, struct buf *lines);

#endif
