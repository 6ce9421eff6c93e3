/* socket: the socket that the server's configuration names.
 *
 * WHAT
 *   The server listens on the parameter `socket`. If that is not given, clients may still look
 *   for the socket of the configuration, so the agent makes it a link to the parameter's default.
 *
 * INVARIANTS (tests/ocf/run-mysql-settings)
 *   The link replaces only another link, or a socket on which nothing listens.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_SOCKET_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_SOCKET_H

#include "agents/database/mysql/server/paths.h"

/* Where a server that the agent has not started listens: on the parameter if it is given, or else
 * on the configured socket, or else on the default. */
void mysql_socket_find(const struct ocf *ocf, char path[MYSQL_PATH_BYTES]);

/* Before the server starts. A failure is only logged. */
void mysql_socket_link(const struct ocf *ocf);

/* Removes that link, so that the distribution's service can create its socket there. */
void mysql_socket_unlink(const struct ocf *ocf);

#endif
