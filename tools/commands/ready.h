/* ready: whether a replica group and its databases work on all the nodes that are to run them. */
#ifndef HOTWARM_COMMANDS_READY_H
#define HOTWARM_COMMANDS_READY_H

#include "tools/facts/group.h"

/* Whether `resource` is a database with its record in the group of the resource `replicas`. */
bool ready_depends_on(const json_t *resource, const json_t *replicas);

/* Whether the node is banned for good, as a witness is. The bans of `pcs resource ban` and of a move end. */
bool ready_is_banned(const json_t *cluster, const json_t *resource,
                     const char *node);

/* Adds an error to the findings for each member that is not ready. `name`: the group's resource. */
void ready_check(const struct call *call, const char *name, json_t *result);

/* Waits until there is none, and prints for what. An exit code; the error is printed. */
int ready_await(const struct call *call, const char *name, uint64_t timeout_s,
                json_t *result);

#endif
