#include "tools/backup/backup_time.h"

#include <regex.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The groups of the pattern. */
enum { CLOCK = 1, SECONDS, FRACTION, ZONE, PARTS };

static const char pattern[] = "^ *[0-9]{4}-[0-9]{2}-[0-9]{2}[ T]([0-9]{2}:[0-9]"
                              "{2})(:[0-5][0-9]([.,][0-9]+)?)? *([^ ]*) *$";

/* An abbreviation such as CST or IST means several zones. */
static bool read_zone(const char *text, long *offset_s)
{
    struct tm zone = {0};
    const char *end =
        strncasecmp(text, "UTC", 3) == 0 || strncasecmp(text, "GMT", 3) == 0
            ? text + 3
            : strptime(text, "%z", &zone);

    *offset_s = zone.tm_gmtoff;
    return end != NULL && (*end == '\0' || *end == ' ') &&
           labs(*offset_s) < 16 * 3600L;
}

const char *backup_time_parse(const char *text, time_t now,
                              char target[BACKUP_TIME_BYTES])
{
    regmatch_t parts[PARTS];
    struct tm given = {0};
    char fraction[8] = "";
    regex_t form;
    long offset_s;

    snprintf(target, BACKUP_TIME_BYTES, "latest");
    if (strcmp(text, target) == 0)
        return NULL;
    if (regcomp(&form, pattern, REG_EXTENDED) != 0)
        return "cannot be read";
    const bool matches = regexec(&form, text, PARTS, parts, 0) == 0;

    regfree(&form);
    if (!matches || strptime(text, " %Y-%m-%d", &given) == NULL ||
        strptime(text + parts[CLOCK].rm_so,
                 parts[SECONDS].rm_so < 0 ? "%R" : "%T", &given) == NULL)
        return "is not a date with a time";
    if (parts[ZONE].rm_so == parts[ZONE].rm_eo)
        return "has no time zone";
    if (!read_zone(text + parts[ZONE].rm_so, &offset_s))
        return "needs UTC or an offset as its time zone";
    const int day = given.tm_mday;
    const time_t at = timegm(&given) - offset_s;

    if (given.tm_mday != day)
        return "names a day that does not exist";
    if (at > now)
        return "is in the future";
    if (parts[FRACTION].rm_so >= 0)
        sscanf(text + parts[FRACTION].rm_so + 1, "%6[0-9]", fraction);
    const size_t len =
        strftime(target, BACKUP_TIME_BYTES, "%F %T", gmtime_r(&at, &given));

    snprintf(target + len, BACKUP_TIME_BYTES - len, "%s%s+00",
             *fraction != '\0' ? "." : "", fraction);
    return NULL;
}
