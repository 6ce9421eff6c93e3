/* variable: gives a running server the values that a start would read from its option files. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_VARIABLE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_VARIABLE_H

#include "agents/database/mysql/server/conn.h"
#include "agents/database/order/config_task.h"

/* A running server cannot take other names for these, but it can read them again. */
#define MYSQL_VARIABLE_TLS_FILES "ssl_@(ca|cert|crl|key)"

/* The variable that a line of an option file sets. */
void mysql_variable_name_of(const char *line, char name[CONFIG_NAME_BYTES]);

enum { MYSQL_VARIABLE_PATTERN_BYTES = CONFIG_NAME_BYTES + 32 };

/* A pattern for the names of all options that set that variable. */
void mysql_variable_spellings(const char *name,
                              char pattern[MYSQL_VARIABLE_PATTERN_BYTES]);

/* The factor of a size such as 64M; 0 for any other text. */
uint64_t mysql_variable_unit_of(const char *value);

/* Whether the server has at most rounded that size, as it does to whole blocks. False for any other text. */
bool mysql_variable_is_near(const char *wanted, const char *got);

/* Whether the setting has that name, and its new value switches it on. */
bool mysql_variable_turns_on(struct config_setting *setting, const char *name);

/* Asks MariaDB whether SET GLOBAL would take the value, and changes nothing. If not, the setting gets a
 * refusal, or a restart if only a start can take it. */
void mysql_variable_rehearse(struct mysql_conn *conn,
                             struct config_setting *setting);

/* The `set` of config_task.h. The files must have the change already. It fails if the server keeps or
 * chooses another value, other than by rounding. */
int mysql_variable_set(void *session, const struct argv *words);

#endif
