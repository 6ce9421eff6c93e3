#include "agents/common/argv.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <wordexp.h>

#include "lib/mem.h"

void argv_add(struct argv *argv, const char *format, ...)
{
    va_list list;

    argv->words =
        mem_realloc(argv->words, argv->count + 2, sizeof *argv->words);
    va_start(list, format);
    if (vasprintf(&argv->words[argv->count], format, list) < 0)
        abort();
    va_end(list);
    argv->words[++argv->count] = NULL;
}

void argv_add_all(struct argv *argv, const char *const *words)
{
    for (; *words != NULL; words++)
        argv_add(argv, "%s", *words);
}

bool argv_add_text(struct argv *argv, const char *text)
{
    wordexp_t words = {0};
    int rc = wordexp(text, &words, WRDE_NOCMD);

    for (size_t i = 0; rc == 0 && i < words.we_wordc; i++)
        argv_add(argv, "%s", words.we_wordv[i]);
    if (rc == 0 || rc == WRDE_NOSPACE)
        wordfree(&words);
    return rc == 0;
}

bool argv_is_text(const char *text)
{
    struct argv argv = {0};
    bool good = argv_add_text(&argv, text);

    argv_free(&argv);
    return good;
}

void argv_free(struct argv *argv)
{
    for (size_t i = 0; i < argv->count; i++)
        free(argv->words[i]);
    free(argv->words);
    *argv = (struct argv){0};
}
