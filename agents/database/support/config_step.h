/* config_step: a node's part of `hotwarm config`, for any driver.
 *
 * WHAT
 *   Only the main file is edited, and so that it wins over those that it includes. Each step takes
 *   ID VERB WORD…. The verb "settings" takes NAME=VALUE, or NAME for a reset; the others edit pg_hba.conf.
 *
 *      config-show      prints NAME, VALUE and PLACE with tabs between them
 *      config-read      prints the file; also without a server, as the next
 *      config-copy      prints how WORD differs from it, and replaces it unless ID is "". "back": no checks
 *      config-check     tries an edited copy. Prints the lines file, -, +, note and restart
 *      config-keep      saves the file and the values in force, in STATE_DIR/RESOURCE.config
 *      config-apply     replaces the file, and changes what needs no restart
 *      config-confirm   after a restart: the server works with that file
 *      config-undo      as config-apply, with what was saved; also without a server
 *      config-end       removes what was saved
 *
 * INVARIANTS (tests/ocf/run-config)
 *   A file that somebody else has changed since config-keep is not overwritten.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SUPPORT_CONFIG_STEP_H
#define HOTWARM_AGENTS_DATABASE_SUPPORT_CONFIG_STEP_H

#include "agents/database/support/config_file.h"
#include "agents/database/support/order_step.h"

enum { CONFIG_NAME_BYTES = 512 };

struct config_setting {
    char name[CONFIG_NAME_BYTES];
    const char *value; /* NULL: a reset */

    /* Set by `look`. */
    struct buf running, place; /* "FILE line N" of the line that counts */
    struct buf refusal;        /* completes "NAME " */
    bool known, restarts, pending;
};

#define CONFIG_AGENTS "is set by the agent or by one of its parameters"

/* Functions that return int return 0, or fail as a step does. */
struct config_driver {
    /* A line is NAME, `equals`, and the quoted value. `heading`, if any, begins the server's lines. */
    const char *equals, *heading;
    char quote;

    /* The name in a line, as `look` wants it. */
    void (*name_of)(const char *line, char name[CONFIG_NAME_BYTES]);

    /* Sets the first three members. */
    int (*locate)(void *context, bool rules, struct config_file *file);

    /* The rest need this. */
    int (*connect)(void *context);
    void (*list)(void *context, struct argv *names); /* those in the files */
    int (*look)(void *context, struct config_setting *setting);

    /* `path` is the edited copy, and `lines` are the new ones; NULL for rules. With "", it needs no connection. */
    int (*try_file)(void *context, const char *path, const char *lines);

    /* Each may be NULL. `set` is for one that needs no restart. */
    int (*set)(void *context, const struct config_setting *setting);
    int (*reload)(void *context);
    int (*confirm)(void *context);
};

int config_step_run(const struct order_call *call,
                    const struct config_driver *driver);

/* The line's first word, in lower case. */
void config_step_name_of(const char *line, char name[CONFIG_NAME_BYTES]);

/* fnmatch with extended patterns, in any letter case. */
bool config_step_matches(const char *pattern, const char *text);

#endif
