/* move_check: what stands in the way of a move (move.h), as findings (output/findings.h). */
#ifndef HOTWARM_COMMANDS_MOVE_CHECK_H
#define HOTWARM_COMMANDS_MOVE_CHECK_H

#include "tools/facts/group.h"

/* The resource that decides where this one is. */
const json_t *move_check_root(const json_t *cluster, const json_t *resource);

/* Whether `other` is enabled, and has `resource` as that root. */
bool move_check_moves_with(const json_t *cluster, const json_t *other,
                           const json_t *resource);

/* Whether it has failures that could delay a demotion, and a move may clear them: no instance has
 * failed now, and none is kept stopped by them. */
bool move_check_has_recovered(const json_t *cluster, const json_t *resource);

/* Adds the findings about a move to `node`, and the list "followers": what moves with it. */
void move_check(const struct group *group, const struct call *call,
                json_t *result, const char *node);

/* The same for a failover, after which it may move back. */
void move_check_failover(const struct group *group, const struct call *call,
                         json_t *result, const char *node);

/* Adds the list "statements" (facts/reports.h), and a finding for each: an error if `refuses`. A base backup
 * only gets a warning, because it may run for hours, and would hold up scripts and the undo of a change. */
void move_check_statements(const struct group *group, json_t *result,
                           bool refuses);

#endif
