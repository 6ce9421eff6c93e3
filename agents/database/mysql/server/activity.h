/* activity: which of the server's clients are in a transaction.
 *
 * WHAT
 *   The process list shows only statements, and InnoDB's table of transactions is refreshed only after 0.1 s
 *   without a reader. So this reads InnoDB's status text, which is current. A transaction appears there with
 *   its first use of a table.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_ACTIVITY_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_ACTIVITY_H

#include "agents/database/rules/sessions.h"

/* `list_sessions` of driver.h. */
bool mysql_activity_list(void *context, struct sessions *sessions,
                         uint64_t until_ms);

#endif
