/* role_command: runs the administrator's command when this node's role has changed.
 *
 * WHAT
 *   Actions only note the newest role, and start a process, which they do not wait for. That makes
 *   one call, and starts the next process if the role has changed meanwhile. So calls never
 *   overlap, a role that has passed is not called, and the last call has the current role.
 *
 * INVARIANTS (tests/ocf/run-routing, run-pgsql-site-routing)
 *   A call for `primary` begins only after the record has confirmed the node, the term and the site, and
 *   is killed when the node gives up the role or its site closes. Any other call is killed
 *   when the node becomes the primary.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ROUTING_ROLE_COMMAND_H
#define HOTWARM_AGENTS_DATABASE_ROUTING_ROLE_COMMAND_H

#include "lib/ocf.h"

/* Only if there is a command. `term` is a site_term_name; a new one is a change only for a primary. */
void role_command_note(const struct ocf *ocf, bool primary, uint64_t term);

/*
 * The first turns the role `primary` into `standby`, and the second turns any
 * role into `stopped`. Neither uses a parameter.
 */
void role_command_resign(const struct ocf *ocf);
void role_command_stop(const struct ocf *ocf);

/* After an action on a running server: passes the parameters on, and calls the command unless it
 * has succeeded for this role. */
void role_command_tend(const struct ocf *ocf);

/* The internal action. */
int role_command_run(struct ocf *ocf);

#endif
