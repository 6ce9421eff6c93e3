/* command: what `hotwarm COMMAND` is asked to do.
 *
 * WHAT
 *   A command is a struct command in a file of its own name, and a row of the table
 *   in commands.c. The command line, --help, the manual page and the shell's
 *   completion all come from there. Each command gives its result to report.h, or
 *   says with command_error why it has none.
 *
 * NOT HERE
 *   Reading the command line: main.c. Help and manual: help.h.
 */
#ifndef HOTWARM_TOOLS_COMMAND_H
#define HOTWARM_TOOLS_COMMAND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/usage.h"

/* Exit codes: Pacemaker's crm_exit_t. status GROUP, force, reset and remove-voter
 * give only the first three. */
enum {
    COMMAND_GOOD = 0,
    COMMAND_FAILED = 1,
    COMMAND_USAGE = 2,
    COMMAND_NOT_ALLOWED = 4,
    COMMAND_BAD_DATA = 65,
    COMMAND_NO_INPUT = 66,
    COMMAND_CANNOT_CREATE = 73,
    COMMAND_BAD_SETUP = 78,
    COMMAND_NO_CLUSTER = 102,
    COMMAND_DIFFERENT = 104,
    COMMAND_NO_SUCH = 105,
    COMMAND_UNSAFE = 107,
    COMMAND_UNDECIDED = 112,
    COMMAND_TIMEOUT = 124
};

enum { COMMAND_OPTIONS_MAX = 24, COMMAND_DIR_BYTES = 256 };

/* The row of the usual --timeout in a table of options. */
#define COMMAND_OPTION_TIMEOUT(help)                                           \
    {                                                                          \
        .name = "timeout", .value = "SECONDS", .text = (help),                 \
        .fallback = "600", .low = 1, .high = 86400                             \
    }

/* All of it lives as long as the process. */
struct call {
    const struct command *command;
    const char *group;  /* NULL: the command has none */
    char *const *words; /* what follows it; ends with NULL */
    const char *state_dir;
    bool state_dir_given;
    const char *run_dir;
    const char *user;    /* the daemon's */
    const char *daemon;  /* the program hotwarmd */
    const char *confirm; /* the group's name, as confirmation; NULL: it is asked
                            for */
    /* The command's own options, by their place in its table: NULL if it was not
     * given, "" if it takes no value. Ranges and words were checked. */
    const char *given[COMMAND_OPTIONS_MAX];
};

struct command {
    const char *name;
    /* What follows the name, as "GROUP [NODE]". It decides how many words there may
     * be; a first one called GROUP becomes call->group. NULL: nothing. */
    const char *words;
    const char *summary; /* for the list of all commands */
    const char *details; /* paragraphs, for its own help and the manual */
    const struct usage_option *options;
    size_t option_count;
    int (*run)(const struct call *call); /* gives the exit code */
};

/* All of them; ends with NULL. */
extern const struct command *const commands[];

/* NULL: there is none, and that was said. */
const struct command *command_named(const char *name);

/* An option of the command that has a range: its value, or its default. */
uint64_t command_number(const struct call *call, size_t option);

/* May a group have that name? */
bool command_is_group(const char *text);

/* One line on standard error; in XML and JSON it is in the result as well. */
void command_error(const char *format, ...)
    __attribute__((format(printf, 1, 2)));

#endif
