/* copy_input: the files that tell hotwarm-mariadb-copy about this node's server.
 *
 * WHAT
 *   New data, from a copy or from the initialization, are made in one directory. By the layout, the
 *   script then moves each file to its configured place, and keeps what belongs to the node.
 *
 *   The empty MySQL server that receives a copy (copy.h) must not touch the files or ports of this
 *   node's server, so it reads none of the option files. It gets only what CLONE requires to be
 *   equal, and what the copied files must match on this node.
 *
 *   The functions return 0, or fail with a reason.
 *
 * INVARIANTS (tests/ocf/run-mysql-configs)
 *   Passwords are in these files only, never on a command line.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_COPY_INPUT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_COPY_INPUT_H

#include "agents/database/mysql/session.h"
#include "lib/buf.h"

int mysql_copy_input_layout(const struct ocf *ocf, struct mysql_conn *conn);

/* The layout while no server runs: only what the initialization creates, and the binary log. */
int mysql_copy_input_install(const struct ocf *ocf);

/* The layout of a server that does not start, as far as its options tell it. */
int mysql_copy_input_stopped(const struct ocf *ocf);

/* Adds a line of an option file, which a server that lacks the option skips. `value` may be NULL. */
void mysql_copy_input_option(struct buf *text, const char *name,
                             const char *value);

/* The empty server's options and statements. 0 megabytes a second means no limit. */
int mysql_copy_input_clone(const struct mysql_session *session,
                           const char *donor, int64_t rate_mb);

#endif
