/* names: what more than one agent accepts as a parameter. */
#ifndef HOTWARM_AGENTS_NAMES_H
#define HOTWARM_AGENTS_NAMES_H

#include <stdbool.h>
#include <stddef.h>

#define NAMES_GROUP_ALLOWED                                                    \
    "1 to 64 letters, digits, '-', '_', '.'; first a letter or digit"

/* Letters, digits and `others`; first a letter or digit. */
bool names_is_name(const char *text, const char *others, size_t limit);

/* A replica group's. */
bool names_is_group(const char *text);

#define NAMES_DATABASE_ALLOWED "the name of a database resource, without -clone"
bool names_is_database(const char *text);

/* An IPv4 or IPv6 address. */
bool names_is_ip(const char *text);

/* Absolute, and printable. */
bool names_is_path(const char *text);

#endif
