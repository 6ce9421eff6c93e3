/* shorten: messages that have to fit into a number of bytes.
 *
 * WHAT
 *   A message is cut between two words, and "..." stands for what is missing. A short last clause
 *   stays, because that is where an error has its cause:
 *
 *      cannot write the settings of ...: No space left on device
 *
 *   A word that is longer than half of the room is cut between two characters of UTF-8.
 *
 * INVARIANTS (tests/unit/lib/test_shorten.c)
 *   The result has at most `limit` bytes. A message that fits stays as it is.
 */
#ifndef HOTWARM_LIB_SHORTEN_H
#define HOTWARM_LIB_SHORTEN_H

#include <stdarg.h>
#include <stddef.h>

/* In place. Returns `text`. */
char *shorten(char *text, size_t limit);

/* As vsnprintf, with the limit size - 1. */
void shorten_vformat(char *text, size_t size, const char *format, va_list list)
    __attribute__((format(printf, 3, 0)));

#endif
