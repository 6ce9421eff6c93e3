/* setup_site: whether `hotwarm setup` can make a database one of two sites. */
#ifndef HOTWARM_COMMANDS_SETUP_SITE_H
#define HOTWARM_COMMANDS_SETUP_SITE_H

#include "tools/setup/setup_plan.h"

/* Adds a finding for each obstacle, if the wish has site_nodes. `existing` is the database's resource,
 * or NULL for a new one. `result` must have "name". */
void setup_site_check(json_t *result, const struct setup_wish *wish,
                      const json_t *cluster, const json_t *existing);

#endif
