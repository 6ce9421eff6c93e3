/* remedy: what a node with a noted fault does about it, apart from the lease. Pure.
 *
 * INVARIANTS (tests/unit/agents/database/pulse/test_remedy.c)
 *   A fault that all nodes share has no remedy, nor has one of the record's leased primary.
 *   The record's primary is killed only if the well standbys have every acknowledged write. That
 *   only avoids a futile failover: decision.h guards the writes.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PULSE_REMEDY_H
#define HOTWARM_AGENTS_DATABASE_PULSE_REMEDY_H

#include "agents/database/rules/health.h"
#include "agents/database/rules/judgement.h"

/* REMEDY_MOVE and REMEDY_FAIL begin a failover, which Pacemaker and the rate limit must allow. */
enum remedy {
    REMEDY_NONE = 0,
    REMEDY_WITHHOLD, /* its promotion score */
    REMEDY_MOVE,     /* the same, as the primary */
    REMEDY_FAIL,     /* kill the server, and tell Pacemaker */
    REMEDY_RESIGN,   /* it was replaced: give up the role and the score */
    REMEDY_EVICT     /* it was replaced: give up the role, and as REMEDY_FAIL */
};

struct remedy_facts {
    const char *self, *nofailover;
    struct pulse_view pulse;
    bool promoted;      /* by Pacemaker */
    bool has_role;      /* role_is_held */
    bool endures_disk;  /* a stalled disk is only reported */
    uint64_t vacant_ms; /* for how long no node has been promoted */
    struct record record;
    /* Of the record's nodes. One that is offline has no health. */
    struct health health[RECORD_NODES];
    bool noted[RECORD_NODES];
};

enum remedy remedy_choose(const struct remedy_facts *facts);

/*
 * Whether this node's server hangs while the end of a term waits for the report
 * of another node, whose server has died. Pacemaker restarts that server only
 * after this node's monitor has ended.
 */
bool remedy_delays_restart(const struct remedy_facts *facts);

#endif
