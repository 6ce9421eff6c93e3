/* preview: the values that a start would read from the option files, by the server's own help. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_PREVIEW_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_PREVIEW_H

#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/session.h"

#define MYSQL_PREVIEW_NO_START "the server does not start with these settings: "

/* Those that return int need a connection, and return 0 or fail as a task does. `path` is the main file. */

/* Writes all options to one file, which the caller removes. */
int mysql_preview_write(const struct mysql_session *session, const char *path,
                        char rehearsal[MYSQL_PATH_BYTES]);

/* As mysql_config_list. */
int mysql_preview_list(const struct mysql_session *session, const char *path,
                       const char *word, struct buf *help,
                       char line[LAUNCH_LINE_MAX]);

/* Adds the value in the table that ends the help; "" for a plugin's option. */
void mysql_preview_add(const char *help, const char *name, struct argv *values);

/* Both of these, for one name. It adds a value even if it fails. */
int mysql_preview_read(const struct mysql_session *session, const char *path,
                       const char *name, struct argv *values);

/* Whether such a value is neither empty nor the words that stand for none. */
bool mysql_preview_is_value(const char *listed);

/* Appends all that the server says about its options, with that main file. */
int mysql_preview_messages(const struct mysql_session *session,
                           const char *path, struct buf *messages);

#endif
