/* config_certificate: the clients that new certificates, authorities or revocation lists would lock out.
 *
 * WHAT
 *   Each file is read as `uid`, and a relative name is in `directory`. A file that cannot be read gives no
 *   warning: the server's rehearsal refuses it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_CERTIFICATE_H
#define HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_CERTIFICATE_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/buf.h"

/* Adds a sentence if that file's certificate, or else its revocation list, is not valid now. */
void config_certificate_warn(const char *directory, const char *name, uid_t uid,
                             struct buf *warning);

/* Adds sentences if a client that verifies the certificate in `present` may refuse the one in `wanted`: for its
 * authority, or its names. Hardly any client verifies the certificate that Debian or MySQL has generated. */
void config_certificate_warn_successor(const char *directory,
                                       const char *present, const char *wanted,
                                       uid_t uid, struct buf *warning);

/* Adds a sentence if the file `wanted` lacks an authority of the file `present`. */
void config_certificate_warn_authorities(const char *directory,
                                         const char *present,
                                         const char *wanted, uid_t uid,
                                         struct buf *warning);

/* Adds sentences if the file `lists` lacks the revocation list of one of the `authorities`. A server that has
 * any list demands one for each link of a client's chain. "": the server has none. */
void config_certificate_warn_unlisted(const char *directory,
                                      const char *authorities,
                                      const char *lists, uid_t uid,
                                      struct buf *warning);

/* Whether that file's certificate names its purposes, and a client's login is not among them. */
bool config_certificate_excludes_clients(const char *path, uid_t uid);

#endif
