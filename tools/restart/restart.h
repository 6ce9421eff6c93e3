/* restart: the work of `hotwarm restart`, for other commands. Their options of the same names apply.
 * Each function prints its progress and errors, and returns an exit code. */
#ifndef HOTWARM_RESTART_RESTART_H
#define HOTWARM_RESTART_RESTART_H

#include "tools/facts/cluster.h"

enum { RESTART_SKIP = -1 };

/* Is called for each server. For the primary, `before` also precedes the switchover. */
struct restart_guide {
    int (*before)(void *context, const char *node,
                  bool switches); /* may return RESTART_SKIP */
    int (*after)(void *context, const char *node);
    void *context;
    bool asks; /* on a terminal, before settings or work are lost */
    bool
        undoes; /* so untouched servers keep running, with whatever they have pending */
};

/* Without a guide, it only checks. COMMAND_UNSAFE: refused. */
int restart_in_turn(const struct call *call, const json_t *resource,
                    const struct restart_guide *guide);

/* Starts a standby again, also a failed one. The caller checks that it can be spared. With `admits_unready`,
 * it does not wait for a standby that streams to be ready to take over. */
int restart_standby(const struct call *call, const json_t *resource,
                    const char *node, bool admits_unready);

/* Waits until all servers replicate. */
int restart_await_all(const struct call *call, const json_t *resource);

#endif
