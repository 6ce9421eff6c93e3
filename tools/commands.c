/* The table of commands, in the order of the help. */
#include <string.h>

#include "lib/buf.h"
#include "tools/command.h"

#define COMMANDS(F)                                                            \
    /* read-only */                                                            \
    F(status)                                                                  \
    F(explain)                                                                 \
    F(check)                                                                   \
    F(verify)                                                                  \
    F(history)                                                                 \
    F(doctor)                                                                  \
    F(availability)                                                            \
    F(metrics)                                                                 \
    /* changing */                                                             \
    F(setup)                                                                   \
    F(nodes)                                                                   \
    F(switchover)                                                              \
    F(drill)                                                                   \
    F(site)                                                                    \
    F(config)                                                                  \
    F(restart)                                                                 \
    F(upgrade)                                                                 \
    F(backup)                                                                  \
    F(adopt)                                                                   \
    F(reinit)                                                                  \
    F(leave)                                                                   \
    F(acknowledge)                                                             \
    F(force)                                                                   \
    F(reset)                                                                   \
    F(remove_voter)                                                            \
    F(snapshot)                                                                \
    F(restore)
#define DECLARE(name) extern const struct command command_##name;
#define ADDRESS(name) &command_##name,

COMMANDS(DECLARE)
const struct command *const commands[] = {COMMANDS(ADDRESS) NULL};

const struct command *command_named(const char *name)
{
    struct buf names = {0};

    for (size_t i = 0; commands[i] != NULL; i++) {
        if (strcmp(commands[i]->name, name) == 0)
            return commands[i];
    }
    for (size_t i = 0; commands[i] != NULL; i++)
        buf_printf(&names, "%s%s", i > 0 ? ", " : "", commands[i]->name);
    command_error("'%.100s' is not a command; the commands are %.*s and help",
                  name, (int)names.len, (const char *)names.data);
    buf_free(&names);
    return NULL;
}
