#include "tools/availability/quantity.h"

#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"

/* There is no unit "m", because it could mean minutes or months. */
static const struct {
    double seconds;
    bool printed;
    const char *names[6];
} units[] = {
    {0.001, true, {"ms", "msec", "millisecond", "milliseconds"}},
    {1, true, {"s", "sec", "secs", "second", "seconds"}},
    {60, true, {"min", "mins", "minute", "minutes"}},
    {QUANTITY_HOUR_S, true, {"h", "hr", "hrs", "hour", "hours"}},
    {QUANTITY_DAY_S, true, {"d", "day", "days"}},
    {7 * QUANTITY_DAY_S, false, {"w", "week", "weeks"}},
    {QUANTITY_YEAR_S / 12, false, {"month", "months"}},
    {QUANTITY_YEAR_S, true, {"y", "yr", "year", "years"}},
};

enum { UNITS = sizeof units / sizeof units[0] };

static double read_unit(const char *text)
{
    for (size_t i = 0; i < UNITS; i++) {
        for (const char *const *name = units[i].names; *name != NULL; name++) {
            if (strcasecmp(*name, text) == 0)
                return units[i].seconds;
        }
    }
    return NAN;
}

/* Moves *text to the unit, which may be in a separate column. */
static double read_number(const char **text)
{
    char copy[QUANTITY_BYTES], *end;

    snprintf(copy, sizeof copy, "%.*s", (int)strspn(*text, DIGITS ".,eE+-"),
             *text);
    char *mark = copy + strspn(copy, DIGITS);
    if (*mark == ',') {
        if (strspn(mark + 1, DIGITS) == 3 && copy[0] != '0' &&
            strchr(*text, '%') == NULL)
            return NAN; /* "1,000" may be 1000 or 1.000 */
        *mark = '.';
    }
    double number = strtod(copy, &end);
    *text += end - copy;
    *text += strspn(*text, " ,");
    return end == copy || copy[0] == '-' ? NAN : number;
}

/* Of "/y", "per year" or "/90d". */
static double read_period(const char *text)
{
    if (text[0] != '/' && strncasecmp(text, "per ", 4) != 0)
        return NAN;
    text += text[0] == '/' ? 1 : 4;
    text += strspn(text, " ");
    double count = strspn(text, DIGITS) > 0 ? read_number(&text) : 1;
    return count > 0 ? count * read_unit(text) : NAN;
}

double quantity_read(enum quantity_kind kind, const char *text)
{
    if (kind == QUANTITY_MODE && strcasecmp(text, "hot") == 0)
        return 1;
    if (kind == QUANTITY_MODE)
        return strcasecmp(text, "warm") == 0 ? 0 : NAN;
    double number = read_number(&text);
    if (kind == QUANTITY_TIME)
        return number == 0 && text[0] == '\0' ? 0 : number * read_unit(text);
    if (kind == QUANTITY_RATE)
        return number / read_period(text);
    if (kind == QUANTITY_SHARE && strcmp(text, "%") == 0)
        return number / 100;
    if (kind == QUANTITY_COUNT && number != floor(number))
        return NAN;
    return text[0] == '\0' ? number : NAN;
}

const char *quantity_text(enum quantity_kind kind, double value,
                          char text[QUANTITY_BYTES])
{
    size_t unit = 0;

    switch (kind) {
    case QUANTITY_COUNT:
        snprintf(text, QUANTITY_BYTES, "%g", value);
        break;
    case QUANTITY_MODE:
        snprintf(text, QUANTITY_BYTES, "%s", value != 0 ? "hot" : "warm");
        break;
    case QUANTITY_TIME:
        for (size_t i = 1; i < UNITS; i++) {
            if (units[i].printed && value >= 0.9995 * units[i].seconds)
                unit = i;
        }
        snprintf(text, QUANTITY_BYTES, "%.3g %s", value / units[unit].seconds,
                 units[unit].names[0]);
        break;
    case QUANTITY_RATE:
        value *= QUANTITY_YEAR_S;
        snprintf(text, QUANTITY_BYTES, value < 100 ? "%.3g/y" : "%.0f/y",
                 value);
        break;
    case QUANTITY_SHARE:
        snprintf(text, QUANTITY_BYTES, "%.12g%%", 100 * value);
        break;
    }
    return text;
}
