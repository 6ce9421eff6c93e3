/* resolver: the numeric addresses of a host, or the name of an address, within a time limit.
 *
 * WHAT
 *   getaddrinfo has no time limit, so a child process calls it for a host name. A list has the
 *   addresses as servers print them, separated by commas. Several queries can run at once:
 *
 *      resolver_ask … or resolver_ask_name … --> resolver_collect …
 */
#ifndef HOTWARM_LIB_RESOLVER_H
#define HOTWARM_LIB_RESOLVER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { RESOLVER_LIST_BYTES = 256 };

struct resolver_query {
    const char *host; /* set only if it is numeric */
    pid_t pid;        /* 0 or less: no child */
    int fd;
};

/* False, with an empty list, if `host` is not an IP address. Asks nobody. */
bool resolver_numeric(const char *host, char list[RESOLVER_LIST_BYTES]);

/* `host` must live until resolver_collect, which must follow. */
struct resolver_query resolver_ask(const char *host);

/* The same for the name by which a server knows a client with this numeric address: one that also
 * resolves to the address. The list then has that name. */
struct resolver_query resolver_ask_name(const char *address);

/* False, with an empty list, if there is no answer by `until_ms` (lib/now.h). */
bool resolver_collect(const struct resolver_query *query, uint64_t until_ms,
                      char list[RESOLVER_LIST_BYTES]);

#endif
