/* setup_cib: the CIB as `hotwarm setup` reads and changes it.
 *
 * WHAT
 *   The change is one request that merges elements and values into the configuration. It removes
 *   nothing. It is not sent if the configuration has changed since it was read, because an id
 *   may be taken by then.
 *
 * INVARIANTS (tests/cluster/setup)
 *   The result is the same as that of the lines of setup_lines.h, but for generated ids.
 */
#ifndef HOTWARM_COMMANDS_SETUP_CIB_H
#define HOTWARM_COMMANDS_SETUP_CIB_H

#include "tools/output/tree.h"

enum { SETUP_CIB_ID_BYTES = 400 };

struct setup_cib;

/* NULL: Pacemaker does not answer. */
struct setup_cib *setup_cib_read(void);
void setup_cib_free(struct setup_cib *cib);

/* A new list of the values of the attributes on that XPath, which starts at <configuration>. */
json_t *setup_cib_values(const struct setup_cib *cib, const char *path);

/* Whether that XPath selects anything. */
bool setup_cib_has(const struct setup_cib *cib, const char *path);

/* Whether Pacemaker would restart running instances for a change of that parameter: see restart_list.h. */
bool setup_cib_would_restart(const struct setup_cib *cib, const char *resource,
                             const char *parameter);

/* Whether an element or a node has that name, or setup_cib_new_id has returned it. */
bool setup_cib_is_taken(const struct setup_cib *cib, const char *id);

/* Reserves an id: the formatted text, made valid, with a number after it if it is taken. The id
 * lives as long as `cib`. */
const char *setup_cib_new_id(struct setup_cib *cib, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Makes the steps of setup_plan.h, and "meta", which is as "parameters" for a clone's meta attributes.
 * Returns an exit code, and prints the error. */
int setup_cib_apply(struct setup_cib *cib, const json_t *steps);

#endif
