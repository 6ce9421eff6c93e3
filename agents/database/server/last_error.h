/* last_error: the server's own message on why it has ended.
 *
 * WHAT
 *   A driver's script finds it in the output that hotwarm-program has saved (program.h), or in the
 *   server's log file. It is the reason of an action that waits for the server. Pacemaker takes no
 *   reason for a failure between two actions, so the stop that follows tells the tool (details.h).
 *
 * INVARIANTS (tests/ocf/run-pgsql-causes, tests/ocf/run-mysql-settings)
 *   Errors of earlier starts, and those that the server has survived, are not reported.
 *   Only the server's user reads the log. The result is one line.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SERVER_LAST_ERROR_H
#define HOTWARM_AGENTS_DATABASE_SERVER_LAST_ERROR_H

#include "agents/common/launch.h"

#define LAST_ERROR_PREFIX "the server has ended: "

enum { LAST_ERROR_BYTES = LAUNCH_LINE_MAX };

/* False: the server has not failed since it was last started, or has left no message. */
bool last_error_find(const struct ocf *ocf, char text[LAST_ERROR_BYTES]);

/* For drivers: runs a script as that user, and takes its last line on stderr. False: there is none. */
bool last_error_ask(const char *const *argv, uid_t uid,
                    char text[LAST_ERROR_BYTES]);

#endif
