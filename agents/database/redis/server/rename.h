/* rename: what `rename-command` has made of the commands that the agent and replication need.
 *
 * INVARIANTS (tests/ocf/run-redis-settings)
 *   A renamed command is sent under its new name. The agent never restores the old one.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_RENAME_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_RENAME_H

#include <stdbool.h>

enum {
    REDIS_RENAME_COMMANDS = 13,
    REDIS_RENAME_BYTES = 256,
    REDIS_RENAME_TEXT_BYTES = REDIS_RENAME_COMMANDS * (REDIS_RENAME_BYTES + 16)
};

/* All zero: nothing is renamed. */
struct redis_renames {
    struct {
        bool renamed;
        char name[REDIS_RENAME_BYTES]; /* "": disabled */
    } list[REDIS_RENAME_COMMANDS];
};

/* Applies one `rename-command FROM TO`. */
void redis_rename_add(struct redis_renames *renames, const char *from,
                      const char *to);

/* The name under which the server knows `command`; `command` itself if it is disabled. */
const char *redis_rename_find(const struct redis_renames *renames,
                              const char *command);

/* A command that has to be restored before the server can be used, or NULL. *any_name is
 * set if it may have another name. */
const char *redis_rename_missing(const struct redis_renames *renames,
                                 bool *any_name);

/* As one line: "COMMAND=NAME" and a tab for each renamed command. */
void redis_rename_format(const struct redis_renames *renames,
                         char text[REDIS_RENAME_TEXT_BYTES]);
void redis_rename_parse(struct redis_renames *renames, char *text);

#endif
