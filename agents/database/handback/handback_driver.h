/* handback_driver: what one kind of server needs in order to run without the agent.
 *
 * WHAT
 *   handback_node.h calls these in the table's order. Each may be repeated after an interruption.
 *   They take the context of driver.h, and return as its functions do.
 */
#ifndef HOTWARM_AGENTS_DATABASE_HANDBACK_HANDBACK_DRIVER_H
#define HOTWARM_AGENTS_DATABASE_HANDBACK_HANDBACK_DRIVER_H

#include "agents/database/driver.h"
#include "agents/database/runtime/smallfile.h"
#include "agents/database/server/unit.h"

enum { HANDBACK_TEXT_BYTES = 256, HANDBACK_PASSWORD_BYTES = 33 };

#define HANDBACK_HEADING "# Added by hotwarm leave.\n"

struct handback {
    const char *source;  /* the node to follow; NULL: this is the primary */
    const char *account; /* for replication; NULL: there are no standbys */
    char password[HANDBACK_PASSWORD_BYTES];

    /* Set by `locate`. */
    struct smallfile_dir data;
    const char *last_role; /* "primary" or "standby"; NULL: not known */
    /* That of name_unit. `locate` clears its names if it could not run this server. */
    struct unit unit;

    char warning[HANDBACK_TEXT_BYTES]; /* any function may set it */
};

struct handback_driver {
    /* In the data directory: the file that the agent's data always have, and a pattern
     * (FNM_EXTMATCH) for all others that have to go. */
    const char *marker, *files;

    /* The configuration alone decides the role, so `prepare` needs no demotion or promotion. */
    bool has_configured_role;

    /* Neither changes anything. `check` finds what would make a later function fail. */
    int (*locate)(void *context, struct handback *handback);
    int (*check)(void *context, struct handback *handback);

    /* On the agent's running server: a writable primary, or an isolated standby. The cluster must
     * be able to continue afterwards, so commits still wait for their standbys. */
    int (*prepare)(void *context, struct handback *handback);

    /* On the stopped server: writes the configuration with which it runs from now on. */
    int (*convert)(void *context, struct handback *handback);

    /* On the service's server. EBUSY: it does not take writes, or replicate, yet. */
    int (*verify)(void *context, struct handback *handback);
};

#endif
