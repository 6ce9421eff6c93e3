#include "agents/database/redis/commands/spelling.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/report/settings.h"

/* A server accepts both spellings if it knows the first. All servers know the second. */
static const char *const aliases[][2] = {
    {"slave", "replica"},
    {"ziplist", "listpack"},
    {"lua-time-limit", "busy-reply-threshold"},
    {"server-cpulist", "server_cpulist"},
    {"bio-cpulist", "bio_cpulist"},
    {"bgsave-cpulist", "bgsave_cpulist"},
    {"aof-rewrite-cpulist", "aof_rewrite_cpulist"},
    {"commandlog-execution-slower-than", "slowlog-log-slower-than"},
    {"commandlog-slow-execution-max-len", "slowlog-max-len"}};

enum { ALIASES = sizeof aliases / sizeof aliases[0] };

static bool respell(const char *name, const char *from, const char *to,
                    char other[CONFIG_NAME_BYTES])
{
    const char *at = strstr(name, from);

    if (at != NULL)
        snprintf(other, CONFIG_NAME_BYTES, "%.*s%s%s", (int)(at - name), name,
                 to, at + strlen(from));
    return at != NULL;
}

void redis_spelling_name_of(const char *line, char name[CONFIG_NAME_BYTES])
{
    char given[CONFIG_NAME_BYTES];

    config_task_name_of(line, given);
    memcpy(name, given, sizeof given);
    for (size_t i = 0; i < ALIASES; i++)
        respell(given, aliases[i][0], aliases[i][1], name);
}

bool redis_spelling_has_other(const char *name)
{
    for (size_t i = 0; i < ALIASES; i++) {
        if (strstr(name, aliases[i][1]) != NULL)
            return true;
    }
    return false;
}

void redis_spelling_note_applied(const struct ocf *ocf, const char *name)
{
    char old[CONFIG_NAME_BYTES];

    settings_note_applied(ocf, name);
    for (size_t i = 0; i < ALIASES; i++) {
        if (respell(name, aliases[i][1], aliases[i][0], old))
            settings_note_applied(ocf, old);
    }
}
