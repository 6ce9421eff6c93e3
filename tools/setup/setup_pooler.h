/* setup_pooler: the part of `hotwarm setup` for --pooler (facts/pooler.h). */
#ifndef HOTWARM_COMMANDS_SETUP_POOLER_H
#define HOTWARM_COMMANDS_SETUP_POOLER_H

#include "tools/setup/setup_plan.h"

/* Adds the database's parameters to the wish, and an error to `result` for each obstacle. `database` is a
 * resource of cluster.h, or NULL for a new one. `result` must have its "name". */
void setup_pooler_wish(const struct setup_wish *wish, const json_t *cluster,
                       const json_t *database, json_t *result);

/* The parameters of the pooler's resource. */
void setup_pooler_values(const json_t *result, const json_t *database,
                         json_t *values);

/* Logs in through the pooler of each node that runs the database. False: one does not work, and `why` is a new
 * text. True without a try if this node has no server, and so no password. */
bool setup_pooler_works(const json_t *cluster, const char *name, char **why);

/* Adds "pooler_port", "poolers", "pooler_version" and the "files" for a pooler beside the application, as far as this
 * node has them. */
void setup_pooler_describe(json_t *result);

/* What an application has to know, if `result` has these. */
void setup_pooler_print(const json_t *result);

#endif
