/* dialer: gives hotwarm-link its channels to the other site's leader.
 *
 * WHAT
 *   A thread for each node there watches its rank (link_protocol.h). Of equal leaders, the newer one
 *   counts: the other may be dead. Another thread makes a few channels in advance. So nobody waits
 *   for a search, for a handshake, or for a node that is known to be silent.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SITE_GATEWAY_DIALER_H
#define HOTWARM_AGENTS_DATABASE_SITE_GATEWAY_DIALER_H

#include "agents/database/site/gateway/channel.h"
#include "agents/database/site/link_protocol.h"

/* `hosts` has at least one, and ends with NULL. The dialer and its arguments last until the process
 * ends. NULL: a thread cannot be started, and the process has to end. */
struct dialer *dialer_start(SSL_CTX *context, const char *const *hosts,
                            const char *port);

/* A channel that has asked for the service; or NULL and `why`. Without a leader, a question goes to
 * any node. */
SSL *dialer_open(struct dialer *dialer, enum link_service service,
                 char why[LINK_WHY_BYTES]);

/* Of such a channel: whether another node has become the leader. */
bool dialer_is_stale(const SSL *channel);

/* Answers LINK_ADMIT. */
uint64_t dialer_admit(struct dialer *dialer, uint64_t tenure);

/* A channel for LINK_TO_ADMITTED, or NULL. */
SSL *dialer_open_admitted(struct dialer *dialer);

#endif
