/* confirm: the group's name, a second time, before what cannot be undone.
 */
#ifndef HOTWARM_TOOLS_CONFIRM_H
#define HOTWARM_TOOLS_CONFIRM_H

#include <stdbool.h>

#include "tools/command.h"

/* By --confirm, else by a line from standard input. False: it was not given, and
 * it was said that nothing was changed. */
bool confirm_group(const struct call *call);

/* The same for another `kind` of thing, such as "resource". */
bool confirm_name(const struct call *call, const char *kind, const char *name);

/* The same for a resource, after a warning. A script is not asked, and goes on. Nor is
 * somebody who has redirected the output, and would not see the question. */
bool confirm_on_terminal(const struct call *call, const char *resource);

/* For the help of commands that ask so. */
#define CONFIRM_HELP                                                           \
    "The command is for root. It takes the lock of the state directory; if "   \
    "another process holds it, it names that process. It first prints what "   \
    "it will do, and continues only after you type the name of the group, or " \
    "give it with --confirm. It deletes nothing: what the replica held is "    \
    "moved into aside-TIME-N in its state directory."

#endif
