/* config_task: a node's part of `hotwarm config`, for any driver.
 *
 * WHAT
 *   Only the main file is edited, and so that it wins over those that it includes. Each task takes
 *   ID VERB WORD…. The verb "settings" takes NAME=VALUE, or NAME for a reset; the others edit pg_hba.conf.
 *
 *      config-show      prints NAME, VALUE and PLACE with tabs between them
 *      config-read      prints the file; also without a server, as the next
 *      config-copy      prints how WORD differs from it, and replaces it unless ID is "". "back": no checks
 *      config-check     tries an edited copy. Prints the lines file, -, +, note, warning and restart
 *      config-keep      saves the file and the values in force, in STATE_DIR/RESOURCE.config
 *      config-apply     replaces the file, and changes what needs no restart. May print lines note,
 *                       and if it fails, a line harm with what no undo can repair
 *      config-confirm   after a restart: the server works with that file
 *      config-login     logs in over TCP. Prints "client", "standby" and "write", each with "ok" or why not.
 *                       PostgreSQL adds "databases", where a failure begins with the number that refuse logins,
 *                       and "slow_databases" if there was no time for all.
 *                       If a WORD concerns PostgreSQL's archive, and that is on, also "archive"; or
 *                       "slow_archive" if its command has neither succeeded nor failed. If one concerns
 *                       MariaDB's keys or plugins, also "tables", where a failure begins with their number if that
 *                       is known; or "slow_tables" if there was no time for all
 *      config-undo      as config-apply, with what was saved; also without a server. Prints the line
 *                       left if somebody else has changed the file, or restart if the server needs one
 *      config-end       removes what was saved
 *
 * INVARIANTS (tests/ocf/run-config)
 *   A file that somebody else has changed since config-keep is not overwritten.
 *   config-check passes only if the server accepts the whole edited configuration, and takes each new
 *   value from it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_TASK_H
#define HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_TASK_H

#include "agents/database/order/config_caution.h"
#include "agents/database/order/config_file.h"
#include "agents/database/order/order_task.h"

enum { CONFIG_NAME_BYTES = 512, CONFIG_LOGIN_MS = 15000 };

/* A failure of a driver's `set` that a restart would not end. So an undo asks for none. */
enum { CONFIG_SET_ANYWAY = -1 };

struct config_setting {
    char name[CONFIG_NAME_BYTES];
    const char *value; /* NULL: a reset */
    bool loose; /* the word has that prefix of MariaDB, and its line keeps it */

    /* Set by `look`. */
    struct buf running, place; /* "FILE line N" of the line that counts */
    struct buf refusal;        /* completes "NAME " */
    struct buf remedy;         /* a statement that ends the refusal */
    struct buf
        warning;      /* a sentence: what the new value destroys or locks out */
    struct buf notes; /* whole lines for config-check */
    bool known, restarts, pending;
    /* The running value does not show that the new one is in force, as with a file that is read again. */
    bool rereads;
};

void config_task_free_setting(struct config_setting *setting);

/* Sets the refusal for one of the agent's settings. `parameters` has " SETTING=PARAMETER " for those that a
 * parameter of the resource sets. `page` is the server's page in docs/servers. */
void config_task_refuse_agents(struct config_setting *setting,
                               const char *parameters, const char *page);

/* The same for one that the agent sets only until the parameter `mode` is async. */
void config_task_refuse_durable(struct config_setting *setting,
                                const struct ocf *ocf, const char *mode);

/* Sets the warning if the value, a length of the queue for new connections, is more than the kernel grants. */
void config_task_judge_backlog(struct config_setting *setting,
                               const char *node);

/* Functions that return int return 0, or fail as a task does. */
struct config_driver {
    /* A line is NAME, `equals`, and the quoted value. `heading`, if any, begins the server's lines. */
    const char *equals, *heading;
    char quote;

    /* Patterns, or NULL: other headings that the server may read, and the names whose lines add up
     * until one has no value. */
    const char *groups, *cumulative;

    /* The same: the names whose lines all count, and those of them that load a plugin. */
    const char *additive, *loaders;

    /* The same: the names whose value may cover only some classes, each a word before its numbers. */
    const char *classed;

    /* The same: the lines that the agent's running values may have left in the file. A copy keeps the node's own. */
    const char *uncopied;

    /* The name in a line, as `look` wants it. */
    void (*name_of)(const char *line, char name[CONFIG_NAME_BYTES]);

    /* Sets the members before `real`. */
    int (*locate)(void *context, bool rules, struct config_file *file);

    /* The rest need this. */
    int (*connect)(void *context);
    void (*list)(void *context, struct argv *names); /* those in the files */
    int (*look)(void *context, struct config_setting *setting);

    /* `path` is the edited copy: the file's path and a suffix with one dot.
     * `words` are the change; NULL for rules. With none, it may lack a connection. */
    int (*try_file)(void *context, const char *path, const char *const *words);

    /* Adds a line to `values` for each name: what a start with that copy would read, in any spelling. */
    int (*foresee)(void *context, const char *path, const struct argv *names,
                   struct argv *values);

    /* The setting's rows of config_caution.h are judged by the value now, and the one that a start with that copy
     * would read. `look` has seen the setting. */
    const struct config_caution *cautions;
    void (*judge)(void *context, const char *path,
                  struct config_setting *setting, struct buf *warnings);

    /* Calls config_task_report for each check. */
    void (*log_in)(void *context, const char *const *words);

    /* May be NULL. Precedes a change of the file and its undo, also without a server. */
    void (*prepare)(void *context, const char *const *words);

    /* Each may be NULL. `set` gets all that need no restart, as NAME=VALUE or NAME, because a server may
     * accept one only together with another. Only a `classed` name can come twice. */
    int (*set)(void *context, const struct argv *words);
    int (*reload)(void *context);
    int (*confirm)(void *context, const char *const *words);
};

int config_task_run(const struct order_call *call,
                    const struct config_driver *driver);

/* For `log_in`. `why` is "" if the check has passed. */
void config_task_report(const char *check, const char *why);

/* Fails as a task does, with a server's message that may quote a secret. */
int config_task_fail(const char *lead, const char *message);

/* The line's first word, in lower case. */
void config_task_name_of(const char *line, char name[CONFIG_NAME_BYTES]);

/* Of NAME=VALUE; NULL for a reset. */
const char *config_task_value_of(const char *word);

/* fnmatch with extended patterns, in any letter case. */
bool config_task_matches(const char *pattern, const char *text);

#endif
