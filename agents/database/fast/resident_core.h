/* resident_core: what the resident process (hotwarm_lease.h) does next, as a pure function.
 *
 * WHAT
 *      event --> resident_core_handle --> effects, which the caller performs in their order
 *
 *   It makes no system call and reads no clock. hotwarm_lease.c runs it on a node, and
 *   tests/database/residents.c in the model. Some effects are answered by an event; such an
 *   effect is the last of its list, and no other event may come before the answer.
 *
 * STATES
 *   TRANSITIONS in resident_core.c has them all. docs/develop/states.md has the diagram.
 *
 * INVARIANTS (tests/unit/agents/database/fast/test_resident_core.c, tests/database/run-mutants)
 *   The filter admits clients only under a lease that has not lapsed since before a step read
 *   in the record that this node is the primary, or since before the record could rely on the filter.
 *   The filter's timer starts before the lease is asked for, and is shorter than the lease.
 *   The filter closes before the lease is released.
 *   At most one step runs, and no renewal waits for it.
 *
 * NOT HERE
 *   Which instruction a step gives: failover_instruction in failover.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_RESIDENT_CORE_H
#define HOTWARM_AGENTS_DATABASE_FAST_RESIDENT_CORE_H

#include "agents/database/fast/simulation.h"
#include "agents/database/fast/step.h"

enum resident_state {
    RESIDENT_STARTING,
    RESIDENT_IDLE,
    RESIDENT_WATCHING,
    RESIDENT_PROBING,
    RESIDENT_PROBED,
    RESIDENT_ACQUIRING,
    RESIDENT_VERIFYING,
    RESIDENT_SERVING,
    RESIDENT_BARRED,
    RESIDENT_STATES
};

struct resident_filter {
    bool enforced, works; /* it has its rules; its last change has succeeded */
};

struct resident_event {
    enum resident_event_kind {
        RESIDENT_ON_NOTHING,
        RESIDENT_ON_TICK,    /* at `wake_ms`, and after any other events */
        RESIDENT_ON_GRANT,   /* grant, armed */
        RESIDENT_ON_RENEWED, /* shows the filter as the renewal has left it */
        RESIDENT_ON_INSTRUCTION, /* instruction */
        RESIDENT_ON_STEP_END,
        RESIDENT_ON_ASSESSMENT, /* simulation */
        RESIDENT_ON_ASSESSMENT_END,
        RESIDENT_ON_RECORD,  /* it has changed, and its term is not ending */
        RESIDENT_ON_ENDING,  /* it has changed, and its term is ending */
        RESIDENT_ON_VACANCY, /* the primary has released the lease */
        RESIDENT_ON_CIB,     /* Pacemaker's configuration has changed */
        RESIDENT_ON_DRIFT,   /* its choice may have changed otherwise */
        RESIDENT_ON_WAKE,    /* anything else that a step must look at */
        RESIDENT_EVENTS
    } kind;
    uint64_t now_ms;               /* in every event */
    struct resident_filter filter; /* likewise */
    bool unfit; /* in a tick: the node cannot serve (pulse.h) */
    struct step_grant grant;
    bool armed; /* RESIDENT_ARM_FILTER has succeeded */
    const struct step_instruction *instruction;
    const struct simulation *simulation;
};

enum { RESIDENT_EFFECTS = 8 };

struct resident_effects {
    size_t count;
    struct resident_effect {
        enum resident_effect_kind {
            RESIDENT_ARM_FILTER,  /* value: ms */
            RESIDENT_ASK_LEASE,   /* value: ms. Answer: RESIDENT_ON_GRANT */
            RESIDENT_OPEN_FILTER, /* scope */
            RESIDENT_END_RENEWAL, /* Answer: RESIDENT_ON_RENEWED */
            RESIDENT_CLOSE_FILTER,
            RESIDENT_RELEASE_LEASE, /* unless the filter has failed */
            RESIDENT_ANNOUNCE_VACANCY,
            RESIDENT_REMOVE_FILTER,
            RESIDENT_TEST_FILTER,  /* finds out whether it works again */
            RESIDENT_READ_RECORD,  /* so the group sees a lost leader */
            RESIDENT_HASTEN_PULSE, /* so that a claim need not wait for it */
            /* If these two cannot start, the answer is their end. */
            RESIDENT_START_STEP, /* value: enum step_fact */
            RESIDENT_START_ASSESSMENT,
            RESIDENT_INTERRUPT_STEP,
            RESIDENT_KILL_STEP,
            RESIDENT_TELL_PREPARED,
            RESIDENT_WATCH_SERVER, /* value: its pid, or 0 */
            RESIDENT_LOG_LAPSE,
            RESIDENT_EXIT
        } kind;
        uint64_t value;
    } list[RESIDENT_EFFECTS];
    const char *scope; /* lives until the next event */
    uint64_t wake_ms;
};

/* A child process, of which one runs at a time. */
struct resident_job {
    enum { RESIDENT_WAITS, RESIDENT_RUNS, RESIDENT_HAS_ANSWERED } phase;
    uint64_t due_ms, pause_ms;
};

/* Only resident_core.c writes it. */
struct resident_core {
    enum resident_state state;
    struct step_instruction
        instruction; /* the last one, except FAILOVER_KEEP */
    struct simulation simulation;
    struct {
        uint64_t due_ms, asked_ms, valid_until_ms;
        uint64_t
            heard_ms; /* when another node last had the lease, by the local voter */
        struct resident_filter filter; /* before it was asked for */
    } lease;
    bool unfit;
    struct {
        uint64_t due_ms, pause_ms;
    } offer; /* of the lease, while `unfit` */
    unsigned
        facts; /* for the next step: STEP_BACKED, STEP_VACANT, STEP_LAPSED */
    struct resident_job step, assessment;
    struct {
        unsigned facts;
        bool covered; /* by one unbroken lease, since before it began */
        bool ending;  /* was announced since then, and no other change */
        bool followed;
        uint64_t prepares_until_ms; /* 0: it expects no filter */
    } last_step;
};

struct resident_core resident_core_new(uint64_t lease_ms);

/* Replaces *effects. */
void resident_core_handle(struct resident_core *core,
                          const struct resident_event *event,
                          struct resident_effects *effects);

#endif
