/* config_caution: warns of a valid value with which something fails or is lost that works now.
 *
 * WHAT
 *   Each driver has its rows in commands/cautions.def. They are for effects that the old and the new value
 *   alone imply. One that depends on the data or the clients needs a query, in the driver's own checks.
 *
 * INVARIANTS (tests/ocf/run-cautions)
 *   Each setting of a server has a row, or is listed in tests/ocf/settings with the reason why it needs none.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_CAUTION_H
#define HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_CAUTION_H

#include <stdbool.h>

#include "lib/buf.h"

#define CONFIG_CAUTION_ON "@(on|true|yes|1)"
#define CONFIG_CAUTION_OFF "@(off|false|no|0)"

/* Patterns are those of fnmatch with FNM_EXTMATCH, in any letter case. A table ends with a row of zeros. */
struct config_caution {
    const char *names; /* a pattern */

    /* "<": the number falls. "<N": it falls, and ends below N. ">" and ">N": the same for one that rises.
     * "*": the value changes. "?*": it changes, and is not empty. Else a pattern that the new value matches, and the old one does not. */
    const char *when;

    const char *text; /* completes "NAME ", without the last full stop */

    /* Each may be NULL. `unlimited` is a pattern for the values that stand above all numbers, such as -1.
     * `fallback` is the default, for a driver that cannot read it. */
    const char *unlimited, *fallback;
};

/* Whether a row has that name. */
bool config_caution_covers(const struct config_caution *table,
                           const char *name);

/* Appends a line "warning\tNAME TEXT." for each row that the change meets. Numbers are in the setting's base
 * unit. A value is NULL if it is the default, and the driver cannot read that. */
void config_caution_judge(const struct config_caution *table, const char *name,
                          const char *old, const char *new, struct buf *lines);

#endif
