/* effects_tables: what a new value would do to the tables that the server already has.
 *
 * WHAT
 *   A part of effects.h, for the settings of indexes, keys, compression, undo logs and encryption.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_EFFECTS_TABLES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_EFFECTS_TABLES_H

#include "agents/database/mysql/session.h"
#include "agents/database/order/config_task.h"

/* As mysql_effects_judge, and also for a reset. */
void mysql_effects_tables_judge(const struct mysql_session *session,
                                struct config_setting *setting);

/* For MariaDB. After 0, the connection's row has `failed`, the number of tables that do not open, an `example`, and
 * whether any is `corrupt`. Locked tables pass. ETIMEDOUT after 30 seconds, which closes the connection; or EIO. */
int mysql_effects_tables_open(const struct mysql_session *session);

#endif
