#include "supervise/program/score.h"

#include <string.h>

enum { READY = 1, PREFERRED = 2, CLAIMED = 10000, CLAIM_MS = 60000 };

static void publish(const struct score *score)
{
    if (score->usual != 0)
        cluster_set_score(score->cluster, score->claim.armed && score->usual > 0
                                              ? CLAIMED
                                              : score->usual);
}

void score_end_claim(struct score *score)
{
    timer_stop(&score->claim);
    publish(score);
}

static void on_claim_expired(void *score)
{
    score_end_claim(score);
}

void score_begin(struct score *score, qb_loop_t *loop, struct cluster *cluster,
                 bool ready)
{
    *score = (struct score){
        .cluster = cluster,
        .usual = ready ? READY : 0,
        .claim = {.loop = loop, .fire = on_claim_expired, .context = score}};
    publish(score);
}

const char *score_ask(struct score *score, const char *word, bool scored)
{
    if (strcmp(word, "claimed") == 0) {
        if (score->claim.armed || score->usual <= 0)
            return "it has claimed its role before, or may not be promoted";
        timer_arm(&score->claim, CLAIM_MS);
    } else if (scored && strcmp(word, "preferred") == 0) {
        score->usual = PREFERRED;
    } else if (scored && strcmp(word, "ready") == 0) {
        score->usual = READY;
    } else if (scored && strcmp(word, "last-resort") == 0) {
        score->usual = CLUSTER_SCORE_ZERO;
    } else if (scored && strcmp(word, "never") == 0) {
        score->usual = CLUSTER_SCORE_NEVER;
    } else {
        return "it must be preferred, ready, last-resort or never, with "
               "--scored";
    }
    publish(score);
    return NULL;
}
