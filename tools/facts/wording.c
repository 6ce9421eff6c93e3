#include "tools/facts/wording.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/rules/phrases.h"

static struct health_reason adoption(enum health_code code, const char *command)
{
    struct health_reason reason = {.code = code};
    char *node = reason.node;

    if (command != NULL &&
        sscanf(command, PHRASES_ADOPT "%*s %127[^ ;]", node) == 1 &&
        node[strlen(node) - 1] == '.')
        node[strlen(node) - 1] = '\0';
    return reason;
}

struct health_reason wording_reason(const char *why)
{
    const char *adopt = strstr(why, PHRASES_ADOPT),
               *cut = strstr(why, PHRASES_CANNOT_CONNECT);
    struct health_reason reason = {.code = HEALTH_OTHER};

    if (strstr(why, PHRASES_MAY_HOLD_WRITES) != NULL)
        return adoption(HEALTH_POSSIBLE_LOSS, adopt);
    if (adopt != NULL || strstr(why, PHRASES_HAS_MORE_DATA) != NULL)
        return adoption(HEALTH_CHOOSE_DATA, adopt);
    if (cut != NULL && sscanf(cut, PHRASES_CANNOT_CONNECT "%127s port %5u",
                              reason.node, &reason.port) == 2)
        reason.code = HEALTH_UNREACHABLE;
    else if (strstr(why, "a full resynchronization ") != NULL)
        reason.code = HEALTH_RESYNCHRONIZES;
    else if (strstr(why, "cannot apply a transaction") != NULL ||
             strstr(why, "replay does not advance") != NULL)
        reason.code = HEALTH_CANNOT_APPLY;
    return reason;
}

size_t wording_before_last_failure(const char *why)
{
    const char *failure = strstr(why, PHRASES_LAST_ATTEMPT);

    if (failure == NULL)
        failure = strstr(why, PHRASES_LAST_COPY);
    return failure != NULL ? (size_t)(failure - why) : strlen(why);
}

bool wording_asks_for_reset(const char *why)
{
    return strstr(why, "hotwarm reset") != NULL;
}

bool wording_is_unknown_request(const char *error)
{
    return strstr(error, "ERR HOTWARM knows") == error;
}

bool wording_is_cancelled_action(const char *text)
{
    return strstr(text, "has failed: Cancelled") != NULL;
}
