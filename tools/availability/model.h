/* model: for which share of the time a client cannot write to a group.
 *
 * WHAT
 *   A Markov chain in continuous time. Nodes fail and are repaired independently; all
 *   times are means of exponential distributions. A state is the number of nodes that
 *   are up, and a phase.
 *
 * STATES
 *      phase         begins when                              lasts      then
 *      DETECTING     the leader fails; in a pair, any node    detection  SWITCHING
 *      SWITCHING                                              switch     SERVING, STUCK
 *      STUCK         a switch has failed                      manual     SERVING
 *      RECONNECTING  hot: the client's node fails, which is   detection  SERVING
 *                    any of those that are up, and no leader
 *      WAITING       fewer nodes than the quorum are up       a repair   SWITCHING
 *
 *   A pair is two replicas with a quorum of one. When both were down, it waits for
 *   the node that failed last: the other one has missed writes. A failure during a
 *   failover does not prolong it, unless it ends the quorum.
 *
 * INVARIANTS (tests/unit/tools/availability/test_availability_model.c)
 *   The result is that of the closed forms, to twelve digits however small it is, and
 *   that of a simulation of single nodes.
 *
 * NOT HERE
 *   Which values are allowed: inputs.h.
 */
#ifndef HOTWARM_TOOLS_AVAILABILITY_MODEL_H
#define HOTWARM_TOOLS_AVAILABILITY_MODEL_H

#include <stdbool.h>

enum { MODEL_REPLICAS_MAX = 16 };

enum model_phase {
    MODEL_SERVING,
    MODEL_DETECTING,
    MODEL_SWITCHING,
    MODEL_STUCK,
    MODEL_RECONNECTING,
    MODEL_WAITING,
    MODEL_PHASES
};

struct model {
    unsigned replicas;
    unsigned quorum; /* more than half of them; or 1 of 2 */
    bool hot;
    double failures_per_s;        /* of one node that is up; above 0 */
    double detection_s, switch_s; /* may be 0 */
    double switch_success;        /* 0 to 1 */
    double manual_s, repair_s;    /* above 0 */
};

/* Shares of the time, in the long run. */
struct model_result {
    double share[MODEL_PHASES];
    /*
     * All but MODEL_SERVING. Subtracting that share from 1 would lose the
     * digits.
     */
    double down;
};

struct model_result model_solve(const struct model *model);

#endif
