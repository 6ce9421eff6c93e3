/* The table of commands, in the order of the help. */
#include <string.h>

#include "lib/buf.h"
#include "tools/help.h"

/* F(command, the words of an example) */
#define COMMANDS(PART, TASK, F)                                                \
    PART("Databases")                                                          \
    TASK("Create or remove")                                                   \
    F(setup, "pgsql --address 10.0.0.20 --fast")                               \
    F(nodes, "--check")                                                        \
    F(leave, "db --check")                                                     \
    TASK("Inspect")                                                            \
    F(status, "db")                                                            \
    F(explain, "db node2")                                                     \
    F(history, "db --last 3")                                                  \
    F(verify, "db")                                                            \
    TASK("Maintain")                                                           \
    F(config, "db set work_mem=8MB")                                           \
    F(restart, "db")                                                           \
    F(upgrade, "db --to 18 --check")                                           \
    F(backup, "db run")                                                        \
    TASK("Move the primary")                                                   \
    F(switchover, "db node2")                                                  \
    F(site, "move db --check")                                                 \
    F(drill, "db crash --check")                                               \
    TASK("Repair")                                                             \
    F(reinit, "db node3")                                                      \
    F(adopt, "db node1")                                                       \
    F(acknowledge, "db orders_slot")                                           \
    PART("The cluster")                                                        \
    TASK("Find problems")                                                      \
    F(doctor, "--output-as=json")                                              \
    TASK("Before a reboot")                                                    \
    F(check, "node2")                                                          \
    TASK("Monitor and plan")                                                   \
    F(metrics, "--listen 127.0.0.1:9464")                                      \
    F(availability, "db")                                                      \
    PART("Replica groups")                                                     \
    TASK("Back up")                                                            \
    F(snapshot, "ledger /var/backups/ledger.backup")                           \
    F(restore, "ledger /var/backups/ledger.backup --check")                    \
    TASK("After losing nodes")                                                 \
    F(remove_voter, "ledger node3")                                            \
    F(force, "ledger")                                                         \
    F(reset, "ledger")
#define SKIP(title)
#define DECLARE(name, words) extern const struct command command_##name;
#define ADDRESS(name, words) &command_##name,
#define PART_ROW(title) {.part = (title)},
#define TASK_ROW(title) {.task = (title)},
#define ROW(name, words) {.command = &command_##name, .example = (words)},

COMMANDS(SKIP, SKIP, DECLARE)
const struct command *const commands[] = {COMMANDS(SKIP, SKIP, ADDRESS) NULL};
const struct help_row help_rows[] = {COMMANDS(PART_ROW, TASK_ROW, ROW){0}};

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
