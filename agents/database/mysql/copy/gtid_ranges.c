#include "agents/database/mysql/copy/gtid_ranges.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mem.h"

static void append(struct gtid_ranges *ranges, const struct gtid_range *range)
{
    ranges->list =
        mem_realloc(ranges->list, ranges->count + 1, sizeof *ranges->list);
    ranges->list[ranges->count++] = *range;
}

static bool parse_mariadb(char *item, struct gtid_ranges *ranges)
{
    struct gtid_range range = {.mariadb = true};
    char *dash = strrchr(item, '-'), *end;

    if (dash == NULL || dash == strchr(item, '-') ||
        dash - item >= GTID_AUTHOR_BYTES)
        return false;
    memcpy(range.author, item, (size_t)(dash - item));
    range.first = range.last = strtoull(dash + 1, &end, 10);
    append(ranges, &range);
    return end > dash + 1 && *end == '\0';
}

/* A tag applies to the intervals that follow it. */
static bool parse_mysql(char *item, struct gtid_ranges *ranges)
{
    const char *uuid = strsep(&item, ":");
    struct gtid_range range = {.mariadb = false};

    snprintf(range.author, sizeof range.author, "%s", uuid);
    for (char *part, *end; (part = strsep(&item, ":")) != NULL;) {
        if (!isdigit((unsigned char)*part)) {
            snprintf(range.author, sizeof range.author, "%s:%s", uuid, part);
            continue;
        }
        range.first = range.last = strtoull(part, &end, 10);
        if (*end == '-')
            range.last = strtoull(end + 1, &end, 10);
        if (*end != '\0' || range.last < range.first)
            return false;
        append(ranges, &range);
    }
    return true;
}

bool gtid_ranges_parse(char *text, struct gtid_ranges *ranges)
{
    for (char *item; (item = strsep(&text, ", \n")) != NULL;) {
        if (*item != '\0' &&
            !(strchr(item, ':') != NULL ? parse_mysql(item, ranges)
                                        : parse_mariadb(item, ranges)))
            return false;
    }
    return true;
}

void gtid_ranges_print(const struct gtid_ranges *ranges, FILE *file)
{
    for (size_t i = 0; i < ranges->count; i++) {
        const struct gtid_range *range = &ranges->list[i];

        fprintf(file, "%s%s", i > 0 ? "," : "", range->author);
        if (!range->mariadb)
            fprintf(file, ":%" PRIu64, range->first);
        fprintf(file, "-%" PRIu64, range->last);
    }
}

/* Whether both have the same numbering: MariaDB's domain, or MySQL's author. */
static bool is_same_count(const struct gtid_range *a,
                          const struct gtid_range *b)
{
    return strncmp(a->author, b->author,
                   a->mariadb ? strcspn(a->author, "-") + 1
                              : sizeof a->author) == 0;
}

void gtid_ranges_add(struct gtid_ranges *ranges, const struct gtid_range *gtid)
{
    struct gtid_range joined = *gtid;

    for (size_t i = ranges->count; i-- > 0;) {
        const struct gtid_range *old = &ranges->list[i];

        if (!is_same_count(old, gtid) ||
            (!gtid->mariadb &&
             (old->last + 1 < joined.first || joined.last + 1 < old->first)))
            continue;
        if (old->last > joined.last && gtid->mariadb)
            joined = *old;
        if (old->last > joined.last)
            joined.last = old->last;
        if (old->first < joined.first && !gtid->mariadb)
            joined.first = old->first;
        ranges->list[i] = ranges->list[--ranges->count];
    }
    append(ranges, &joined);
}

static bool find(const struct gtid_ranges *ranges,
                 const struct gtid_range *range, bool by_author)
{
    for (size_t i = ranges->count; i-- > 0;) {
        const struct gtid_range *own = &ranges->list[i];

        if (own->last >= range->last &&
            (own->mariadb || own->first <= range->first) &&
            (by_author ? strcmp(own->author, range->author) == 0
                       : is_same_count(own, range)))
            return true;
    }
    return false;
}

bool gtid_ranges_has(const struct gtid_ranges *ranges,
                     const struct gtid_range *range)
{
    return find(ranges, range, true);
}

bool gtid_ranges_has_all(const struct gtid_ranges *ranges,
                         const struct gtid_ranges *other)
{
    for (size_t i = 0; i < other->count; i++) {
        if (!gtid_ranges_has(ranges, &other->list[i]))
            return false;
    }
    return true;
}

bool gtid_ranges_covers(const struct gtid_ranges *ranges,
                        const struct gtid_range *range)
{
    return find(ranges, range, false);
}
