/* caution: the warnings of hotwarm config that a setting's old and new value imply (order/config_caution.h). */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_CAUTION_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_CAUTION_H

#include "agents/database/order/config_task.h"

extern const struct config_caution redis_caution_rows[];

/* The `judge` of a config_driver. */
void redis_caution_judge(void *context, const char *path,
                         struct config_setting *setting, struct buf *warnings);

/* Prints a note if another setting of that file turns this one off. */
void redis_caution_note_unused(void *context, const char *path,
                               const char *name);

#endif
