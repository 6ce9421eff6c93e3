/* accepted: a mistyped reloadable parameter changes nothing, and stops nothing.
 *
 * WHAT
 *   If reload-agent or promote refused the value, Pacemaker would stop the resource on every
 *   node. And the default may be less safe than what the administrator had. So actions run with
 *   the reloadable values that were last accepted on this node, and the monitor is degraded.
 *
 *      RUN_DIR/RESOURCE.accepted    NAME=VALUE of each reloadable parameter, ended by NUL
 *
 *   A stop removes the file, unless it needs it or a start may follow. Pacemaker announces that only
 *   to a clone with notify=true. For other resources, the file lasts until a probe finds the resource
 *   stopped, and begins with that probe's values: so the resource can also move to this node.
 *   Agents whose reload-agent is not strict handle bad values themselves.
 */
#ifndef HOTWARM_AGENTS_COMMON_ACCEPTED_H
#define HOTWARM_AGENTS_COMMON_ACCEPTED_H

#include <limits.h>

#include "lib/buf.h"
#include "lib/ocf.h"

struct accepted {
    const struct ocf_agent *agent;
    const char *action;
    char path[PATH_MAX]; /* "": this call is not concerned */
    enum { ACCEPTED_GOOD, ACCEPTED_REPLACED, ACCEPTED_BAD } values;
    struct buf given; /* before started.h has changed the environment */
    char why[OCF_REASON_MAX + 1];
};

/* Before the action: may replace the parameters in the environment. */
void accepted_begin(struct accepted *accepted, const struct ocf_agent *agent,
                    const char *action);

/* Returns the code for Pacemaker. The caller then frees `given`. */
int accepted_end(const struct accepted *accepted, int code);

#endif
