/* override: what the administrator decides where the agents refuse to guess.
 *
 * WHAT
 *   Pure functions from one record to the next, for `hotwarm adopt` and `hotwarm reinit`.
 *   The caller writes the next record only if the first one has not changed. The agents do
 *   the rest with their next monitors.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_override.c, tests/database/model)
 *   A refusal changes nothing.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_OVERRIDE_H
#define HOTWARM_AGENTS_DATABASE_RULES_OVERRIDE_H

#include "agents/database/rules/record.h"

enum override_result {
    OVERRIDE_DONE = 0,
    OVERRIDE_UNREPORTED, /* the node has not reported its position yet */
    OVERRIDE_SERVING,    /* the record's primary may still take writes */
    OVERRIDE_NO_DATA, /* adopt: the node is in the middle of a copy or a restore */
    OVERRIDE_NO_SOURCE /* reinit: no other node has the database */
};

/* The data that `node` reported last are the database from now on. Every other node of the
 * record that has anything else gets `copies`: its data will be replaced. `stopped`: the
 * caller knows that the record's primary does not run, or is fenced. */
enum override_result override_adopt(struct record *record, const char *node,
                                    bool stopped);

/*
 * Called after override_adopt, for servers that replicate rows. If the adopted
 * node was a diverged standby, it may have skipped writes. Or it may have gone
 * on replaying after a write of its own, which the other nodes would apply
 * last. Following its log, they would reach its position with other rows. So
 * their data are replaced, and the record becomes `unlogged`.
 */
void override_distrust_log(struct record *record, const struct record *old);

/* The data of `node` are replaced by a copy, whatever they are. */
enum override_result override_reinit(struct record *record, const char *node);

#endif
