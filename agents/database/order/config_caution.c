#include "agents/database/order/config_caution.h"

#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>

static bool matches(const char *pattern, const char *text)
{
    return pattern != NULL && text != NULL &&
           fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

/* NAN for any other text, so that no comparison holds. */
static double number_of(const struct config_caution *row, const char *value)
{
    char *end;

    if (value == NULL)
        return (double)NAN;
    if (matches(row->unlimited, value))
        return (double)INFINITY;
    const double number = strtod(value, &end);

    return end != value && *end == '\0' ? number : (double)NAN;
}

static bool is_met(const struct config_caution *row, const char *old,
                   const char *new)
{
    const char *when = row->when;

    if (*when == '<' || *when == '>') {
        const double sign = *when == '<' ? 1 : -1,
                     wanted = sign * number_of(row, new);

        return wanted < (double)INFINITY &&
               !(wanted >= sign * number_of(row, old)) &&
               (when[1] == '\0' || wanted < sign * atof(when + 1));
    }
    if (matches("?(\\?)\\*", when))
        return (*when == '*' || matches(when, new)) &&
               (old == NULL || new == NULL ? old != new
                                           : strcasecmp(old, new) != 0);
    return matches(when, new) && !matches(when, old);
}

bool config_caution_covers(const struct config_caution *table, const char *name)
{
    while (table->names != NULL && !matches(table->names, name))
        table++;
    return table->names != NULL;
}

void config_caution_judge(const struct config_caution *table, const char *name,
                          const char *old, const char *new, struct buf *lines)
{
    for (const struct config_caution *row = table; row->names != NULL; row++) {
        if (matches(row->names, name) &&
            is_met(row, old != NULL ? old : row->fallback,
                   new != NULL ? new : row->fallback))
            buf_printf(lines, "warning\t%s %s.\n", name, row->text);
    }
}
