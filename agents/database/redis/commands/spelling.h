/* spelling: the old and new names of Redis' settings, such as slave-priority and replica-priority. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_SPELLING_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_SPELLING_H

#include "agents/database/order/config_task.h"

/* The setting on that line, by the one name that the agent uses for it. */
void redis_spelling_name_of(const char *line, char name[CONFIG_NAME_BYTES]);

/* Whether the setting, by that one name, has another. */
bool redis_spelling_has_other(const char *name);

/* As settings_note_applied, for each of the setting's names. */
void redis_spelling_note_applied(const struct ocf *ocf, const char *name);

#endif
