#include "agents/database/runtime/route.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "lib/knock.h"
#include "lib/resolver.h"

static int rank(int error)
{
    return error == 0 ? 2 : error == ECONNREFUSED;
}

/* Returns the place of the node's address in database->links; NODES_MAX if it has none. */
static size_t choose(const struct database *database, const char *node)
{
    const struct nodes *links = &database->links;
    struct routes *routes = database->routes;
    struct knock knocks[NODES_MAX];
    size_t places[NODES_MAX], count = 0, best = 0;
    unsigned port;

    for (size_t i = 0; i < links->count; i++) {
        if (strcasecmp(links->list[i].name, node) != 0)
            continue;
        if (routes->chosen[i] != ROUTE_UNTRIED)
            return i;
        places[count++] = i;
    }
    if (count < 2 || routes->port == NULL ||
        (port = routes->port(routes->context)) == 0)
        return count > 0 ? places[0] : NODES_MAX;
    for (size_t i = 0; i < count; i++)
        knocks[i] = (struct knock){links->list[places[i]].address, port, 0};
    knock_all(knocks, count);
    for (size_t i = 1; i < count; i++) {
        if (rank(knocks[i].error) > rank(knocks[best].error))
            best = i;
    }
    routes->chosen[places[best]] =
        knocks[best].error == 0 ? ROUTE_OPEN : ROUTE_CLOSED;
    return places[best];
}

const char *database_address(const struct database *database, const char *node)
{
    size_t place = choose(database, node);

    if (strcmp(node, SITE_NODE) == 0)
        return LINK_TO_SERVER;
    return place < NODES_MAX ? database->links.list[place].address : node;
}

unsigned database_port(const struct database *database, const char *node,
                       unsigned usual)
{
    return strcmp(node, SITE_NODE) == 0
               ? (unsigned)ocf_number(database->ocf, DATABASE_SITE_PORT)
               : usual;
}

/* A server prints the addresses of its clients as numbers, in its own spelling. */
const char *database_node(const struct database *database, const char *address)
{
    const struct nodes *links = &database->links;
    const uint64_t until_ms = ocf_now_ms() + KNOCK_RESOLVE_MS;
    char number[RESOLVER_LIST_BYTES], list[RESOLVER_LIST_BYTES];

    if (strcmp(address, LINK_TO_SERVER) == 0 ||
        strcmp(address, LINK_TO_ADMITTED) == 0)
        return SITE_NODE;
    for (size_t i = 0; i < links->count; i++) {
        if (strcmp(links->list[i].address, address) == 0)
            return links->list[i].name;
    }
    if (!resolver_numeric(address, number))
        return address;
    for (size_t i = 0; i < links->count; i++) {
        struct resolver_query query = resolver_ask(links->list[i].address);
        char *rest = resolver_collect(&query, until_ms, list) ? list : NULL;

        while (rest != NULL) {
            if (strcmp(strsep(&rest, ","), number) == 0)
                return links->list[i].name;
        }
    }
    return address;
}

void route_check_source(const struct database *database, const char *address,
                        struct driver_status *status)
{
    const struct nodes *links = &database->links;
    struct routes *routes = database->routes;
    size_t place = choose(database, status->source), current = 0;

    while (current < links->count &&
           strcmp(links->list[current].address, address) != 0)
        current++;
    if (status->refused || place == NODES_MAX || place == current)
        return;
    /*
     * Stay on the current address unless the other one is known to be better. A
     * link that is only congested may not answer a knock in time.
     */
    if (routes->chosen[place] != ROUTE_OPEN ||
        (current < place && status->trouble[0] == '\0')) {
        if (current < links->count) {
            routes->chosen[place] = ROUTE_UNTRIED;
            routes->chosen[current] = ROUTE_CLOSED;
        }
        return;
    }
    status->stopped = true;
    snprintf(status->trouble, sizeof status->trouble,
             "replication moves from %.100s to %.100s", address,
             database->links.list[place].address);
}
