/* database_marks: the members that the parameters nofailover, nosync and delayed name. */
#ifndef HOTWARM_TOOLS_FACTS_DATABASE_MARKS_H
#define HOTWARM_TOOLS_FACTS_DATABASE_MARKS_H

#include "tools/facts/group.h"

/* Sets `mark` on each member that the parameter of this name lists. Notes a name that is no node. */
void database_marks_take(const struct group *group, const char *mark);

/* The same for `delayed`. Also notes an invalid value, and an address that leads readers to such a standby. */
void database_marks_take_delays(const struct group *group);

/* Sets `delay_s` and `nofailover`, unless the delay is 0. */
void database_marks_set_delay(json_t *member, unsigned delay_s);

#endif
