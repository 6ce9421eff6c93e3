/* guard: hotwarm-guard, the parent of hotwarm-program and of all orphans below it (family.h).
 *
 * WHAT
 *   When hotwarm-program ends, the guard kills what is left. A database is worth more: if its
 *   hotwarm-program is killed, or misses GUARD_BEATS beats, the guard forks a successor, which
 *   takes over the running server. So the guard keeps its descriptors, and shares a struct guard_will.
 *   If the guard dies, hotwarm-program takes its place, and forks a successor.
 *
 * INVARIANTS (tests/supervise/run-program)
 *   A successor that dies or hangs before its first beat is left to Pacemaker.
 *   The program does not outlive both processes.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_GUARD_H
#define HOTWARM_SUPERVISE_PROGRAM_GUARD_H

#include <stdatomic.h>
#include <stdint.h>

#include "supervise/program/agentcheck.h"
#include "supervise/program/enter.h"
#include "supervise/program/family.h"

enum { GUARD_BEAT_MS = 1000, GUARD_BEATS = 5, GUARD_WORD_BYTES = 32 };

/* What hotwarm-program leaves to a successor. */
struct guard_will {
    _Atomic pid_t program; /* 0: it does not run, or is to end */
    atomic_uint beats;
    int lifeline; /* for execute_start: a pipe whose other end only these two have */
    uint64_t began_ms;
    int score;
    struct enter enter;
    struct agentcheck check;
    char word[GUARD_WORD_BYTES]; /* the check's */
};

/* It lasts as long as the process. 0 or errno. */
int guard_make_will(struct guard_will **will);

/* Forks; returns in the child, and again in each successor, while this process becomes the guard. That
 * first calls `let_go`, to close what only the child may hold. `will` NULL: no successors. 0 or errno. */
int guard_begin(struct family *family, int lock_fd, struct guard_will *will,
                void (*let_go)(void *context), void *context);

#endif
