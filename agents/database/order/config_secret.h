/* config_secret: which settings hold a secret, for all that prints them. */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_SECRET_H
#define HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_SECRET_H

#include <stdbool.h>

#include "lib/buf.h"

#define CONFIG_SECRET_HIDDEN "(hidden)"

/* Whether the name suggests one. */
bool config_secret_is_name(const char *name);

/* Appends the first line of `text`, which may be a line of any server's file, a value or a message.
 * CONFIG_SECRET_HIDDEN replaces what follows such a name, a URL's user or signature, a well-known
 * program's option for a password, or the first password of a Redis account. */
void config_secret_hide(const char *text, struct buf *shown);

/* Likewise for the value of that setting. All of it is hidden if the name suggests a secret, unless it is a switch or empty. */
void config_secret_hide_value(const char *name, const char *value,
                              struct buf *shown);

#endif
