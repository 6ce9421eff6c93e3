/* action: the context of one action of a database agent.
 *
 * WHAT
 *   Joins the parameters, the driver (struct database_kind) and the replica group to a
 *   struct failover.
 *
 *      action_begin --> failover_… --> role_publish --> action_end
 *
 * NOT HERE
 *   What each action does: lifecycle.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_NODE_ACTION_H
#define HOTWARM_AGENTS_DATABASE_NODE_ACTION_H

#include "agents/database/flow/record_store.h"
#include "agents/database/node/leaving.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/route.h"
#include "lib/buf.h"

enum { ACTION_ONLINE_BYTES = 512 };

struct action {
    const struct database_kind *kind;
    struct ocf *ocf;
    struct database database;
    struct routes routes;
    struct record_store_conn store;
    struct failover failover;
    char self[NODES_NAME_BYTES];
    bool asked;      /* hotwarmd was asked for the next three */
    unsigned own_id; /* 0: not known */
    char online[ACTION_ONLINE_BYTES]; /* node ids, with a space around each */
    char silent[ACTION_ONLINE_BYTES]; /* likewise */
    unsigned departed_id; /* a node that has left Corosync, and was silent */
    /* In a step: the ocf_now_ms at which the local voter last backed another node; else 0. */
    uint64_t heard_ms;
    bool claims;            /* events_note_claim */
    char claimed_stall[48]; /* the beginning of the primary's STALL_KEY then */
    bool degraded;          /* the primary lacks redundancy */
    bool replaceable;       /* as in fitness.h */
    struct buf defects;     /* of the last checkup */
    /*
     * Set by ports_publish: a node that does not answer, if a port was
     * unreachable in the last monitor too.
     */
    const char *unreachable;
    char mute[PROGRAM_WHY_MAX]; /* why agent_port does not work */
    char trouble[DRIVER_TROUBLE_BYTES];
    char leaving[LEAVING_BYTES];
    char nofailover[2 * NODE_LIST_BYTES], nosync[2 * NODE_LIST_BYTES];
};

/* False when the agent is run by hand, as with pcs resource debug-start. */
bool action_is_pacemakers(void);

void action_begin(struct action *action, struct ocf *ocf);
void action_end(struct action *action);

/* action_begin without the driver, which may wait for the server's disks. */
void action_begin_apart(struct action *action, struct ocf *ocf);

/* In the run directory: perhaps a line "resigns TERM", and then those of precondition.h. */
#define ACTION_DEFECTS "defects"

/* Makes these the defects of the node's health. The action frees them. */
void action_take_defects(struct action *action, const struct buf *defects);

/* The ports at which clients reach the server. An unused entry is 0. */
void action_client_ports(const struct action *action, unsigned ports[2]);

/*
 * Makes the next question ask hotwarmd again. Otherwise an action asks only
 * once which nodes are online.
 */
void action_forget_online(struct action *action);

/* Limits how long the driver waits for a server that is loading or catching up. */
void action_limit_progress(struct action *action, uint64_t ms);

/*
 * Notes that the packet filter opens in `in_ms`. Until then it keeps the
 * standbys out, so they are not to blame for commits that have waited.
 */
void action_note_reopening(struct action *action, uint64_t in_ms);
/* The same, for later actions only. */
void action_save_reopening(const struct ocf *ocf, uint64_t in_ms);

#endif
