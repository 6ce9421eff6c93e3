/* help: the help and manual of `hotwarm`, generated from the table of commands.
 *
 * INVARIANTS (tests/tool/help)
 *   Every command and option that is accepted is in the help, the manual and the
 *   completion.
 */
#ifndef HOTWARM_TOOLS_HELP_H
#define HOTWARM_TOOLS_HELP_H

#include "tools/command.h"

/* The options that every command takes. */
enum help_option {
    HELP_OUTPUT_AS,
    HELP_CONFIRM,
    HELP_STATE_DIR,
    HELP_RUN_DIR,
    HELP_USER,
    HELP_DAEMON,
    HELP_HELP,
    HELP_MANUAL,
    HELP_VERSION,
    HELP_OPTIONS
};

extern const struct usage_option help_options[HELP_OPTIONS];

/* The help of that command, or the overview if it is NULL. */
void help_print(const struct command *command);

/* hotwarm(8). */
void help_manual(void);

/* The overview, from commands.c. A row has a part, a task or a command; the last has none. */
struct help_row {
    const char *part, *task;
    const struct command *command;
    const char *example; /* the words after its name */
    unsigned options;    /* 1 << help_option: those that concern it */
};
extern const struct help_row help_rows[];

#endif
