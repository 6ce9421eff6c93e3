#include "agents/database/mysql/server/hosts.h"

#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/mysql/server/paths.h"
#include "lib/resolver.h"

enum { RESOLVE_MS = 2000, RETRY_MS = 60000 };

_Static_assert((int)MYSQL_HOSTS_BYTES >= RESOLVER_LIST_BYTES,
               "a list must fit");

/* In the run directory: when names were last resolved. */
static const char TRIED[] = "hosts.tried";

/* Adds this node's address that leads to the numeric `address`. Sends nothing. */
static void add_source(const char *address, char list[MYSQL_HOSTS_BYTES])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                   .ai_flags = AI_NUMERICHOST};
    const size_t len = strlen(list);
    struct addrinfo *found;
    char text[NI_MAXHOST];
    int fd;

    if (getaddrinfo(address, "3306", &hints, &found) != 0)
        return;
    fd = socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) == 0 &&
        getsockname(fd, found->ai_addr, &found->ai_addrlen) == 0 &&
        getnameinfo(found->ai_addr, found->ai_addrlen, text, sizeof text, NULL,
                    0, NI_NUMERICHOST) == 0 &&
        len + strlen(text) + 2 <= MYSQL_HOSTS_BYTES)
        snprintf(list + len, MYSQL_HOSTS_BYTES - len, "%s%.*s",
                 len > 0 ? "," : "", (int)strcspn(text, "%"), text);
    if (fd >= 0)
        close(fd);
    freeaddrinfo(found);
}

static void name_file(const char *address, char name[MYSQL_HOSTS_BYTES])
{
    snprintf(name, MYSQL_HOSTS_BYTES, "hotwarm.host.%s", address);
}

bool mysql_hosts_list(const struct ocf *ocf, const char *address,
                      char list[MYSQL_HOSTS_BYTES])
{
    char name[MYSQL_HOSTS_BYTES];

    name_file(address, name);
    if (resolver_numeric(address, list) ||
        mysql_paths_read(ocf, MYSQL_IN_RUN, name, list, MYSQL_HOSTS_BYTES) ||
        mysql_paths_read(ocf, MYSQL_IN_DATA, name, list, MYSQL_HOSTS_BYTES))
        return true;
    snprintf(list, MYSQL_HOSTS_BYTES, "%s", address);
    return false;
}

void mysql_hosts_list_all(const struct database *database, bool named,
                          struct buf *hosts)
{
    const uint64_t until_ms = ocf_now_ms() + RESOLVE_MS;

    for (size_t i = 0; i < database->links.count; i++) {
        char list[MYSQL_HOSTS_BYTES], name[RESOLVER_LIST_BYTES], *rest = list;

        if (!mysql_hosts_list(database->ocf, database->links.list[i].address,
                              list))
            continue;
        buf_printf(hosts, "%s,", list);
        while (named && rest != NULL) {
            const struct resolver_query query =
                resolver_ask_name(strsep(&rest, ","));

            if (resolver_collect(&query, until_ms, name))
                buf_printf(hosts, "%s,", name);
        }
    }
}

bool mysql_hosts_sources(const struct ocf *ocf, const char *address,
                         char sources[MYSQL_HOSTS_BYTES])
{
    char list[MYSQL_HOSTS_BYTES], *rest = list;
    struct resolver_query query = resolver_ask(address);

    sources[0] = '\0';
    if (!resolver_collect(&query, ocf_now_ms() + RESOLVE_MS, list))
        mysql_hosts_list(ocf, address, list);
    while (rest != NULL)
        add_source(strsep(&rest, ","), sources);
    return sources[0] != '\0';
}

void mysql_hosts_resolve(const struct database *database)
{
    const struct nodes *nodes = &database->links;
    const uint64_t until_ms = ocf_now_ms() + RESOLVE_MS;
    char list[MYSQL_HOSTS_BYTES], name[MYSQL_HOSTS_BYTES];
    struct resolver_query queries[NODES_MAX];

    for (size_t i = 0; i < nodes->count; i++)
        queries[i] = resolver_ask(nodes->list[i].address);
    for (size_t i = 0; i < nodes->count; i++) {
        const char *address = nodes->list[i].address;
        char stored[MYSQL_HOSTS_BYTES];

        name_file(address, name);
        if (queries[i].pid > 0 && resolver_collect(&queries[i], until_ms, list))
            mysql_paths_write(database->ocf, MYSQL_IN_RUN, name, list);
        if (!mysql_hosts_list(database->ocf, address, list))
            ocf_log(database->ocf, LOG_WARNING,
                    "that node cannot replicate from this one: cannot resolve "
                    "%s. Add it to /etc/hosts",
                    address);
        mysql_paths_read(database->ocf, MYSQL_IN_DATA, name, stored,
                         sizeof stored);
        if (strcmp(list, address) != 0 && strcmp(list, stored) != 0)
            mysql_paths_write(database->ocf, MYSQL_IN_DATA, name, list);
    }
    snprintf(list, sizeof list, "%" PRIu64, ocf_now_ms());
    mysql_paths_write(database->ocf, MYSQL_IN_RUN, TRIED, list);
}

/*
 * Only the run directory counts here, because an address that was stored before
 * the last reboot may be outdated.
 */
bool mysql_hosts_retry_is_due(const struct database *database)
{
    char text[MYSQL_HOSTS_BYTES], name[MYSQL_HOSTS_BYTES];

    for (size_t i = 0; i < database->links.count; i++) {
        const char *address = database->links.list[i].address;

        name_file(address, name);
        if (!resolver_numeric(address, text) &&
            !mysql_paths_has(database->ocf, MYSQL_IN_RUN, name))
            return !mysql_paths_read(database->ocf, MYSQL_IN_RUN, TRIED, text,
                                     sizeof text) ||
                   ocf_now_ms() - strtoull(text, NULL, 10) >= RETRY_MS;
    }
    return false;
}
