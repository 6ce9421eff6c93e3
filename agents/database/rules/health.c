#include "agents/database/rules/health.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/rules/node_list.h"

static const char *const states[] = {"unknown", "primary", "streaming",
                                     "stalled", "waiting", "copying",
                                     "foreign", "busy"};

static const char *const codes[] = {
    "other",          "possible-loss", "choose-data",   "unreachable",
    "resynchronizes", "cannot-apply",  "behind",        "unacknowledged",
    "unfollowed",     "other-series",  "cannot-receive"};

struct health_reason health_make_reason(enum health_code code, const char *node)
{
    struct health_reason reason = {.code = code};

    snprintf(reason.node, sizeof reason.node, "%s", node);
    return reason;
}

const char *health_state_name(enum health_state state)
{
    return states[state];
}

bool health_replicates(const struct health *health, const struct record *record)
{
    return health->state == HEALTH_STREAMING && health->term == record->term;
}

bool health_is_counted(const struct record *record,
                       const struct record_node *node, const char *nosync)
{
    return node != NULL && !node_list_has(nosync, node->name) && node->member &&
           node->term == record->term && !node->final && !node->unconfirmed &&
           record->acks > 0;
}

bool health_is_synchronous(const struct health *health,
                           const struct record *record,
                           const struct record_node *node, const char *nosync)
{
    return health_is_counted(record, node, nosync) &&
           health_replicates(health, record);
}

bool health_is_current(const struct health *health)
{
    return health->fitness == HEALTH_READY || health->impaired;
}

bool health_would_serve(const struct health *health)
{
    return health_is_current(health) && !health->defects.unserving &&
           !health->defects.unsafe;
}

/* The value of the line with that name; "" if there is none. */
static const char *find(const char *text, const char *name)
{
    size_t len = strlen(name);

    while (*text != '\0') {
        if (strncmp(text, name, len) == 0 && text[len] == ' ')
            return text + len + 1;
        text += strcspn(text, "\n");
        text += *text == '\n';
    }
    return text;
}

static uint64_t number(const char *text, const char *name)
{
    return strtoull(find(text, name), NULL, 10);
}

/* "CODE [NODE [PORT]]" */
static void parse_reason(const char *text, struct health_reason *reason)
{
    size_t len = strcspn(text, " \n");

    for (size_t i = 0; i < sizeof codes / sizeof codes[0]; i++) {
        if (strlen(codes[i]) == len && strncmp(codes[i], text, len) == 0)
            reason->code = (enum health_code)i;
    }
    if (text[len] != ' ')
        return;
    text += len + 1;
    len = strcspn(text, " \n");
    snprintf(reason->node, sizeof reason->node, "%.*s", (int)len, text);
    if (text[len] == ' ')
        reason->port = (uint16_t)strtoull(text + len, NULL, 10);
}

static size_t print_reason(const struct health_reason *reason, char *text,
                           size_t size)
{
    const char *code = codes[reason->code];

    return (size_t)(reason->node[0] == '\0'
                        ? snprintf(text, size, "reason %s\n", code)
                        : snprintf(text, size, "reason %s %s %u\n", code,
                                   reason->node, reason->port));
}

void health_parse(const char *text, struct health *health)
{
    const char *state = find(text, "state"), *why = find(text, "why"),
               *version = find(text, "server_version");
    uint64_t fitness = number(text, "fitness");
    size_t len = strcspn(state, "\n");

    *health = (struct health){.state = HEALTH_UNKNOWN};
    for (size_t i = 0; i < sizeof states / sizeof states[0]; i++) {
        if (strlen(states[i]) == len && strncmp(states[i], state, len) == 0)
            health->state = (enum health_state)i;
    }
    if (health->state == HEALTH_UNKNOWN)
        return;
    health->term = number(text, "term");
    health->format = number(text, "format");
    health->promoted = number(text, "promoted") == 1;
    health->fitness =
        fitness < HEALTH_READY ? (enum health_fitness)fitness : HEALTH_READY;
    health->gave_way = number(text, "gave_way") == 1;
    health->impaired = number(text, "impaired") == 1;
    health->uncoded = *find(text, "reason") == '\0';
    parse_reason(find(text, "reason"), &health->reason);
    health->since_ms = number(text, "since");
    health->yields_ms = number(text, "yields");
    snprintf(health->version, sizeof health->version, "%.*s",
             (int)strcspn(version, "\n"), version);
    snprintf(health->why, sizeof health->why, "%.*s", (int)strcspn(why, "\n"),
             why);
}

void health_print(const struct health *health, char text[HEALTH_TEXT_BYTES])
{
    size_t len = (size_t)snprintf(
        text, HEALTH_TEXT_BYTES,
        "state %s\nterm %" PRIu64 "\npromoted %d\nfitness %d\nsince %" PRIu64
        "\nyields %" PRIu64 "\ngave_way %d\nwhy ",
        states[health->state], health->term, health->promoted,
        (int)health->fitness, health->since_ms, health->yields_ms,
        health->gave_way);

    /* A server's error can have several lines. */
    for (const char *at = health->why; *at != '\0'; at++)
        text[len++] = (char)((unsigned char)*at < ' ' ? ' ' : *at);
    text[len++] = '\n';
    text[len] = '\0';
    len += print_reason(&health->reason, text + len, HEALTH_TEXT_BYTES - len);
    if (health->impaired)
        len += (size_t)snprintf(text + len, HEALTH_TEXT_BYTES - len,
                                "impaired 1\n");
    if (health->version[0] != '\0')
        len += (size_t)snprintf(text + len, HEALTH_TEXT_BYTES - len,
                                "server_version %s\n", health->version);
    if (health->format > 0)
        snprintf(text + len, HEALTH_TEXT_BYTES - len, "format %" PRIu64 "\n",
                 health->format);
}
