/* laneio: hotwarm-lanes, the helper that makes TCP connections for the daemon.
 *
 * WHAT
 *   The daemon may not open network sockets (shell/confine.h). So it starts this helper
 *   before it gives up that right, and receives established connections from it. They
 *   exchange plain text over a socket pair (SOCK_SEQPACKET):
 *
 *      helper to daemon
 *        "port N"             it listens there
 *        "deaf WHY"           it cannot listen
 *        "in"                 another node's helper has connected: with the descriptor
 *        "out NODE PORT"      as asked: with the descriptor
 *        "none NODE PORT WHY" it could not
 *        "pong"               its loop turns
 *      daemon to helper
 *        "ping"               answer with "pong"
 *        "out NODE PORT TRY"  connect to that port of the node; TRY counts up
 *        "look"               Corosync has restarted, perhaps with more links
 *
 *   The helper gets a node's addresses from Corosync, and uses another one for each try.
 *   It listens at this node's Corosync addresses, and accepts only nodes of the cluster.
 *   The other end must begin with LANEIO_BANNER, which is not passed on. So a compromised
 *   daemon gets connections to other helpers, and to no other service on those nodes.
 *
 *   The helper exits with the daemon. Without the helper there are no lanes.
 *
 * OWNERSHIP
 *   A descriptor that is given to `in` or `out` is the callee's.
 */
#ifndef HOTWARM_SHELL_LANEIO_H
#define HOTWARM_SHELL_LANEIO_H

#include <stdint.h>

#include <qb/qbloop.h>

enum { LANEIO_MAX = 256, LANEIO_PINGS = 30 };

#define LANEIO_BANNER "hotwarm-lanes 1\n"

struct laneio_events {
    void (*port)(void *context, uint16_t port);
    void (*in)(void *context, int fd);
    void (*out)(void *context, uint32_t node, uint16_t port, int fd);
    void (*none)(void *context, uint32_t node, uint16_t port, const char *why);
    void (*deaf)(void *context, const char *why);
    void *context;
};

struct laneio {
    struct laneio_events events; /* set by the caller, before laneio_begin */
    qb_loop_t *loop;
    int fd; /* 0: there is no helper */
    unsigned unanswered;
};

/* Before confine(). `port`: 0 for any. 0 or errno. */
int laneio_start(struct laneio *laneio, uint16_t port);

void laneio_begin(struct laneio *laneio, qb_loop_t *loop);

void laneio_connect(const struct laneio *laneio, uint32_t node, uint16_t port,
                    unsigned try);

void laneio_look(const struct laneio *laneio);

/* A helper that has left LANEIO_PINGS of them unanswered counts as ended. They are counted, not timed, so
 * that a pause of the whole node blames nobody. */
void laneio_ping(struct laneio *laneio);

void laneio_close(struct laneio *laneio);

#endif
