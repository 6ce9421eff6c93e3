/* site_plan: what an action of `hotwarm site` will do, and what prevents it.
 *
 * INVARIANTS (tests/tool/databases, tests/cluster/sites)
 *   No site closes for a move unless the other one follows, and answers now. None is promoted while
 *   the other one answers and takes writes.
 */
#ifndef HOTWARM_SITE_SITE_PLAN_H
#define HOTWARM_SITE_SITE_PLAN_H

#include "tools/facts/group.h"
#include "tools/facts/sites.h"

struct site_plan {
    const struct group *group;
    enum site_order order;
    bool accepts_lag, keeps_trial;
    const json_t *call; /* the result of sites_best_call */
    struct record record;
    struct sites sites;
};

/* Whether a site that still sends this report takes writes, or is handing them over. */
bool site_plan_is_alive(const struct site_report *other);

/* Adds the summary and the findings to `result` (schemas/api/site.rng). Returns whether the record has
 * to change. An error among the findings forbids that. */
bool site_plan_make(const struct site_plan *plan, json_t *result);

#endif
