/* database_member: whether one node of a database serves or is a sound standby, and why not. */
#ifndef HOTWARM_TOOLS_FACTS_DATABASE_MEMBER_H
#define HOTWARM_TOOLS_FACTS_DATABASE_MEMBER_H

#include "tools/facts/database_view.h"

/* Each sets the member's flags, and its rule (diagnose.h) if it needs one. The first is for a member
 * that has `serves`, and may clear that. */
void database_member_judge_promoted(const struct place *at);
void database_member_judge_standby(const struct place *at);

/* Why a promoted node takes no writes. The text lives as long as `at` does. */
const char *database_member_why_read_only(const struct place *at);

/* The member's first defect in that set of defects.h, or NULL. During hotwarm restart, a defect that
 * the restart mends does not count. */
const json_t *database_member_find_defect(const struct place *at, unsigned set);

#endif
