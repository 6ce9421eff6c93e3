#include "agents/database/pgsql/server/position.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static bool add(struct position *position, const char *origin,
                unsigned timeline, const char *birth, uint64_t lsn)
{
    char author[POSITION_AUTHOR_BYTES];
    int len =
        snprintf(author, sizeof author, "%s-%X-%s", origin, timeline, birth);

    return len < (int)sizeof author && position_add(position, author, lsn);
}

/* If the history has the earlier timeline `until`, the position ends with that. */
static bool parse(const char *origin, unsigned timeline, uint64_t lsn,
                  const char *text, unsigned until, struct position *position)
{
    char birth[24] = "0";
    struct position read = {0};
    unsigned ended = 0, parent;
    uint32_t high, low;
    uint64_t term = 0, from = 0;

    for (; *text != '\0'; text += strcspn(text, "\n"), text += *text == '\n') {
        text += strspn(text, " \t");
        if (sscanf(text, "# hotwarm %" SCNu64, &term) == 1 &&
            sscanf(text, "# hotwarm %*u%*[ ]from %" SCNx64, &from) != 1)
            from = 0;
        if (*text == '#' || *text == '\n' || *text == '\0')
            continue;
        if (sscanf(text, "%u %" SCNx32 "/%" SCNx32, &parent, &high, &low) !=
                3 ||
            parent <= ended)
            return false;
        uint64_t fork = (uint64_t)high << 32 | low;
        if (!add(&read, origin, parent, birth, fork))
            return false;
        if (parent == until) {
            *position = read;
            return true;
        }
        if (term > 0 && fork >= from)
            snprintf(birth, sizeof birth, "t%" PRIu64, term);
        else
            snprintf(birth, sizeof birth, "%" PRIX64, fork);
        term = 0;
        ended = parent;
    }
    if (timeline <= ended || (timeline > 1 && ended == 0) ||
        !add(&read, origin, timeline, birth, lsn))
        return false;
    *position = read;
    return true;
}

bool pgsql_position_parse(const char *origin, unsigned timeline, uint64_t lsn,
                          const char *text, struct position *position)
{
    return parse(origin, timeline, lsn, text, 0, position);
}

bool pgsql_position_is_in_history(const struct position *position,
                                  unsigned timeline, uint64_t lsn,
                                  const char *text)
{
    char origin[PGSQL_POSITION_ORIGIN_BYTES];
    struct position history;
    unsigned own;

    return sscanf(position->parts[0].author, "%16[^-]-%x", origin, &own) == 2 &&
           parse(origin, timeline, lsn, text, own, &history) &&
           position_has(&history, position);
}

void pgsql_position_add_before(struct position *position, const char *before)
{
    char system[PGSQL_POSITION_ORIGIN_BYTES], birth[24];
    struct position both = {0};
    unsigned adopted, timeline;
    uint32_t high, low;

    if (sscanf(before, "%16s %u %" SCNx32 "/%" SCNx32, system, &adopted, &high,
               &low) != 4)
        return;
    for (size_t i = position->count; i-- > 0;) {
        const struct position_part *part = &position->parts[i];
        uint64_t end = (uint64_t)high << 32 | low;

        if (sscanf(part->author, "%*[^-]-%x-%23s", &timeline, birth) == 2 &&
            timeline <= adopted)
            add(&both, system, timeline, birth,
                part->last < end ? part->last : end);
        position_add(&both, part->author, part->last);
    }
    *position = both;
}

bool pgsql_position_fork(const struct position *old, const struct position *now,
                         struct pgsql_position_fork *fork)
{
    const struct position_part *newest = &old->parts[0];

    *fork = (struct pgsql_position_fork){.timeline = 0};
    if (position_has(now, old))
        return false;
    for (size_t i = 0; i < now->count; i++) {
        if (strcmp(now->parts[i].author, newest->author) != 0)
            continue;
        fork->lsn = now->parts[i].last;
        sscanf(newest->author, "%*[^-]-%x", &fork->timeline);
    }
    return true;
}

void pgsql_position_end(const struct position *position,
                        struct pgsql_position_text *end)
{
    uint64_t lsn = position->parts[0].last;
    unsigned timeline = 0;

    sscanf(position->parts[0].author, "%*[^-]-%x", &timeline);
    snprintf(end->timeline, sizeof end->timeline, "%u", timeline);
    snprintf(end->lsn, sizeof end->lsn, "%" PRIX64 "/%" PRIX64, lsn >> 32,
             lsn & UINT32_MAX);
}

bool pgsql_position_is_promotion(const struct position *position, size_t part)
{
    return part < position->count &&
           strstr(position->parts[part].author, "-t") != NULL;
}

void pgsql_position_comment(uint64_t term, uint64_t lsn,
                            char line[PGSQL_POSITION_COMMENT_BYTES])
{
    snprintf(line, PGSQL_POSITION_COMMENT_BYTES,
             "# hotwarm %" PRIu64 " from %" PRIX64 "\n", term, lsn);
}
