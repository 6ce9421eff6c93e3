/* text: results for people, on standard output, in 80 columns.
 *
 * WHAT
 *   Colour adds no information, and only on a terminal without NO_COLOR.
 */
#ifndef HOTWARM_OUTPUT_TEXT_H
#define HOTWARM_OUTPUT_TEXT_H

#include "tools/output/tree.h"

enum { TEXT_COLUMNS = 80, TEXT_CELLS = 12 };

enum text_tone { TEXT_PLAIN, TEXT_GOOD, TEXT_DOUBTFUL, TEXT_BAD };

/* `lead` in its tone, then a paragraph indented to align after it. */
void text_paragraph(enum text_tone tone, const char *lead, const char *format,
                    ...) __attribute__((format(printf, 3, 4)));
#define text_plain(...) text_paragraph(TEXT_PLAIN, "", __VA_ARGS__)

/* That list of `object`, a row for each item. Each column is
 * "HEADING:key". Numbers are right-aligned, flags are yes or no, what is missing is
 * "-". The last column wraps if necessary: at blanks, or else after commas. */
#define text_table(object, list, ...)                                          \
    text_columns(object, list, (const char *const[]){__VA_ARGS__, NULL})
void text_columns(const json_t *object, const char *list,
                  const char *const *columns);

/* The "command" of `item`, if it has one, indented. It can be pasted into a shell even when it
 * wraps. */
void text_command(const json_t *item, size_t indent);

/* Those of a database (facts/database.h), after the line on its sites. */
void text_warnings(const json_t *result);

/* The texts of the list "notes": which sources were unavailable. */
void text_notes(const json_t *result);

#endif
