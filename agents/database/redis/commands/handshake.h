/* handshake: tries the TLS settings of an edited configuration.
 *
 * WHAT
 *   The server accepts a key of another type than its certificate's, and versions or ciphers that its
 *   library or its certificate cannot use. No client can connect then. So this loads them as the server
 *   would, and lets a client in the same process connect. Without libssl, nothing is tried.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_HANDSHAKE_H
#define HOTWARM_AGENTS_DATABASE_REDIS_COMMANDS_HANDSHAKE_H

#include "agents/database/redis/server/tls.h"

/* The server's tls-* settings; "": not set. */
struct redis_handshake {
    struct redis_tls_files files;
    char protocols[REDIS_TLS_PATH_BYTES];
    char ciphers[REDIS_TLS_PATH_BYTES];
    char suites[REDIS_TLS_PATH_BYTES];
};

/* For settings with which the server starts. Returns 0, or fails as a task does. */
int redis_handshake_try(struct redis_handshake *settings);

#endif
