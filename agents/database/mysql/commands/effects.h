/* effects: what a new value would do to the agent, and to the server's data and clients.
 *
 * WHAT
 *   For config-check (config_task.h). These are the faults that the rehearsal of the edited file cannot
 *   find, because it runs without data, accounts and the agent's options.
 *
 * NOT HERE
 *   What it would do to existing tables: effects_tables.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_EFFECTS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_EFFECTS_H

#include "agents/database/mysql/session.h"
#include "agents/database/order/config_task.h"

/* Sets the setting's refusal, remedy and warning. It needs a connection, `running` and `restarts`. */
void mysql_effects_judge(const struct mysql_session *session,
                         struct config_setting *setting);

#endif
