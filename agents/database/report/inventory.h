/* inventory: what a probe has found on a node, before the cluster has taken over its server.
 *
 * WHAT
 *   For `hotwarm adopt` and the first promotion. Until then, each start renews it. The replica group
 *   keeps it under hotwarm:inventory:RESOURCE:NODE, as lines of a name and a value:
 *
 *      at 1798246800000
 *      running 1
 *      role standby
 *      source node1
 *
 * INVARIANTS (tests/tool/databases, tests/ocf/run-pgsql-adoption)
 *   What is not known is "". No value contains a password. Unknown lines are skipped.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REPORT_INVENTORY_H
#define HOTWARM_AGENTS_DATABASE_REPORT_INVENTORY_H

#include <stdbool.h>
#include <stdint.h>

enum {
    INVENTORY_VALUE_BYTES = 768,
    INVENTORY_TEXT_BYTES = 7 * INVENTORY_VALUE_BYTES + 128
};

struct inventory {
    uint64_t at_ms; /* since 1970; 0: the node was not examined */
    bool running;
    char role[INVENTORY_VALUE_BYTES]; /* primary, standby or empty */
    char
        source[INVENTORY_VALUE_BYTES]; /* of a standby: a node, or an address */
    char
        identity[INVENTORY_VALUE_BYTES]; /* equal in all copies of a database */
    char position[INVENTORY_VALUE_BYTES]; /* as the server writes it */
    char overrides
        [INVENTORY_VALUE_BYTES]; /* settings that the agent will change */
    char warnings[INVENTORY_VALUE_BYTES]; /* whole sentences */
    char refusal[INVENTORY_VALUE_BYTES];  /* why a start would fail */
};

/* Sets one of these values. */
void inventory_set(char value[INVENTORY_VALUE_BYTES], const char *text);

void inventory_add_override(struct inventory *inventory, const char *setting);
void inventory_warn(struct inventory *inventory, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

bool inventory_may_take_writes(const struct inventory *inventory);

void inventory_parse(const char *text, struct inventory *inventory);
void inventory_print(const struct inventory *inventory,
                     char text[INVENTORY_TEXT_BYTES]);

#endif
