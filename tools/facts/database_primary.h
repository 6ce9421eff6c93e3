/* database_primary: which node serves where Pacemaker does not know it, and the state of its lease. */
#ifndef HOTWARM_TOOLS_FACTS_DATABASE_PRIMARY_H
#define HOTWARM_TOOLS_FACTS_DATABASE_PRIMARY_H

#include "tools/facts/database_view.h"

/* Corrects the members' flag `serves` from the record. Call it before they are judged. */
void database_take_primary(struct view *view);

/* Clears `serving` if the voters deny the primary its lease. May ask each replica. */
void database_judge_lease(const struct place *primary, const char *run_dir);

/* With failover=fast, sets `fast`, and `fast_warning` if a failover would wait for Pacemaker.
 * Call it after the members are judged. */
void database_judge_fast(const struct view *view, bool has_ready_standby);

#endif
