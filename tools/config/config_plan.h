/* config_plan: has every node try a change, and shows what it would do. Nothing is changed here. */
#ifndef HOTWARM_TOOLS_CONFIG_PLAN_H
#define HOTWARM_TOOLS_CONFIG_PLAN_H

#include "tools/config/config_state.h"

/* Returns an exit code. On a terminal, it asks after a warning. If it succeeds, the order's answers are
 * those of config-check. */
int config_plan_check(struct config_change *change);

/* Prints how the answer `at` changes its file, and adds that to the result. Nodes with the same answer share
 * an item. The answer's warnings become notes of `warnings`. */
void config_plan_add_difference(struct config_change *change, size_t at,
                                json_t *warnings);

#endif
