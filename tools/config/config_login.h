/* config_login: whether a new client can still use a server, after a change or a restart.
 *
 * WHAT
 *   The node logs in to its own address over TCP (config-login of config_task.h). A check that has
 *   failed before is not demanded afterwards, or it would block the change that repairs it.
 *   The order's notes have the checks that each node has passed.
 */
#ifndef HOTWARM_TOOLS_CONFIG_LOGIN_H
#define HOTWARM_TOOLS_CONFIG_LOGIN_H

#include "tools/order/order.h"

enum { CONFIG_WORDS = 200 };

/* Before the change. The notes are stored with the order's next one. `settings` are the change's words,
 * or NULL; some add a check of their own. */
void config_login_prepare(struct order *order, const char *nodes,
                          const char *const *settings);

/* COMMAND_FAILED: a check no longer passes. COMMAND_TIMEOUT: a node does not answer. `result` gets a
 * note for each check that has failed before and still does; it may be NULL. */
int config_login_check(struct order *order, const char *nodes,
                       const char *const *settings, json_t *result);

#endif
