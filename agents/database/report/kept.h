/* kept: how the administrator reads the writes that a node has set aside.
 *
 * WHAT
 *   The command names a program and a directory that only this node knows. Others can write to the
 *   replica group, so the command stays here, in RUN_DIR/RESOURCE/read-kept, which only root can
 *   change. The line kept_script of the details tells the tool that this file exists.
 *   Only the tool of an earlier release reads the line kept_command.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REPORT_KEPT_H
#define HOTWARM_AGENTS_DATABASE_REPORT_KEPT_H

#include "agents/database/report/details.h"

#define KEPT_SCRIPT "read-kept"

/* For a driver's `describe`. `command` is for sh, and all its words are quoted as needed. */
void kept_describe(struct details *details, const char *command);

#endif
