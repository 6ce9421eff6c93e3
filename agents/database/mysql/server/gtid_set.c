#include "agents/database/mysql/server/gtid_set.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/server/position.h"
#include "lib/mem.h"

enum {
    UUID_BYTES = 36,
    VERSION_AT = 14,
    MARK = 'f',
    MARK_PREFIX_BYTES = 19,
    /* How many of each kind a position has at most. */
    IMPORTS = 3,
    ORIGINS = 2,
    /* Promoted authors that other authors do not displace. */
    LEAST_PROMOTED = 7
};

static const char ORIGIN[] = "686f7477-6172-f000-",
                  IMPORT[] = "686f7477-6172-f001-";

enum kind { PROMOTED, UNPROMOTED, TERM_MARK, ORIGIN_MARK, IMPORT_MARK };

/* The GTIDs of one UUID and tag. */
struct stream {
    char uuid[UUID_BYTES + 1];
    const char *tag; /* in the set's text; NULL: none */
    size_t tag_len;
    enum kind kind;
    uint64_t last;    /* before the first gap */
    uint64_t highest; /* including those after gaps */
    uint64_t count;
    uint64_t rank; /* its last term as primary; of a mark, `highest` */
};

struct set {
    struct stream *streams; /* by rank, highest first */
    size_t count, of_kind[IMPORT_MARK + 1];
    /* Of all but the marks. */
    uint64_t digest, writes;
    bool has_gaps;
    /* Of the UUIDs that were never promoted. */
    uint64_t unpromoted_digest, unpromoted;
};

/* --- parsing --- */

/* Parses ":1-5:7", up to a tag or the end of the UUID's element. */
static bool parse_intervals(const char **text, struct stream *stream)
{
    while (**text == ':' && isdigit((unsigned char)(*text)[1])) {
        char *end;
        const uint64_t first = strtoull(*text + 1, &end, 10);

        if (*end == '-' && !isdigit((unsigned char)end[1]))
            return false;
        stream->highest = *end == '-' ? strtoull(end + 1, &end, 10) : first;
        *text = end;
        if (stream->count == 0)
            stream->last = stream->highest;
        stream->count += stream->highest - first + 1;
    }
    return true;
}

/* Parses the next element, such as "UUID:1-5:7:TAG:1-3,\n", into `streams`. Returns how many it
 * has; 0: it is malformed. */
static size_t parse_element(const char **text, struct stream *streams)
{
    struct stream blank = {.tag = NULL};
    size_t count = 0, len = strspn(*text, "0123456789abcdefABCDEF-");

    if (len != UUID_BYTES)
        return 0;
    memcpy(blank.uuid, *text, len);
    *text += len;
    for (;;) {
        struct stream stream = blank;

        if (!parse_intervals(text, &stream) ||
            (stream.count == 0 && stream.tag != NULL))
            return 0;
        if (stream.count > 0)
            streams[count++] = stream;
        if (**text != ':')
            break;
        blank.tag = *text + 1;
        blank.tag_len =
            strspn(blank.tag, "abcdefghijklmnopqrstuvwxyz_0123456789");
        *text = blank.tag + blank.tag_len;
    }
    len = strspn(*text, ", \n");
    *text += len;
    return len > 0 || **text == '\0' ? count : 0;
}

uint64_t mysql_gtid_set_highest(const char *set, const char *uuid)
{
    const char *found = strstr(set, uuid);
    struct stream stream = {.tag = NULL};

    if (found == NULL)
        return 0;
    found += strlen(uuid);
    return parse_intervals(&found, &stream) ? stream.highest : 0;
}

/* `whole` is the set that has the term marks. */
static void classify(struct stream *stream, const char *whole)
{
    char variant[UUID_BYTES + 1];

    if (stream->uuid[VERSION_AT] == MARK) {
        stream->rank = stream->highest;
        stream->kind = strncmp(stream->uuid, ORIGIN, MARK_PREFIX_BYTES) == 0
                           ? ORIGIN_MARK
                       : strncmp(stream->uuid, IMPORT, MARK_PREFIX_BYTES) == 0
                           ? IMPORT_MARK
                           : TERM_MARK;
        return;
    }
    memcpy(variant, stream->uuid, sizeof variant);
    variant[VERSION_AT] = MARK;
    stream->rank = mysql_gtid_set_highest(whole, variant);
    stream->kind = stream->rank > 0 ? PROMOTED : UNPROMOTED;
}

