/* argv: the arguments of a command. */
#ifndef HOTWARM_AGENTS_COMMON_ARGV_H
#define HOTWARM_AGENTS_COMMON_ARGV_H

#include <stdbool.h>
#include <stddef.h>

#define ARGV_TEXT_ALLOWED                                                      \
    "words and quotes as in a shell, but no shell operators"

/* Begins as {0}. */
struct argv {
    char **words; /* NULL after the last one; NULL while there is none */
    size_t count;
};

void argv_add(struct argv *argv, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Adds each word as it is. A NULL ends them. */
void argv_add_all(struct argv *argv, const char *const *words);
#define ARGV_ADD(argv, ...)                                                    \
    argv_add_all(argv, (const char *const[]){__VA_ARGS__, NULL})

/* Splits `text` as a shell would. Returns false and adds nothing if that fails. */
bool argv_add_text(struct argv *argv, const char *text);

/* Whether argv_add_text would succeed. */
bool argv_is_text(const char *text);

void argv_free(struct argv *argv);

#endif
