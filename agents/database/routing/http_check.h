/* http_check: http_port, as the actions see it.
 *
 * WHAT
 *   Actions note the server's role in the run directory, with its pid. A resident process
 *   (hotwarm_check.h) reads that note for each request. Nothing here waits for that process.
 *
 * INVARIANTS (tests/ocf/run-routing, tests/cluster/routing)
 *   The role is HTTP_PRIMARY only while the server that was seen writable runs, the node has the
 *   role (followers.h), and no demotion has begun. Where another node takes over without any of
 *   that having changed, this one is fenced, or the lease's filter covers the port.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ROUTING_HTTP_CHECK_H
#define HOTWARM_AGENTS_DATABASE_ROUTING_HTTP_CHECK_H

#include "agents/database/routing/http_facts.h"
#include "lib/ocf.h"

/* `word`: primary, relay, standby or closed. NULL: as before, unless the server has been restarted. */
void http_check_note(const struct ocf *ocf, const char *word);

/* Closes a primary or a relay, and leaves a standby as it is. Uses no parameter. */
void http_check_resign(const struct ocf *ocf);

/* After an action on a running server: starts, replaces or ends the process. */
void http_check_tend(const struct ocf *ocf);

/* --- for the process --- */

enum http_role http_check_role(const struct ocf *ocf);

/*
 * Whether the last action ran the same release as this process, with the same
 * values of the parameters that the process uses.
 */
bool http_check_is_current(const struct ocf *ocf);

#endif
