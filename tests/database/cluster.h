/* cluster: Pacemaker, the replica group and the agents around the model's servers.
 *
 * WHAT
 *   Every call that failover.c makes is a place where others go on, where the agent may be
 *   killed, and where servers and nodes may end. Clients write all the time. Pacemaker is as
 *   it is: it promotes one node that offers a score, when the last one is demoted, dead, or
 *   cut off without being fenced, or when it has forgotten which one that was.
 *
 * NOT HERE
 *   What servers do, and what must never be: servers.h. What happens in a run: model.c,
 *   rules.c.
 */
#ifndef HOTWARM_TESTS_DATABASE_CLUSTER_H
#define HOTWARM_TESTS_DATABASE_CLUSTER_H

#include <stdint.h>
#include <ucontext.h>

#include "agents/database/flow/failover.h"
#include "tests/database/servers.h"

enum { STEP_MS = 20 };

enum job {
    JOB_NONE,
    JOB_START,
    JOB_STOP,
    JOB_NOTIFY,
    JOB_PROMOTE,
    JOB_DEMOTE,
    JOB_HOLD,
    JOB_TEND,
    JOB_RELEASE,
    JOB_STEP,
    JOB_VACATE
};

/* What Pacemaker knows of a node, and its agent's action there. */
struct machine {
    struct database_server *server;
    bool promoted;
    bool forgotten; /* promoted, but Pacemaker does not know it */
    bool abandoned; /* its server runs without Pacemaker and the replica */
    bool listed;    /* others believe that it is online */
    bool offers;    /* a promotion score */
    bool unwanted;  /* a constraint forbids its promotion */
    bool disabled;  /* or that it runs */
    unsigned
        paused;    /* for so many of its steps; UINT_MAX: also without faults */
    bool stalled;  /* its pulse says that it cannot serve */
    bool hangs;    /* and no action there gets any further */
    bool witness;  /* it cannot have the database */
    bool falters;  /* its voter is silent */
    bool walled;   /* its port is, too */
    bool degraded; /* its last monitor said so */
    struct health_defects defects;
    uint64_t resigns_term;
    unsigned failed; /* actions */
    enum job job, ended;
    enum failover_result result;
    ucontext_t context;
    char *stack;
    struct failover failover;
    char health[HEALTH_TEXT_BYTES]; /* in the group */
    uint64_t health_ends_ms;
};

struct cluster {
    struct machine nodes[NODES];
    struct record record;
    struct machine *chosen; /* to be promoted: notify, promote */
    struct decision_policy policy;
    uint64_t now_ms;
    bool trace, faults, group_is_away;
    bool fast; /* the resident processes run */
    bool
        fencing; /* Pacemaker waits for the fence device, and promotes nobody */
    bool forbids; /* its configuration allows no promotion */
    bool forgets; /* faults also make Pacemaker forget a role */
    bool marks;   /* faults also change marks, and announce stops */
    char question[DECISION_WHY_BYTES]; /* what a promoted node asks of people */
};
extern struct cluster cluster;

void cluster_reset(uint64_t seed);
void cluster_steps(int count);

/* One at random; and the end of all. */
void cluster_fault(void);
void cluster_end_faults(void);

bool cluster_has(const struct machine *node);
struct machine *cluster_promoted(void);

/* Pacemaker forgets the role of the one promoted node. False: there is none. */
bool cluster_forget(void);

/* The same, and Pacemaker and the replica stop on that node, which leave its server running. */
bool cluster_abandon(void);

void cluster_halt(struct machine *node);
void cluster_crash(struct machine *node); /* a last step follows */
void cluster_cut_power(struct machine *node);
void cluster_cut_off(struct machine *node, bool off);

/* The primary's notification before a stop of policy.leaving; returns when it has ended. */
void cluster_release(struct machine *node);

/* Steps until that is true. False: it does not come to that, or a law is broken. */
bool cluster_await(bool (*condition)(void));

/* Until one takes writes, all that may run follow, and the next failover loses nothing. */
bool cluster_becomes_well(void);

/* Until a client is told of another write. */
bool cluster_serves(void);

/* A primary returns from a pause, and Pacemaker begins to promote it. */
void cluster_choose_again(struct machine *node);

#endif
