/* gateway: accepts the connections of hotwarm-link, and joins each to its other end (link_protocol.h).
 *
 * WHAT
 *   Each connection has a thread. Anybody can connect, so only GATEWAY_STRANGERS handshakes run
 *   side by side, and a new one replaces the oldest.
 *
 * INVARIANTS (tests/ocf/run-link)
 *   The other site reaches only the two ports, and only from LINK_SOURCE.
 *   Only root and the server's user reach the other site.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SITE_GATEWAY_GATEWAY_H
#define HOTWARM_AGENTS_DATABASE_SITE_GATEWAY_GATEWAY_H

#include <sys/types.h>

#include "agents/database/site/gateway/dialer.h"
#include "agents/database/site/link_protocol.h"

enum { GATEWAY_STRANGERS = 64 };

struct gateway {
    SSL_CTX *context;
    int listener, questions; /* they listen at site_port, and at LINK_SOCKET */
    int keeper;              /* connected to hotwarm-site */
    uid_t user;
    const char *server_port, *copy_port;
    const char *own[LINK_NODES + 1]; /* where those may listen; NULL ends it */
    struct dialer *dialer;
};

/* Ends the process when `keeper` is closed. */
_Noreturn void gateway_serve(const struct gateway *gateway);

#endif
