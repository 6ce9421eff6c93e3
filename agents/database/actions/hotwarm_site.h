/* hotwarm_site: the process hotwarm-site, which runs while site_nodes is set (link.h).
 *
 * WHAT
 *   It keeps hotwarm-link running, and tells it this node's rank. For each question from the other
 *   site, it starts the agent (link_answer.h). So root reads nothing from a peer that lacks the
 *   secret. It ends by itself soon after hotwarm-program has.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ACTIONS_HOTWARM_SITE_H
#define HOTWARM_AGENTS_DATABASE_ACTIONS_HOTWARM_SITE_H

#include "lib/ocf.h"

/* After an action on a running server: starts, replaces or ends the process. Returns when
 * the link listens, or LINK_FAILURE says why not. That never fails the action. */
void hotwarm_site_tend(const struct ocf *ocf);

/* The internal action. Returns at once; the process goes on in a session of its own. */
int hotwarm_site_run(struct ocf *ocf);

#endif
