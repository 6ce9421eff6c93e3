#include "lib/resolver.h"

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/now.h"

static bool look_up(const char *host, int flags, char list[RESOLVER_LIST_BYTES])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                   .ai_flags = flags};
    struct addrinfo *found;
    size_t len = 0;

    list[0] = '\0';
    if (getaddrinfo(host, NULL, &hints, &found) != 0)
        return false;
    for (struct addrinfo *each = found; each != NULL; each = each->ai_next) {
        char text[NI_MAXHOST];

        if (getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof text,
                        NULL, 0, NI_NUMERICHOST) == 0 &&
            len + strlen(text) + 2 <= RESOLVER_LIST_BYTES)
            len += (size_t)snprintf(list + len, RESOLVER_LIST_BYTES - len,
                                    "%s%.*s", len > 0 ? "," : "",
                                    (int)strcspn(text, "%"), text);
    }
    freeaddrinfo(found);
    return len > 0;
}

bool resolver_numeric(const char *host, char list[RESOLVER_LIST_BYTES])
{
    return look_up(host, AI_NUMERICHOST, list);
}

static bool look_up_addresses(const char *host, char list[RESOLVER_LIST_BYTES])
{
    return look_up(host, 0, list);
}

static bool look_up_name(const char *address, char name[RESOLVER_LIST_BYTES])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                   .ai_flags = AI_NUMERICHOST};
    char list[RESOLVER_LIST_BYTES], *rest = list;
    struct addrinfo *found;

    if (getaddrinfo(address, NULL, &hints, &found) != 0)
        return false;
    const bool named =
        getnameinfo(found->ai_addr, found->ai_addrlen, name,
                    RESOLVER_LIST_BYTES, NULL, 0, NI_NAMEREQD) == 0 &&
        look_up_addresses(name, list);

    freeaddrinfo(found);
    while (named && rest != NULL) {
        if (strcmp(strsep(&rest, ","), address) == 0)
            return true;
    }
    return false;
}

static struct resolver_query ask_child(
    const char *host,
    bool (*find)(const char *host, char list[RESOLVER_LIST_BYTES]))
{
    char list[RESOLVER_LIST_BYTES];
    struct resolver_query query = {.host = NULL};
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) != 0)
        return query;
    query.pid = fork();
    query.fd = ends[0];
    if (query.pid == 0) {
        /* Whoever reads it waits for its end, also if the parent is killed. */
        if (ends[1] != STDOUT_FILENO)
            close(STDOUT_FILENO);
        _exit(!find(host, list) || write(ends[1], list, strlen(list)) < 0);
    }
    close(ends[1]);
    if (query.pid < 0)
        close(ends[0]);
    return query;
}

struct resolver_query resolver_ask(const char *host)
{
    char list[RESOLVER_LIST_BYTES];

    if (resolver_numeric(host, list))
        return (struct resolver_query){.host = host};
    return ask_child(host, look_up_addresses);
}

struct resolver_query resolver_ask_name(const char *address)
{
    return ask_child(address, look_up_name);
}

bool resolver_collect(const struct resolver_query *query, uint64_t until_ms,
                      char list[RESOLVER_LIST_BYTES])
{
    struct pollfd poller = {.fd = query->fd, .events = POLLIN};
    const uint64_t now = now_ms();
    ssize_t len = 0;

    list[0] = '\0';
    if (query->pid <= 0)
        return query->host != NULL && resolver_numeric(query->host, list);
    if (poll(&poller, 1, until_ms > now ? (int)(until_ms - now) : 0) == 1)
        len = read(query->fd, list, RESOLVER_LIST_BYTES - 1);
    list[len > 0 ? len : 0] = '\0';
    kill(query->pid, SIGKILL);
    waitpid(query->pid, NULL, 0);
    close(query->fd);
    return len > 0;
}
