/* tls: encrypts a connection to the server of another node.
 *
 * WHAT
 *   libssl is loaded at run time, on first use. The server's certificate must come from a
 *   configured authority. Its name is not compared with the address, because Redis replicas
 *   do not compare it either.
 *
 * OWNERSHIP
 *   Call redis_tls_close before ctl_close.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_TLS_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_TLS_H

#include <sys/types.h>

#include "lib/ctl.h"

enum { REDIS_TLS_PATH_BYTES = 1024, REDIS_TLS_WHY_BYTES = 256 };

/* The server's tls-* settings; "": not set. */
struct redis_tls_files {
    uid_t uid; /* they are read as this user */
    char cert[REDIS_TLS_PATH_BYTES];
    char key[REDIS_TLS_PATH_BYTES];
    char key_pass[REDIS_TLS_PATH_BYTES];
    char ca_file[REDIS_TLS_PATH_BYTES];
    char ca_dir[REDIS_TLS_PATH_BYTES];
};

struct redis_tls;

/* Returns NULL with a message in `why`. The handshake happens with the first command. */
struct redis_tls *redis_tls_open(struct ctl *ctl,
                                 const struct redis_tls_files *files,
                                 char why[REDIS_TLS_WHY_BYTES]);
void redis_tls_close(struct redis_tls *tls); /* NULL is allowed */

/* The TLS error that made a command fail; "" if it failed for another reason. */
const char *redis_tls_error(const struct redis_tls *tls);

#endif
