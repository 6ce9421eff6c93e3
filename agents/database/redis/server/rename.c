#include "agents/database/redis/server/rename.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

/* OWN_NAME: the servers send it to each other, and always under that name. */
enum need { OPTIONAL, ANY_NAME, OWN_NAME };

static const struct {
    const char *name;
    enum need need;
} commands[REDIS_RENAME_COMMANDS] = {
    {"ACL", OPTIONAL},    {"BGSAVE", OPTIONAL}, {"CLIENT", ANY_NAME},
    {"CONFIG", ANY_NAME}, {"INFO", ANY_NAME},   {"REPLICAOF", ANY_NAME},
    {"AUTH", OWN_NAME},   {"EXEC", OWN_NAME},   {"MULTI", OWN_NAME},
    {"PING", OWN_NAME},   {"PSYNC", OWN_NAME},  {"REPLCONF", OWN_NAME},
    {"SELECT", OWN_NAME},
};

static const char *name_of(const struct redis_renames *renames, size_t i)
{
    return renames->list[i].renamed ? renames->list[i].name : commands[i].name;
}

void redis_rename_add(struct redis_renames *renames, const char *from,
                      const char *to)
{
    for (size_t i = 0; i < REDIS_RENAME_COMMANDS; i++) {
        if (strcasecmp(name_of(renames, i), from) == 0) {
            renames->list[i].renamed = true;
            snprintf(renames->list[i].name, REDIS_RENAME_BYTES, "%s", to);
        }
    }
}

const char *redis_rename_find(const struct redis_renames *renames,
                              const char *command)
{
    for (size_t i = 0; i < REDIS_RENAME_COMMANDS; i++) {
        if (strcasecmp(commands[i].name, command) == 0 &&
            name_of(renames, i)[0] != '\0')
            return name_of(renames, i);
    }
    return command;
}

const char *redis_rename_missing(const struct redis_renames *renames,
                                 bool *any_name)
{
    for (size_t i = 0; i < REDIS_RENAME_COMMANDS; i++) {
        const char *name = name_of(renames, i);

        *any_name = commands[i].need == ANY_NAME;
        if ((*any_name && name[0] == '\0') ||
            (commands[i].need == OWN_NAME &&
             strcasecmp(name, commands[i].name) != 0))
            return commands[i].name;
    }
    return NULL;
}

void redis_rename_format(const struct redis_renames *renames,
                         char text[REDIS_RENAME_TEXT_BYTES])
{
    text[0] = '\0';
    for (size_t i = 0; i < REDIS_RENAME_COMMANDS; i++) {
        size_t len = strlen(text);

        if (renames->list[i].renamed)
            snprintf(text + len, REDIS_RENAME_TEXT_BYTES - len, "%s=%s\t",
                     commands[i].name, renames->list[i].name);
    }
}

void redis_rename_parse(struct redis_renames *renames, char *text)
{
    char *name;

    *renames = (struct redis_renames){0};
    while ((name = strsep(&text, "\t")) != NULL) {
        const char *command = strsep(&name, "=");

        if (name != NULL)
            redis_rename_add(renames, command, name);
    }
}
