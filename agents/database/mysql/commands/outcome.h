/* outcome: compares the values that were asked for with those that a start reads. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_OUTCOME_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_OUTCOME_H

#include "agents/database/mysql/session.h"
#include "agents/database/order/config_task.h"

/* Fails if a start with that main file would replace the value of a word NAME=VALUE. Prints a note if
 * another setting keeps the value from working. */
int mysql_outcome_check(const struct mysql_session *session, const char *path,
                        const char *const *words);

/* After a start. Fails if a plugin that the words load is not active, or if the server has lowered a number. */
int mysql_outcome_confirm(struct mysql_conn *conn, const char *const *words);

/* Appends a warning if a list changes flags that it does not name. `listed` is its value in the help. */
void mysql_outcome_judge_flags(struct config_setting *setting,
                               const char *listed, struct buf *warnings);

#endif
