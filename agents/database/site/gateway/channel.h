/* channel: one TLS connection between two sites, in hotwarm-link.
 *
 * WHAT
 *   TLS 1.3 with a pre-shared key and an ephemeral key exchange. Neither end has or trusts a
 *   certificate, so only the key authenticates both. The key's identity names the caller's
 *   site, so that a connection cannot be reflected to a node of that same site.
 *
 * INVARIANTS (tests/ocf/run-link)
 *   A peer that acknowledges nothing for CHANNEL_SILENCE_MS is lost. One that only does not read
 *   is not.
 *
 * OWNERSHIP
 *   A channel is an SSL with its socket, for one thread at a time. channel_close frees both.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SITE_GATEWAY_CHANNEL_H
#define HOTWARM_AGENTS_DATABASE_SITE_GATEWAY_CHANNEL_H

#include <openssl/ssl.h>

#include "lib/secret.h"

enum { CHANNEL_SILENCE_MS = 10000 };

/* Errors besides errno. */
enum { CHANNEL_UNRESOLVED = -1, CHANNEL_REJECTED = -2 };

/* `site` is any text that the nodes of this site have in common, and the others do not. NULL:
 * OpenSSL refuses. It lasts until the process ends. */
SSL_CTX *channel_context(const struct secret *secret, const char *site);

/* Plain TCP, from the IPv4 address `source` unless that is NULL. 0 and *fd, or an error. */
int channel_connect(const char *host, const char *port, const char *source,
                    int *fd);

/* 0 and *channel, or an error, within a few seconds. */
int channel_dial(SSL_CTX *context, const char *host, const char *port,
                 SSL **channel);
const char *channel_error_text(int error);

/* NULL: the peer has not shown the key in time. `fd` then stays the caller's. */
SSL *channel_accept(SSL_CTX *context, int fd);

/* Both wait until `until_ms` at most. channel_get returns the number of bytes; 0: none came. */
bool channel_put(SSL *channel, const void *bytes, int len, uint64_t until_ms);
int channel_get(SSL *channel, void *bytes, int size, uint64_t until_ms);

bool channel_is_lost(const SSL *channel);

/*
 * For a channel that has carried nothing yet: whether the peer still has it
 * open.
 */
bool channel_is_open(const SSL *channel);

/* Copies both ways, until one side has closed and all that it sent is delivered, the peer is
 * lost, or `is_stale` says so. That may be NULL, and is asked once a second. */
void channel_pump(SSL *channel, int fd, bool (*is_stale)(const SSL *channel));

/* NULL is allowed. */
void channel_close(SSL *channel);

#endif