/* Accounts for the element from `text` to `end`, whose streams are the next `count` ones. */
static void add_element(struct set *set, size_t count, const char *text,
                        const char *end, const char *whole)
{
    struct stream *streams = &set->streams[set->count];

    set->count += count;
    for (size_t i = 0; i < count; i++)
        classify(&streams[i], whole);
    set->of_kind[streams->kind] += count;
    if (streams->kind != PROMOTED && streams->kind != UNPROMOTED)
        return;
    for (size_t i = 0; i < count; i++) {
        set->writes += streams[i].count;
        set->has_gaps |= streams[i].count != streams[i].highest;
    }
    while (end > text && strchr(", \n", end[-1]) != NULL)
        end--;
    set->digest = mysql_position_hash(set->digest, text, (size_t)(end - text));
    if (streams->kind == PROMOTED)
        return;
    set->unpromoted++;
    set->unpromoted_digest =
        mysql_position_hash(set->unpromoted_digest, text, (size_t)(end - text));
}

static int by_rank(const void *left, const void *right)
{
    const struct stream *a = left, *b = right;
    int order = strcmp(a->uuid, b->uuid);

    if (a->rank != b->rank)
        return a->rank > b->rank ? -1 : 1;
    if (order != 0 || a->tag == b->tag)
        return order;
    return a->tag == NULL || (b->tag != NULL && a->tag < b->tag) ? -1 : 1;
}

/* The caller frees set->streams, also after a failure. */
static bool parse(const char *text, const char *whole, struct set *set)
{
    size_t colons = 1;

    for (const char *at = text; *at != '\0'; at++)
        colons += *at == ':';
    *set = (struct set){.streams = mem_calloc(colons, sizeof *set->streams),
                        .digest = MYSQL_POSITION_HASH,
                        .unpromoted_digest = MYSQL_POSITION_HASH};
    while (*text != '\0') {
        const char *begin = text;
        size_t count = parse_element(&text, &set->streams[set->count]);

        if (count == 0)
            return false;
        add_element(set, count, begin, text, whole);
    }
    qsort(set->streams, set->count, sizeof *set->streams, by_rank);
    return true;
}

uint64_t mysql_gtid_set_writes(const char *set)
{
    struct set read;

    parse(set, set, &read);
    free(read.streams);
    return read.writes;
}

uint64_t mysql_gtid_set_tagged(const char *set, const char *uuid)
{
    struct set read;
    bool valid = parse(set, set, &read);
    uint64_t count = 0;

    for (size_t i = 0; valid && i < read.count; i++) {
        if (read.streams[i].tag != NULL &&
            strcmp(read.streams[i].uuid, uuid) == 0)
            count += read.streams[i].count;
    }
    free(read.streams);
    return count;
}

/* Whether `part`, a part of `set`, has a stream of that kind. */
static bool has_kind(const char *part, const char *set, enum kind kind)
{
    struct set read;
    bool has = parse(part, set, &read) && read.of_kind[kind] > 0;

    free(read.streams);
    return has;
}

bool mysql_gtid_set_has_unpromoted(const char *part, const char *set)
{
    return has_kind(part, set, UNPROMOTED);
}

bool mysql_gtid_set_is_foreign(const char *part, const char *set)
{
    return has_kind(part, set, UNPROMOTED) || has_kind(part, set, TERM_MARK);
}

uint64_t mysql_gtid_set_foreign_digest(const char *set)
{
    struct set read;
    const bool valid = parse(set, set, &read);
    uint64_t digest = read.unpromoted_digest;

    for (size_t i = 0; valid && i < read.count; i++) {
        if (read.streams[i].kind == TERM_MARK)
            digest = mysql_position_hash(digest + read.streams[i].count,
                                         read.streams[i].uuid, UUID_BYTES);
    }
    free(read.streams);
    return digest;
}

/* --- the position --- */

