/* node_list: lists of node names, as the parameters nofailover, nosync and delayed hold them.
 *
 * WHAT
 *   Names are separated by spaces or commas. Their case does not matter, as for Pacemaker.
 *   NULL is an empty list. In a list of delays, each has a time: node3=1h. Pure.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_node_list.c)
 *   Only a whole name matches.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_NODE_LIST_H
#define HOTWARM_AGENTS_DATABASE_RULES_NODE_LIST_H

#include <stdbool.h>
#include <stddef.h>

#define NODE_LIST_SEPARATORS " ,"
#define NODE_LIST_ALLOWED "node names, separated by spaces or commas"

bool node_list_has(const char *list, const char *node);

/* Whether it has only separators, and the characters of host names and addresses. */
bool node_list_is_list(const char *text);

/* The seconds of that node's delay; 0: it has none. */
unsigned node_list_delay_s(const char *list, const char *node);

/* Whether each node is named once, and has a valid time. */
#define NODE_LIST_DELAYS_ALLOWED                                               \
    "NODE=TIME, as in node3=1h; 1s to 24d, in s, min, h or d"
enum { NODE_LIST_BYTES = 4096 }; /* such a list is shorter */
bool node_list_are_delays(const char *text);

/* Copies the first name, and moves *list to the next. False: there is none. */
bool node_list_next(const char **list, char *name, size_t size);

#endif
