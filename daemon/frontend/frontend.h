/* frontend: everything that a client meets, and the core's events of what it asks.
 *
 * WHAT
 *   The sockets (shell/server.h), and who takes a command from them:
 *
 *      command --> auth: a stranger's               --> answered
 *              --> control: HOTWARM …, by its socket --> event, answered
 *              --> connection: all others            --> event, answered
 *
 *   What the core answers goes to `connections`: connection_reply,
 *   pubsub_deliver. Behind each step server_flush sends it.
 *
 * OWNERSHIP
 *   struct frontend is the caller's and stands still; a zeroed one can be closed.
 */
#ifndef HOTWARM_DAEMON_FRONTEND_H
#define HOTWARM_DAEMON_FRONTEND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <qb/qbloop.h>

#include "daemon/core/core.h"
#include "daemon/frontend/auth.h"
#include "daemon/frontend/backup.h"
#include "daemon/frontend/certificates.h"
#include "daemon/frontend/connection.h"
#include "daemon/frontend/stats.h"
#include "daemon/options.h"
#include "daemon/shell/server.h"

struct frontend {
    /* Set by the caller. */
    const struct options *options;
    struct core *core;
    uint32_t node; /* this node's id */
    /* For the core. GONE comes from within the server: no server_flush then. */
    void (*event)(void *context, struct core_event *event);
    void *context;
    /* Whether it takes that HOTWARM command; it answers in `reply`, or later. */
    bool (*control)(void *context, uint64_t request,
                    const struct core_arg *argv, size_t argc,
                    struct buf *reply);
    void *control_context;
    /* Likewise for HOTWARM LEASE, which it always takes. */
    void (*lease)(void *context, uint64_t request, const struct core_arg *argv,
                  size_t argc, struct buf *reply);
    /* As in struct session_facts. */
    void (*list_silent)(void *context, struct buf *text);
    /* Appends lines to HOTWARM REPORT. */
    void (*report_leases)(void *context, struct buf *lines);
    void *lease_context;
    /* The frontend's. */
    struct server *server;
    struct auth auth; /* of clients by TCP */
    struct certificates certificates;
    struct backup backup;
    struct connections connections;
    struct stats stats;
};

/* Serves the sockets that the options name. 0; or errno with a sentence in
 * `error`. */
int frontend_open(struct frontend *frontend, qb_loop_t *loop, char *error,
                  size_t error_size);

/* Does somebody here read without asking the others, or wait for messages? */
bool frontend_listens(const struct frontend *frontend);

/* What answers to that client are made of. */
struct session_facts frontend_facts(const struct frontend *frontend,
                                    struct server_peer *peer);

/* Before the core is closed. */
void frontend_close(struct frontend *frontend);

#endif
