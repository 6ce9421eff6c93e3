/* script: calls of hotwarm-postgresql, which works on the server's files. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_SCRIPT_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_SCRIPT_H

#include "agents/common/launch.h"
#include "agents/database/pgsql/server/paths.h"

/* Runs hotwarm-postgresql as the server's user. `arguments` ends with NULL. Returns an
 * enum ocf_exit; the reason is the script's error. */
int pgsql_script_run(const struct pgsql_paths *paths,
                     const char *const *arguments);
#define PGSQL_SCRIPT(paths, ...)                                               \
    pgsql_script_run(paths, (const char *const[]){__VA_ARGS__, NULL})

/*
 * Runs COMMAND BINDIR DATADIR ARGUMENT directly, without hotwarm-program, and
 * sets no reason. Its last line on stderr is in answer->line. False if it
 * fails.
 */
bool pgsql_script_ask(const struct pgsql_paths *paths, const char *command,
                      const char *argument, struct launch *answer);

/* Adds `before`, and then `text` as one word of the shell. */
struct buf;
void pgsql_script_quote(struct buf *command, const char *before,
                        const char *text);

/* How long the archive may delay a demotion or a promotion. */
#define PGSQL_SCRIPT_ARCHIVE_S "3"

#endif
