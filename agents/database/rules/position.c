#include "agents/database/rules/position.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool is_author(const char *text, size_t len)
{
    if (len == 0 || len >= POSITION_AUTHOR_BYTES)
        return false;
    for (size_t i = 0; i < len; i++) {
        if (text[i] <= ' ' || text[i] > '~' || text[i] == ',' || text[i] == ':')
            return false;
    }
    return true;
}

const struct position_part *position_find(const struct position *position,
                                          const char *author)
{
    for (size_t i = 0; i < position->count; i++) {
        if (strcmp(position->parts[i].author, author) == 0)
            return &position->parts[i];
    }
    return NULL;
}

static void append(struct position *position, const char *author, size_t len,
                   uint64_t last)
{
    struct position_part *part = &position->parts[position->count];

    if (position->count == POSITION_AUTHORS)
        return;
    position->count++;
    memcpy(part->author, author, len);
    part->author[len] = '\0';
    part->last = last;
}

bool position_add(struct position *position, const char *author, uint64_t last)
{
    size_t len = strlen(author);
    struct position more = {0};

    if (!is_author(author, len))
        return false;
    append(&more, author, len, last);
    position_extend(&more, position);
    *position = more;
    return true;
}

void position_extend(struct position *position, const struct position *older)
{
    for (size_t i = 0; i < older->count; i++) {
        const struct position_part *part = &older->parts[i];

        if (position_find(position, part->author) == NULL)
            append(position, part->author, strlen(part->author), part->last);
    }
}

uint64_t position_last(const struct position *position, const char *author)
{
    const struct position_part *part = position_find(position, author);

    return part != NULL ? part->last : 0;
}

static bool has_part(const struct position *position,
                     const struct position_part *wanted)
{
    const struct position_part *part = position_find(position, wanted->author);

    return part != NULL && part->last >= wanted->last;
}

/* --- whole sets --- */

static bool is_kind(const struct position_part *part, const char *prefix)
{
    return strncmp(part->author, prefix, strlen(prefix)) == 0;
}

static const struct position_part *summary_of(const struct position *position)
{
    for (size_t i = 0; i < position->count; i++) {
        const struct position_part *part = &position->parts[i];

        if (is_kind(part, POSITION_EXACT) || is_kind(part, POSITION_INEXACT) ||
            is_kind(part, POSITION_STRICT))
            return part;
    }
    return NULL;
}

uint64_t position_length(const struct position *position)
{
    const struct position_part *summary = summary_of(position);

    return summary != NULL ? summary->last : position->parts[0].last;
}

bool position_is_whole(const struct position *position)
{
    return summary_of(position) != NULL;
}

const struct position_part *position_import(const struct position *position)
{
    for (size_t i = 0; i < position->count; i++) {
        if (is_kind(&position->parts[i], POSITION_IMPORT))
            return &position->parts[i];
    }
    return NULL;
}

bool position_is_importing(const struct position *position)
{
    const struct position_part *import = position_import(position);

    return import != NULL && import->last % 2 == 1;
}

bool position_has_imports(const struct position *position,
                          const struct position *other)
{
    const struct position_part *import = position_import(other);

    return import == NULL || has_part(position, import);
}

/*
 * Whether only the digest tells which writes the set has, so that its authors
 * cannot be compared.
 */
static bool is_opaque(const struct position *position)
{
    const struct position_part *summary = summary_of(position);

    return summary != NULL && is_kind(summary, POSITION_INEXACT) &&
           is_kind(&position->parts[0], POSITION_SUBSET);
}

/*
 * Whether `position` has each author's writes of `other`. A full position may
 * have forgotten an author, which is accepted only if it has the newest write
 * of `other`.
 */
static bool has_authors(const struct position *position,
                        const struct position *other)
{
    const struct position_part *summary = summary_of(other);
    bool forgets =
        position->count >= POSITION_FULL && has_part(position, other->parts);

    for (size_t i = 0; i < other->count; i++) {
        const struct position_part *part = &other->parts[i];

        if (part == summary || is_kind(part, POSITION_IMPORT) ||
            is_kind(part, POSITION_SUBSET))
            continue;
        if (!has_part(position, part) &&
            !(forgets && position_find(position, part->author) == NULL))
            return false;
    }
    return true;
}

/* `theirs` is the summary of `other`. */
static bool has_set(const struct position *position,
                    const struct position *other,
                    const struct position_part *theirs)
{
    const struct position_part *ours = summary_of(position);
    char subset[sizeof POSITION_SUBSET + POSITION_AUTHOR_BYTES];

    snprintf(subset, sizeof subset, POSITION_SUBSET "%s", theirs->author + 1);
    if (position_find(position, subset) != NULL)
        return true;
    if (ours->last <= theirs->last &&
        strcmp(ours->author + 1, theirs->author + 1) != 0)
        return false;
    return !is_opaque(position) && !is_opaque(other) &&
           has_authors(position, other);
}

/* --- comparing --- */

bool position_has(const struct position *position, const struct position *other)
{
    const struct position_part *theirs = summary_of(other);

    if (other->count == 0)
        return true;
    if (!position_has_imports(position, other))
        return false;
    if (theirs != NULL && position_is_whole(position))
        return has_set(position, other, theirs);
    return (theirs == NULL || !is_kind(theirs, POSITION_STRICT)) &&
           has_part(position, &other->parts[0]);
}

enum position_relation position_compare(const struct position *position,
                                        const struct position *other)
{
    bool has = position_has(position, other);

    if (position_has(other, position))
        return has ? POSITION_SAME : POSITION_BEHIND;
    return has ? POSITION_AHEAD : POSITION_DIVERGED;
}

bool position_is_one_history(const struct position *a, const struct position *b)
{
    enum position_relation relation = position_compare(a, b);

    if (relation == POSITION_SAME || relation == POSITION_DIVERGED)
        return relation == POSITION_SAME;
    return !is_kind(a->parts, POSITION_SUBSET) &&
           !is_kind(b->parts, POSITION_SUBSET) &&
           !(has_part(a, b->parts) && has_part(b, a->parts));
}

bool position_is_source_of(const struct position *position,
                           const struct position *other)
{
    return position_find(position, POSITION_SOURCE) != NULL &&
           position_has(position, other) &&
           (position_find(other, POSITION_SOURCE) == NULL ||
            position_has(other, position));
}

bool position_parse(const char *text, struct position *position)
{
    struct position read = {0};
    size_t len;
    char *end;

    if (strcmp(text, "-") == 0) {
        *position = read;
        return true;
    }
    for (;;) {
        len = strcspn(text, ":");
        if (!is_author(text, len) || text[len] != ':' || text[len + 1] < '0' ||
            text[len + 1] > '9' || read.count == POSITION_AUTHORS)
            return false;
        errno = 0;
        uint64_t last = strtoull(text + len + 1, &end, 10);
        if (errno != 0)
            return false;
        append(&read, text, len, last);
        if (*end == '\0')
            break;
        if (*end != ',')
            return false;
        text = end + 1;
    }
    *position = read;
    return true;
}

void position_print(const struct position *position,
                    char text[POSITION_TEXT_BYTES])
{
    size_t len = 0;

    snprintf(text, POSITION_TEXT_BYTES, "-");
    for (size_t i = 0; i < position->count; i++)
        len += (size_t)snprintf(text + len, POSITION_TEXT_BYTES - len,
                                "%s%s:%" PRIu64, i > 0 ? "," : "",
                                position->parts[i].author,
                                position->parts[i].last);
}
