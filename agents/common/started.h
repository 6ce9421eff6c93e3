/* started: the parameters that a running program.h was started with.
 *
 * WHAT
 *   Pacemaker passes the current values to each action, but the server still has its old socket
 *   and configuration file. So actions get the old values of OCF_AT_START parameters, and of
 *   others that are valid only with the new ones. Those changes are *pending*.
 *
 *   After a change of a parameter that is not reloadable, the program is *outdated*, and actions
 *   get all values as they are given. Pacemaker restarts it, unless its last action was a demotion.
 *
 *      RUN_DIR/RESOURCE.started    NAME=VALUE of each parameter, ended by NUL
 *
 *   If an earlier release has started the program, the values of the next action count.
 *   The result is in the environment, so that a callback.h has it too.
 *
 * INVARIANTS (tests/ocf/run-old-parameters)
 *   A pending change makes no action fail. The file, which may have passwords, ends with a stop or a
 *   failed start. It outlasts a restart within an action, during which other actions may begin.
 */
#ifndef HOTWARM_AGENTS_COMMON_STARTED_H
#define HOTWARM_AGENTS_COMMON_STARTED_H

#include "lib/ocf.h"

/* Before and after each action. The first may replace parameters in the environment. */
void started_begin(const struct ocf_agent *agent, const char *action);
void started_end(const struct ocf_agent *agent, const char *action, int code);

/* Before program_start. */
void started_note(const struct ocf *ocf);

/* The names of the changed parameters, separated by spaces; or "". */
const char *started_pending(void);
const char *started_outdated(void);

/* The value that the next start gets; NULL unless that parameter is pending. */
const char *started_next(const char *parameter);

/* If that parameter, which is a text, is pending: the action has its next value from now on. */
void started_use_next(struct ocf *ocf, size_t param);

#endif
