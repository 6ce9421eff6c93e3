#include "agents/database/mysql/server/position.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mem.h"

static bool is_gtid(const struct position_part *part)
{
    return part->author[0] != POSITION_STRICT[0];
}

const struct position_part *mysql_position_head(const struct position *position,
                                                const char *author)
{
    const size_t domain_len = strcspn(author, "-") + 1;

    for (size_t i = 0; i < position->count; i++) {
        if (strncmp(author, position->parts[i].author, domain_len) == 0)
            return &position->parts[i];
    }
    return NULL;
}

static bool is_head(const struct position *position, size_t i)
{
    return is_gtid(&position->parts[i]) &&
           mysql_position_head(position, position->parts[i].author) ==
               &position->parts[i];
}

uint64_t mysql_position_hash(uint64_t hash, const char *text, size_t len)
{
    for (size_t i = 0; i < len; i++)
        hash = (hash ^ (unsigned char)text[i]) * 0x100000001b3;
    return hash;
}

/* --- parsing --- */

struct gtid {
    struct position_part part;
    bool newest;  /* of its domain */
    bool differs; /* two histories have other last numbers for it */
};

/* With room for both texts. A GTID has at least five characters. */
static struct gtid *make_list(const char *first, const char *second)
{
    return mem_calloc((strlen(first) + strlen(second)) / 5 + 2,
                      sizeof(struct gtid));
}

/* Appends a list of GTIDs. */
static bool parse_list(const char *text, bool newest, struct gtid *list,
                       size_t *count)
{
    while (*text != '\0') {
        struct gtid *gtid = &list[(*count)++];
        uint32_t domain, server;
        int len = 0;

        if (sscanf(text, "%" SCNu32 "-%" SCNu32 "-%" SCNu64 "%n", &domain,
                   &server, &gtid->part.last, &len) != 3 ||
            (text[len] != ',' && text[len] != '\0'))
            return false;
        snprintf(gtid->part.author, POSITION_AUTHOR_BYTES,
                 "%" PRIu32 "-%" PRIu32, domain, server);
        gtid->newest = newest;
        text += len + (text[len] == ',');
    }
    return true;
}

static int newest_first(const void *left, const void *right)
{
    const struct gtid *a = left, *b = right;

    if (a->newest != b->newest)
        return a->newest ? -1 : 1;
    if (a->part.last != b->part.last)
        return a->part.last > b->part.last ? -1 : 1;
    return strcmp(a->part.author, b->part.author);
}

static int by_domain(const void *left, const void *right)
{
    const struct position_part *a = left, *b = right;

    return strverscmp(a->author, b->author);
}

void mysql_position_add(struct position *position, uint64_t last,
                        const char *format, ...)
{
    struct position one = {.count = 1, .parts[0].last = last};
    va_list list;

    va_start(list, format);
    vsnprintf(one.parts[0].author, POSITION_AUTHOR_BYTES, format, list);
    va_end(list);
    position_extend(position, &one);
}

/* False: there are too many domains. */
static bool describe(const struct gtid *list, size_t count,
                     struct position *position)
{
    uint64_t digest = 0, writes = 0;
    bool several;

    for (size_t i = 0; i < count; i++) {
        if (mysql_position_head(position, list[i].part.author) == NULL)
            mysql_position_add(position, list[i].part.last, "%s",
                               list[i].part.author);
    }
    if (position->count > MYSQL_GTID_DOMAINS)
        return false;
    qsort(position->parts, position->count, sizeof *position->parts, by_domain);
    several = position->count > 1;
    /* So far it has the newest write of each domain. */
    for (size_t i = 0; i < position->count; i++) {
        const struct position_part *part = &position->parts[i];

        digest +=
            mysql_position_hash(MYSQL_POSITION_HASH + part->last * 0x10001,
                                part->author, strlen(part->author));
        writes += part->last;
    }
    for (size_t i = 0; i < count; i++) {
        if (!several || position->count < POSITION_FULL)
            mysql_position_add(position, list[i].part.last, "%s",
                               list[i].part.author);
    }
    if (several)
        mysql_position_add(position, writes, POSITION_STRICT "%016" PRIx64,
                           digest);
    return true;
}

bool mysql_position_parse(const char *newest, const char *all,
                          struct position *position)
{
    struct gtid *list = make_list(newest, all);
    struct position read = {0};
    size_t count = 0;
    bool valid = parse_list(newest, true, list, &count) &&
                 parse_list(all, false, list, &count);

    qsort(list, count, sizeof *list, newest_first);
    valid = valid && describe(list, count, &read);
    if (valid)
        *position = read;
    free(list);
    return valid;
}

