#include "agents/database/mysql/server/persisted.h"

#include <stdio.h>
#include <string.h>

/* The file is JSON. Each variable is a member "NAME": {...} of an object whose name and depth
 * depend on the version. */

enum { NAME_BYTES = 128 };

static const char SPACE[] = " \t\r\n";

static char *skip_space(char *at)
{
    return at + strspn(at, SPACE);
}

/* Each returns what follows the string or object at `at`; or NULL, if it has no end. */
static char *skip_string(char *at)
{
    for (at++; *at != '"'; at++) {
        if (*at == '\\')
            at++;
        if (*at == '\0')
            return NULL;
    }
    return at + 1;
}

static char *skip_object(char *at)
{
    int depth = 0;

    while (at != NULL && *at != '\0') {
        depth += (*at == '{') - (*at == '}');
        at = *at == '"' ? skip_string(at) : at + 1;
        if (depth == 0)
            return at;
    }
    return NULL;
}

/* Removes a member and one of the commas beside it. Returns what followed. */
static char *cut(const char *text, char *from, char *to)
{
    char *before = from;

    while (before > text && strchr(SPACE, before[-1]) != NULL)
        before--;
    if (*skip_space(to) == ',')
        to = skip_space(skip_space(to) + 1);
    else if (before > text && before[-1] == ',')
        from = before - 1;
    return memmove(from, to, strlen(to) + 1);
}

unsigned mysql_persisted_remove(char *text,
                                bool (*unwanted)(const char *name,
                                                 const void *context),
                                const void *context)
{
    char name[NAME_BYTES], *at = text, *key;
    unsigned removed = 0;

    while ((key = strchr(at, '"')) != NULL && (at = skip_string(key)) != NULL) {
        char *value = skip_space(at), *end;

        if (*value != ':' || *(value = skip_space(value + 1)) != '{')
            continue;
        snprintf(name, sizeof name, "%.*s", (int)(at - key) - 2, key + 1);
        end = skip_object(value);
        if (end != NULL && unwanted(name, context)) {
            at = cut(text, key, end);
            removed++;
        }
    }
    return removed;
}
