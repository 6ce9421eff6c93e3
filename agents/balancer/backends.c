#include "agents/balancer/backends.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agents/common/names.h"

#define SEPARATORS " ,\t\n"

/* A decimal number up to `max`, and nothing else. */
static bool number(const char *text, unsigned max, unsigned *value)
{
    size_t len = strlen(text);

    if (len == 0 || len > 5 || strspn(text, "0123456789") != len)
        return false;
    *value = (unsigned)strtoul(text, NULL, 10);
    return *value <= max;
}

static bool is_host(const char *text)
{
    return names_is_ip(text) || names_is_name(text, ".-_", BACKENDS_NAME_BYTES);
}

/* Cuts `word` into a host and its port, "" if there is none. */
static bool split(char *word, char **host, char **port)
{
    char *end;

    *host = word;
    *port = word + strlen(word);
    if (*word == '[') {
        end = strchr(word, ']');
        if (end == NULL || (end[1] != ':' && end[1] != '\0'))
            return false;
        *host = word + 1;
        if (end[1] == ':')
            *port = end + 2;
        *end = '\0';
        return strchr(*host, ':') != NULL && (end[1] == '\0' || **port != '\0');
    }
    end = strchr(word, ':');
    if (end == NULL || strchr(end + 1, ':') != NULL)
        return true; /* no port; or an IPv6 address without brackets */
    *end = '\0';
    *port = end + 1;
    return **port != '\0';
}

static struct backend *find(struct backends *backends, const char *name)
{
    for (size_t i = 0; i < backends->count; i++) {
        if (strcmp(backends->list[i].name, name) == 0)
            return &backends->list[i];
    }
    return NULL;
}

/* As it is written; else whatever the case of its letters. */
static struct backend *find_any(struct backends *backends, const char *name)
{
    struct backend *backend = find(backends, name);

    for (size_t i = 0; i < backends->count && backend == NULL; i++) {
        if (strcasecmp(backends->list[i].name, name) == 0)
            backend = &backends->list[i];
    }
    return backend;
}

static bool add(struct backends *backends, char *word)
{
    struct backend *backend = &backends->list[backends->count];
    char *host, *port;

    if (backends->count == BACKENDS_MAX ||
        strlen(word) >= BACKENDS_NAME_BYTES || !split(word, &host, &port) ||
        !is_host(host))
        return false;
    backend->port = 0;
    backend->weight = 1;
    if (*port != '\0' &&
        (!number(port, 65535, &backend->port) || backend->port == 0))
        return false;
    snprintf(backend->host, sizeof backend->host, "%s", host);
    snprintf(backend->name, sizeof backend->name, "%s%s%s", host,
             *port != '\0' ? ":" : "", port);
    if (find(backends, backend->name) != NULL)
        return false;
    backends->count++;
    return true;
}

bool backends_parse(const char *text, struct backends *backends)
{
    char *copy = strdup(text), *rest = copy, *word;
    bool good = copy != NULL;

    backends->count = 0;
    while (good && (word = strtok_r(rest, SEPARATORS, &rest)) != NULL)
        good = add(backends, word);
    free(copy);
    return good && backends->count > 0;
}

/* Cuts NAME=WEIGHT. */
static bool split_weight(char *word, unsigned *weight)
{
    char *equals = strrchr(word, '=');

    if (equals == NULL || equals == word ||
        !number(equals + 1, BACKENDS_WEIGHT_MAX, weight))
        return false;
    *equals = '\0';
    return true;
}

/* Gives each pair to `backends`, or to nobody if that is NULL. */
bool backends_weigh(struct backends *backends, const char *text)
{
    char *copy = strdup(text), *rest = copy, *word;
    bool good = copy != NULL, known = true;
    struct backend *backend;
    unsigned weight;

    while (good && (word = strtok_r(rest, SEPARATORS, &rest)) != NULL) {
        good = split_weight(word, &weight);
        if (!good || backends == NULL)
            continue;
        backend = find_any(backends, word);
        known = known && backend != NULL;
        if (backend != NULL)
            backend->weight = weight;
    }
    free(copy);
    return good && known;
}

bool backends_are_weights(const char *text)
{
    return backends_weigh(NULL, text);
}

bool backends_find_weight(const char *text,
                          bool (*is)(const void *context, const char *name),
                          const void *context, char name[BACKENDS_NAME_BYTES])
{
    char *copy = strdup(text), *rest = copy, *word;
    bool found = false;
    unsigned weight;

    while (copy != NULL && !found &&
           (word = strtok_r(rest, SEPARATORS, &rest)) != NULL) {
        found = split_weight(word, &weight) && is(context, word);
        if (found)
            snprintf(name, BACKENDS_NAME_BYTES, "%s", word);
    }
    free(copy);
    return found;
}