bool mysql_position_merge(struct position *position,
                          const struct position *other)
{
    char both[2 * POSITION_TEXT_BYTES];
    size_t len;

    mysql_position_state(position, both);
    len = strlen(both);
    if (len > 0)
        both[len++] = ',';
    mysql_position_state(other, both + len);
    return mysql_position_parse("", both, position);
}

/*
 * Whether the two histories only happen to have the same authors, from list[i]
 * on. That shows in different last numbers. Up to three authors may differ even
 * within one history: the newest, and one more for each of the two servers,
 * because a copy's state lacks the end of the term in which it began.
 */
static bool is_coincidence(const struct gtid *list, size_t count, size_t i)
{
    const size_t domain_len = strcspn(list[i].part.author, "-") + 1;
    const size_t tolerated = 3;
    size_t differing = 0;

    for (size_t j = 0; j < count; j++) {
        if (strncmp(list[i].part.author, list[j].part.author, domain_len) != 0)
            continue;
        if (!list[j].differs)
            return j > i && differing > tolerated;
        differing++;
    }
    return differing > tolerated;
}

bool mysql_position_share(const char *own, const char *theirs,
                          struct position *shared)
{
    struct gtid *list = make_list(own, theirs), *same = make_list(own, "");
    size_t count = 0, common = 0, kept = 0;
    bool valid = parse_list(own, false, list, &count);
    const size_t own_count = count;

    valid = valid && parse_list(theirs, false, list, &count);
    for (size_t i = 0; i < own_count; i++) {
        size_t j = own_count;

        while (j < count &&
               strcmp(list[i].part.author, list[j].part.author) != 0)
            j++;
        if (j == count)
            continue;
        list[i].differs = list[j].differs =
            list[i].part.last != list[j].part.last;
        list[common++] = list[list[i].part.last < list[j].part.last ? i : j];
    }
    qsort(list, common, sizeof *list, newest_first);
    for (size_t i = 0; i < common; i++) {
        if (!is_coincidence(list, common, i))
            same[kept++] = list[i];
    }
    *shared = (struct position){0};
    valid = valid && describe(same, kept, shared);
    free(list);
    free(same);
    return valid;
}

/* --- reading a position --- */

/*
 * Only the newest write of each domain is compared, because within a domain the
 * numbers continue from one author to the next.
 */
bool mysql_position_precedes(const struct position *position,
                             const struct position *later)
{
    for (size_t i = 0; i < position->count; i++) {
        const struct position_part *part = &position->parts[i];
        const struct position_part *head =
            mysql_position_head(later, part->author);

        if (is_gtid(part) && (head == NULL || head->last < part->last))
            return false;
    }
    return true;
}

static size_t print_gtid(char *text, size_t len, size_t size,
                         const struct position_part *part)
{
    return len + (size_t)snprintf(text + len, size - len, "%s%s-%" PRIu64,
                                  len > 0 ? "," : "", part->author, part->last);
}

void mysql_position_newest(const struct position *position,
                           char gtid[MYSQL_GTID_BYTES])
{
    size_t len = 0;

    gtid[0] = '\0';
    for (size_t i = 0; i < position->count && len < MYSQL_GTID_BYTES; i++) {
        if (is_head(position, i))
            len = print_gtid(gtid, len, MYSQL_GTID_BYTES, &position->parts[i]);
    }
}

uint64_t mysql_position_writes(const struct position *position)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < position->count; i++)
        sum += is_head(position, i) ? position->parts[i].last : 0;
    return sum;
}

bool mysql_position_is_term_id(uint64_t server_id)
{
    return server_id > MYSQL_GTID_TERM_ID &&
           server_id < MYSQL_GTID_TERM_ID + MYSQL_GTID_TERMS;
}

uint64_t mysql_position_server_id(const struct position_part *part)
{
    const char *id = strchr(part->author, '-');

    return id != NULL ? strtoull(id + 1, NULL, 10) : 0;
}

bool mysql_position_is_by_standby(const struct position_part *part)
{
    const uint64_t id = mysql_position_server_id(part);

    return is_gtid(part) && id >= MYSQL_GTID_STANDBY_ID &&
           !mysql_position_is_term_id(id);
}

const struct position_part *mysql_position_stray(
    const struct position *position)
{
    for (size_t i = 0; i < position->count; i++) {
        if (is_head(position, i) &&
            mysql_position_is_by_standby(&position->parts[i]))
            return &position->parts[i];
    }
    return NULL;
}

bool mysql_position_is_stray(const struct position *position)
{
    return mysql_position_stray(position) != NULL;
}

void mysql_position_state(const struct position *position,
                          char text[POSITION_TEXT_BYTES])
{
    size_t len = 0;

    text[0] = '\0';
    for (size_t i = position->count; i > 0; i--) {
        if (is_gtid(&position->parts[i - 1]))
            len = print_gtid(text, len, POSITION_TEXT_BYTES,
                             &position->parts[i - 1]);
    }
}
