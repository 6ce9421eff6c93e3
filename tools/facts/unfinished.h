/* unfinished: a database's order (tools/order/order.h) that has begun and not ended.
 *
 * WHAT
 *   Adds to the tree of group.h:
 *
 *      order            its kind
 *      order_command    what continues it; missing while a command works on it
 */
#ifndef HOTWARM_FACTS_UNFINISHED_H
#define HOTWARM_FACTS_UNFINISHED_H

#include "tools/facts/group.h"

/* Adds the notes in a text of ORDER_KEY, which may be "". False: they cannot be read, so that
 * there are at most "kind" and a "command" that helps. */
bool unfinished_parse(const json_t *resource, const char *stored,
                      json_t *notes);

void unfinished_take(const struct group *group, const char *run_dir);
void unfinished_print(const json_t *tree);

#endif
