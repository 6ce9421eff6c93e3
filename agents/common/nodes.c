#include "agents/common/nodes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agents/common/names.h"
#include "lib/corosync_conf.h"

enum { LINKS = 8 }; /* as many as Corosync has */

struct reader {
    struct nodes *nodes;
    size_t link; /* whose addresses are taken; LINKS: each node's lowest */
    struct node node;
    char addresses[LINKS][NODES_NAME_BYTES];
};

static void set(char field[NODES_NAME_BYTES], const char *value)
{
    /* One that does not fit is none. */
    if (strlen(value) < NODES_NAME_BYTES)
        memmove(field, value, strlen(value) + 1);
}

static void take_value(struct reader *reader, const char *key,
                       const char *value)
{
    if (strcmp(key, "nodeid") == 0)
        reader->node.id = (unsigned)strtoul(value, NULL, 10);
    else if (strcmp(key, "name") == 0)
        set(reader->node.name, value);
    else if (strncmp(key, "ring", 4) == 0 && key[4] >= '0' &&
             key[4] < '0' + LINKS && strcmp(key + 5, "_addr") == 0)
        set(reader->addresses[key[4] - '0'], value);
}

static void add(struct nodes *nodes, const struct node *node)
{
    for (size_t i = 0; i < nodes->count; i++) {
        if (strcmp(nodes->list[i].address, node->address) == 0 &&
            strcasecmp(nodes->list[i].name, node->name) == 0)
            return;
    }
    if (nodes->count < NODES_MAX)
        nodes->list[nodes->count++] = *node;
}

static void end_node(struct reader *reader)
{
    struct node *node = &reader->node;
    size_t lowest = 0;

    while (lowest < LINKS - 1 && *reader->addresses[lowest] == '\0')
        lowest++;
    if (*node->name == '\0')
        set(node->name, reader->addresses[lowest]);
    set(node->address,
        reader->addresses[reader->link < LINKS ? reader->link : lowest]);
    if (node->id != 0 && *node->address != '\0')
        add(reader->nodes, node);
}

static void take_setting(void *context, const char *section, const char *key,
                         const char *value)
{
    struct reader *reader = context;

    if (strcmp(section, COROSYNC_CONF_NODE) != 0)
        return;
    if (key != NULL) {
        take_value(reader, key, value);
        return;
    }
    end_node(reader);
    *reader = (struct reader){.nodes = reader->nodes, .link = reader->link};
}

static int add_link(const char *path, size_t link, struct nodes *nodes)
{
    struct reader reader = {.nodes = nodes, .link = link};

    return corosync_conf_read(path, take_setting, &reader);
}

int nodes_read(const char *path, struct nodes *nodes)
{
    nodes->count = 0;
    return add_link(path, LINKS, nodes);
}

/* Takes "NODE=ADDRESS", and the spaces around it. An address ends up in SQL and in
 * configuration files, so it has only the characters of host names and IP addresses. */
static bool take_pair(const char **text, struct node *node)
{
    int len = 0;

    _Static_assert(NODES_NAME_BYTES == 128, "the widths below");
    if (sscanf(*text, " %127[^= ]=%127[-a-zA-Z0-9.:_]%n", node->name,
               node->address, &len) != 2 ||
        *node->address == '-' || strchr(" ", (*text)[len]) == NULL)
        return false;
    *text += len;
    *text += strspn(*text, " ");
    return true;
}

static bool is_anothers(const struct nodes *links, const struct node *node)
{
    for (size_t i = 0; i < links->count; i++) {
        if (strcasecmp(links->list[i].address, node->address) == 0 &&
            strcasecmp(links->list[i].name, node->name) != 0 &&
            strcmp(links->list[i].name, links->list[i].address) != 0)
            return true;
    }
    return false;
}

bool nodes_are_addresses(const char *text)
{
    struct nodes seen = {.count = 0};
    struct node node = {.id = 0};

    while (*text != '\0') {
        if (!take_pair(&text, &node) || is_anothers(&seen, &node))
            return false;
        add(&seen, &node);
    }
    return true;
}

int nodes_read_links(const char *path, const char *preferred,
                     struct nodes *links)
{
    struct nodes listed = {.count = 0};
    struct node node = {.id = 0};
    int rc = 0;

    for (size_t link = 0; rc == 0 && link < LINKS; link++)
        rc = add_link(path, link, &listed);
    links->count = 0;
    if (!nodes_are_addresses(preferred))
        preferred = "";
    while (take_pair(&preferred, &node)) {
        const char *own = NULL;

        if (nodes_look(&listed, node.name, &own) == NODES_ABSENT ||
            is_anothers(&listed, &node))
            continue;
        if (own != NULL)
            set(node.name, own);
        add(links, &node);
    }
    for (size_t i = 0; i < listed.count; i++)
        add(links, &listed.list[i]);
    return rc;
}

enum nodes_answer nodes_look(const struct nodes *nodes, const char *name,
                             const char **own)
{
    enum nodes_answer answer = nodes->count > 0 ? NODES_ABSENT : NODES_UNKNOWN;

    for (size_t i = 0; i < nodes->count; i++) {
        const struct node *node = &nodes->list[i];

        if (strcasecmp(node->name, name) == 0) {
            if (own != NULL)
                *own = node->name;
            return NODES_PRESENT;
        }
        /* Pacemaker calls a node that the list gives an IP address, but no name, by its host
         * name. */
        if (names_is_ip(node->name))
            answer = NODES_UNKNOWN;
    }
    return answer;
}
