/* lost_slots: the replication slots that a database has lost (agents/database/pgsql/replication/slot_list.h).
 *
 * WHAT
 *   They are read from the replica group, so they are also known while no server runs. Until all
 *   are acknowledged, the tree of group.h and its primary have:
 *
 *      lost_slots   "NAME (REASON)" for each, with blanks between them
 */
#ifndef HOTWARM_FACTS_LOST_SLOTS_H
#define HOTWARM_FACTS_LOST_SLOTS_H

#include "tools/facts/group.h"

/* Sets each slot's name in the object `slots` to its reason. False: the group cannot be read. */
bool lost_slots_read(const json_t *resource, const char *run_dir,
                     json_t *slots);

/* False: the group cannot be changed. */
bool lost_slots_remove(const json_t *resource, const char *run_dir,
                       const char *name);

/* The same for the slots that the primary has, each with that node's name. */
bool lost_slots_read_present(const json_t *resource, const char *run_dir,
                             json_t *slots);

bool lost_slots_add(const json_t *resource, const char *run_dir,
                    const char *name, const char *reason);

void lost_slots_take(const struct group *group, const char *run_dir);

/* Adds the finding about such a tree to `result`, if it has lost slots. */
void lost_slots_add_finding(json_t *result, const json_t *tree);

/* Prints its text and command after `lead`. */
void lost_slots_print(const json_t *tree, const char *lead);

#endif
