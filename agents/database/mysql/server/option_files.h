/* option_files: the lines of the server's option files, with their places.
 *
 * WHAT
 *   The server prints neither where an option is, nor its exact value. So this follows !include
 *   and !includedir itself, as the server's user. It interprets no groups and no values.
 *   Whoever relies on the result lets the server compare it with the files (accepted.h).
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_OPTION_FILES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_OPTION_FILES_H

#include "agents/database/mysql/server/config.h"

struct mysql_option_files {
    struct argv
        lines; /* groups and options; together, they are one option file */
    struct argv places; /* "FILE line N" for each */
    uint64_t
        stamp; /* changes with each file's content and time, and with the server */
};

/* The last one that the server reads by itself. */
const char *mysql_option_files_main(const struct ocf *ocf);

/* The second takes another file in place of that one. */
void mysql_option_files_read(const struct ocf *ocf,
                             struct mysql_option_files *files);
void mysql_option_files_read_with(const struct ocf *ocf, const char *main_file,
                                  struct mysql_option_files *files);
void mysql_option_files_free(struct mysql_option_files *files);

/* A line's option, with underscores and without the prefix loose; "" for a group. */
void mysql_option_files_name(const char *line,
                             char name[MYSQL_CONFIG_NAME_BYTES]);

/* Its value, without quotes, and only up to the first blank. */
void mysql_option_files_value(const char *line,
                              char value[MYSQL_CONFIG_NAME_BYTES]);

#endif
