/* hotwarm_check: the process hotwarm-check, which runs while http_port is set (http_check.h).
 *
 * WHAT
 *   It opens the port, passes it to hotwarm-http, and answers that program's questions
 *   (http_facts.h). So root reads nothing from the network. It keeps trying a port that is in use,
 *   restarts hotwarm-http, and ends by itself soon after hotwarm-program has.
 *
 *   It never asks the server. Only a question about a standby's replication reads the replica
 *   group, at most once a second.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_HOTWARM_CHECK_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_HOTWARM_CHECK_H

#include "lib/ocf.h"

/* The internal action. Returns at once; the process goes on in a session of its own. */
int hotwarm_check_run(struct ocf *ocf);

#endif