/* Appends the first `most` streams of a kind. False: there are more. */
static bool append_kind(const struct set *set, enum kind kind, size_t most,
                        struct position *position)
{
    for (size_t i = 0; i < set->count; i++) {
        const struct stream *stream = &set->streams[i];
        const char *id = stream->uuid + MARK_PREFIX_BYTES;

        if (stream->kind != kind)
            continue;
        if (most-- == 0)
            return false;
        if (kind == ORIGIN_MARK || kind == IMPORT_MARK)
            mysql_position_add(position, stream->highest, "%s%.4s%s",
                               kind == ORIGIN_MARK ? POSITION_SUBSET
                                                   : POSITION_IMPORT,
                               id, id + 5);
        else if (stream->tag != NULL)
            mysql_position_add(
                position, stream->last, "%s/%08" PRIx32, stream->uuid,
                (uint32_t)mysql_position_hash(MYSQL_POSITION_HASH, stream->tag,
                                              stream->tag_len));
        else
            mysql_position_add(position, stream->last, "%s", stream->uuid);
    }
    return true;
}

static void describe(const struct set *set, struct position *position)
{
    const size_t unpromoted = set->of_kind[UNPROMOTED];
    struct position digest = {0}, marks = {0};
    size_t room, promoted;
    bool exact = !set->has_gaps;

    /*
     * A digest stands for the UUIDs that were never promoted. Without it, one
     * of them would pass for the newest author.
     */
    if (unpromoted > 1 || (unpromoted == 1 && set->has_gaps))
        mysql_position_add(&digest, set->unpromoted,
                           POSITION_SUBSET "%016" PRIx64,
                           set->unpromoted_digest);
    append_kind(set, IMPORT_MARK, IMPORTS, &marks);
    append_kind(set, ORIGIN_MARK, ORIGINS, &marks);
    position_extend(&marks, &digest);
    room = POSITION_FULL - marks.count - 1;
    promoted =
        unpromoted + LEAST_PROMOTED < room ? room - unpromoted : LEAST_PROMOTED;
    exact = append_kind(set, PROMOTED, promoted, position) && exact;
    room -= position->count;
    position_extend(position, &digest);
    exact = append_kind(set, UNPROMOTED, room, position) && exact;
    position_extend(position, &marks);
    mysql_position_add(position, set->writes, "%s%016" PRIx64,
                       exact ? POSITION_EXACT : POSITION_INEXACT, set->digest);
}

bool mysql_gtid_set_position(const char *set, struct position *position)
{
    struct set read;
    bool valid = parse(set, set, &read);

    if (valid)
        *position = (struct position){0};
    if (valid && read.writes > 0)
        describe(&read, position);
    free(read.streams);
    return valid;
}

/* --- marks --- */

void mysql_gtid_set_term_mark(const char *uuid, uint64_t term,
                              char gtid[MYSQL_GTID_SET_MARK_BYTES])
{
    snprintf(gtid, MYSQL_GTID_SET_MARK_BYTES, "%.36s:%" PRIu64, uuid, term);
    gtid[VERSION_AT] = MARK;
}

static void print_mark(const char *prefix, uint64_t id, uint64_t number,
                       char gtid[MYSQL_GTID_SET_MARK_BYTES])
{
    snprintf(gtid, MYSQL_GTID_SET_MARK_BYTES,
             "%.19s%04" PRIx64 "-%012" PRIx64 ":%" PRIu64, prefix, id >> 48,
             id & 0xffffffffffff, number);
}

void mysql_gtid_set_import_mark(const char *uuid, uint64_t number,
                                char gtid[MYSQL_GTID_SET_MARK_BYTES])
{
    print_mark(IMPORT,
               mysql_position_hash(MYSQL_POSITION_HASH, uuid, strlen(uuid)),
               number, gtid);
}

bool mysql_gtid_set_origin_mark(const char *set,
                                char gtid[MYSQL_GTID_SET_MARK_BYTES])
{
    struct set read;
    bool needed =
        parse(set, set, &read) && read.unpromoted > 0 &&
        (read.of_kind[PROMOTED] == 0 || read.of_kind[ORIGIN_MARK] == 0);

    if (needed) {
        print_mark(ORIGIN, read.unpromoted_digest, read.unpromoted, gtid);
        needed = strstr(set, gtid) == NULL;
    }
    free(read.streams);
    return needed;
}
