/* precondition: what a failover, and the application afterwards, rely on. Pure.
 *
 * WHAT
 *   preconditions.def is the one list. A precondition that does not hold on a node is a *defect*.
 *   Monitors find defects (report/inspection.h), and append a line for each to the node's health:
 *
 *      defect CODE EFFECT TEXT
 *
 *   The promotion scores (fitness.h) and the tool both read these lines. A reader that does not
 *   know a code still has its effect and its text. A code never changes.
 *
 * INVARIANTS (tests/database/half_faults.c)
 *   A defect that all nodes have makes none of them less ready, unless it is PRECONDITION_UNSAFE.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_PRECONDITION_H
#define HOTWARM_AGENTS_DATABASE_RULES_PRECONDITION_H

#include "agents/database/rules/health.h"

enum { PRECONDITION_CODE_BYTES = 48, PRECONDITION_TEXT_BYTES = 400 };

/* The line before the defects. It is missing before the first monitor, and with an older agent. */
#define PRECONDITION_INSPECTED "inspected 1\n"

/* Begins a line with a number, which a primary chooses when it finds that it does not serve. A
 * standby repeats the line once it has checked whether it would serve. */
#define PRECONDITION_ALARM "alarm "

/* The text of a defect about parameters, before their names. */
#define PRECONDITION_CHANGE "the server was started before the change of "

/* Each includes the ones before it. */
enum precondition_effect {
    PRECONDITION_WARNS,    /* it is reported, and the state stays ok */
    PRECONDITION_DEGRADES, /* the state is degraded */
    PRECONDITION_UNREADY,  /* a standby is promoted only if no ready one runs */
    /*
     * A primary with this defect does not serve, and moves to a ready standby.
     * It is the one effect that PRECONDITION_UNSAFE does not include.
     */
    PRECONDITION_UNSERVING,
    /* Acknowledged writes would be lost, so the tool refuses to move such a primary. Only the
     * record or the driver can forbid a promotion. */
    PRECONDITION_UNSAFE
};

enum precondition_period {
    PRECONDITION_EACH_MONITOR,
    PRECONDITION_EACH_MINUTE,
    PRECONDITION_RARELY /* every ten minutes */
};

/* What `hotwarm restart` does about the defect. */
enum precondition_restart {
    PRECONDITION_RESTART_IGNORES,
    PRECONDITION_RESTART_REFUSES, /* the server would fail, lose data, or not apply the change */
    PRECONDITION_RESTART_MENDS
};

enum precondition {
#define PRECONDITION(id, ...) PRECONDITION_##id,
#include "agents/database/rules/preconditions.def"
#undef PRECONDITION
    PRECONDITIONS
};

extern const struct precondition_row {
    const char *code;
    enum precondition_period period;
    enum precondition_effect effect;
    enum precondition_restart restart;
    const char *check, *remedy;
} precondition_rows[PRECONDITIONS];

struct precondition_defect {
    enum precondition id; /* PRECONDITIONS: only a newer agent knows it */
    enum precondition_effect effect;
    char code[PRECONDITION_CODE_BYTES], text[PRECONDITION_TEXT_BYTES];
};

/* "warning", "degraded", "not-ready", "not-serving" or "unsafe". */
const char *precondition_effect_name(enum precondition_effect effect);

/* PRECONDITIONS: no row has that code. */
enum precondition precondition_find(const char *code);

/* Reads the next defect of a health report, and advances *text. False: there is none. A code may
 * occur several times. */
bool precondition_next_defect(const char **text,
                              struct precondition_defect *defect);

/* Finds the first defect of that row. */
bool precondition_has_defect(const char *text, enum precondition row,
                             struct precondition_defect *defect);

/* The number of PRECONDITION_ALARM, after the first line; 0: there is none. */
uint64_t precondition_alarm(const char *text);

/* What the promotion scores need of those lines. */
struct health_defects precondition_summarize(const char *text);

#endif
