/* user: working as the server's user (the parameter `user`).
 *
 * WHAT
 *   That user controls the data directory and the socket's directory, and may own the
 *   configuration and the executable. So the driver opens files there, and runs the server's
 *   programs, only with that user's rights (agents/common/as_user.h).
 *
 * INVARIANTS (tests/ocf/run-mysql-user)
 *   A link in those directories reaches nothing that the user could not reach.
 *   If the node has no such user, the work is done without any rights, never as root.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_USER_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_USER_H

#include "agents/common/as_user.h"
#include "agents/database/runtime/smallfile.h"
#include "lib/ocf.h"

/* The directory `path`, which must outlive the result. */
struct smallfile_dir mysql_user_dir(const struct ocf *ocf, const char *path);

/* As as_user_begin. */
int mysql_user_begin(const struct ocf *ocf, struct as_user *saved);

/* For launch_start_as and launch_run_as. */
uid_t mysql_user_id(const struct ocf *ocf);

#endif
