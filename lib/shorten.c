#include "lib/shorten.h"

#include <stdio.h>
#include <string.h>

#define GAP "..."

enum { GAP_BYTES = sizeof GAP - 1, CAUSE_MOST = 40, WHOLE_BYTES = 4096 };

/* With its ": "; "" if there is none that is worth its room. */
static const char *find_cause(const char *text, size_t len, size_t limit)
{
    const size_t most = limit / 3 < CAUSE_MOST ? limit / 3 : CAUSE_MOST;

    for (size_t size = strlen(": x"); size <= most; size++) {
        if (memcmp(text + len - size, ": ", 2) == 0)
            return text + len - size;
    }
    return text + len;
}

/* How many bytes stay, if at most `room` can. */
static size_t find_end(const char *text, size_t room)
{
    size_t end = room;

    while (end > room / 2 && text[end] != ' ')
        end--;
    if (text[end] == ' ')
        return end < room ? end + 1 : end;
    /* Continuation bytes of UTF-8 are 10xxxxxx. */
    for (end = room; end > 0 && ((unsigned char)text[end] & 0xc0) == 0x80;)
        end--;
    return end;
}

char *shorten(char *text, size_t limit)
{
    const size_t len = strlen(text);

    if (len <= limit)
        return text;
    const char *cause = find_cause(text, len, limit);
    const size_t gap = limit > GAP_BYTES ? GAP_BYTES : 0,
                 end = find_end(text, limit - gap - strlen(cause));

    memmove(text + end + gap, cause, strlen(cause) + 1);
    memcpy(text + end, GAP, gap);
    return text;
}

void shorten_vformat(char *text, size_t size, const char *format, va_list list)
{
    char whole[WHOLE_BYTES];

    if (vsnprintf(whole, sizeof whole, format, list) < 0)
        whole[0] = '\0';
    shorten(whole, size - 1);
    memcpy(text, whole, strlen(whole) + 1);
}
