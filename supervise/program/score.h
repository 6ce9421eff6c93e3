/* score: the promotion score that hotwarm-program gives Pacemaker.
 *
 * WHAT
 *   The agent chooses it with a word:
 *
 *      never       -INFINITY
 *      last-resort 0
 *      ready       1
 *      preferred   2
 *      claimed     10000, instead of 1 or 2, until the role is set again or for a minute
 *
 *   An instance claims the role that Pacemaker has forgotten (agents/common/forgotten_role.h).
 *   A second claim is refused, so the agent learns that Pacemaker has chosen despite the first.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_SCORE_H
#define HOTWARM_SUPERVISE_PROGRAM_SCORE_H

#include "supervise/cluster.h"
#include "supervise/timer.h"

struct score {
    struct cluster *cluster;
    int usual; /* without a claim; 0: none */
    struct timer
        claim; /* armed while it lasts; the owner stops it at the end */
};

/* `ready`: it begins with 1. */
void score_begin(struct score *score, qb_loop_t *loop, struct cluster *cluster,
                 bool ready);

/* NULL, or why the word is refused. Unless `scored`, only a claim is accepted. */
const char *score_ask(struct score *score, const char *word, bool scored);

void score_end_claim(struct score *score);

#endif
