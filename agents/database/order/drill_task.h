/* drill_task: the nodes' part of hotwarm drill (order_task.h).
 *
 * WHAT
 *   Every task takes HOST USER PASSWORD DATABASE SECONDS. Without a USER, the driver has its own login.
 *
 *      drill-ping     any        does nothing; an older hotwarm fails
 *      drill-check    primary    whether the scratch data can be created; changes nothing
 *      drill-create   primary    replaces the scratch data
 *      drill-start    standby    starts the client, which writes numbers to HOST for at most SECONDS
 *      drill-crash    primary    kills the server
 *      drill-judge    standby    stops the client; prints ACKNOWLEDGED GAP_MS, and LOST ERRORS if it can read
 *      drill-stop     any        stops the client, if there is one
 *      drill-remove   primary    removes the scratch data
 *
 *   The client must notice at once that writes are possible again. So during a pause it opens further
 *   connections, and does not wait for TCP to repeat a SYN.
 *
 * INVARIANTS (tests/cluster/drill)
 *   The client has at most four connections. It abandons no commit on a server that is alive, where
 *   such sessions would pile up.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_DRILL_TASK_H
#define HOTWARM_AGENTS_DATABASE_ORDER_DRILL_TASK_H

#include "agents/database/order/order_task.h"
#include "lib/buf.h"

#define DRILL_NAME "hotwarm_drill"
#define DRILL_POOLER "@pooler" /* as HOST: PgBouncer on the client's node */
#define DRILL_TABLE DRILL_NAME ".writes"
#define DRILL_INSERT "INSERT INTO " DRILL_TABLE " VALUES (%u)"

enum { DRILL_WHY_BYTES = 512 };
enum drill_scratch { DRILL_CHECK, DRILL_CREATE, DRILL_REMOVE };

struct drill_link {
    const struct drill_driver *driver;
    void *context; /* the driver's */
    const char *host, *user, *password, *database;
    uint64_t deadline_ms; /* of the next call */
    void *settings;       /* the driver may keep some here; freed */
    void *conn;           /* ends with the process */
    struct buf numbers;
    char why[DRILL_WHY_BYTES];
};

/* False: see `why`; if that is "", the session has given the reason. */
struct drill_driver {
    bool (*scratch)(struct drill_link *link, enum drill_scratch what);
    /* Sets `conn`. Only the first call may ask the local server. */
    bool (*open)(struct drill_link *link);
    /* Writes the number. 0: reads all into `numbers`, with blanks between them. */
    bool (*query)(struct drill_link *link, unsigned number);
};

extern const struct order_task drill_tasks[];

/* Sets `why`, and returns false. */
bool drill_task_fail(struct drill_link *link, const char *why);

#endif
