/* arguments: what the resource's parameters make of a replica.
 *
 * WHAT
 *   Two texts:
 *
 *     arguments   what hotwarm-supervise is started with; for another one, it
 *                 has to be started anew
 *     tuning      HOTWARM TUNE, for what changes while the daemon runs
 *
 *   The supervisor remembers both (supervise/control.h, "started"), so that it
 *   can be seen whether a replica is as its parameters want it.
 *
 * NOT HERE
 *   What is done about it: replica.c.
 */
#ifndef HOTWARM_AGENTS_ARGUMENTS_H
#define HOTWARM_AGENTS_ARGUMENTS_H

#include <stdbool.h>
#include <stddef.h>

#include "agents/common/argv.h"
#include "agents/common/instance.h"
#include "agents/replica/replica_param.h"

enum {
    ARGUMENTS = 24, /* with room */
    ARGUMENT_BYTES = 320,
    ARGUMENTS_BYTES = ARGUMENTS * ARGUMENT_BYTES + INSTANCE_VERB_MAX
};

/* "" when it cannot be told. */
void arguments_state_dir(const struct ocf *ocf, char dir[REPLICA_DIR_BYTES]);

/* Adds the command line of hotwarm-supervise. */
void arguments_fill(const struct ocf *ocf, struct argv *argv);

/* `lines`: the supervisor's answer to "started". */
void arguments_tuning(const struct ocf *ocf, const char *lines,
                      char verb[INSTANCE_VERB_MAX]);

enum arguments_change {
    ARGUMENTS_APPLIED, /* while the replica runs */
    ARGUMENTS_PENDING, /* until hotwarm restart */
    ARGUMENTS_FIXED    /* it is not reloadable */
};

/* Whether parameters of the kind `least` or a later one have changed since the start, and their
 * names. An argument that only one side knows does not count: the programs may be of different
 * versions. Nor does the number of instances, nor that of voters where nobody set it. */
bool arguments_differ(const struct ocf *ocf, const char *lines,
                      enum arguments_change least, char names[ARGUMENT_BYTES]);

/* Whether one that answered `lines` was last told this. */
bool arguments_tuned(const char *lines, const char *verb);

#endif
