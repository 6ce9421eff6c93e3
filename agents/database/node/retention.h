/* retention: how much of the server's log the other members need.
 *
 * WHAT
 *   A member is a node of the record, or a standby site. Each node's monitor passes their last known
 *   positions to the driver, because any node may be the primary when a member returns.
 *
 *   A node's reports end with it. So the promoted node keeps a line for each member in
 *   hotwarm:reached:RESOURCE. With 1, the history says that it was given up:
 *
 *      0 4:3000148,3:977 node2
 *
 *   For each member that neither follows nor is being copied, it adds a line to its details (details.h):
 *
 *      retained KEPT ROOM_BYTES ROOM_MS NAME      as in struct retention_member
 *
 * INVARIANTS (tests/ocf/run-pgsql-retention, tests/ocf/run-mysql-retention)
 *   No promotion or copy is decided by this, and a failure changes no exit code.
 *   An old position does not make it give up a server that runs without monitors.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_RETENTION_H
#define HOTWARM_AGENTS_DATABASE_NODE_RETENTION_H

#include "agents/database/rules/record.h"
#include "lib/buf.h"
#include "lib/tally.h"

enum { RETENTION_GONE = -1, RETENTION_UNKNOWN = -2 };

enum retention_presence {
    RETENTION_AWAY,
    RETENTION_RETURNS, /* it recovers or is copied, so its position says little */
    RETENTION_FOLLOWS
};

struct retention_member {
    const char *name;
    struct position position;
    enum retention_presence presence;
    bool given_up, delayed;

    /* The driver sets what it knows. `kept`: the bytes of log since that position, or RETENTION_GONE.
     * The others: how much more fits, and for how long the oldest part stays. */
    int64_t kept, room_bytes, room_ms;
};

struct retention {
    bool promoted;
    bool known; /* false: the members could not be read */
    const struct position *own;
    const char *
        limit; /* set by the driver with RETENTION_GONE: what removes the log */
    size_t count;
    struct retention_member members[RECORD_NODES + 1];
};

struct action;

/* At the end of a monitor. `lags` names the standbys that are connected, if the server knows them. */
void retention_tend(struct action *action, bool promoted,
                    const struct tally_lags *lags, struct buf *details);

#endif
