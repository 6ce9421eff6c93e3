/* judgement: from what a node's probes wait for, whether the node serves. Pure.
 *
 * WHAT
 *   Each kind of fault has a clock, which runs while its probe waits and nothing progresses:
 *
 *                     noted after                    unfit after
 *      server, disk   2 s, or half of the time-out   the time-out
 *      link           300 ms                         800 ms
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_judgement.c)
 *   Time in which the caller itself stood still does not count.
 *   A server is not blamed for the time in which its disk was stalled.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_JUDGEMENT_H
#define HOTWARM_AGENTS_DATABASE_RULES_JUDGEMENT_H

#include <stdbool.h>
#include <stdint.h>

enum pulse_fault { PULSE_WELL = 0, PULSE_SERVER, PULSE_DISK, PULSE_LINK };

enum {
    PULSE_FAULTS = PULSE_LINK + 1,
    /*
     * A longer time between two calls means that the caller itself stood still.
     */
    JUDGEMENT_GAP_MS = 500,
    JUDGEMENT_RECOVERY_MS = 2000
};

struct pulse_view {
    enum pulse_fault fault; /* has lasted long enough to be noted */
    bool unfit;             /* the node should not be the primary */
    /* the last fault ended less than JUDGEMENT_RECOVERY_MS ago */
    bool recovering;
};

/* The caller sets `timeout_ms`, and all else to zero. */
struct judgement {
    uint64_t timeout_ms;
    uint64_t now_ms, recovered_ms;
    uint64_t lasted_ms[PULSE_FAULTS];
};

/* `since_ms`: when each probe began or last saw progress; 0: it does not wait. */
struct pulse_view judgement_update(struct judgement *judgement, uint64_t now_ms,
                                   const uint64_t since_ms[PULSE_FAULTS]);

#endif
