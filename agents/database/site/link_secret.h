/* link_secret: the file with the secret that two sites share. */
#ifndef HOTWARM_AGENTS_DATABASE_SITE_LINK_SECRET_H
#define HOTWARM_AGENTS_DATABASE_SITE_LINK_SECRET_H

#include "lib/secret.h"

/*
 * The secret must be long, because whoever records a handshake can try secrets
 * offline.
 */
enum { LINK_SECRET_MIN = 32 };

/* As lib/secret.h reads a password. False: `why` names the file and the fault. */
bool link_secret_read(const char *path, struct secret *secret, char *why,
                      size_t size);

/* False also if it cannot be read. The format takes the path. */
bool link_secret_has_blank(const char *path);
#define LINK_SECRET_BLANK                                                      \
    "the secret in %s begins or ends with a blank, which is part of it"

#endif
