/* checkup: the part of a recurring monitor that checks the preconditions.
 *
 * WHAT
 *   It runs an inspection (report/inspection.h) of the rows that all databases share and of the
 *   driver's, and keeps the defects for the health reports of later actions.
 *
 *   The primary keeps its traits in TRAITS_KEY. A standby inspects again when they change, and
 *   removes the key when its own do, which makes the primary inspect again. So a change on all
 *   nodes is not taken for a difference.
 *
 *   A primary that does not serve adds its alarm (precondition.h) to that key. It resigns when the
 *   standbys have answered, and a further inspection of its own still finds the defect.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_CHECKUP_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_CHECKUP_H

#include "agents/database/node/action.h"

/* After role_publish. `server`: its pid. True: the health has to be published again. */
bool checkup_run(struct action *action, int server, bool promoted);

#endif
