/* simulation: what Pacemaker would do with this database if the primary's node were lost.
 *
 * WHAT
 *   crm_simulate is asked in advance, because it takes too long for a failover. So
 *   constraints, standby mode and maintenance mode count as they do for Pacemaker.
 *   A simulation covers the whole cluster, so the databases of a node share it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_SIMULATION_H
#define HOTWARM_AGENTS_DATABASE_FAST_SIMULATION_H

#include <stdbool.h>
#include <stdint.h>

struct simulation {
    bool managed;    /* the instance on this node */
    bool maintained; /* Pacemaker runs, and has said that it is not */
    bool promotes;   /* any instance */
    bool complete;   /* the output has the state after the transition */
    /*
     * Pacemaker would promote no instance, and leave this one running, because
     * it is configured so. A lost score does not count, nor does a promotion
     * that has to wait.
     */
    bool forbids;
    uint64_t
        term; /* for the caller: in which this node was the primary when it asked; or 0 */
    /* 0: Pacemaker would promote this node; more: so many come first; -1: it would not. */
    int rank;
};

/* `lost` may be "". If Pacemaker does not run, nothing is managed. False: there is no result, as
 * when crm_simulate takes too long. */
bool simulation_ask(const char *run_dir, const char *resource, const char *self,
                    const char *lost, struct simulation *result);

/* From crm_simulate's XML. */
struct simulation simulation_read(int fd, const char *resource,
                                  const char *self);

#endif
