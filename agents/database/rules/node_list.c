#include "agents/database/rules/node_list.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* recovery_min_apply_delay has 31 bits of milliseconds. */
enum { DAY_S = 86400, LONGEST_S = 24 * DAY_S };

/* What follows the name; NULL if the list lacks it. */
static const char *find(const char *list, const char *node)
{
    while (list != NULL && *list != '\0') {
        size_t len = strcspn(list, NODE_LIST_SEPARATORS "=");

        if (len > 0 && len == strlen(node) && strncasecmp(list, node, len) == 0)
            return list + len;
        list += strcspn(list, NODE_LIST_SEPARATORS);
        list += strspn(list, NODE_LIST_SEPARATORS);
    }
    return NULL;
}

bool node_list_has(const char *list, const char *node)
{
    return find(list, node) != NULL;
}

bool node_list_next(const char **list, char *name, size_t size)
{
    const char *word = *list + strspn(*list, NODE_LIST_SEPARATORS);

    snprintf(name, size, "%.*s", (int)strcspn(word, NODE_LIST_SEPARATORS "="),
             word);
    *list = word + strcspn(word, NODE_LIST_SEPARATORS);
    return *word != '\0';
}

bool node_list_is_list(const char *text)
{
    for (; *text != '\0'; text++) {
        if (!isalnum((unsigned char)*text) &&
            strchr(NODE_LIST_SEPARATORS "._-:", *text) == NULL)
            return false;
    }
    return true;
}

/*
 * The unit is required, because PostgreSQL's users would read a bare number as
 * milliseconds, and MySQL's as seconds.
 */
unsigned node_list_delay_s(const char *list, const char *node)
{
    static const struct {
        const char *name;
        unsigned seconds;
    } units[] = {{"s", 1}, {"m", 60}, {"min", 60}, {"h", 3600}, {"d", DAY_S}};
    const char *time = find(list, node);
    char *unit;

    if (time == NULL || *time != '=' || !isdigit((unsigned char)time[1]))
        return 0;
    const unsigned long count = strtoul(time + 1, &unit, 10);
    const char *end = unit + strcspn(unit, NODE_LIST_SEPARATORS);

    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        if (find(unit, units[i].name) == end &&
            count <= LONGEST_S / units[i].seconds)
            return (unsigned)count * units[i].seconds;
    }
    return 0;
}

bool node_list_are_delays(const char *text)
{
    char name[NODE_LIST_BYTES];

    for (const char *rest = text; node_list_next(&rest, name, sizeof name);) {
        if (!node_list_is_list(name) || node_list_delay_s(text, name) == 0 ||
            node_list_has(rest, name))
            return false;
    }
    return strlen(text) < NODE_LIST_BYTES;
}
