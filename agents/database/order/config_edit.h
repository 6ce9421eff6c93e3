/* config_edit: the text that a configuration file has after a change.
 *
 * WHAT
 *   A setting's new line is placed so that it wins over included files. Other lines keep their bytes.
 *
 * NOT HERE
 *   Reading and writing the file: config_file.h. Whether the server accepts it: config_task.h.
 *
 * OWNERSHIP
 *   The caller frees `text`.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_EDIT_H
#define HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_EDIT_H

#include "agents/database/order/config_task.h"

struct config_edit {
    const struct config_driver *driver;
    const char *verb;                     /* of the task */
    const struct config_setting *setting; /* the one to set or reset next */

    struct buf text; /* the result */
    /* The last edit has left a line of that name under another heading. */
    bool grouped;
};

/* As config_task_matches, for a driver's pattern that may be NULL. */
bool config_edit_is_among(const char *pattern, const char *name);

/* Appends the lines that give the setting its value. */
void config_edit_add_line(const struct config_edit *edit, struct buf *text);

/* Edits `text`, which may be the last result, for the setting or else the rules in `word`. False: that has
 * changed nothing. */
bool config_edit_apply(struct config_edit *edit, const char *text,
                       const char *word);

/* Whether `text` has that line, in any spelling. Redis' CONFIG REWRITE adds quotes, for example. */
bool config_edit_has_line(const struct config_driver *driver, const char *text,
                          const char *line);

/* Adds the primary's file to the result, with this node's own uncopied lines in place of the primary's. */
void config_edit_adapt(struct config_edit *edit, const char *own,
                       const char *primarys);

#endif
