/* lane: a TCP connection to one other replica, for messages that clients wait for.
 *
 * WHAT
 *   Both ends first send a greeting in plain text, which names sender and receiver:
 *
 *      8 bytes "hotwarm1" | u32 node, pid | u32 node, pid of the other | 16 random bytes
 *
 *   Both derive a key for each direction from the greetings, and from the secrets that
 *   they announced through CPG. The rest of the stream is records of shell/seal.h, one
 *   for each message. The first record is empty, and proves that its sender knows the
 *   secrets. Only members of the closed process group receive these secrets.
 *
 *   A lane never blocks. What the socket does not take is buffered, up to
 *   LANE_UNSENT_MAX. Further messages are dropped, which the protocol allows.
 *
 *   A lane is *fit* while sent data arrive. If none did for LANE_PATIENCE_MS, the path is
 *   cut, on this node or beyond, or is very slow; messages then go through CPG. A
 *   receiver that reads slowly, or is stopped, leaves it fit. If the lane is cut
 *   meanwhile, it is given up as soon as that receiver is heard through CPG. After
 *   LANE_LOST_MS the kernel closes a cut lane, even an idle one, and another address is
 *   tried. If data still wait for a retransmission when either end is back from a pause,
 *   the lane is closed at once.
 *
 * OWNERSHIP
 *   The lane belongs to its creator until lane_close, which may be called from its own
 *   callbacks. Bytes given to `message` are valid during the call. `closed` is called
 *   once, unless lane_close came first; the owner must then call lane_close.
 *
 * NOT HERE
 *   Which lanes there are: daemon/lanes.h. Who connects: shell/laneio.h.
 */
#ifndef HOTWARM_SHELL_LANE_H
#define HOTWARM_SHELL_LANE_H

#include <qb/qbloop.h>

#include "daemon/core/core.h"
#include "daemon/shell/seal.h"

enum {
    LANE_UNSENT_MAX = 2 * 1024 * 1024,
    LANE_PATIENCE_MS = 100,
    LANE_LOST_MS = 3000,
    LANE_GREETING_MS = 2000 /* after which it has to be ready */
};

struct lane;

struct lane_events {
    /* The secret that this member announced; NULL if none is known. */
    const uint8_t *(*secret)(void *context, struct core_member who);
    void (*ready)(void *context, struct lane *lane);
    void (*message)(void *context, struct lane *lane, const uint8_t *bytes,
                    size_t len);
    void (*closed)(void *context, struct lane *lane, const char *why);
    void *context;
};

/* Whose end this is. */
struct lane_self {
    struct core_member member;
    uint8_t secret[SEAL_KEY];
};

/* Takes ownership of a connected socket. `to` is NULL for an incoming connection, whose
 * greeting names the sender. `self` and `events` must outlive the lane. */
struct lane *lane_new(qb_loop_t *loop, int fd, const struct lane_self *self,
                      const struct core_member *to,
                      const struct lane_events *events);
void lane_close(struct lane *lane);

/* For an incoming connection, node 0 until it is ready. */
struct core_member lane_member(const struct lane *lane);
bool lane_is_ready(const struct lane *lane);
bool lane_is_fit(struct lane *lane, uint64_t now_ns);

/* A message of the member at the other end has come through CPG. */
void lane_note_running(struct lane *lane, uint64_t now_ns);

/* Does it hold data whose arrival lane_is_fit has not seen confirmed yet? */
bool lane_awaits(const struct lane *lane);

/* Bytes that the socket has not taken yet. */
size_t lane_unsent(const struct lane *lane);

void lane_send(struct lane *lane, const void *bytes, size_t len);

/* Delivers what is waiting, up to a bound. True when nothing is left. The lane may be
 * closed afterwards. */
bool lane_drain(struct lane *lane);

#endif
