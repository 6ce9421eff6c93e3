/* retained: what the promoted node keeps for absent members (agents/database/node/retention.h).
 *
 * WHAT
 *   It adds the list "absentees" to a database's tree:
 *
 *      name                   a node, or "the other site"
 *      needs_copy             if so, it has none of the following
 *      kept_bytes
 *      room_bytes, room_ms    each only if there is such a limit
 */
#ifndef HOTWARM_FACTS_RETAINED_H
#define HOTWARM_FACTS_RETAINED_H

#include "tools/output/tree.h"

/* Takes the value of a line "retained". */
void retained_take(json_t *tree, const char *value);

void retained_print(const json_t *tree);

/* For doctor: the members that will need a copy. */
void retained_add_findings(json_t *result, const char *database,
                           const json_t *tree);

#endif
