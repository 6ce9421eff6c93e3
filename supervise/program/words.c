/* What is said on the socket. */
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "lib/result.h"
#include "supervise/program/host.h"

static const struct {
    const char *word;
    enum host_word value;
    bool ms;   /* a number may follow, */
    bool text; /* and more must */
} words[] = {
    {"begin", HOST_BEGIN, true, false},
    {"end", HOST_END, true, false},
    {"stop", HOST_STOP, true, false},
    {"role", HOST_ROLE, false, true},
    {"serves", HOST_SERVES, false, true},
    {"score", HOST_SCORE, false, true},
    {"refresh", HOST_REFRESH, false, false},
    {"signal", HOST_SIGNAL, false, true},
    {"abandon", HOST_ABANDON, false, false},
    {"run", HOST_RUN, true, true},
    {"status", HOST_STATUS, false, false},
    {"started", HOST_STARTED, false, false},
};

static bool take_ms(const char **text, uint64_t *ms)
{
    char *end;

    if (**text < '0' || **text > '9')
        return false;
    errno = 0;
    *ms = strtoull(*text, &end, 10);
    if (errno != 0 || *ms > HOST_LIMIT_MAX_MS || (*end != '\0' && *end != ' '))
        return false;
    *text = *end == ' ' ? end + 1 : end;
    return true;
}

int host_parse(const char *line, struct host_request *request)
{
    size_t len = strcspn(line, " ");

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strlen(words[i].word) != len ||
            strncmp(line, words[i].word, len) != 0)
            continue;
        *request = (struct host_request){
            .word = words[i].value,
            .ms = HOST_LIMIT_MAX_MS,
            .text = line[len] == ' ' ? line + len + 1 : line + len};
        if (words[i].ms && request->text[0] != '\0' &&
            !take_ms(&request->text, &request->ms))
            return RESULT_MALFORMED;
        return (request->text[0] != '\0') == words[i].text ? 0
                                                           : RESULT_MALFORMED;
    }
    return RESULT_MALFORMED;
}
