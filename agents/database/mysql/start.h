/* start: starts the server read-only, with the options that the guarantees depend on.
 *
 * WHAT
 *   The administrator's configuration applies, except for the options in start.c and those of
 *   overrides.h. An empty data directory gets its system tables first (install.h).
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_START_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_START_H

#include "agents/database/driver.h"

/* `replaced`: another node was promoted after this one, and no node relies on its writes. An
 * old primary's tail is cut if tail.h allows it. Returns an enum ocf_exit. */
int mysql_start_server(const struct database *database, bool replaced);

/* After program_kill: starts the server, and keeps the role that Pacemaker knows. Returns 0, or
 * fails with a reason. */
int mysql_start_again(const struct database *database);

/* Whether such a start is pending on the promoted node. The server is isolated, and does not hang. */
bool mysql_start_is_demotion(const struct ocf *ocf);

/* Stops the server. The next mysql_start_launch starts it without networking if `blank`, and otherwise with
 * it, as any other start does. Keeps the role that Pacemaker knows. Returns 0, or fails with a reason. */
int mysql_start_set_blank(const struct database *database, bool blank);
bool mysql_start_is_blank(const struct ocf *ocf);

/* The server has ended during its start, so the next one does not cut the tail. */
void mysql_start_note_failure(const struct ocf *ocf);

/* For a server that does not answer yet: restarts it if its tail may be cut by now. Returns 0,
 * or fails with a reason. */
int mysql_start_reconsider(const struct database *database);

/* Checks that the server can run on this node. Returns an enum ocf_exit, with a reason. */
int mysql_start_check(const struct ocf *ocf);

/* Starts the server again after program_end. Returns an enum ocf_exit. */
int mysql_start_launch(const struct ocf *ocf);

/* A start is pending until the server has answered and is set up, perhaps in a later action.
 * mysql_start_done records that. It returns 0, or fails with a reason. */
bool mysql_start_is_pending(const struct ocf *ocf);
int mysql_start_done(const struct ocf *ocf);

#endif
