/* upgrade_verify: checks from outside that the database serves, before and after its version changes. */
#ifndef HOTWARM_UPGRADE_UPGRADE_VERIFY_H
#define HOTWARM_UPGRADE_UPGRADE_VERIFY_H

#include "tools/upgrade/upgrade_state.h"

/* Waits until the primary takes writes and the standbys stream. With `copies`, it prints their progress,
 * and the time counts from the last. */
int upgrade_verify_standbys(struct upgrade *upgrade, bool copies);

/* Why a new client cannot log in to that node over TCP, until the next task. NULL: it can. */
const char *upgrade_verify_login(struct order *order, const char *node);

/* False, with an error: a database does not open there, the primary takes no writes, or a client is refused. */
bool upgrade_verify_node(struct upgrade *upgrade, const char *node);

/* Waits for the standbys, which log in over the network, and then tries each server. */
int upgrade_verify_all(struct upgrade *upgrade, bool copies);

/* Does that with `copies`. If all is well, it ends the order and prints "Done". */
int upgrade_verify_and_conclude(struct upgrade *upgrade);

/* Asks each node whether `convert`, `return` or `discard` would do harm now. An earlier release has no objection. */
int upgrade_verify_step(struct upgrade *upgrade, const char *step);

/* The same after the question, which may have waited for hours. It also refuses if a node names a file that
 * the question did not. */
int upgrade_verify_again(struct upgrade *upgrade, const char *step);

#endif
